#include "domain/deployment_advice.hpp"

#include "domain/shared_logins.hpp"

#include "coursegate/base/url.hpp"

#include <initializer_list>
#include <optional>
#include <sstream>
#include <utility>

namespace coursegate::ctl {
namespace {

// Each pair is the beginning of an advice, and what replaces the advice. A final "…" keeps its rest.
std::optional<std::string> rewrite_advice(
    const std::string& advice, std::initializer_list<std::pair<std::string_view, std::string>> rules)
{
    constexpr std::string_view rest = "…";
    for (const auto& [from, to] : rules)
        if (advice.starts_with(from))
            return to.ends_with(rest) ? to.substr(0, to.size() - rest.size()) + advice.substr(from.size())
                                      : to;
    return std::nullopt;
}

bool is_own_server(const setting_values& all, const login_settings& server, std::string_view container)
{
    const auto url = setting_or_empty(all, server.owner);
    const auto address = base::split_connection_url(url).host_and_port;
    const auto host = address.substr(0, address.find(':'));
    switch (deployment_form_of(all)) {
    case deployment_form::package:
        return (host.empty() || host == "127.0.0.1" || host == "localhost") && !is_login_shared(all, server);
    case deployment_form::compose:
        return host == container;
    default:
        return false;
    }
}

std::optional<std::string> advice_for_external_database(const std::string& advice)
{
    const std::string backups = "use the backups of your database provider, and keep a copy of SECRET_KEY";
    return rewrite_advice(
        advice, {{"coursegate-ctl backup", backups}, {"coursegate-ctl restore", backups},
                    {"systemctl restart postgresql", "check that PostgreSQL is running and reachable"},
                    {"runuser -u postgres -- psql -c", "as the database's administrator, run…"},
                    {"pg_upgradecluster", "upgrade PostgreSQL"}});
}

std::optional<std::string> advice_for_external_broker(const std::string& advice)
{
    const std::string check = "check that RabbitMQ is running and reachable";
    return rewrite_advice(
        advice, {{"systemctl restart rabbitmq", check}, {"systemctl status rabbitmq", check},
                    {"rabbitmq-diagnostics alarms", "give RabbitMQ more memory or disk space"}});
}

// These run in deploy/production. `docker compose restart` would keep the old image and settings.
std::optional<std::string> advice_for_compose(const std::string& advice, const std::string& daemon)
{
    const std::string recreate = "docker compose up -d --force-recreate";
    return rewrite_advice(advice,
        {{"coursegate-ctl setup",
             "correct .env, then run docker compose up -d; after a change of broker logins, also docker compose restart rabbitmq"},
            {"coursegate-ctl backup", "./backup…"}, {"coursegate-ctl restore", "./backup restore…"},
            {"coursegate-ctl scale", "./scale…"}, {"coursegate-ctl", "docker compose run --rm ctl…"},
            {"rabbitmq", "docker compose exec rabbitmq rabbitmq…"},
            {"runuser -u postgres -- psql", "docker compose exec postgres psql -U coursegate…"},
            {"pg_upgradecluster", "follow docs/operations/newer-servers.md"},
            {"systemctl restart postgresql", "docker compose restart postgres"},
            {"systemctl restart rabbitmq", "docker compose restart rabbitmq"},
            {"systemctl status rabbitmq", "docker compose logs --tail 30 rabbitmq"},
            {"systemctl restart coursegate@", recreate + " " + daemon},
            {"systemctl restart coursegate", recreate},
            {"journalctl -u coursegate@", "docker compose logs --tail 30 " + daemon}});
}

std::optional<std::string> advice_for_one_container(const std::string& advice, const std::string& daemon)
{
    return rewrite_advice(
        advice, {{"coursegate-ctl setup", "correct the environment variables, and redeploy"},
                    {"coursegate-ctl scale", "change the number of containers on your platform"},
                    {"coursegate-ctl upgrade", "coursegate-ctl migrate"},
                    {"systemctl restart coursegate@", "s6-svc -ru /run/coursegate/" + daemon},
                    {"systemctl restart coursegate", "restart the container"},
                    {"journalctl -u coursegate@", "search the container's log for " + daemon}});
}

// These run in deploy/kubernetes. `apply` brings back a Deployment that was deleted or scaled to zero.
std::optional<std::string> advice_for_kubernetes(
    const std::string& advice, const std::string& daemon, const std::string& name_space)
{
    const auto kubectl = "kubectl -n " + (name_space.empty() ? "coursegate" : name_space);
    const auto deployment = " deploy/" + (daemon == "keep-queues" ? "ctl" : daemon);
    const auto ctl = kubectl + " exec deploy/ctl -- coursegate-ctl";
    const auto restart = "kubectl apply -k . && " + kubectl + " rollout restart";
    return rewrite_advice(advice,
        {{"coursegate-ctl setup",
             "correct .env, then run ./write-env && ./apply; after a change of broker logins, first import definitions.json"},
            {"coursegate-ctl scale", "change `replicas` in kustomization.yaml, then run kubectl apply -k ."},
            {"coursegate-ctl upgrade", ctl + " migrate"}, {"coursegate-ctl", ctl + "…"},
            {"systemctl restart coursegate@", restart + deployment},
            {"systemctl restart coursegate", restart + " deploy -l daemon"},
            {"journalctl -u coursegate@", kubectl + " logs --tail 30" + deployment}});
}

std::optional<std::string> advice_for_containers(const setting_values& all, const std::string& advice)
{
    std::string daemon;
    std::istringstream(advice.substr(advice.find('@') + 1)) >> daemon;
    if (auto general = rewrite_advice(advice,
            {{"systemctl enable --now coursegate-backup", "start the container of the backups"},
                {"journalctl -u caddy", "check the DNS record, the certificate and the proxy of APP_URL"},
                {"timedatectl", "synchronize the clocks of the containers' and the database's hosts"}}))
        return general;
    switch (deployment_form_of(all)) {
    case deployment_form::one_container:
        return advice_for_one_container(advice, daemon);
    case deployment_form::kubernetes:
        return advice_for_kubernetes(advice, daemon, setting_or_empty(all, "POD_NAMESPACE"));
    default:
        return advice_for_compose(advice, daemon);
    }
}

} // namespace

deployment_form deployment_form_of(const setting_values& all)
{
    const auto has = [&](const std::string& name) { return !setting_or_empty(all, name).empty(); };
    if (has("TOKEN_SECRET") || has("TOKEN_SECRET_FILE"))
        return deployment_form::one_container;
    if (!has("ADMIN_PORT")) // On a host, each daemon has its own port.
        return deployment_form::package;
    return has("KUBERNETES_SERVICE_HOST") ? deployment_form::kubernetes : deployment_form::compose;
}

bool has_own_database(const setting_values& all)
{
    return is_own_server(all, database_logins, "postgres");
}

std::string advice_for_deployment(const setting_values& all, const std::string& advice)
{
    std::optional<std::string> out;
    if (!has_own_database(all))
        out = advice_for_external_database(advice);
    if (!out && !is_own_server(all, broker_logins, "rabbitmq"))
        out = advice_for_external_broker(advice);
    if (!out && deployment_form_of(all) != deployment_form::package)
        out = advice_for_containers(all, advice);
    return out.value_or(advice);
}

} // namespace coursegate::ctl

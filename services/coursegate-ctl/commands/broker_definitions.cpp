// definitions: the broker's definitions file (users, permissions, topic permissions), loaded by the broker at
// boot. Each daemon has one user. That user may read its own queues, publish to the events exchange under the
// routing keys that its slice declares, and copy messages (retry, park) through an exchange that leads only
// into its own queues. It may not declare, bind or delete anything: migrate and keep-queues do that.
#include "commands/broker_definitions.hpp"

#include "commands/command.hpp"

#include "coursegate/amqp/settings.hpp"
#include "coursegate/base/secret.hpp"
#include "coursegate/slices/slices.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

namespace coursegate::ctl {
namespace {

// Escapes what a routing key or prefix may hold for the broker's regular expressions.
std::string escape_regex(const std::string& text)
{
    std::string out;
    for (const char c : text) {
        if (!std::isalnum(static_cast<unsigned char>(c)) && c != '_' && c != '-')
            out += '\\';
        out += c;
    }
    return out;
}

// The routing keys that `slice` may publish under: its events, probes of its own queues (libs/amqp), and requests
// that other daemons redrive their dead letters.
std::string publishable_keys_regex(const slices::slice& slice)
{
    auto out = fmt::format("probe\\.{}\\..*", escape_regex(slice.service));
    if (slice.redrives)
        out += "|redrive\\..*";
    for (const auto& key : slice.publishes)
        out += "|" + escape_regex(key);
    return "^(" + out + ")$";
}

// Matches the queues of `slice`, without the prefix. Permissions do not tell queues from exchanges, so the names
// of its two exchanges are excluded.
std::string queues_regex(const slices::slice& slice)
{
    return escape_regex(slice.service) + "\\.(?!(copies|disabled)$).*";
}

// From RabbitMQ 4.2.7 on, counting a queue's messages takes any one permission on it. `write` is the harmless
// one: it only allows binding the queue to an exchange that the user may read, and a daemon may read none.
std::string writable_names_regex(const slices::slice& slice)
{
    auto out = "events|events-missed|unrouted|" + escape_regex(slice.service) + "\\.copies";
    if (slice.service == "monitor") // It counts the messages of every queue.
        for (const auto& other : slices::all())
            out += "|" + queues_regex(other);
    return out;
}

} // namespace

nlohmann::json broker_definitions(const std::string& prefix, const login& admin,
    const std::map<std::string, login>& daemons, const std::string& vhost)
{
    auto users = nlohmann::json::array();
    auto permissions = nlohmann::json::array();
    auto topics = nlohmann::json::array();
    const auto add_user = [&](const login& credentials, const std::string& tags) {
        users.push_back(
            {{"name", credentials.user}, {"password", credentials.password.expose()}, {"tags", tags}});
    };
    add_user(admin, "administrator");
    permissions.push_back(
        {{"user", admin.user}, {"vhost", vhost}, {"configure", ".*"}, {"write", ".*"}, {"read", ".*"}});

    const auto escaped_prefix = escape_regex(prefix);
    for (const auto& slice : slices::all()) {
        const auto found = daemons.find(slice.service);
        if (found == daemons.end() || found->second.user == admin.user) // a shared user keeps its rights
            continue;
        const auto& user = found->second.user;
        add_user(found->second, "");
        const auto dead = slice.redrives ? fmt::format("|{}\\..*\\.dead", escaped_prefix) : std::string();
        permissions.push_back({{"user", user}, {"vhost", vhost}, {"configure", "^$"},
            {"write", fmt::format("^{}\\.({})$", escaped_prefix, writable_names_regex(slice))},
            {"read", fmt::format("^({}\\.{}{})$", escaped_prefix, queues_regex(slice), dead)}});
        topics.push_back({{"user", user}, {"vhost", vhost}, {"exchange", prefix + ".events"},
            {"write", publishable_keys_regex(slice)}, {"read", "^$"}});
        // `write` on the queue `unrouted` also covers the exchange of that name, so no routing key is allowed.
        topics.push_back({{"user", user}, {"vhost", vhost}, {"exchange", prefix + ".unrouted"},
            {"write", "(?!)"}, {"read", "(?!)"}});
    }
    return {{"vhosts", {{{"name", vhost}}}}, {"users", users}, {"permissions", permissions},
        {"topic_permissions", topics}};
}

int run_definitions(runtime::environment& env, const std::vector<std::string>& argv)
{
    const arguments args{argv, {}, {}};
    const auto prefix = env.text("AMQP_PREFIX", "prefix of exchange and queue names", "coursegate");
    const auto login_in = [&](const std::string& variable, bool required) -> std::optional<login> {
        const auto url = env.secret(variable, "broker user", required);
        if (url.empty())
            return std::nullopt;
        auto found = parse_login(url);
        if (!found.has_value()) {
            env.add_error(variable + ": " + found.error().detail);
            return std::nullopt;
        }
        return std::move(*found);
    };
    const auto admin = login_in("AMQP_URL", /*required=*/true);
    std::map<std::string, login> daemons;
    for (const auto& slice : slices::all())
        if (auto found = login_in("AMQP_URL_" + slice.url_variable(), /*required=*/false))
            daemons.emplace(slice.service, std::move(*found));
    env.throw_if_errors();
    const auto vhost = amqp::parse_addresses(env.secret("AMQP_URL", "broker user")).front().vhost;
    fmt::print("{}\n", broker_definitions(prefix, *admin, daemons, vhost).dump(2));
    return 0;
}

} // namespace coursegate::ctl

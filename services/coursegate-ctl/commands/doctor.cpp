// doctor: checks a whole installation. It prints each problem with the command that fixes it and its page in the
// runbook. It changes nothing.
#include "commands/command.hpp"
#include "commands/module_queues.hpp"
#include "commands/modules.hpp"
#include "commands/provisioning.hpp"
#include "commands/server_limits.hpp"
#include "commands/server_logins.hpp"
#include "commands/unrouted_events.hpp"

#include "clients/json_api_client.hpp"
#include "clients/settings_store.hpp"
#include "clients/subprocess.hpp"
#include "domain/connection_budget.hpp"
#include "domain/deployment_advice.hpp"
#include "domain/generated_settings.hpp"
#include "domain/instances.hpp"
#include "storage/database_diagnostics.hpp"
#include "storage/encryption_key_usage.hpp"
#include "storage/probe_results.hpp"
#include "storage/system_state.hpp"

#include "coursegate/amqp/topology_guard.hpp"
#include "coursegate/base/clock.hpp"
#include "coursegate/runtime/settings.hpp"
#include "coursegate/slices/slices.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <cmath>
#include <filesystem>
#include <functional>
#include <map>
#include <set>

namespace coursegate::ctl {
namespace {

constexpr std::chrono::seconds request_timeout{5}; // the deadline of a request to a daemon or the site

struct finding
{
    std::string part; // of the installation: "database"
    std::string what;
    std::string fix;  // a command or a manual step
    std::string page; // of the runbook
};

std::string runbook_path()
{
    const std::string installed = "/usr/share/doc/coursegate/docs/operations/runbook.md";
    return std::filesystem::exists(installed) ? installed : "docs/operations/runbook.md";
}

struct diagnostics
{
    setting_values all = environment_settings(); // includes the settings file's values
    std::vector<std::string> parts;
    std::vector<finding> found;
    std::vector<std::string> probes;                       // the last result for each course
    std::map<std::string, std::vector<std::string>> notes; // by part; they are no problems
    std::set<std::string> skipped;                         // parts about which nothing is known
    bool is_database_up = false, is_broker_up = false, has_all_tables = false, has_read_faults = false;

    void add_finding(std::string what, const std::string& fix, const std::string& page)
    {
        std::replace(what.begin(), what.end(), '\n', ' ');
        found.push_back({parts.back(), what, fix, page});
    }

    void skip(const std::string& why)
    {
        skipped.insert(parts.back());
        notes[parts.back()] = {"not checked: " + why};
    }

    void add_limits(const limits_report& report)
    {
        notes[parts.back()] = report.notes;
        if (!report.shortage.empty())
            add_finding(report.shortage, report.fix, "serverlimits");
    }

    // Whether this is a trial installation: the site is on loopback, and `setup` has not run. It needs no backups.
    bool is_local_trial() const
    {
        const auto site = all.find("APP_URL");
        return site != all.end() && is_loopback(site->second) && read_settings_file().empty();
    }

    // Runs the checks of one part. An exception becomes a finding with this `fix` and `page`.
    void run_checks(const std::string& part, const std::string& fix, const std::string& page,
        const std::function<void()>& check)
    {
        parts.push_back(part);
        try {
            check();
        }
        catch (const transaction_pooler_error& e) {
            add_finding(e.what(), "coursegate-ctl setup --database URL", "serverlimits");
        }
        catch (const std::exception& e) {
            if (is_connection_limit_error(e.what()))
                add_finding(e.what(), "close other clients, or raise the limit", "serverlimits");
            else
                add_finding(e.what(), fix, page);
        }
    }
};

void check_settings(diagnostics& x)
{
    enable_configured_modules(x.all);
    if (auto warning = removed_settings_warning(x.all); !warning.empty())
        x.notes["settings"].push_back(std::move(warning));
    auto all = read_settings_file();
    if (all.empty())
        return; // containers get their settings from the environment, and compose.yaml checks them
    for (const auto& [name, value] : all)
        if (!is_known_setting(name)) // not a problem, because a rollback leaves newer settings
            x.notes["settings"].push_back(
                "warning: unknown setting " + name + " is ignored; check its spelling");
    if (const auto missing = generate_missing_settings(all, settings_by_daemon()); !missing.empty())
        x.add_finding(fmt::format("missing: {}", fmt::join(missing, ", ")), "coursegate-ctl upgrade",
            "settingsmissing");
    for (const auto& error : validate_settings(all))
        x.add_finding(error, "coursegate-ctl setup --set NAME=VALUE", "settingsmissing");
    using std::filesystem::perms;
    if ((std::filesystem::status(settings_path()).permissions() & (perms::group_all | perms::others_all)) !=
        perms::none)
        x.add_finding("secrets are readable by users other than root", "chmod 600 " + settings_path(),
            "settingsmissing");
    for (const auto& [name, path] : all) {
        if (!name.ends_with("_FILE") || name.find("_CA_FILE") != name.npos) // certificates are public
            continue;
        std::error_code missing;
        const auto file = std::filesystem::status(path, missing);
        if (!missing && (file.permissions() & perms::others_read) != perms::none)
            x.add_finding("world-readable secret file: " + name, "chmod o-r " + path, "settingsmissing");
    }
}

// A new RabbitMQ has the administrator guest:guest for every process of its machine, so for every daemon.
void check_broker_guest(diagnostics& x)
{
    const auto url = x.all["AMQP_URL"];
    if (!has_systemd_units() || !is_broker_local(x.all))
        return;
    auto as_guest = x.all;
    const std::string name_and_password = "guest";
    as_guest["AMQP_URL"] = url_with_login(url, name_and_password, name_and_password);
    if (broker_login_error(as_guest, "AMQP_URL", "coursegate-ctl").empty())
        x.add_finding("any local program can log in as guest and read all queues",
            "rabbitmqctl delete_user guest", "settingsmissing");
}

void check_database(diagnostics& x, db::session& owner)
{
    if (const auto error = use_installed_modules(owner); !error.empty())
        x.add_finding(error, "coursegate-ctl modules repair", "modulesdiffer");
    const auto migrations = db::compare_migrations(owner, slices::migrations());
    if (!migrations.conflicts.empty()) {
        x.add_finding("migrated by a different version: " + migrations.conflicts.front(),
            "install that version", "versionsdiffer");
        return;
    }
    if (!migrations.pending.empty()) {
        x.add_finding(fmt::format("pending migrations: {}", fmt::join(migrations.pending, ", ")),
            "coursegate-ctl upgrade", "versionsdiffer");
        return; // the other checks need tables that may be missing
    }
    x.has_all_tables = true;
    for (const auto& daemon : enabled_daemon_names())
        if (const auto url = x.all["DATABASE_URL_" + daemon_setting_suffix(daemon)]; !url.empty())
            if (const auto problem = database_login_error({{"DATABASE_URL", url}}, daemon); !problem.empty())
                x.add_finding(
                    daemon + " cannot connect: " + problem, "coursegate-ctl migrate", "databasedown");
    if (const auto problem = disk_space_error(owner); !problem.empty())
        x.add_finding("writes fail: " + problem, "free up disk space", "diskfillingup");
    const auto server = read_server_state(owner);
    if (server.version < 150000)
        x.add_finding("PostgreSQL 15 or later is required", "pg_upgradecluster", "versionsdiffer");
    if (server.connections * 10 > server.max_connections * 9)
        x.add_finding(
            fmt::format("{} of {} connections are in use", server.connections, server.max_connections),
            "run fewer instances or increase max_connections", "databaseconnectionshigh");
    if (std::abs(server.clock_ahead) > 2)
        x.add_finding("clock differs from the clock of this host", "timedatectl set-ntp true", "clockskew");
    for (const auto& one : server.locks)
        x.add_finding(
            one, "runuser -u postgres -- psql -c 'select pg_terminate_backend(PID)'", "databaselocked");
}

void check_broker(diagnostics& x, const amqp::settings& broker)
{
    const auto topology = slices::full_topology();
    amqp::inspector inspector{broker};
    for (const auto& name : amqp::topology_guard(broker, topology).find_missing())
        x.add_finding(name + " is missing", "coursegate-ctl migrate", "unroutedevents");
    if (const auto leftover = leftover_queues(broker); x.is_database_up && !leftover.empty())
        x.add_finding(
            fmt::format("{} queues of disabled modules remain, such as {}", leftover.size(), leftover.back()),
            "coursegate-ctl migrate", "modulesdiffer");
    for (const auto& daemon : enabled_daemon_names())
        if (const auto name = "AMQP_URL_" + daemon_setting_suffix(daemon); !x.all[name].empty())
            if (const auto error = broker_login_error(x.all, name, daemon); !error.empty())
                x.add_finding(
                    daemon + " cannot connect: " + error, "coursegate-ctl setup", "settingsmissing");
    std::uint64_t dead = 0;
    for (const auto& q : topology.queues)
        dead += inspector.queue_depth(broker.prefix + "." + q.name + ".dead").value_or(0);
    if (dead > 0)
        x.add_finding(fmt::format("{} dead letters", dead),
            "coursegate-ctl dead-letters list, then redrive or drop them", "deadletters");
    const auto unrouted = broker.prefix + ".unrouted";
    if (const auto n = inspector.queue_depth(unrouted).value_or(0);
        n > 0 &&
        !count_undelivered_events(inspector.peek(unrouted, static_cast<std::size_t>(n)), topology).empty())
        x.add_finding("events have not reached their queues", "systemctl restart coursegate@keep-queues",
            "unroutedevents");
}

// The label and value of each sample of a metric that has one label: {"boomstream.com", "2"}.
std::vector<std::pair<std::string, std::string>> metric_samples(
    const std::string& metrics, const std::string& name, const std::string& label)
{
    const auto begins = "\n" + name + "{" + label + "=\"";
    std::vector<std::pair<std::string, std::string>> out;
    for (auto at = metrics.find(begins); at != metrics.npos; at = metrics.find(begins, at + 1)) {
        const auto from = at + begins.size();
        const auto end = metrics.find('"', from);
        const auto value = metrics.find(' ', end) + 1;
        out.emplace_back(
            metrics.substr(from, end - from), metrics.substr(value, metrics.find('\n', value) - value));
    }
    return out;
}

// The hosts whose circuit is open in a daemon. Like alerts.yml, this leaves out images and webhooks.
std::vector<std::string> unreachable_hosts(const std::string& metrics)
{
    std::vector<std::string> out;
    constexpr std::string_view circuit_is_open = "2"; // the gauge's value
    for (const auto& [host, state] : metric_samples(metrics, "coursegate_upstream_circuit", "host"))
        if (state == circuit_is_open && host != "webhooks" && !host.ends_with("-posters") &&
            !host.ends_with("-covers"))
            out.push_back(host);
    for (const auto& daemon : all_daemon_names()) // web-gateway has circuits for them, but they are no hosts.
        std::erase(out, daemon);
    return out;
}

// The queues that have lost events, according to monitor.
std::vector<std::string> queues_with_lost_events(const std::string& metrics)
{
    std::vector<std::string> out;
    for (const auto& [queue, lost] : metric_samples(metrics, "coursegate_remainder", "queue"))
        if (lost != "0")
            out.push_back(queue);
    return out;
}

bool has_module_mismatch(const std::string& metrics)
{
    return std::ranges::any_of(metric_samples(metrics, "coursegate_module_enabled", "module"),
        [](const auto& sample) { return slices::is_enabled(sample.first) != (sample.second == "1"); });
}

// Adds the daemon to `waiting` if it only waits for the database or the broker.
void check_daemon(diagnostics& x, const std::string& daemon, std::vector<std::string>& waiting)
{
    const auto url = admin_url(x.all, daemon);
    if (url.empty())
        return;
    const auto unit = "coursegate@" + daemon;
    json_api admin{url, {}, {}, request_timeout};
    try {
        const auto metrics = admin.get_text("/metrics"); // the metrics name causes; /ready names only effects
        if (const auto version = version_from_metrics(metrics);
            !version.empty() && version != COURSEGATE_VERSION)
            x.add_finding(
                daemon + " is running a different version", "systemctl restart " + unit, "versionsdiffer");
        if (has_module_mismatch(metrics))
            x.add_finding(
                daemon + " was started with different modules", "systemctl restart " + unit, "modulesdiffer");
        if (metrics.find("coursegate_amqp_blocked{role=\"publisher\"} 1") != metrics.npos)
            x.add_finding("RabbitMQ is blocking messages from " + daemon, "rabbitmq-diagnostics alarms",
                "brokerblocked");
        for (const auto& queue : queues_with_lost_events(metrics))
            x.add_finding("events for " + queue + " were lost", "systemctl restart coursegate@keep-queues",
                "eventslost");
        for (const auto& host : unreachable_hosts(metrics))
            x.add_finding(
                host + " is not responding to " + daemon, "curl -sSI https://" + host, "providercircuitopen");
        admin.get("/ready");
    }
    catch (const call_failed& e) {
        if (e.status == 0)
            x.add_finding(daemon + " is not responding", "systemctl restart " + unit, "daemondown");
        else if (!x.is_database_up || !x.is_broker_up)
            waiting.push_back(daemon);
        else
            x.add_finding(fmt::format("{} is not ready: {}", daemon, e.what()),
                "journalctl -u " + unit + " -n 30", "daemonnotready");
    }
}

void check_daemons(diagnostics& x)
{
    std::vector<std::string> waiting;
    for (const auto& daemon : instance_names(x.all, enabled_daemon_names()))
        check_daemon(x, daemon, waiting);
    // keep-queues has no port to ask.
    if (has_systemd_units() && run_program({"systemctl", "is-active", "coursegate@keep-queues"}).code != 0)
        x.add_finding("keep-queues is not running", "systemctl restart coursegate@keep-queues", "daemondown");
    if (!waiting.empty())
        x.add_finding(fmt::format("{} cannot work without the {}", fmt::join(waiting, ", "),
                          x.is_database_up ? "broker" : "database"),
            "no action needed; they recover automatically", "daemonnotready");
}

void check_backups(diagnostics& x, db::session& owner)
{
    if (has_backups(owner)) {
        if (!has_own_database(x.all)) // A dump has brought the records of another server along.
            for (auto& f : x.found)
                if (f.part == "backup")
                    f.fix =
                        "use the backups of your database provider, and run this SQL: delete from accounts.backups";
        if (!x.has_read_faults) // check_operations() reports failed backups and a failing archive
            x.skip("the current problems could not be read");
    }
    else if (x.is_local_trial())
        x.skip("a local trial needs no backups");
    else if (!has_own_database(x.all))
        x.skip("enable the backups of your database provider");
    else
        x.add_finding("no backup exists", "coursegate-ctl backup setup /var/lib/pgbackrest", "backupmissing");
}

// A course whose students may lack videos is not in order, even if only its author can help.
void add_author_findings(diagnostics& x, const system_state& state, const faults::course_readiness& course)
{
    for (const auto& problem : state.author_faults) {
        const bool concerns_students = problem.people > 0 || problem.is_critical();
        const bool may_lack_videos = course.overdue > 0 || problem.kind->name == "video_not_checked";
        if (problem.course_id != course.course_id || !concerns_students || !may_lack_videos ||
            faults::is_visible_to(*problem.kind, "operator"))
            continue;
        auto what = format_problem(problem);
        what.erase(what.find_last_not_of('.') + 1);
        x.add_finding(what, x.all["APP_URL"] + problem.help_page_path(), "grantsdelayed");
    }
}

void check_operations(diagnostics& x, db::session& owner)
{
    if (const auto keys = x.all["SECRET_KEY"]; !keys.empty())
        if (const auto boxes = count_encrypted_secrets(owner, keys); boxes.undecryptable > 0)
            x.add_finding(
                fmt::format("SECRET_KEY cannot decrypt {} secrets in the database", boxes.undecryptable),
                "append the previous key (SECRET_KEY=current,old) and restart; if it is lost, run coursegate-ctl discard-secrets",
                "settingsmissing");
    const auto state = read_system_state(owner);
    x.has_read_faults = true;
    for (const auto& course : state.readiness) {
        x.notes["work"].push_back(
            fmt::format("course {}: {}", course.course_id, in_english(course.sentences())));
        add_author_findings(x, state, course);
    }
    for (const auto& o : state.outboxes)
        if (o.oldest_seconds > 60)
            x.add_finding(fmt::format("an event from {} has waited {:.0f} s for the broker", o.schema,
                              o.oldest_seconds),
                "systemctl status rabbitmq-server", "outboxdelayed");
    for (const auto& f : state.faults) {
        auto what = format_problem(f);
        what.erase(what.find_last_not_of('.') + 1);
        x.found.push_back({f.kind->name.starts_with("backup") ? "backup" : "work", what,
            f.kind->command.empty() ? x.all["APP_URL"] + f.help_page_path() : f.kind->command,
            f.kind->runbook});
    }
}

void check_probes(diagnostics& x, db::session& owner)
{
    for (const auto& p : read_probe_results(owner)) {
        x.probes.push_back(fmt::format("course {}: {}", p.course_id,
            p.finished_at ? format_probe_summary(p.summary) + ", at " + base::to_iso8601(*p.finished_at)
                          : "never run"));
        for (const auto& a : p.summary.blockers())
            x.add_finding(fmt::format("course {}: {} fails ({})", p.course_id, a.id, a.claim),
                std::string(a.advice), "probefails");
    }
}

void check_site(diagnostics& x)
{
    const auto site = x.all["APP_URL"];
    if (site.empty())
        return;
    json_api{site, {}, {}, request_timeout}.get("/healthz");
    constexpr std::string_view secure = "https://";
    if (!site.starts_with(secure)) {
        if (!is_loopback(site))
            x.add_finding("sign-in requires HTTPS", "coursegate-ctl setup --site https://…", "sitedown");
        return;
    }
    if (!has_program("openssl"))
        return;
    const auto name = site.substr(secure.size(), site.find_first_of(":/", secure.size()) - secure.size());
    const auto port =
        site.find(':', secure.size()) == site.npos ? ":443" : site.substr(site.find(':', secure.size()));
    const auto seen = run_program(
        {"openssl", "s_client", "-connect", name + port, "-servername", name}, {}, std::chrono::seconds(15));
    const auto two_weeks = run_program({"openssl", "x509", "-noout", "-checkend", "1209600"}, seen.output);
    if (two_weeks.output.find("will expire") != std::string::npos)
        x.add_finding("TLS certificate expires within two weeks", "journalctl -u caddy -n 50",
            "tlscertificateexpiring");
}

void check_bot(diagnostics& x)
{
    const auto token = x.all["TELEGRAM_BOT_TOKEN"];
    if (token.empty())
        return;
    auto telegram = json_api::telegram(x.all["TELEGRAM_API_URL"]);
    try { // do not print the exception: its message contains the token
        const auto there = telegram.get("/bot" + token + "/getWebhookInfo")["result"].value("url", "");
        if (there != x.all["TELEGRAM_BOT_WEBHOOK_URL"])
            x.add_finding(there.empty() ? "webhook is not registered with Telegram"
                                        : "another program has registered a webhook for this bot: " + there,
                "systemctl restart coursegate@telegram-bot", "botlagging");
    }
    catch (const call_failed& e) {
        if (e.status == 0)
            x.add_finding("Telegram is unreachable; if it is blocked, check TELEGRAM_PROXY_URL",
                "curl -sSI https://api.telegram.org", "botlagging");
        else if (e.status == 401 || e.status == 404)
            x.add_finding("Telegram rejected TELEGRAM_BOT_TOKEN", "coursegate-ctl setup", "botlagging");
        else
            x.add_finding(fmt::format("Telegram returned status {}", e.status),
                "journalctl -u coursegate@telegram-bot -n 30", "botlagging");
    }
}

void check_machine(diagnostics& x)
{
    if (const auto form = deployment_form_of(x.all);
        form == deployment_form::one_container || form == deployment_form::kubernetes)
        return x.skip("this container stores nothing; watch the disks of your servers");
    std::set<std::uintmax_t> seen;
    for (const auto* folder : {"/", "/var/lib/postgresql", "/var/lib/rabbitmq"}) {
        std::error_code none;
        const auto disk = std::filesystem::space(folder, none);
        if (!none && seen.insert(disk.capacity).second && disk.available < disk.capacity / 10)
            x.add_finding(
                fmt::format("{}% of disk space is free on {}", disk.available * 100 / disk.capacity, folder),
                "free up space; du -xh --max-depth=3 / | sort -h | tail -n 20 shows what takes it",
                "diskfillingup");
    }
    if (has_systemd() && has_program("timedatectl") &&
        run_program({"timedatectl", "show", "-p", "NTPSynchronized", "--value"}).output.starts_with("no"))
        x.add_finding("system clock is not synchronized", "timedatectl set-ntp true", "clockskew");
}

void print_findings(const diagnostics& x)
{
    for (const auto& part : x.parts) {
        bool is_well = true;
        for (const auto& f : x.found)
            if (f.part == part) {
                is_well = false;
                fmt::print("NOT OK  {}: {}. Fix: {} ({}#{})\n", part, f.what, f.fix, runbook_path(), f.page);
            }
        if (is_well)
            fmt::print("{:<8}{}\n", x.skipped.contains(part) ? "skipped" : "ok", part);
        if (x.notes.contains(part))
            for (const auto& line : x.notes.at(part))
                fmt::print("        {}\n", line);
        if (part == "probe")
            for (const auto& line : x.probes)
                fmt::print("        {}\n", line);
    }
}

} // namespace

int run_doctor(runtime::environment& env, const std::vector<std::string>& argv)
{
    const arguments args{argv, {}, {"--json"}};
    if (!args.positional().empty())
        throw usage_error("takes no arguments except --json");
    db::settings owner;
    owner.url = env.secret("MIGRATE_DATABASE_URL", "PostgreSQL URL of the database owner");
    owner.application_name = "coursegate-ctl";
    const auto broker = runtime::read_broker_settings(env, "coursegate-ctl");
    http::set_default_proxies(runtime::read_outbound_proxies(env));
    env.throw_if_errors();

    diagnostics x;
    x.run_checks("settings", "coursegate-ctl setup", "settingsmissing", [&] { check_settings(x); });
    x.run_checks("database", "systemctl restart postgresql", "databasedown", [&] {
        x.add_limits(check_database_limits(x.all));
        db::session session{owner};
        check_database(x, session);
        x.is_database_up = true;
        if (!x.has_all_tables)
            return;
        x.run_checks(
            "work", "coursegate-ctl upgrade", "versionsdiffer", [&] { check_operations(x, session); });
        x.run_checks("probe", "coursegate-ctl upgrade", "versionsdiffer", [&] { check_probes(x, session); });
        x.run_checks(
            "backup", "coursegate-ctl upgrade", "versionsdiffer", [&] { check_backups(x, session); });
    });
    x.run_checks("broker", "systemctl restart rabbitmq-server", "outboxdelayed", [&] {
        check_broker(x, broker);
        check_broker_guest(x);
        x.add_limits(check_broker_limits(x.all, connection_probe::unless_daemons_run));
        x.is_broker_up = true;
    });
    x.run_checks("daemons", "systemctl restart coursegate.target", "daemondown", [&] { check_daemons(x); });
    x.run_checks("site", "journalctl -u caddy -n 50", "sitedown", [&] { check_site(x); });
    x.run_checks("bot", "journalctl -u coursegate@telegram-bot -n 30", "botlagging", [&] { check_bot(x); });
    x.run_checks("machine", "df -h", "diskfillingup", [&] { check_machine(x); });
    for (auto& f : x.found)
        f.fix = advice_for_deployment(x.all, f.fix);

    if (args.has("--json")) {
        nlohmann::json out{{"ok", x.found.empty()}, {"parts", x.parts}, {"probes", x.probes},
            {"notes", x.notes}, {"findings", nlohmann::json::array()}};
        for (const auto& f : x.found)
            out["findings"].push_back({{"part", f.part}, {"message", f.what}, {"fix", f.fix},
                {"runbook", runbook_path() + "#" + f.page}});
        fmt::print("{}\n", out.dump(2));
    }
    else
        print_findings(x);
    return x.found.empty() ? 0 : 3; // the same code as `status`
}

} // namespace coursegate::ctl

// doctor: checks a whole installation. It prints each problem with the command that fixes it and its page in the
// runbook. It changes nothing. A part is "ok" only with evidence that it works, and is skipped otherwise.
#include "commands/command.hpp"
#include "commands/divide_settings.hpp"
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
#include "domain/diagnosis.hpp"
#include "domain/generated_settings.hpp"
#include "domain/instances.hpp"
#include "storage/database_diagnostics.hpp"
#include "storage/encryption_key_usage.hpp"
#include "storage/probe_results.hpp"
#include "storage/system_state.hpp"
#include "storage/upgrade_state.hpp"

#include "coursegate/amqp/capacity.hpp"
#include "coursegate/amqp/topology_guard.hpp"
#include "coursegate/base/clock.hpp"
#include "coursegate/faults/low_disks.hpp"
#include "coursegate/runtime/settings.hpp"
#include "coursegate/slices/slices.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <cmath>
#include <filesystem>
#include <fstream>
#include <functional>
#include <map>
#include <optional>
#include <set>

namespace coursegate::ctl {
namespace {

constexpr std::chrono::seconds request_timeout{5}; // the deadline of a request to a daemon or the site

std::string runbook_path()
{
    const std::string installed = "/usr/share/doc/coursegate/docs/operations/runbook.md";
    return std::filesystem::exists(installed) ? installed : "docs/operations/runbook.md";
}

struct diagnostics : diagnosis
{
    setting_values all = environment_settings(); // includes the settings file's values
    std::optional<db::session> owner;
    std::optional<std::string> webhook; // the bot's, if Telegram has accepted the token
    std::vector<std::string> probes;    // the last result for each course

    void add_limits(const limits_report& report)
    {
        for (const auto& line : report.notes)
            note(line);
        if (!report.shortage.empty())
            add({report.shortage, report.fix, "serverlimits"});
    }

    // Whether this is a trial installation: the site is on loopback, and `setup` has not run. It needs no backups.
    bool is_local_trial() const
    {
        const auto site = all.find("APP_URL");
        return site != all.end() && is_loopback(site->second) && read_settings_file().empty();
    }

    // Runs checks of one part. An exception becomes the finding `failure`, with its message.
    void run_checks(const std::string& part, finding failure, const std::function<void(diagnostics&)>& check)
    {
        begin(part);
        try {
            return check(*this);
        }
        catch (const transaction_pooler_error& e) {
            failure = {e.what(), "coursegate-ctl setup --database URL", "serverlimits", {}, failure.breaks};
        }
        catch (const std::exception& error) {
            failure.message = error.what();
            if (is_connection_limit_error(error.what()))
                failure = {error.what(), "close other clients, or raise the limit", "serverlimits", {},
                    failure.breaks};
        }
        add(failure);
    }

    // The same for checks that read our tables.
    void run_database_checks(const std::string& part, const std::function<void(diagnostics&)>& check)
    {
        begin(part);
        if (!skip_if_broken({"database"}))
            run_checks(part, {"", "coursegate-ctl upgrade", "versionsdiffer"}, check);
    }
};

// "a is" or "a, b are"
std::string list_with_verb(const std::vector<std::string>& names)
{
    return short_list(names) + (names.size() == 1 ? " is" : " are");
}

std::string restart_command(const std::vector<std::string>& instances)
{
    return instances.size() == 1 ? "systemctl restart coursegate@" + instances.front()
                                 : "systemctl restart coursegate.target";
}

void check_settings(diagnostics& checks)
{
    enable_configured_modules(checks.all);
    auto all = read_settings_file();
    if (all.empty())
        return checks.skip("they come from the environment, and each daemon checks its own");
    for (const auto& [name, value] : all)
        if (!is_known_setting(name)) // not a problem, because a rollback leaves newer settings
            checks.note("warning: unknown setting " + name + " is ignored; check its spelling");
    if (const auto missing = generate_missing_settings(all, settings_by_daemon()); !missing.empty())
        checks.add({.message = fmt::format("missing: {}", fmt::join(missing, ", ")),
            .fix = "coursegate-ctl upgrade",
            .page = "settingsmissing",
            .breaks = {"settings", "upgrade"}});
    for (const auto& error : validate_settings(all))
        checks.add({.message = error,
            .fix = "coursegate-ctl setup --set NAME=VALUE",
            .page = "settingsmissing",
            .breaks = {"settings"}});
    using std::filesystem::perms;
    if ((std::filesystem::status(settings_path()).permissions() & (perms::group_all | perms::others_all)) !=
        perms::none)
        checks.add({"secrets are readable by users other than root", "chmod 600 " + settings_path(),
            "settingsmissing"});
    for (const auto& [name, path] : all) {
        if (!name.ends_with("_FILE") || name.find("_CA_FILE") != name.npos) // certificates are public
            continue;
        std::error_code missing;
        const auto file = std::filesystem::status(path, missing);
        if (!missing && (file.permissions() & perms::others_read) != perms::none)
            checks.add({"world-readable secret file: " + name, "chmod o-r " + path, "settingsmissing"});
    }
}

// systemd has kept the settings with which each daemon was started.
void check_applied_settings(diagnostics& checks)
{
    const auto all = read_settings_file();
    if (!are_daemons_started() || checks.skip_if_broken({"settings", "upgrade"}))
        return;
    std::set<std::string> changed;
    components outdated;
    for (const auto& daemon : enabled_daemon_names()) {
        std::ifstream file("/run/coursegate/" + daemon + ".env");
        if (!file)
            continue;
        const auto applied = parse_settings(std::string(std::istreambuf_iterator<char>(file), {}));
        const auto expected = settings_for(daemon, all);
        for (const auto& name : declared_settings_of(daemon, all))
            if (setting_or_empty(applied, name) != setting_or_empty(expected, name)) {
                changed.insert(name);
                outdated.insert(daemon);
            }
    }
    if (!changed.empty())
        checks.add(
            {.message = "changed after the daemons started: " + short_list({changed.begin(), changed.end()}),
                .fix = "coursegate-ctl setup",
                .page = "settingsmissing",
                .breaks = outdated});
}

// One finding for all daemons that a server refuses. `error_of` gets a daemon, and the name of its setting.
void check_logins(diagnostics& checks, const std::string& prefix, finding refusal,
    const std::function<std::string(const std::string&, const std::string&)>& error_of)
{
    std::vector<std::string> refused;
    for (const auto& daemon : enabled_daemon_names())
        if (const auto name = prefix + daemon_setting_suffix(daemon); !checks.all[name].empty())
            if (const auto error = error_of(daemon, name); !error.empty()) {
                refused.push_back(daemon);
                refusal.message = short_list(refused) + " cannot connect: " + error;
                refusal.breaks.insert(daemon);
            }
    if (!refused.empty())
        checks.add(refusal);
}

// Returns whether the database has all tables of this version.
bool check_migrations(diagnostics& checks, db::session& owner)
{
    const auto migrations = db::compare_migrations(owner, slices::migrations());
    const components breaks{"database", "upgrade"};
    if (!migrations.conflicts.empty())
        checks.add({"migrated by a different version: " + migrations.conflicts.front(),
            "install that version", "versionsdiffer", {}, breaks});
    else if (!migrations.pending.empty())
        checks.add({"pending migrations: " + short_list(migrations.pending), "coursegate-ctl upgrade",
            "versionsdiffer", {"upgrade"}, breaks});
    else if (is_upgrade_pending(owner)) // the daemons wait even if this version has no migration
        checks.add({"not upgraded to version " COURSEGATE_VERSION, "coursegate-ctl upgrade", "versionsdiffer",
            {"upgrade"}, breaks});
    else {
        if (!migrations.newer_version.empty())
            checks.add({.message = "rolled back from version " + migrations.newer_version +
                                   ", whose queues keep collecting messages",
                .fix = "upgrade again soon",
                .page = "versionsdiffer",
                .is_warning = true});
        return true;
    }
    return false;
}

void check_database(diagnostics& checks, const db::settings& login)
{
    checks.add_limits(check_database_limits(checks.all));
    auto& owner = checks.owner.emplace(login);
    if (const auto error = use_installed_modules(owner); !error.empty())
        checks.add({error, "coursegate-ctl modules repair", "modulesdiffer", {}, {"settings"}});
    if (!check_migrations(checks, owner))
        return;
    check_logins(checks, "DATABASE_URL_", {"", "coursegate-ctl migrate", "databasedown"},
        [&](const std::string& daemon, const std::string& name) {
            return database_login_error({{"DATABASE_URL", checks.all[name]}}, daemon);
        });
    if (const auto problem = disk_space_error(owner); !problem.empty())
        checks.add({"writes fail: " + problem, "free up disk space", "diskfillingup", {"disk"},
            {"database", "disk"}});
    const auto server = read_server_state(owner);
    if (server.version < 150000)
        checks.add({"PostgreSQL 15 or later is required", "pg_upgradecluster", "versionsdiffer"});
    if (server.connections * 10 > server.max_connections * 9) // over 90 % are in use
        checks.add(
            {fmt::format("{} of {} connections are in use", server.connections, server.max_connections),
                "run fewer instances or increase max_connections", "databaseconnectionshigh"});
    if (std::abs(server.clock_ahead) > 2)
        checks.add({"clock differs from the clock of this host", "timedatectl set-ntp true", "clockskew"});
    for (const auto& lock : server.locks)
        checks.add({lock, "runuser -u postgres -- psql -c 'select pg_terminate_backend(PID)'",
            "databaselocked", {}, {"database"}});
    if (const auto keys = checks.all["SECRET_KEY"]; !keys.empty() && server.locks.empty())
        if (const auto secrets = count_encrypted_secrets(owner, keys); secrets.undecryptable > 0)
            checks.add({fmt::format(
                            "SECRET_KEY cannot decrypt {} secrets in the database", secrets.undecryptable),
                "append the previous key (SECRET_KEY=current,old) and restart; if it is lost, run coursegate-ctl discard-secrets",
                "settingsmissing", {}, {"settings"}});
}

// A new RabbitMQ listens on all interfaces, and has the administrator guest:guest for every process of its machine.
void check_broker_exposure(diagnostics& checks)
{
    if (!has_systemd_units() || !is_broker_local(checks.all))
        return;
    constexpr int dedicated_broker_code = 3, shared_broker_code = 4;
    const auto check = run_program({"bash", daemon_path("restrict-broker"), "--check"});
    const auto exposed = "it listens beyond loopback, on the ports " + check.output;
    if (check.code == dedicated_broker_code) // setup also deletes guest
        return checks.add({exposed, "coursegate-ctl setup --yes", "settingsmissing"});
    if (check.code == shared_broker_code)
        checks.add({.message = exposed,
            .fix = "block them in the firewall; setup leaves a shared or customised broker alone",
            .page = "settingsmissing",
            .is_warning = true});
    auto as_guest = checks.all;
    const std::string name_and_password = "guest";
    as_guest["AMQP_URL"] = url_with_login(checks.all["AMQP_URL"], name_and_password, name_and_password);
    if (broker_login_error(as_guest, "AMQP_URL", "coursegate-ctl").empty())
        checks.add({"any local program can log in as guest and read all queues",
            "rabbitmqctl delete_user guest", "settingsmissing"});
}

void check_broker(diagnostics& checks, const amqp::settings& broker)
{
    const auto topology = slices::full_topology();
    amqp::inspector inspector{broker};
    // An upgrade creates the queues and the permissions of its version.
    if (const auto missing = amqp::topology_guard(broker, topology).find_missing(); !missing.empty())
        checks.add({list_with_verb(missing) + " missing", "coursegate-ctl migrate", "unroutedevents",
            {"upgrade"}, {"broker"}});
    if (const auto leftover = leftover_queues(broker); !leftover.empty())
        checks.add({fmt::format(
                        "{} queues of disabled modules remain, such as {}", leftover.size(), leftover.back()),
            "coursegate-ctl migrate", "modulesdiffer", {"database", "settings"}});
    check_logins(checks, "AMQP_URL_", {"", "coursegate-ctl setup", "settingsmissing", {"upgrade"}},
        [&](const std::string& daemon, const std::string& name) {
            return broker_login_error(checks.all, name, daemon);
        });
    std::uint64_t dead = 0;
    for (const auto& q : topology.queues)
        dead += inspector.queue_depth(broker.prefix + "." + q.name + ".dead").value_or(0);
    if (dead > 0)
        checks.add({fmt::format("{} dead letters", dead),
            "coursegate-ctl dead-letters list, then redrive or drop them", "deadletters"});
    const auto unrouted = broker.prefix + ".unrouted";
    if (const auto n = inspector.queue_depth(unrouted).value_or(0);
        n > 0 &&
        !count_undelivered_events(inspector.peek(unrouted, static_cast<std::size_t>(n)), topology).empty())
        checks.add({"events have not reached their queues", "systemctl restart coursegate@keep-queues",
            "unroutedevents", {"broker"}});
    check_broker_exposure(checks);
    checks.add_limits(check_broker_limits(checks.all, connection_probe::unless_daemons_run));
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

struct instance_state
{
    std::string name; // "stepik-sync-2"
    bool is_responding = false;
    std::string metrics{};          // the text of /metrics, which shows why /ready fails
    std::string not_ready_reason{}; // empty if it is ready
};

// Leaves out those whose admin port is unknown.
std::vector<instance_state> probe_instances(const setting_values& all)
{
    std::vector<instance_state> out;
    for (const auto& name : instance_names(all, enabled_daemon_names())) {
        const auto url = admin_url(all, name);
        if (url.empty())
            continue;
        auto& state = out.emplace_back(instance_state{.name = name, .is_responding = true});
        json_api admin{url, {}, {}, request_timeout};
        try {
            state.metrics = admin.get_text("/metrics");
            admin.get_text("/ready");
        }
        catch (const call_failed& error) {
            state.is_responding = error.status != 0;
            state.not_ready_reason = error.what();
        }
    }
    return out;
}

std::vector<std::string> names_where(
    const std::vector<instance_state>& instances, const std::function<bool(const instance_state&)>& matches)
{
    std::vector<std::string> out;
    for (const auto& instance : instances)
        if (matches(instance))
            out.push_back(instance.name);
    return out;
}

// RabbitMQ reports a memory or disk alarm only to connections that publish. The daemons publish a probe every twenty
// seconds, so their metrics show it.
void check_broker_alarm(diagnostics& checks, const std::vector<instance_state>& instances)
{
    for (const auto& instance : instances)
        for (const auto& [role, is_blocked] :
            metric_samples(instance.metrics, "coursegate_amqp_blocked", "role"))
            if (is_blocked == "1")
                return checks.add(
                    {"RabbitMQ is blocking messages, because it is short of memory or disk space",
                        "rabbitmq-diagnostics alarms", "brokerblocked", {"disk"}, {"broker"}});
}

// The daemons of these instances, except those that have another instance which is ready.
components stopped_daemons(
    const std::vector<instance_state>& instances, const std::vector<std::string>& failing)
{
    components out;
    for (const auto& name : failing)
        out.insert(daemon_of_instance(name));
    for (const auto& instance : instances)
        if (instance.not_ready_reason.empty())
            out.erase(daemon_of_instance(instance.name));
    return out;
}

// All containers of a daemon share one host name, so only the broker sees each of them.
void check_instance_counts(diagnostics& checks, const amqp::settings& broker)
{
    if (deployment_form_of(checks.all) == deployment_form::package)
        return;
    for (const auto& daemon : scalable_daemons) {
        if (checks.skip_if_broken({"database", "broker", "settings", daemon}))
            continue;
        amqp::topology first;
        first.queues.push_back(slices::find(daemon).queues.front());
        const int working = amqp::consumer_count(broker, first),
                  configured = instance_count(checks.all, daemon);
        if (working < configured)
            checks.add({fmt::format("{} of {} instances of {} are working", working, configured, daemon),
                restart_command({daemon}), "daemondown"});
    }
}

void check_daemons(diagnostics& checks, const std::vector<instance_state>& instances)
{
    if (instances.empty())
        return checks.skip("the settings name no admin port");
    auto silent = names_where(instances, [](const auto& instance) { return !instance.is_responding; });
    // keep-queues has no port to ask.
    if (has_systemd_units() && run_program({"systemctl", "is-active", "coursegate@keep-queues"}).code != 0)
        silent.emplace_back("keep-queues");
    const auto stopped = stopped_daemons(instances, silent);
    components needs{"settings"};
    if (deployment_form_of(checks.all) ==
        deployment_form::kubernetes) // a pod that waits to start has no address
        needs.insert({"database", "broker"});
    if (!silent.empty())
        checks.add({list_with_verb(silent) + " not responding", restart_command(silent), "daemondown", needs,
            stopped});

    const auto outdated = names_where(instances, [](const auto& instance) {
        const auto version = version_from_metrics(instance.metrics);
        return !version.empty() && version != COURSEGATE_VERSION;
    });
    if (!outdated.empty())
        checks.add({list_with_verb(outdated) + " running a different version", restart_command(outdated),
            "versionsdiffer", {"upgrade"}});
    else if (const auto stale = names_where(
                 instances, [](const auto& instance) { return has_module_mismatch(instance.metrics); });
        !stale.empty())
        checks.add(
            {short_list(stale) + (stale.size() == 1 ? " was" : " were") + " started with different modules",
                restart_command(stale), "modulesdiffer"});

    std::map<std::string, std::vector<std::string>> callers; // by host
    std::set<std::string> lossy_queues;
    for (const auto& instance : instances) {
        for (const auto& host : unreachable_hosts(instance.metrics))
            callers[host.starts_with("stepik-course-") ? "stepik.org" : host].push_back(instance.name);
        for (const auto& queue : queues_with_lost_events(instance.metrics))
            lossy_queues.insert(queue);
    }
    for (auto& [host, names] : callers) {
        names.erase(std::unique(names.begin(), names.end()), names.end());
        const auto affected_daemons = stopped_daemons({}, names);
        checks.add({host + " is not responding to " + short_list(names), "curl -sSI https://" + host,
            "providercircuitopen",
            affected_daemons.contains("telegram-bot") ? affected_daemons : components{}, affected_daemons});
    }
    if (!lossy_queues.empty())
        checks.add({"events for " + short_list({lossy_queues.begin(), lossy_queues.end()}) + " were lost",
            "systemctl restart coursegate@keep-queues", "eventslost"});

    for (const auto& instance : instances) {
        const auto daemon = daemon_of_instance(instance.name);
        if (instance.is_responding && !instance.not_ready_reason.empty())
            checks.add({instance.name + " is not ready: " + instance.not_ready_reason,
                "journalctl -u coursegate@" + instance.name + " -n 30", "daemonnotready",
                {"database", "broker", "settings", daemon}, stopped_daemons(instances, {instance.name})});
    }
    checks.skip_if_broken({"database", "broker"}); // a daemon may not have noticed yet
}

// The daemons notice a keep-queues that hangs, or that runs in another container.
void check_queue_keeper(diagnostics& checks)
{
    if (is_queue_keeper_silent(*checks.owner))
        checks.add({"keep-queues is not responding", restart_command({"keep-queues"}), "daemondown",
            {"broker", "keep-queues"}});
}

void add_problem(diagnostics& checks, const faults::fault& problem)
{
    const auto& kind = *problem.kind;
    auto fix = kind.command.empty() ? checks.all["APP_URL"] + problem.help_page_path() : kind.command;
    checks.add({format_problem(problem), fix, kind.runbook, causes_of_problem(kind.runbook)});
}

void check_backups(diagnostics& checks, const std::vector<faults::fault>& problems)
{
    const std::string setup = "coursegate-ctl backup setup /mnt/backups";
    const std::string advice = "; mount a folder of another machine, or use a bucket as in backups.md";
    const bool is_own_database = has_own_database(checks.all);
    // A failing archive also fails the backup, and that fails its test restore.
    for (const auto* name : {"backup_archive", "backup", "backup_proof"})
        for (const auto& problem : problems)
            if (problem.kind->name == name) {
                const auto& kind = *problem.kind;
                return checks.add({format_problem(problem),
                    is_own_database
                        ? kind.command // Otherwise a dump has brought the records of another server along.
                        : "use the backups of your database provider, and run this SQL: delete from accounts.backups",
                    kind.runbook, {"disk"}});
            }
    if (!is_own_database)
        checks.skip("enable the backups of your database provider");
    else if (!has_backups(*checks.owner))
        checks.is_local_trial() ? checks.skip("a local trial needs no backups")
                                : checks.add({"no backup exists" + advice, setup, "backupmissing"});
    else if (has_systemd_units() &&
             run_program({"systemctl", "is-active", "coursegate-backup.timer"}).code != 0)
        checks.add({"the nightly backup is switched off", "systemctl enable --now coursegate-backup.timer",
            "backupold"});
    else if (are_backups_on_database_disk(*checks.owner))
        checks.add(
            {.message = "the backups are on the database's own disk, and would be lost with it" + advice,
                .fix = setup,
                .page = "backupmissing",
                .is_warning = true});
}

// Reports problems that may leave students without videos, even if only the course's author can fix them.
void add_author_findings(
    diagnostics& checks, const system_state& state, const faults::course_readiness& course)
{
    for (const auto& problem : state.author_faults) {
        const bool concerns_students = problem.people > 0 || problem.is_critical();
        const bool may_lack_videos = course.overdue > 0 || problem.kind->name == "video_not_checked";
        if (problem.course_id != course.course_id || !concerns_students || !may_lack_videos ||
            faults::is_visible_to(*problem.kind, "operator"))
            continue;
        checks.add({format_problem(problem), checks.all["APP_URL"] + problem.help_page_path(),
            "grantsdelayed", {"boomstream-grant"}});
    }
}

bool is_reported_by_another_part(const faults::fault& problem)
{
    return problem.kind->name.starts_with("backup") ||
           (problem.kind->name == "disk_low" && !faults::find_low_disks().empty());
}

// Returns the current problems of the operator.
std::vector<faults::fault> check_work(diagnostics& checks)
{
    const auto state = read_system_state(*checks.owner);
    if (state.courses.empty())
        checks.skip("no course is connected");
    for (const auto& course : state.readiness) {
        checks.note(fmt::format("course {}: {}", course.course_id, in_english(course.sentences())));
        add_author_findings(checks, state, course);
    }
    std::vector<std::string> delayed;
    components senders;
    for (const auto& outbox : state.outboxes)
        for (const auto& slice : slices::enabled_slices())
            if (slice.schemas.front() == outbox.schema && outbox.oldest_seconds > 60 &&
                !checks.skip_if_broken({"broker", slice.service}))
            {
                delayed.push_back(outbox.schema);
                senders.insert(slice.service);
            }
    if (!delayed.empty())
        checks.add({"events from " + short_list(delayed) + " have waited over a minute for the broker",
            "systemctl status rabbitmq-server", "outboxdelayed", {}, senders});
    for (const auto& problem : state.faults)
        if (!is_reported_by_another_part(problem))
            add_problem(checks, problem);
    checks.skip_if_broken({"broker", "stepik-sync", "boomstream-grant"});
    return state.faults;
}

void check_probes(diagnostics& checks)
{
    const auto results = read_probe_results(*checks.owner);
    if (results.empty())
        checks.skip("no course is connected");
    for (const auto& probe_run : results) {
        if (!probe_run.finished_at)
            checks.skip("test your accounts with coursegate-ctl probe");
        checks.probes.push_back(fmt::format("course {}: {}", probe_run.course_id,
            probe_run.finished_at
                ? format_probe_summary(probe_run.summary) + ", at " + base::to_iso8601(*probe_run.finished_at)
                : "never run"));
        for (const auto& a : probe_run.summary.blockers())
            checks.add({fmt::format("course {}: {} fails ({})", probe_run.course_id, a.id, a.claim),
                std::string(a.advice), "probefails"});
    }
}

void check_site(diagnostics& checks)
{
    const auto site = checks.all["APP_URL"];
    if (site.empty())
        return checks.skip("APP_URL is not set");
    json_api{site, {}, {}, request_timeout}.get("/healthz");
    checks.skip_if_broken({"database"}); // /healthz responds without it, and the pages do not
    constexpr std::string_view secure = "https://";
    if (!site.starts_with(secure)) {
        if (!checks.is_local_trial())
            checks.add({.message = is_loopback(site) ? "only this machine can open " + site
                                                     : "sign-in requires HTTPS",
                .fix = "coursegate-ctl setup --site https://…",
                .page = "sitedown",
                .is_warning = is_loopback(site)});
        return;
    }
    if (!has_program("openssl"))
        return checks.note("the certificate's expiry is not checked without openssl");
    const auto name = site.substr(secure.size(), site.find_first_of(":/", secure.size()) - secure.size());
    const auto port =
        site.find(':', secure.size()) == site.npos ? ":443" : site.substr(site.find(':', secure.size()));
    const auto handshake = run_program(
        {"openssl", "s_client", "-connect", name + port, "-servername", name}, {}, std::chrono::seconds(15));
    const auto two_weeks =
        run_program({"openssl", "x509", "-noout", "-checkend", "1209600"}, handshake.output);
    if (two_weeks.output.contains("will expire"))
        checks.add({"TLS certificate expires within two weeks", "journalctl -u caddy -n 50",
            "tlscertificateexpiring"});
}

// It comes before the daemons, because telegram-bot is not ready with a wrong token.
void check_bot_token(diagnostics& checks)
{
    const auto token = checks.all["TELEGRAM_BOT_TOKEN"];
    if (token.empty())
        return checks.skip("TELEGRAM_BOT_TOKEN is not set");
    auto telegram = json_api::telegram(checks.all["TELEGRAM_API_URL"]);
    const components bot{"telegram-bot"};
    try { // do not print the exception: its message contains the token
        checks.webhook = telegram.get("/bot" + token + "/getWebhookInfo")["result"].value("url", "");
    }
    catch (const call_failed& error) {
        if (error.status == 0)
            checks.add({"Telegram is unreachable; if it is blocked, check TELEGRAM_PROXY_URL",
                "curl -sSI https://api.telegram.org", "botlagging", {}, bot});
        else if (error.status == 401 || error.status == 404)
            checks.add(
                {"Telegram rejected TELEGRAM_BOT_TOKEN", "coursegate-ctl setup", "botlagging", {}, bot});
        else
            checks.add({fmt::format("Telegram returned status {}", error.status),
                "journalctl -u coursegate@telegram-bot -n 30", "botlagging", {}, bot});
    }
}

void check_bot(diagnostics& checks)
{
    if (checks.skip_if_broken({"telegram-bot", "broker", "settings"}))
        return;
    const auto username = registered_bot_username(*checks.owner, checks.all["TELEGRAM_BOT_TOKEN"]);
    if (username.empty()) // web-gateway needs the token, too
        return checks.add({"the daemons were not started with this token",
            "systemctl restart coursegate.target", "botlagging"});
    checks.note("@" + username);
    if (checks.webhook != checks.all["TELEGRAM_BOT_WEBHOOK_URL"])
        checks.add({checks.webhook->empty()
                        ? "webhook is not registered with Telegram"
                        : "another program has registered a webhook for this bot: " + *checks.webhook,
            "systemctl restart coursegate@telegram-bot", "botlagging"});
}

void check_machine(diagnostics& checks)
{
    if (const auto form = deployment_form_of(checks.all);
        form == deployment_form::one_container || form == deployment_form::kubernetes)
        return checks.skip("this container stores nothing; watch the disks of your servers");
    constexpr std::uintmax_t min_free_bytes = 100 << 20; // RabbitMQ stops at 50 MB
    for (const auto& [folder, disk] : faults::find_low_disks())
        checks.add(
            {fmt::format("{}% of disk space is free on {}", disk.available * 100 / disk.capacity, folder),
                "free up space; du -xh --max-depth=3 / | sort -h | tail -n 20 shows what takes it",
                "diskfillingup", {}, disk.available < min_free_bytes ? components{"disk"} : components{}});
    if (has_systemd() && has_program("timedatectl") &&
        run_program({"timedatectl", "show", "-p", "NTPSynchronized", "--value"}).output.starts_with("no"))
        checks.add({"system clock is not synchronized", "timedatectl set-ntp true", "clockskew"});
}

// Each cause is checked before what it can break.
void check_all(diagnostics& checks, const db::settings& owner, const amqp::settings& broker)
{
    const finding bad_settings{"", "coursegate-ctl setup", "settingsmissing", {}, {"settings"}};
    const finding broker_down{"", "systemctl restart rabbitmq-server", "outboxdelayed", {"disk"}, {"broker"}};
    const finding daemons_down{"", "systemctl restart coursegate.target", "daemondown"};
    checks.run_checks("machine", {"", "df -h", "diskfillingup"}, check_machine);
    checks.run_checks("settings", bad_settings, check_settings);
    checks.run_checks("database",
        {"", "systemctl restart postgresql", "databasedown", {"disk"}, {"database"}},
        [&](auto&) { check_database(checks, owner); });
    checks.run_checks("settings", bad_settings, check_applied_settings);
    std::vector<instance_state> instances;
    checks.run_checks("broker", broker_down, [&](auto&) { check_broker(checks, broker); });
    checks.run_checks("daemons", daemons_down, [&](auto&) { instances = probe_instances(checks.all); });
    checks.run_checks("broker", broker_down, [&](auto&) { check_broker_alarm(checks, instances); });
    checks.run_checks(
        "bot", {"", "journalctl -u coursegate@telegram-bot -n 30", "botlagging"}, check_bot_token);
    checks.run_checks("daemons", daemons_down, [&](auto&) {
        check_daemons(checks, instances);
        check_instance_counts(checks, broker);
    });
    checks.run_database_checks("daemons", check_queue_keeper);
    if (checks.webhook)
        checks.run_database_checks("bot", check_bot);
    checks.run_checks("site", {"", "journalctl -u caddy -n 50", "sitedown", {"web-gateway"}}, check_site);
    std::optional<std::vector<faults::fault>> problems;
    checks.run_database_checks("work", [&](auto&) { problems = check_work(checks); });
    checks.run_database_checks("probe", check_probes);
    checks.run_database_checks("backup", [&](auto&) {
        problems ? check_backups(checks, *problems) : checks.skip("the current problems could not be read");
    });
}

void print_report(const diagnostics& checks)
{
    for (const auto& part : checks.parts()) {
        for (const auto& found : part.findings)
            fmt::print("{:<8}{}: {}. Fix: {} ({}#{})\n", found.is_warning ? "WARNING" : "NOT OK", part.name,
                found.message, advice_for_deployment(checks.all, found.fix), runbook_path(), found.page);
        if (part.result() == verdict::skipped)
            fmt::print("skipped {}: {}\n", part.name, part.skip_reason);
        else if (part.result() == verdict::ok)
            fmt::print("ok      {}\n", part.name);
        for (const auto& line : part.name == "probe" ? checks.probes : part.notes)
            fmt::print("        {}\n", line);
    }
}

nlohmann::json report_json(const diagnostics& checks)
{
    using nlohmann::json;
    json out{{"ok", checks.is_ok()}, {"probes", checks.probes}, {"notes", json::object()},
        {"skipped", json::object()}, {"findings", json::array()}, {"warnings", json::array()}};
    for (const auto& part : checks.parts()) {
        out["parts"].push_back(part.name);
        if (!part.notes.empty())
            out["notes"][part.name] = part.notes;
        if (part.result() == verdict::skipped)
            out["skipped"][part.name] = part.skip_reason;
        for (const auto& found : part.findings)
            out[found.is_warning ? "warnings" : "findings"].push_back({{"part", part.name},
                {"message", found.message}, {"fix", advice_for_deployment(checks.all, found.fix)},
                {"runbook", runbook_path() + "#" + found.page}});
    }
    return out;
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
    owner.slow = owner.statement_timeout; // log lines would break up the report
    const auto broker = runtime::read_broker_settings(env, "coursegate-ctl");
    http::set_default_proxies(runtime::read_outbound_proxies(env));
    env.throw_if_errors();

    diagnostics checks;
    check_all(checks, owner, broker);
    if (args.has("--json"))
        fmt::print("{}\n", report_json(checks).dump(2));
    else
        print_report(checks);
    return checks.is_ok() ? 0 : 3; // the same code as `status`
}

} // namespace coursegate::ctl

#include "commands/command.hpp"

#include "commands/api_command.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <iterator>

namespace coursegate::ctl {

arguments::arguments(
    std::vector<std::string> argv, std::vector<std::string> value_options, std::vector<std::string> switches)
{
    for (std::size_t i = 0; i < argv.size(); ++i) {
        const auto& word = argv[i];
        if (!word.starts_with("--")) {
            positional_.push_back(word);
        }
        else if (std::find(switches.begin(), switches.end(), word) != switches.end()) {
            flags_.emplace_back(word, "");
        }
        else if (std::find(value_options.begin(), value_options.end(), word) != value_options.end()) {
            if (i + 1 == argv.size())
                throw usage_error(fmt::format("{} requires a value", word));
            flags_.emplace_back(word, argv[++i]);
        }
        else {
            throw usage_error(fmt::format("unknown option {}", word));
        }
    }
}

std::string arguments::value(const std::string& flag, const std::string& fallback) const
{
    for (const auto& [name, text] : flags_)
        if (name == flag)
            return text;
    return fallback;
}

std::vector<std::string> arguments::values(const std::string& flag) const
{
    std::vector<std::string> out;
    for (const auto& [name, text] : flags_)
        if (name == flag)
            out.push_back(text);
    return out;
}

std::int64_t arguments::number(const std::string& flag, std::int64_t fallback, std::int64_t min_value) const
{
    if (!has(flag))
        return fallback;
    const auto text = value(flag);
    std::int64_t out = 0;
    const auto [end, ec] = std::from_chars(text.data(), text.data() + text.size(), out);
    if (ec != std::errc{} || end != text.data() + text.size())
        throw usage_error(fmt::format("{} must be an integer, not '{}'", flag, text));
    if (out < min_value)
        throw usage_error(fmt::format("{} must be at least {}, not {}", flag, min_value, out));
    return out;
}

bool arguments::has(const std::string& flag) const
{
    return std::any_of(flags_.begin(), flags_.end(), [&](const auto& f) { return f.first == flag; });
}

namespace {

// Commands that set up, change or move an installation.
std::vector<command> installation_commands()
{
    return {
        {"setup",
            "setup [--site URL] [--admin EMAIL] [--course ID] [--database URL] [--broker URL] [--set NAME=VALUE]… "
            "[--modules LIST] [--separate-logins] [--yes]",
            "configure the site and create an administrator; prompts for missing values; safe to repeat",
            run_setup},
        {"modules", "modules [enable NAME… | disable NAME… | repair]",
            "list, enable or disable optional modules; repair enables those found in MODULES or the "
            "database; safe to repeat",
            run_modules},
        {"upgrade", "upgrade [--check] [--skip-backup-check]",
            "upgrade the database, broker and daemons to the installed version; --check runs the same checks, and changes nothing",
            run_upgrade},
        {"scale", "scale DAEMON COUNT [--dry-run]",
            "set the number of instances of stepik-sync or boomstream-grant on this machine; safe to repeat",
            run_scale},
        {"run", "run DAEMON", "start a daemon manually with its own settings", run_start_daemon},
        {"migrate", "migrate [--dry-run] [--json] [--wait]",
            "update the database schema, roles and broker topology; safe to repeat; --wait waits for the servers",
            run_migrate},
        {"dump", "dump >FILE", "export a consistent database snapshot as JSON Lines; secrets stay encrypted",
            run_dump},
        {"load", "load FILE [--replace] [--dry-run]",
            "import a dump from this or an earlier version in a single transaction", run_load},
        {"backup", "backup [setup PATH [OPTION=VALUE]… | --full | verify | nightly | list | cancellations]",
            "take an incremental backup with pgBackRest; verify checks it with a test restore", run_backup},
        {"restore", "restore [--to TIME] [--timeline N] [--yes]",
            "restore the database to a point in time (14:05); first shows what would be lost", run_restore},
        {"move-in", "move-in DUMP --as EMAIL [--menu FILE] [--course ID] [--verified-ids] [--yes]",
            "import users and videos from the legacy Python system; dry run without --yes",
            run_legacy_import},
        {"rotate-keys", "rotate-keys [--dry-run] [--json]",
            "generate a new SECRET_KEY and re-encrypt all secrets without downtime; safe to repeat",
            run_rotate_keys},
        {"rotate-logins", "rotate-logins [--dry-run] [--json]",
            "rotate the database and broker credentials of all daemons, and the internal and API tokens",
            run_rotate_logins},
        {"discard-secrets", "discard-secrets [--yes]",
            "after SECRET_KEY is lost, discard what the new key cannot decrypt, and list what to enter again; dry run "
            "without --yes",
            run_discard_secrets},
        {"definitions", "definitions",
            "print the broker definitions file: one least-privilege user per daemon", run_definitions},
    };
}

// Commands for a running system.
std::vector<command> operation_commands()
{
    return {
        {"status", "status [--json]",
            "show grants, queues, dead letters, outboxes, and course and provider health; exit 3 if there "
            "are problems",
            run_status},
        {"doctor", "doctor [--json]",
            "diagnose the installation and suggest fixes, with runbook links; exit 3 if there are problems",
            run_doctor},
        {"probe",
            "probe [--course ID] [--video CODE]… [--learner EMAIL] [--yes] [--person] [--max-delay SECONDS] [--report FILE]",
            "test a course's Stepik and Boomstream accounts, even before installing; --yes allows test subscriptions",
            run_probe},
        {"admin", "admin --email EMAIL [--dry-run] [--json]",
            "make a user a site administrator, creating the account if needed; safe to repeat", run_admin},
        {"link", "link USER [--dry-run] [--json]",
            "print a single-use sign-in link that expires in ten minutes", run_sign_in_link},
        {"why", "why USER LESSON [--course ID] [--lang ru|uk|en] [--json]",
            "explain why a lesson is unlocked or locked for a student", run_explain_access},
        {"trace", "trace USER [--course ID] [--lesson ID] [--json]",
            "trace the last passed lesson of a student across all daemons, with timings", run_trace},
        {"dead-letters",
            "dead-letters list [QUEUE] | dead-letters show QUEUE [--limit N] | dead-letters redrive|drop QUEUE [--yes --reason TEXT]; "
            "each [--cause TEXT] [--student WHO] [--course ID] [--from TIME] [--to TIME] [--id ID] [--json]",
            "list, show, redrive or drop dead letters; dry run without --yes", run_dead_letters},
        {"watch", "watch [--course ID] [--count N] [--seconds N]", "follow new grants live, with timings",
            run_watch},
    };
}

std::vector<command> internal_commands()
{
    return {
        {"settings", "settings [--compose | --kubernetes]",
            "print the settings file, or generate the settings of containers", run_settings},
        {"split-settings", "split-settings DAEMON FILE",
            "write the settings of one daemon to FILE; run by systemd before each start",
            run_divide_settings},
        {"should-start", "should-start DAEMON",
            "exit 1 if the module is disabled in the settings file; run by systemd before each start",
            run_should_start},
        {"container-setup", "container-setup DIR",
            "check the settings, migrate, and list the daemons in DIR; run by the one-container image at its start",
            run_container_setup},
        {"keep-queues", "keep-queues", "continuously restore missing exchanges, queues and bindings",
            run_keep_queues},
        {"ready", "ready [--watch SECONDS --mark FILE]",
            "check readiness of the local daemon (ADMIN_PORT): exit 0 or 1; if FILE marks it as ready, keep "
            "polling for SECONDS",
            run_ready},
        {"demo", "demo [--students N] [--passes N] [--language en|ru|uk] [--no-modules]",
            "seed a new installation with the sample course and simulate students passing lessons", run_demo},
    };
}

} // namespace

const std::vector<command>& commands_for_people()
{
    static const std::vector<command> all = [] {
        auto out = installation_commands();
        for (const auto& more : {operation_commands(), api_commands()})
            out.insert(out.end(), more.begin(), more.end());
        return out;
    }();
    return all;
}

const std::vector<command>& all_commands()
{
    static const std::vector<command> all = [] {
        auto out = commands_for_people();
        std::ranges::copy(internal_commands(), std::back_inserter(out));
        return out;
    }();
    return all;
}

const command* match_command(std::vector<std::string>& argv)
{
    const command* best = nullptr;
    std::size_t longest = 0;
    for (const auto& entry : all_commands()) {
        const auto size = static_cast<std::size_t>(std::count(entry.name.begin(), entry.name.end(), ' ')) + 1;
        if (size > longest && size <= argv.size() &&
            entry.name == fmt::format("{}",
                              fmt::join(argv.begin(), argv.begin() + static_cast<std::ptrdiff_t>(size), " ")))
        {
            best = &entry;
            longest = size;
        }
    }
    argv.erase(argv.begin(), argv.begin() + static_cast<std::ptrdiff_t>(longest));
    return best;
}

} // namespace coursegate::ctl

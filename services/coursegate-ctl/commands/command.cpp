#include "commands/command.hpp"

#include "commands/api_command.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>

namespace coursegate::ctl {

arguments::arguments(
    std::vector<std::string> words, std::vector<std::string> valued, std::vector<std::string> switches)
{
    for (std::size_t i = 0; i < words.size(); ++i) {
        const auto& word = words[i];
        if (!word.starts_with("--")) {
            positional_.push_back(word);
        }
        else if (std::find(switches.begin(), switches.end(), word) != switches.end()) {
            flags_.emplace_back(word, "");
        }
        else if (std::find(valued.begin(), valued.end(), word) != valued.end()) {
            if (i + 1 == words.size())
                throw usage_error(fmt::format("{} needs a value", word));
            flags_.emplace_back(word, words[++i]);
        }
        else {
            throw usage_error(fmt::format("unknown option {}", word));
        }
    }
}

std::string arguments::value(const std::string& flag, const std::string& otherwise) const
{
    for (const auto& [name, text] : flags_)
        if (name == flag)
            return text;
    return otherwise;
}

std::vector<std::string> arguments::values(const std::string& flag) const
{
    std::vector<std::string> out;
    for (const auto& [name, text] : flags_)
        if (name == flag)
            out.push_back(text);
    return out;
}

std::int64_t arguments::number(const std::string& flag, std::int64_t otherwise, std::int64_t least) const
{
    if (!has(flag))
        return otherwise;
    const auto text = value(flag);
    std::int64_t out = 0;
    const auto [end, fault] = std::from_chars(text.data(), text.data() + text.size(), out);
    if (fault != std::errc{} || end != text.data() + text.size())
        throw usage_error(fmt::format("{} takes a whole number, not '{}'", flag, text));
    if (out < least)
        throw usage_error(fmt::format("{} is at least {}, not {}", flag, least, out));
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
            "[--modules LIST] [--yes]",
            "from installed programs to a site with an administrator; asks where it is not told; safe to repeat",
            run_setup},
        {"modules", "modules [enable NAME… | disable NAME… | repair]",
            "list or change the optional modules; repair enables what MODULES or the database has; safe to repeat",
            run_modules},
        {"upgrade", "upgrade [--check]",
            "take database, broker and daemons to the version that is installed; --check only says what that means",
            run_upgrade},
        {"settings", "settings [--compose]",
            "print this machine's settings file with every setting explained, or one for compose.yaml",
            run_settings},
        {"divide", "divide DAEMON FILE",
            "write a daemon's part of the settings file to FILE; systemd does it before each start",
            run_divide},
        {"should-start", "should-start DAEMON",
            "exit 1 for a module that the settings file omits; systemd asks before each start",
            run_should_start},
        {"run", "run DAEMON", "start a daemon by hand, with its own part of the settings", run_run},
        {"migrate", "migrate [--dry-run] [--json]",
            "bring database, roles and broker topology up to date; safe to repeat", run_migrate},
        {"dump", "dump >FILE",
            "everything in the database as lines of JSON, of one moment; secrets stay sealed", run_dump},
        {"load", "load FILE [--replace] [--dry-run]",
            "put a dump of this or an earlier version into the database; all of it or nothing", run_load},
        {"backup", "backup [setup PATH [OPTION=VALUE]… | --full | prove | nightly | list]",
            "save what has changed, by pgBackRest; prove restores it beside the database and looks at it",
            run_backup},
        {"restore", "restore [--to TIME] [--yes]",
            "take the database back to a moment (14:05); says first what is lost", run_restore},
        {"move-in", "move-in DUMP --as EMAIL [--menu FILE] [--course ID] [--yes]",
            "people and videos of the older system in Python; says first what it would do", run_move_in},
        {"rotate-keys", "rotate-keys [--dry-run] [--json]",
            "a new SECRET_KEY; what the old one has sealed is sealed anew, and nobody notices; safe to repeat",
            run_rotate_keys},
        {"rotate-logins", "rotate-logins [--dry-run] [--json]",
            "new logins of all daemons at database and broker, and new tokens between them and for the API",
            run_rotate_logins},
        {"keep-queues", "keep-queues",
            "put back exchanges, queues and bindings that get lost, for as long as it runs", run_keep_queues},
        {"definitions", "definitions",
            "print the broker's definitions file: one user per daemon, least rights", run_definitions},
    };
}

// Commands for a running system.
std::vector<command> everyday_commands()
{
    return {
        {"status", "status [--json]",
            "grants, queues, dead letters, outboxes, course and provider health; exit 3 when something is "
            "wrong",
            run_status},
        {"doctor", "doctor [--json]",
            "look at the whole installation: what is wrong, how to mend it, and where the runbook tells more; exit 3 when "
            "something is",
            run_doctor},
        {"probe",
            "probe [--course ID] [--video CODE]… [--learner EMAIL] [--yes] [--person] [--max-delay SECONDS] [--report FILE]",
            "test a course's Stepik and Boomstream accounts, even before installing; --yes allows test subscriptions",
            run_probe},
        {"ready", "ready [--watch SECONDS --mark FILE]",
            "ask the daemon on this host (ADMIN_PORT) whether it is ready: exit 0 or 1; where FILE says that it was, "
            "go on asking for SECONDS",
            run_ready},
        {"admin", "admin --email EMAIL [--dry-run] [--json]",
            "make somebody an administrator of the site, and a user where there is none; safe to repeat",
            run_admin},
        {"link", "link USER [--dry-run] [--json]", "a link that signs somebody in once, within ten minutes",
            run_link},
        {"why", "why USER LESSON [--course ID] [--lang ru|uk|en] [--json]",
            "why a lesson is open or locked for a student", run_why},
        {"trace", "trace USER [--course ID] [--lesson ID] [--json]",
            "the story of a student's last pass across all daemons, with the milliseconds each step took",
            run_trace},
        {"dead",
            "dead list [QUEUE] | dead show QUEUE [--limit N] | dead redrive|drop QUEUE [--yes --reason TEXT]; "
            "each [--cause TEXT] [--student WHO] [--course ID] [--from TIME] [--to TIME] [--id ID] [--json]",
            "dead letters: search, read, send back, forget (says what it would do, and does it with --yes)",
            run_dead},
        {"watch", "watch [--course ID] [--count N] [--seconds N]",
            "grants as they flow, with the time each step took", run_watch},
        {"demo", "demo [--students N] [--passes N] [--no-modules | --only-modules]",
            "fill a fresh system with the sandbox's sample course and let students pass lessons", run_demo},
    };
}

} // namespace

const std::vector<command>& all_commands()
{
    static const std::vector<command> all = [] {
        auto out = installation_commands();
        for (const auto& more : {everyday_commands(), api_commands()})
            out.insert(out.end(), more.begin(), more.end());
        return out;
    }();
    return all;
}

const command* take_command(std::vector<std::string>& words)
{
    const command* best = nullptr;
    std::size_t longest = 0;
    for (const auto& c : all_commands()) {
        const auto size = static_cast<std::size_t>(std::count(c.name.begin(), c.name.end(), ' ')) + 1;
        if (size > longest && size <= words.size() &&
            c.name == fmt::format("{}",
                          fmt::join(words.begin(), words.begin() + static_cast<std::ptrdiff_t>(size), " ")))
        {
            best = &c;
            longest = size;
        }
    }
    words.erase(words.begin(), words.begin() + static_cast<std::ptrdiff_t>(longest));
    return best;
}

} // namespace coursegate::ctl

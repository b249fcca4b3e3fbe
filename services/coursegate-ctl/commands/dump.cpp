// dump and load: everything that Coursegate keeps as lines of JSON, for another machine or another version.
#include "commands/command.hpp"
#include "commands/migration_rights.hpp"
#include "commands/module_queues.hpp"

#include "clients/progress_line.hpp"
#include "storage/dump.hpp"

#include "coursegate/runtime/modules_setting.hpp"
#include "coursegate/runtime/settings.hpp"

#include <fmt/format.h>

#include <cerrno>
#include <cstring>
#include <fstream>
#include <iostream>

namespace coursegate::ctl {
namespace {

db::settings read_owner_settings(runtime::environment& env)
{
    db::settings out;
    out.url = env.secret("MIGRATE_DATABASE_URL", "PostgreSQL URL of the database owner");
    out.application_name = "coursegate-ctl";
    out.statement_timeout = out.slow = std::chrono::hours(24);
    return out;
}

std::string format_entry_count(std::int64_t rows)
{
    return fmt::format("{} entries", rows);
}

} // namespace

int run_dump(runtime::environment& env, const std::vector<std::string>& argv)
{
    if (!argv.empty())
        throw usage_error("writes to standard output: coursegate-ctl dump >FILE");
    const auto owner = read_owner_settings(env);
    env.throw_if_errors();
    db::session session{owner};
    std::int64_t rows = 0;
    {
        progress line;
        rows = write_dump(session, std::cout,
            [&](std::int64_t count) { line.show(format_entry_count(count), /*completed=*/0, /*all=*/0); });
    }
    fmt::print(stderr, "{}\n", format_entry_count(rows));
    return 0;
}

// If it is interrupted while loading, nothing has changed. If it is interrupted in `migrate`, all data is
// there, but the daemons can't access it until the command is run again.
int run_load(runtime::environment& env, const std::vector<std::string>& argv)
{
    const arguments args{argv, {}, {"--replace", "--dry-run"}};
    if (args.positional().size() != 1)
        throw usage_error("expected a file name or /dev/stdin");
    const auto& path = args.positional()[0];
    const auto owner = read_owner_settings(env);
    const auto key = env.secret("SECRET_KEY", "key that decrypts the secrets in the dump");
    const auto broker = runtime::read_broker_settings(env, "coursegate-ctl");
    runtime::read_modules(env);
    env.throw_if_errors();
    require_migration_rights(env); // `migrate` follows, and must not fail after the data is replaced
    require_no_leftover_work(broker);
    load_options options;
    options.replaces = args.has("--replace");
    options.is_dry_run = args.has("--dry-run");
    options.open = [&]() -> std::unique_ptr<std::istream> {
        auto file = std::make_unique<std::ifstream>(path, std::ios::binary);
        if (!*file)
            throw std::runtime_error(fmt::format("could not read {}: {}", path, std::strerror(errno)));
        return file;
    };
    std::int64_t rows = 0;
    {
        progress line;
        options.on_progress = [&](std::int64_t count) {
            line.show(format_entry_count(count), /*completed=*/0, /*all=*/0);
        };
        db::session session{owner};
        rows = load_dump(session, base::keyring{key}, options);
    }
    fmt::print("{} {}\n", format_entry_count(rows),
        options.is_dry_run ? "would be loaded; nothing was changed" : "loaded");
    return options.is_dry_run ? 0 : run_migrate(env, {});
}

} // namespace coursegate::ctl

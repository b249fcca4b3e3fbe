// migrate: schemas, tables, roles, broker topology. It refuses a database whose applied migrations differ
// from the files. A crash anywhere leaves whole migrations applied, and the next run continues.
#include "commands/command.hpp"

#include "clients/urls.hpp"

#include "coursegate/amqp/caretaker.hpp"
#include "coursegate/amqp/inspect.hpp"
#include "coursegate/amqp/topology.hpp"
#include "coursegate/db/migrations.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/runtime/settings.hpp"
#include "coursegate/slices/entitlements.hpp"
#include "coursegate/slices/handled_messages.hpp"
#include "coursegate/slices/personal_data.hpp"
#include "coursegate/slices/slices.hpp"
#include "coursegate/slices/student_pages.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <thread>

namespace coursegate::ctl {
namespace {

// A quorum queue killed with its broker within about a second of its declaration loses confirmed messages.
constexpr auto peace_after_declaration = std::chrono::seconds(3);

bool is_declared(const amqp::settings& broker, const amqp::topology& topology)
{
    amqp::inspector inspector{broker};
    return std::all_of(topology.queues.begin(), topology.queues.end(),
        [&](const amqp::queue& q) { return inspector.depth(broker.prefix + "." + q.name).has_value(); });
}

int say_what_would_happen(db::session& owner, const amqp::settings& broker, bool as_json)
{
    const auto state = db::compare_migrations(owner, slices::migrations());
    state.require_no_conflicts();
    const auto& migrations = state.pending;
    const auto missing = amqp::caretaker(broker, slices::whole_topology()).missing();
    if (as_json) {
        fmt::print("{}\n",
            nlohmann::json{{"dry_run", true}, {"migrations", migrations}, {"declares", missing}}.dump(2));
        return 0;
    }
    for (const auto& one : migrations)
        fmt::print("would apply {}\n", one);
    for (const auto& one : missing)
        fmt::print("would declare {}\n", one);
    fmt::print("nothing was changed\n");
    return 0;
}

} // namespace

int run_migrate(runtime::environment& env, const std::vector<std::string>& words)
{
    const arguments args{words, {}, {"--dry-run", "--json"}};
    if (!args.positional().empty())
        throw usage_error("takes no arguments but --dry-run and --json");
    db::settings owner;
    owner.url = env.secret("MIGRATE_DATABASE_URL", "owner of the database");
    owner.application_name = "coursegate-ctl";
    owner.statement_timeout = std::chrono::minutes(10);
    const auto broker = runtime::read_broker(env, "coursegate-ctl");
    std::vector<slices::role_setting> roles;
    for (const auto& slice : slices::all()) {
        const auto variable = "DATABASE_URL_" + slice.url_variable();
        const auto url = env.secret(variable, "login role of " + slice.service, false);
        if (url.empty())
            continue;
        const auto login = parse_login(url);
        if (!login.has_value())
            env.fault(variable + ": " + login.error().detail);
        else
            roles.push_back({slice.service, login->user, login->password.expose()});
    }
    env.finish();

    db::session session{owner};
    if (args.has("--dry-run"))
        return say_what_would_happen(session, broker, args.has("--json"));
    const auto all = db::migrate(session, slices::migrations());
    std::vector<std::string> fresh;
    for (const auto& one : all)
        if (!one.was_there)
            fresh.push_back(one.schema + "/" + one.name);

    slices::join_entitlements(session, slices::entitling_views());
    slices::join_reserved_courses(session, slices::reserving_views());
    slices::join_goods(session, slices::goods_views());
    slices::join_facts_of_goods(session);
    slices::join_personal_data(session);
    slices::join_faults(session);
    slices::join_today(session);
    slices::join_student_pages(session);
    slices::join_handled_messages(session);
    slices::apply_roles(session, roles);

    const auto topology = slices::whole_topology();
    const bool was_there = is_declared(broker, topology);
    amqp::declare(broker, topology);
    if (!was_there)
        std::this_thread::sleep_for(peace_after_declaration);
    if (args.has("--json")) {
        fmt::print("{}\n", nlohmann::json{{"dry_run", false}, {"migrations", fresh}, {"roles", roles.size()},
                               {"queues", topology.queues.size()}, {"queues_were_there", was_there}}
                               .dump(2));
        return 0;
    }
    if (fresh.size() < all.size()) // a new database gets all of them, and nobody reads that list
        for (const auto& one : fresh)
            fmt::print("applied {}\n", one);
    fmt::print("database: {} migration{} applied\n", fresh.size(), fresh.size() == 1 ? "" : "s");
    fmt::print("roles: {} set up\n", roles.size());
    fmt::print("broker: {} queues {}\n", topology.queues.size(), was_there ? "were there" : "declared");
    return 0;
}

} // namespace coursegate::ctl

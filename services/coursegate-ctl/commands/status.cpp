// status: one screen that says whether the system works and where it does not.
#include "commands/command.hpp"
#include "commands/modules.hpp"
#include "commands/unrouted_events.hpp"

#include "clients/settings_store.hpp"
#include "domain/instances.hpp"
#include "storage/encryption_key_usage.hpp"
#include "storage/system_state.hpp"

#include "coursegate/amqp/capacity.hpp"
#include "coursegate/amqp/queue_inspector.hpp"
#include "coursegate/amqp/topology_guard.hpp"
#include "coursegate/runtime/settings.hpp"
#include "coursegate/slices/slices.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <algorithm>

namespace coursegate::ctl {
namespace {

nlohmann::json to_json(const system_state& state)
{
    nlohmann::json out{{"grants", nlohmann::json::array()}, {"outboxes", nlohmann::json::array()},
        {"courses", nlohmann::json::array()}, {"problems", nlohmann::json::array()}};
    out["writes_paused"] = state.writes_paused;
    out["broken"] = state.broken;
    for (const auto& f : state.faults)
        out["problems"].push_back({{"kind", f.kind->name}, {"what", format_problem(f)}});
    for (const auto& g : state.grants)
        out["grants"].push_back({{"course_id", g.course_id}, {"state", g.state}, {"count", g.count}});
    for (const auto& o : state.outboxes)
        out["outboxes"].push_back(
            {{"schema", o.schema}, {"waiting", o.waiting}, {"oldest_seconds", o.oldest_seconds}});
    for (const auto& health : state.courses) {
        nlohmann::json course{{"course_id", health.course_id}, {"stepik_ok", health.stepik_ok},
            {"problems", health.stepik_problems}, {"pages_done", health.pages_done},
            {"pages_expected", health.pages_expected}, {"provider_ok", health.provider_ok},
            {"provider_problem", health.provider_problem}, {"pending_new_grants", health.pending_new_grants},
            {"pending_backfill_grants", health.pending_backfill_grants}};
        if (health.last_good_sweep)
            course["last_good_sweep_at"] = base::to_iso8601(*health.last_good_sweep);
        out["courses"].push_back(std::move(course));
    }
    return out;
}

std::string bound_queue_names(const amqp::topology& topology, const std::string& event)
{
    std::string out;
    for (const auto& q : topology.queues)
        if (std::find(q.bindings.begin(), q.bindings.end(), event) != q.bindings.end())
            out += (out.empty() ? "" : ", ") + q.name;
    return out;
}

bool is_stopped(const nlohmann::json& status, const std::string& daemon)
{
    return std::any_of(status["instances"].begin(), status["instances"].end(),
        [&](const auto& i) { return i["daemon"] == daemon && i["connected"] == 0; });
}

void print_status(const nlohmann::json& status)
{
    if (const auto paused = status["writes_paused"].get<std::string>(); !paused.empty())
        fmt::print("Boomstream updates are PAUSED {}\n", paused);
    for (const auto& course : status["courses"]) {
        fmt::print("course {}\n", course["course_id"].get<std::int64_t>());
        fmt::print("  stepik      {}, last full sync {}, page {} of {}\n",
            course["stepik_ok"].get<bool>() && !is_stopped(status, "stepik-sync") ? "ok" : "NOT OK",
            course.value("last_good_sweep_at", "never"), course["pages_done"].get<int>(),
            course["pages_expected"].get<int>());
        for (const auto& problem : course["stepik_ok"].get<bool>()
                                       ? course["problems"]
                                       : nlohmann::json::array()) // otherwise they are printed as problems
            fmt::print("              {}\n", problem.get<std::string>());
        fmt::print("  boomstream  {}, waiting: {} fresh, {} backfill\n",
            is_stopped(status, "boomstream-grant") ? "NOT OK"
            : course["provider_ok"].get<bool>()    ? "ok"
                                                   : "not verified yet",
            course["pending_new_grants"].get<int>(), course["pending_backfill_grants"].get<int>());
        for (const auto& grants : status["grants"])
            if (grants["course_id"] == course["course_id"])
                fmt::print("  grants      {:<10} {}\n", grants["state"].get<std::string>(),
                    grants["count"].get<std::int64_t>());
    }
    if (status["courses"].empty())
        fmt::print("no course is connected yet\n");
    for (const auto& o : status["outboxes"])
        fmt::print("outbox {:<12} {} waiting, oldest {:.0f} s\n", o["schema"].get<std::string>(),
            o["waiting"].get<std::int64_t>(), o["oldest_seconds"].get<double>());
    for (const auto& i : status["instances"])
        fmt::print("instances of {}: {} connected, {} configured here\n", i["daemon"].get<std::string>(),
            i["connected"].get<int>(), i["configured"].get<int>());
    for (const auto& queue : status["queues"])
        fmt::print("queue {:<26} {:>6} ready {:>6} dead{}\n", queue["name"].get<std::string>(),
            queue["ready"].get<std::uint64_t>(), queue["dead_letter_count"].get<std::uint64_t>(),
            queue["exists"].get<bool>() ? "" : "   MISSING");
    if (const auto& old = status["sealed_by_old_keys"]; old.is_number())
        fmt::print(
            "secrets encrypted with an old key (not the first in SECRET_KEY): {}\n", old.get<std::int64_t>());
    if (const auto broker_error = status["broker"].get<std::string>(); !broker_error.empty())
        fmt::print("NOT OK: could not inspect the broker: {}\n", broker_error);
    for (const auto& f : status["problems"])
        fmt::print("NOT OK: {}\n", f["what"].get<std::string>());
    for (const auto& part : status["broken"])
        fmt::print("NOT OK: {}\n", part.get<std::string>());
    for (const auto& name : status["missing"])
        fmt::print("NOT OK: {} is missing from the broker; keep-queues or migrate will restore it\n",
            name.get<std::string>());
    if (status["broker"] == "")
        fmt::print("unrouted events: {}\n", status["unrouted"].get<std::uint64_t>());
    for (const auto& m : status["missed"])
        fmt::print("    NOT OK: {} × {}, not delivered to {}\n", m["count"].get<int>(),
            m["event"].get<std::string>(), m["queues"].get<std::string>());
}

// Each instance consumes its daemon's first queue once, wherever it runs.
void add_instances(nlohmann::json& state, const amqp::settings& broker)
{
    for (const auto& daemon : scalable_daemons) {
        amqp::topology first;
        first.queues.push_back(slices::find(daemon).queues.front());
        const int connected = amqp::consumer_count(broker, first);
        const int configured = instance_count(environment_settings(), daemon);
        state["instances"].push_back(
            {{"daemon", daemon}, {"connected", connected}, {"configured", configured}});
        if (connected == 0)
            state["broken"].push_back(daemon + " is not processing its queues; run coursegate-ctl doctor");
    }
}

// Adds the broker's facts to `state`. Returns whether the broker is in order. Throws base::dependency_down.
bool add_broker_status(nlohmann::json& state, const amqp::settings& broker)
{
    amqp::inspector inspector{broker};
    const auto topology = slices::full_topology();
    bool ok = true;
    for (const auto& queue : topology.queues) {
        const auto name = broker.prefix + "." + queue.name;
        const auto ready = inspector.queue_depth(name);
        const auto dead = inspector.queue_depth(name + ".dead").value_or(0);
        ok = ok && ready.has_value() && dead == 0;
        state["queues"].push_back({{"name", queue.name}, {"exists", ready.has_value()},
            {"ready", ready.value_or(0)}, {"dead_letter_count", dead}});
    }
    state["missing"] = amqp::topology_guard(broker, topology).find_missing();
    ok = ok && state["missing"].empty();
    const auto unrouted = broker.prefix + ".unrouted";
    const auto unrouted_count = inspector.queue_depth(unrouted).value_or(0);
    state["unrouted"] = unrouted_count;
    if (unrouted_count > 0)
        for (const auto& [event, count] : count_undelivered_events(
                 inspector.peek(unrouted, static_cast<std::size_t>(unrouted_count)), topology))
        {
            ok = false;
            state["missed"].push_back(
                {{"event", event}, {"count", count}, {"queues", bound_queue_names(topology, event)}});
        }
    return ok;
}

} // namespace

int run_status(runtime::environment& env, const std::vector<std::string>& argv)
{
    const arguments args{argv, {}, {"--json"}};
    db::settings owner;
    owner.url = env.secret("MIGRATE_DATABASE_URL", "PostgreSQL URL of the database owner");
    owner.application_name = "coursegate-ctl";
    const auto broker = runtime::read_broker_settings(env, "coursegate-ctl");
    const auto keys = env.secret("SECRET_KEY", "used to count secrets encrypted with an old key", false);
    env.throw_if_errors();

    db::session session{owner};
    const auto modules_error = use_installed_modules(session);
    auto found = read_system_state(session);
    if (!modules_error.empty())
        found.broken.push_back(modules_error);
    auto state = to_json(found);
    state["modules"] = slices::enabled_modules();
    state["sealed_by_old_keys"] = nullptr;
    if (!keys.expose().empty()) {
        const auto secrets = count_encrypted_secrets(session, std::string(keys.expose()));
        state["sealed_by_old_keys"] = secrets.with_old_key + secrets.undecryptable;
    }
    for (const auto* const list : {"instances", "queues", "missing", "missed"})
        state[list] = nlohmann::json::array();
    state["unrouted"] = 0;
    state["broker"] = "";
    bool ok = found.faults.empty();
    try {
        ok = add_broker_status(state, broker) && ok;
        add_instances(state, broker);
    }
    catch (const base::dependency_down& e) { // still print the outboxes: they show the backlog
        state["broker"] = e.what();
        ok = false;
    }
    ok = ok && state["broken"].empty();
    state["ok"] = ok;
    if (args.has("--json"))
        fmt::print("{}\n", state.dump(2));
    else
        print_status(state);
    return ok ? 0 : 3; // scripts test this code
}

} // namespace coursegate::ctl

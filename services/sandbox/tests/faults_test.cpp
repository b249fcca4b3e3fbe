#include "domain/simulation/call_log.hpp"
#include "domain/simulation/fault_rules.hpp"

#include <catch2/catch.hpp>

using namespace coursegate;
using namespace coursegate::sandbox;
using namespace std::chrono_literals;

TEST_CASE("a counted fault hits the next N calls under its path and is then removed")
{
    fault_plan plan;
    fault_rule rule;
    rule.target = target::boomstream;
    rule.kind = fault_kind::drop;
    rule.count = 2;
    rule.path = "/api/ppv/addbuyer";
    plan.add(rule);
    CHECK_FALSE(plan.pick_fault(target::stepik, "/api/ppv/addbuyer").fault.has_value());
    CHECK_FALSE(plan.pick_fault(target::boomstream, "/api/ppv/listbuyers").fault.has_value());
    CHECK(plan.pick_fault(target::boomstream, "/api/ppv/addbuyer").fault->kind == fault_kind::drop);
    CHECK(plan.pick_fault(target::boomstream, "/api/ppv/addbuyer").fault.has_value());
    CHECK_FALSE(plan.pick_fault(target::boomstream, "/api/ppv/addbuyer").fault.has_value());
    CHECK(plan.rules().empty());
    const auto cleared_rules = plan.clear();
    REQUIRE(cleared_rules.size() == 1); // used up, but not forgotten
    CHECK(cleared_rules[0].hits == 2);
    CHECK(plan.clear().empty());
}

TEST_CASE("a fault with body_has spares other requests")
{
    fault_plan plan;
    fault_rule rule;
    rule.target = target::telegram;
    rule.kind = fault_kind::drop;
    rule.body_has = "-1007";
    plan.add(rule);
    CHECK_FALSE(plan.pick_fault(target::telegram, "/sendMessage", R"({"chat_id":42})").fault.has_value());
    CHECK(plan.pick_fault(target::telegram, "/sendMessage", R"({"chat_id":-1007})").fault.has_value());
}

TEST_CASE("a share hits about that share of calls, the same ones for the same seed")
{
    const auto hits = [](std::uint64_t seed) {
        fault_plan plan{seed};
        fault_rule rule;
        rule.kind = fault_kind::status_500;
        rule.share = 0.2;
        plan.add(rule);
        std::string out;
        for (int i = 0; i < 1000; ++i)
            out += plan.pick_fault(target::stepik, "/api/courses").fault ? 'x' : '.';
        return out;
    };
    const auto first = hits(7);
    const auto count = std::count(first.begin(), first.end(), 'x');
    CHECK(count > 150);
    CHECK(count < 250);
    CHECK(first == hits(7));
    CHECK(first != hits(8));
}

TEST_CASE("latencies add up, and another fault applies as well")
{
    fault_plan plan;
    fault_rule slow;
    slow.kind = fault_kind::latency;
    slow.millis = 30;
    plan.add(slow);
    slow.millis = 20;
    plan.add(slow);
    fault_rule broken;
    broken.kind = fault_kind::status_429;
    const auto id = plan.add(broken);
    auto fault = plan.pick_fault(target::stepik, "/api/courses");
    CHECK(fault.latency_ms == 50);
    REQUIRE(fault.fault.has_value());
    CHECK(fault.fault->kind == fault_kind::status_429);
    CHECK(plan.remove(id));
    CHECK_FALSE(plan.remove(id));
    CHECK_FALSE(plan.pick_fault(target::stepik, "/api/courses").fault.has_value());
}

TEST_CASE("calls are counted by target, path and status, with the peak rate per second")
{
    call_log calls_log;
    base::time_point start{};
    for (int i = 0; i < 5; ++i)
        CHECK(calls_log.try_begin_call(target::stepik, start + i * 100ms, 0));
    CHECK(calls_log.load_of(target::stepik).in_flight == 5);
    CHECK(calls_log.load_of(target::stepik).peak_per_second == 5);
    CHECK(calls_log.try_begin_call(target::stepik, start + 1250ms, 3)); // 3 in the last second
    CHECK_FALSE(calls_log.try_begin_call(target::stepik, start + 1260ms, 3));
    call finished_call;
    finished_call.path = path_pattern("/api/lessons/1852228");
    finished_call.status = 200;
    calls_log.record_finished_call(finished_call);
    calls_log.record_finished_call(finished_call);
    CHECK(calls_log.load_of(target::stepik).in_flight == 5);
    CHECK(calls_log.load_of(target::stepik).peak_in_flight == 7);
    const call_log::key key{target::stepik, "/api/lessons/{id}", 200, ""};
    REQUIRE(calls_log.counts().contains(key));
    CHECK(calls_log.counts().at(key).calls == 2);
    CHECK(calls_log.total_calls(target::stepik) == 2);
    CHECK(calls_log.recent().size() == 2);
}

TEST_CASE("paths are counted without ids and codes")
{
    CHECK(path_pattern("/api/course-grades/34000001/refresh") == "/api/course-grades/{id}/refresh");
    CHECK(path_pattern("/V1852228/config") == "/{code}/config");
    CHECK(path_pattern("/oauth2/token/") == "/oauth2/token/");
    CHECK(path_pattern("/bot123:secret/sendMessage") == "/bot{token}/sendMessage");
}

#include "coursegate/budget/call_budget.hpp"
#include "coursegate/db/transaction.hpp"
#include "coursegate/metrics/metrics.hpp"
#include "coursegate/testkit/database.hpp"
#include "coursegate/testkit/run.hpp"

#include <boost/asio/co_spawn.hpp>
#include <boost/asio/detached.hpp>
#include <boost/asio/io_context.hpp>
#include <catch2/catch.hpp>

#include <algorithm>

using namespace coursegate;
using namespace coursegate::budget;
using namespace std::chrono_literals;

namespace {

constexpr std::size_t urgent = 0, usual = 1;

settings make_settings(double per_second, int max_concurrent_calls)
{
    settings out;
    out.provider = "shop";
    out.per_second = per_second;
    out.max_concurrent = out.max_concurrent_total = max_concurrent_calls;
    out.priorities = {{"urgent", true, 15s, 2s}, {"usual"}};
    out.lease = 60s;
    return out;
}

struct fixture : testkit::database
{
    fixture() : pool(loop.get_executor(), settings_as("stepik-sync")) {}
    ~fixture()
    {
        for (auto& b : budgets)
            testkit::run(loop, [&]() { return b->stop(); });
        testkit::run(loop, [this]() { return pool.stop(); });
    }

    // One more instance.
    call_budget& add_instance(settings options)
    {
        options.holder = "test-" + std::to_string(budgets.size());
        budgets.push_back(std::make_unique<call_budget>(loop.get_executor(), pool, std::move(options)));
        return *budgets.back();
    }
    call_budget& add_instance(double per_second, int at_once)
    {
        return add_instance(make_settings(per_second, at_once));
    }

    permit acquire(call_budget& budget, std::size_t priority = usual)
    {
        return testkit::run(loop, [&]() { return budget.acquire(priority); }).value();
    }
    std::error_code acquire_error(call_budget& budget, std::size_t priority = usual)
    {
        const auto entered = testkit::run(loop, [&]() { return budget.acquire(priority); });
        return entered.has_value() ? std::error_code() : entered.error().code;
    }
    permits try_acquire(call_budget& budget, std::size_t priority, int limit)
    {
        return testkit::run(loop, [&]() { return budget.try_acquire(priority, limit); });
    }

    void wait_until(std::function<bool()> done)
    {
        CHECK(testkit::run(loop, [&]() { return testkit::eventually_async(10s, done); }));
    }

    std::int64_t held_slots()
    {
        return query_number("select sum(in_flight) from learning.call_holders"
                            " where held_until > clock_timestamp()");
    }

    boost::asio::io_context loop;
    db::pool pool;
    std::vector<std::unique_ptr<call_budget>> budgets;
};

// Acquires a permit, records that, and holds it until the test releases it.
struct caller
{
    bool has_permit = false;
    bool failed = false;
    permit own_slot;
};

async::task<void> call(call_budget& budget, std::size_t priority, caller& state)
{
    try {
        auto entered = co_await budget.acquire(priority);
        state.own_slot = std::move(entered.value());
        state.has_permit = true;
    }
    catch (const base::dependency_down&) {
        state.failed = true;
    }
}

void begin(boost::asio::io_context& loop, call_budget& budget, std::size_t priority, caller& state)
{
    boost::asio::co_spawn(loop, call(budget, priority, state), boost::asio::detached);
}

} // namespace

TEST_CASE_METHOD(fixture, "the concurrency limit holds across all instances")
{
    auto& first = add_instance(10'000, 2);
    auto& second = add_instance(10'000, 2);
    auto first_permit = acquire(first);
    auto second_permit = acquire(second);
    CHECK(held_slots() == 2);
    caller waiting;
    begin(loop, first, usual, waiting);
    wait_until([&] {
        return query_value("select bool_or(waiting_since is not null) from learning.call_holders") == "t";
    });
    CHECK_FALSE(waiting.has_permit);
    second_permit.release(); // on the other instance
    wait_until([&] { return waiting.has_permit; });
    CHECK(held_slots() == 2);
    waiting.own_slot.release();
    first_permit.release();
    wait_until([&] { return held_slots() == 0; });
}

TEST_CASE_METHOD(fixture, "starts are spaced by the rate, over all instances")
{
    auto& first = add_instance(20, 8);
    auto& second = add_instance(20, 8);
    std::vector<caller> callers(6);
    const auto began = std::chrono::system_clock::now(); // the budget is timed by the database's wall clock
    for (std::size_t i = 0; i < callers.size(); ++i)
        begin(loop, i % 2 == 0 ? first : second, usual, callers[i]);
    wait_until([&] {
        return std::all_of(
            callers.begin(), callers.end(), [](const caller& state) { return state.has_permit; });
    });
    // Five gaps of 50 ms; lateness of 50 ms may be made up for once.
    CHECK(std::chrono::system_clock::now() - began >= 195ms);
}

TEST_CASE_METHOD(fixture, "instances that always want more take turns")
{
    auto& first = add_instance(10'000, 1);
    auto& second = add_instance(10'000, 1);
    std::vector<int> order;
    int working = 4;
    const auto work = [&](call_budget& budget, int instance_number) -> async::task<void> {
        while (order.size() < 40) {
            auto entered = co_await budget.acquire(usual);
            order.push_back(instance_number);
            co_await async::sleep_for(5ms); // takes time
        }
        --working;
    };
    for (int i = 0; i < 2; ++i) { // two workers each, so that each instance always has a waiting caller
        boost::asio::co_spawn(loop, work(first, 1), boost::asio::detached);
        boost::asio::co_spawn(loop, work(second, 2), boost::asio::detached);
    }
    wait_until([&] { return working == 0; });
    CHECK(std::count(order.begin(), order.end(), 1) >= 10);
    CHECK(std::count(order.begin(), order.end(), 2) >= 10);
    wait_until([&] { return held_slots() == 0; });
}

TEST_CASE_METHOD(fixture, "callers that come together share their statements")
{
    const auto statements = [] {
        const auto all = metrics::render_prometheus();
        const std::string name = "coursegate_db_query_seconds_count{query=\"budget.take_calls\"} ";
        const auto at = all.find(name);
        return at == std::string::npos ? 0 : std::stoi(all.substr(at + name.size()));
    };
    auto& budget = add_instance(10'000, 8);
    const int before = statements();
    std::vector<caller> callers(8);
    for (auto& c : callers)
        begin(loop, budget, usual, c);
    wait_until([&] {
        return std::all_of(
            callers.begin(), callers.end(), [](const caller& state) { return state.has_permit; });
    });
    CHECK(statements() - before == 2); // the first did not know yet that others would come
}

TEST_CASE_METHOD(fixture, "an urgent caller goes ahead of the others")
{
    auto& budget = add_instance(10'000, 1);
    auto own_permit = acquire(budget);
    std::vector<caller> others(3);
    for (auto& c : others)
        begin(loop, budget, usual, c);
    caller urgent_caller;
    begin(loop, budget, urgent, urgent_caller);
    own_permit.release();
    wait_until([&] { return urgent_caller.has_permit; });
    CHECK(std::none_of(others.begin(), others.end(), [](const caller& state) { return state.has_permit; }));
    urgent_caller.own_slot.release();
    for (auto& c : others) {
        wait_until([&] { return c.has_permit; });
        c.own_slot.release();
    }
}

TEST_CASE_METHOD(fixture, "an urgent call of one instance goes ahead of the others' usual ones")
{
    auto& first = add_instance(10'000, 1);
    auto& second = add_instance(10'000, 1);
    auto own_permit = acquire(first);
    caller urgent_caller, other;
    begin(loop, second, urgent, urgent_caller);
    wait_until([&] {
        return query_value("select urgent_priority_until > clock_timestamp() from learning.call_budgets"
                           " where provider = 'shop'") == "t";
    });
    // The urgent marker lasts 300 ms and is renewed; a slow check would miss it.
    sql("update learning.call_budgets set urgent_priority_until = clock_timestamp() + interval '3 seconds'");
    begin(loop, first, usual, other);
    own_permit.release();
    wait_until([&] { return urgent_caller.has_permit; });
    CHECK_FALSE(other.has_permit);
    urgent_caller.own_slot.release();
    wait_until([&] { return other.has_permit; });
}

TEST_CASE_METHOD(fixture, "a pause applies to all instances")
{
    auto& first = add_instance(10'000, 4);
    auto& second = add_instance(10'000, 4);
    const auto began = std::chrono::system_clock::now(); // the budget is timed by the database's wall clock
    testkit::run(loop, [&]() { return first.pause(300ms); });
    testkit::run(loop, [&]() { return second.pause(10ms); }); // a shorter one takes nothing away
    auto a = acquire(second, urgent);
    CHECK(std::chrono::system_clock::now() - began >= 290ms);
}

TEST_CASE_METHOD(fixture, "the slots of a killed instance are freed when their lease expires")
{
    boost::asio::io_context dead; // runs no more once the call is in flight
    db::pool its_pool(dead.get_executor(), settings_as("stepik-sync"));
    auto options = make_settings(10'000, 1);
    options.holder = "killed";
    options.lease = 200ms;
    call_budget killed(dead.get_executor(), its_pool, options);
    auto lost = testkit::run(dead, [&]() { return killed.acquire(usual); }).value();
    auto& second = add_instance(10'000, 1);
    auto found = acquire(second);
    // A late release must not free a slot that now belongs to another call.
    lost.release();
    testkit::run(dead, [&]() { return killed.stop(); });
    CHECK(held_slots() == 1);
    testkit::run(dead, [&]() { return its_pool.stop(); });
    found.release();
    wait_until([&] { return held_slots() == 0; });
}

TEST_CASE_METHOD(fixture, "a slot stays taken for as long as its call lasts")
{
    auto options = make_settings(10'000, 1);
    options.lease = 3s;
    auto& first = add_instance(options);
    auto& second = add_instance(options);
    auto own_permit = acquire(first);
    // Renewals are counted instead of waited out: a clock that is set forward ends any lease.
    for (int renewals = 0; renewals < 4; ++renewals) { // three in a lease
        const auto ends = [&] { return query_value("select max(held_until) from learning.call_holders"); };
        const auto before = ends();
        wait_until([&] { return ends() != before; });
    }
    CHECK(try_acquire(second, usual, 1).calls == 0);
    CHECK(held_slots() == 1);
    own_permit.release();
    auto next = acquire(second);
}

TEST_CASE_METHOD(fixture, "a worker that repeatedly takes all slots does not starve a waiting caller")
{
    auto s = make_settings(0, 0);
    s.max_concurrent = 4;
    auto& budget = add_instance(s);
    int free_slot_notifications = 0;
    budget.on_capacity_free([&] { ++free_slot_notifications; });
    bool has_entered = false;
    const auto wait = [&]() -> async::task<void> {
        const auto entered = co_await budget.acquire(urgent);
        has_entered = entered.has_value();
    };
    testkit::run(loop, [&]() -> async::task<void> {
        const auto all = co_await budget.try_acquire(urgent, 64);
        boost::asio::co_spawn(loop, wait, boost::asio::detached);
        co_await testkit::yield();
        budget.return_unused(urgent, all.calls);
        const auto again = co_await budget.try_acquire(urgent, 64);
        CHECK(again.calls == 3);
        CHECK(free_slot_notifications ==
              0); // the freed slot is for the waiting caller, so the worker is not woken
        budget.return_unused(urgent, again.calls);
    });
    wait_until([&] { return has_entered; });
}

TEST_CASE_METHOD(fixture, "no caller waits out a long pause, and an urgent caller not even a short one")
{
    auto& budget = add_instance(10'000, 2);
    testkit::run(loop, [&]() { return budget.pause(4s); });
    CHECK(acquire_error(budget, urgent) == errc::backoff);
    testkit::run(loop, [&]() { return budget.pause(900s); });
    CHECK(acquire_error(budget, usual) == errc::backoff);
}

TEST_CASE_METHOD(fixture, "queued callers time out when no slot becomes free")
{
    auto s = make_settings(10'000, 1);
    s.priorities[usual].max_wait = 300ms;
    auto& budget = add_instance(s);
    auto own_permit = acquire(budget);
    int reported = 0;
    const auto wait = [&]() -> async::task<void> {
        const auto entered = co_await budget.acquire(usual);
        CHECK(entered.error().code == errc::busy);
        ++reported;
    };
    const auto began = std::chrono::steady_clock::now();
    for (int i = 0; i < 16; ++i)
        boost::asio::co_spawn(loop, wait, boost::asio::detached);
    wait_until([&] { return reported == 16; });
    CHECK(std::chrono::steady_clock::now() - began < 3s); // not one after the other
}

TEST_CASE_METHOD(fixture, "stopping releases all waiting callers")
{
    auto& budget = add_instance(10'000, 1);
    auto own_permit = acquire(budget);
    caller waiting, urgent_caller, late;
    begin(loop, budget, usual, waiting);
    begin(loop, budget, urgent, urgent_caller);
    wait_until([&] { return held_slots() == 1; });
    budget.reject_new_calls();
    begin(loop, budget, usual, late);
    wait_until([&] { return waiting.failed && urgent_caller.failed && late.failed; });
}

TEST_CASE_METHOD(fixture, "a worker learns how many calls it may make, and how many are kept for urgent ones")
{
    auto options = make_settings(100, 0);
    options.max_concurrent = 8;
    options.reserved_for_urgent = 2;
    auto& budget = add_instance(options);
    int woken = 0;
    budget.on_capacity_free([&] { ++woken; });
    CHECK(try_acquire(budget, usual, 20).calls == 5); // what 100 a second are in 50 ms
    wait_until([&] { return try_acquire(budget, usual, 1).calls == 1; });
    const auto none = try_acquire(budget, usual, 1);
    CHECK(none.calls == 0);
    CHECK(none.retry_in == 0ms); // no timer: on_capacity_free() reports the next free slot
    wait_until([&] { return try_acquire(budget, urgent, 1).calls == 1; });
    CHECK(woken == 0);
    budget.finish_call(usual);
    CHECK(woken == 1);

    budget.set_urgent_waiting(true);
    CHECK(try_acquire(budget, usual, 1).calls == 0);
    budget.set_urgent_waiting(false);
    wait_until([&] { return try_acquire(budget, usual, 1).calls == 1; });
}

TEST_CASE_METHOD(fixture, "an open circuit blocks all calls, and then allows one trial call")
{
    auto options = make_settings(10'000, 4);
    auto state = base::circuit_state::open;
    options.circuit = [&] { return state; };
    auto& budget = add_instance(options);
    CHECK(acquire_error(budget) == errc::circuit_open);
    CHECK(try_acquire(budget, urgent, 4).reason == errc::circuit_open);
    state = base::circuit_state::trial;
    auto trial = acquire(budget);
    CHECK(acquire_error(budget) == errc::circuit_open);
    trial.release();
    state = base::circuit_state::closed;
    CHECK(try_acquire(budget, usual, 4).calls == 4);
}

TEST_CASE_METHOD(fixture, "a pause halves the rate of all instances, and the rate recovers slowly")
{
    auto slow = make_settings(0.001, 2);
    slow.recovery = 100h;
    auto& refused_one = add_instance(slow);
    auto& other = add_instance(slow);
    const auto pause = [&] { testkit::run(loop, [&]() { return refused_one.pause(60s); }); };
    // The time between two calls, in hundreds of seconds, when the pause has been over for a while.
    const auto spacing_after = [&](const std::string& time) {
        sql("update learning.call_budgets set next_call_at = '-infinity', paused_until = now() - interval '" +
            time + "'");
        acquire(other).release();
        return query_number(
            "select round(extract(epoch from next_call_at - now()) / 100) from learning.call_budgets"
            " where provider = 'shop'");
    };
    CHECK(spacing_after("0") == 10);
    pause();
    pause();
    CHECK(spacing_after("0") == 20);
    for (const int expected : {40, 80, 80}) {
        pause();
        CHECK(spacing_after("0") == expected);
    }
    CHECK(spacing_after("37.5 hours") == 20);
    CHECK(spacing_after("90 hours") == 10);

    auto& without_recovery = add_instance(0.001, 2);
    testkit::run(loop, [&]() { return without_recovery.pause(60s); });
    CHECK(spacing_after("0") == 10);
}

// This instance's share of the budget, and the statements that book it in the database.
#include "call_budget_state.hpp"
#include "coursegate/db/transaction.hpp"
#include "coursegate/log/log.hpp"

#include <algorithm>
#include <cmath>

namespace coursegate::budget {

namespace {

// Commits asynchronously: if the server loses a booking in a crash, a few calls go out too soon.
constexpr db::statement take_calls{"budget.take_calls", R"(
    select taken, wait_us, quiet_us, set_config('synchronous_commit', 'off', true)
    from take_from_budget($1, $2, $3, $4, $5, $6, $7, $8::bigint * interval '1 millisecond'))"};

// Also commits asynchronously: the lease that it writes expires anyway.
constexpr db::statement hold_slots{"budget.hold_slots", R"(
    update call_holders set in_flight = $3, held_until = clock_timestamp() + $4::bigint * interval '1 millisecond'
    where provider = $1 and holder = $2 and (select set_config('synchronous_commit', 'off', true)) = 'off')"};

// Calls that were in flight together are refused together, so a pause within a pause does not halve the rate
// again.
constexpr db::statement pause_all{"budget.pause_all", R"(
    insert into call_budgets as b (provider, paused_until, rate_share_after_pause, ramp_up_duration)
    values ($1, clock_timestamp() + $2::bigint * interval '1 millisecond', 0.5, $3::bigint * interval '1 second')
    on conflict (provider) do update set paused_until = greatest(b.paused_until, excluded.paused_until),
      ramp_up_duration = excluded.ramp_up_duration, rate_share_after_pause = case when b.paused_until > clock_timestamp() then b.rate_share_after_pause
        else greatest(0.125, budget_share(b, clock_timestamp()) / 2) end)"};

constexpr db::statement upsert_provider{"budget.upsert_provider", R"(
    update call_budgets set circuit = $2, per_second = $3
    where provider = $1 and (circuit, per_second) is distinct from ($2, $3::double precision))"};

constexpr std::chrono::milliseconds batch_window{50}; // how much of the rate is taken at once
constexpr std::chrono::milliseconds batch_ttl{500};   // then the unused rest of a batch is dropped
constexpr std::chrono::milliseconds circuit_pause{250};

} // namespace

call_budget::impl::queue::queue(
    const async::executor& ex, const std::string& provider, const priority_class& priority)
    : priority_settings(priority), query_lock(ex, 1), freed(ex),
      waited(metrics::get_histogram("coursegate_call_budget_wait_seconds",
          "Time external API calls waited for the shared rate limit",
          {{"provider", provider}, {"priority", priority.name}}))
{}

call_budget::impl::impl(async::executor ex, db::pool& database, settings configured)
    : pool(database), options(std::move(configured)), asking(ex, 1), changed(ex), background(ex),
      in_flight_gauge(metrics::get_gauge("coursegate_calls_in_flight",
          "External API calls in flight in this instance", {{"provider", options.provider}})),
      pauses_counter(metrics::get_counter("coursegate_call_pauses_total",
          "Rate limit responses received from a provider", {{"provider", options.provider}}))
{
    for (const auto& l : options.priorities)
        queues.emplace_back(ex, options.provider, l);
}

int call_budget::impl::in_flight() const
{
    int out = 0;
    for (const auto& q : queues)
        out += q.in_flight;
    return out;
}

int call_budget::impl::free_slots(const queue& waiters) const
{
    const int all = options.max_concurrent - in_flight();
    if (waiters.priority_settings.is_urgent)
        return all;
    int others = 0;
    bool must_yield = urgent_waits;
    for (const auto& other_queue : queues) {
        others += other_queue.priority_settings.is_urgent ? 0 : other_queue.in_flight;
        must_yield = must_yield || (other_queue.priority_settings.is_urgent && other_queue.inside > 0);
    }
    return must_yield ? 0 : std::min(all, options.max_concurrent - options.reserved_for_urgent - others);
}

async::task<permits> call_budget::impl::try_acquire(queue& waiters, int limit, int callers)
{
    permits out;
    const auto circuit = options.circuit ? options.circuit() : base::circuit_state::closed;
    if (circuit == base::circuit_state::open || (circuit == base::circuit_state::trial && in_flight() > 0)) {
        out.retry_in = circuit_pause;
        out.reason = errc::circuit_open;
        co_return out;
    }
    if (circuit == base::circuit_state::trial)
        limit = 1;
    if (free_slots(waiters) > 0 && is_shared() && granted_calls() == 0 && steady::now() >= paused_until)
        out = co_await request_permits(waiters.priority_settings, callers);

    // During the await, other callers may have taken slots, or the provider may have asked for a pause.
    const auto now = steady::now();
    const int free = std::min(limit, free_slots(waiters));
    if (now < paused_until) {
        out.reason = errc::backoff;
        out.retry_in = std::chrono::ceil<microseconds>(paused_until - now);
    }
    else if (free <= 0)
        out.retry_in = {};
    else if (!is_shared())
        out.calls = free;
    else if (granted_calls() > 0 && now < good_from) // booked, but not usable yet
        out.retry_in = std::chrono::ceil<microseconds>(good_from - now);
    else {
        out.calls = std::min(free, granted_calls());
        ready -= out.calls;
    }
    waiters.in_flight += out.calls;
    in_flight_gauge.set(in_flight());
    co_return out;
}

async::task<permits> call_budget::impl::request_permits(const priority_class& priority, int callers)
{
    permits out;
    const auto lock = co_await asking.acquire();
    if (granted_calls() > 0) // an earlier caller booked more than it needed
        co_return out;
    // Book slots only for the callers present. With only a rate limit, a surplus booking blocks no caller.
    const int share =
        options.per_second > 0
            ? std::max(1, static_cast<int>(std::ceil(
                              options.per_second * std::chrono::duration<double>(batch_window).count())))
            : callers;
    const int calls = tracks_slots() ? std::min(share, callers) : share;
    const int own_slots = in_flight();
    reported_at = steady::now();
    co_await pool.autocommit([&](db::transaction& tx) {
        const auto row = tx.exec(take_calls, options.provider, options.holder, calls, priority.is_urgent,
            options.per_second, options.max_concurrent_total, own_slots, options.lease.count())[0];
        out.calls = db::get<int>(row, "taken");
        out.retry_in = microseconds(db::get<std::int64_t>(row, "wait_us"));
        if (const auto quiet = db::get<std::int64_t>(row, "quiet_us"); quiet > 0) {
            out.retry_in = microseconds(quiet);
            out.reason = errc::backoff;
        }
    }); // if in doubt: booked twice at worst; the next statement corrects the count
    reported_slots = own_slots + out.calls;
    if (out.calls > 0) {
        ready = std::exchange(out.calls, 0);
        good_from = steady::now() + std::exchange(out.retry_in, {});
        good_until = good_from + batch_ttl;
        start_lease_renewal();
    }
    else
        out.retry_in = std::max<microseconds>(out.retry_in, std::chrono::milliseconds(1));
    co_return out;
}

void call_budget::impl::finish_call(queue& waiters)
{
    --waiters.in_flight;
    in_flight_gauge.set(in_flight());
    wake_waiters();
}

void call_budget::impl::return_unused(queue& waiters, int calls)
{
    if (calls <= 0)
        return;
    waiters.in_flight -= calls;
    in_flight_gauge.set(in_flight());
    if (is_shared() && steady::now() < good_until)
        ready += calls;
    wake_waiters();
}

// Local waiters go first, and their next statement reports the held slots to the other instances. Without waiters, the
// lease renewal coroutine reports them.
void call_budget::impl::wake_waiters()
{
    for (auto& q : queues)
        if (q.inside > 0)
            q.freed.set();
    if (std::exchange(has_rejected, false) && on_free)
        on_free();
    if (tracks_slots())
        changed.set();
}

// --- Slots in the database ---------------------------------------------------------------------------------

void call_budget::impl::start_lease_renewal()
{
    if (is_renewing || !tracks_slots())
        return;
    const auto keeper = [self = shared_from_this()]() -> async::task<void> {
        while (!self->is_closing && (self->reported_slots > 0 || self->held_slots() > 0)) {
            auto next = self->reported_at + self->options.lease / 3;
            if (self->granted_calls() > 0)
                next = std::min(next, self->good_until);
            const auto rest = std::max<steady::duration>(next - steady::now(), std::chrono::milliseconds(1));
            co_await self->changed.wait_for(std::chrono::ceil<microseconds>(rest));
            co_await self->report_held_slots();
        }
        self->is_renewing = false;
    };
    is_renewing = background.spawn("call_budget.keep_places", keeper);
}

async::task<void> call_budget::impl::report_held_slots()
{
    const auto lock = co_await asking.acquire();
    const int own_slots = held_slots();
    if (own_slots == reported_slots && steady::now() < reported_at + options.lease / 3)
        co_return;
    reported_at = steady::now(); // if the database is down, retry after a third of the lease
    const auto body = [&](db::transaction& tx) {
        tx.exec(hold_slots, options.provider, options.holder, own_slots, options.lease.count());
    };
    try {
        co_await pool.autocommit(body);
        reported_slots = own_slots;
    }
    catch (const std::exception& error) { // after any error, the next renewal retries
        log::debug("could not update the in-flight call count, will retry",
            {{"provider", options.provider}, {"error", error.what()}});
    }
}

// --- The budget --------------------------------------------------------------------------------------------

call_budget::call_budget(async::executor ex, db::pool& db, settings options)
    : impl_(std::make_shared<impl>(std::move(ex), db, std::move(options)))
{}

call_budget::~call_budget() = default;

async::task<permits> call_budget::try_acquire(priority_index priority, int limit)
{
    const auto self = impl_;
    auto& waiters = self->queues.at(priority);
    // Reserve slots for the callers that wait in acquire(). They wake one iteration of the event loop after a slot
    // becomes free, so a caller of try_acquire() that returns at once would win the slot every time.
    const int wanted =
        waiters.inside > 0 ? std::min(limit, self->free_slots(waiters) - waiters.inside) : limit;
    permits out;
    if (wanted > 0)
        out = co_await self->try_acquire(waiters, wanted, wanted);
    if (out.calls == 0 && out.retry_in.count() == 0) // no free slot: on_free reports the next
        self->has_rejected = true;
    co_return out;
}

void call_budget::finish_call(priority_index priority)
{
    impl_->finish_call(impl_->queues.at(priority));
}

void call_budget::return_unused(priority_index priority, int calls)
{
    impl_->return_unused(impl_->queues.at(priority), calls);
}

void call_budget::on_capacity_free(std::function<void()> call)
{
    impl_->on_free = std::move(call);
}

void call_budget::set_urgent_waiting(bool is_waiting)
{
    impl_->urgent_waits = is_waiting;
}

async::task<void> call_budget::pause(std::chrono::milliseconds duration)
{
    const auto self = impl_;
    self->pauses_counter.increment();
    self->ready = 0;
    self->paused_until = std::max(self->paused_until, steady::now() + duration);
    if (!self->is_shared())
        co_return;
    ++self->pauses;
    bool is_pause_shared = true;
    const auto body = [&](db::transaction& tx) {
        tx.exec(pause_all, self->options.provider, duration.count(), self->options.recovery.count());
    };
    try {
        co_await self->pool.transact(body);
    }
    catch (const base::dependency_down& error) {
        is_pause_shared = false;
        log::warning("could not share provider backoff with other instances",
            {{"provider", self->options.provider}, {"error", error.what()}});
    }
    if (--self->pauses == 0 && is_pause_shared)
        self->paused_until = {}; // from now on the database holds the pause
}

void call_budget::reject_new_calls(std::chrono::milliseconds grace)
{
    impl_->refuses_from = std::min(impl_->refuses_from, steady::now() + grace);
    for (auto& q : impl_->queues)
        q.freed.set();
}

std::string_view call_budget::name() const
{
    return impl_->options.provider;
}

async::task<void> call_budget::start()
{
    co_return;
}

async::task<void> call_budget::stop()
{
    reject_new_calls();
    impl_->is_closing = true;
    impl_->changed.set();
    co_await impl_->background.close(/*cancel=*/false);
    if (impl_->reported_slots != impl_->held_slots())
        co_await impl_->report_held_slots();
}

void save_provider_state(
    db::transaction& tx, const std::string& provider, base::circuit_state circuit, double per_second)
{
    tx.exec(upsert_provider, provider, circuit, per_second);
}

} // namespace coursegate::budget

#include "coursegate/outbox/relay.hpp"

#include "claim_owners.hpp"
#include "claimed_batch.hpp"
#include "coursegate/async/signal.hpp"
#include "coursegate/async/task_group.hpp"
#include "coursegate/base/backoff.hpp"
#include "coursegate/base/clock.hpp"
#include "coursegate/db/transaction.hpp"
#include "coursegate/log/log.hpp"
#include "coursegate/metrics/metrics.hpp"
#include "coursegate/outbox/outbox.hpp"
#include "handoff_queue.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <atomic>
#include <mutex>
#include <random>

namespace coursegate::outbox {

namespace {

using steady = std::chrono::steady_clock;

// The outbox goes from empty to large and back within seconds, so these statements are replanned on each
// call. Even so, the planner expects one row when the last statistics saw an empty table, and a join by id
// would then compare every row with every other: a second per claim instead of a millisecond. Joining by ctid
// leaves the planner no choice.
//
// The claim commits asynchronously and sets that mode itself, which saves a round trip for every event. If
// the server loses the claim in a crash, the rows are free again and the inbox drops the duplicates. The same
// holds for the deletion, which commits with the next claim.
constexpr db::statement claim_rows{"outbox.claim_rows", R"(
    with free as materialized (
      select ctid from outbox where claimed_until is null or claimed_until < now()
      order by id limit $3 for update skip locked)
    update outbox o set claimed_by = $1, claimed_until = now() + $2::bigint * interval '1 millisecond'
    where o.ctid = any (array (select ctid from free))
    returning o.id, o.message_id, o.type, o.routing_key, o.correlation_id, o.traceparent, o.body,
      (select set_config('synchronous_commit', 'off', true)) as commit_mode)",
    db::plan_each_call};
constexpr db::statement delete_sent{"outbox.delete_sent",
    "delete from outbox where id = any($1::bigint[])"
    " and (select set_config('synchronous_commit', 'off', true)) = 'off'",
    db::plan_each_call};

// Releases rows that the broker did not take; no relay retries them before `claimed_until`.
constexpr db::statement unclaim_rows{"outbox.unclaim_rows",
    "update outbox set claimed_by = null, claimed_until = now() + $2::bigint * interval '1 millisecond'"
    " where id = any($1::bigint[]) and claimed_by = any($3::text[])",
    db::plan_each_call};
// Releases the rows that this worker had claimed when it lost its connection: no other worker is sending them.
constexpr db::statement release{"outbox.release",
    "update outbox set claimed_by = null, claimed_until = null where claimed_by = any($1::text[])",
    db::plan_each_call};
constexpr db::statement claimers{"outbox.claimers", R"(
    select distinct claimed_by from outbox where claimed_until > now() and split_part(claimed_by, ':', 1) = $1
    limit 1000)",
    db::plan_each_call};

// Counts only up to a limit, so that the query costs the same however long the broker was down.
constexpr db::statement select_backlog{"outbox.select_backlog", R"(
    select count(*) as waiting, coalesce(extract(epoch from clock_timestamp() - min(created_at)), 0)::double
      precision as oldest
    from (select created_at from outbox order by id limit 10001) as first_rows)"};

constexpr auto purge_every = std::chrono::hours(1);
constexpr double old_seconds = 60;
// The relay is unhealthy when it could not read the outbox for this long.
constexpr auto unreadable_timeout = std::chrono::seconds(30);

// Maximum rows passed in memory; the workers claim further rows from the table.
constexpr std::size_t max_handoff_rows = 1000;

// Sent rows are deleted after a short delay, so that the deletion does not compete with the event's consumers
// for the database, and several rows are deleted at once.
constexpr std::chrono::milliseconds deleted_after{20};

} // namespace

// Rows that this process commits arrive in memory, already claimed (handoff queue): a worker publishes and deletes
// them. All other rows are claimed from the table: a worker claims, publishes, and settles with its next claim. With
// two workers, one keeps the broker busy while the other talks to the database. A commit of this process wakes one
// idle worker; a worker whose claim was full wakes another. The first worker also polls once per `poll`.
struct relay::impl : std::enable_shared_from_this<relay::impl>
{
    struct relay_worker
    {
        relay_worker(async::executor ex, int worker_number, const std::string& owner)
            : number(worker_number), name(fmt::format("{}/{}", owner, worker_number)), called(std::move(ex))
        {}
        int number;
        std::string name; // claimed_by
        async::signal called;
        base::backoff pause{{std::chrono::milliseconds(100), std::chrono::milliseconds(1'000)}};
        settlement done;
        steady::time_point settle_at{}; // when to settle `done` if no claim does so earlier
        // A transaction failed: rows may be claimed in our name that we don't know of.
        bool lost_track = false;
        bool broker_down = false;
        bool claims = false; // there may be rows that nobody has claimed
        // The last batch came from the handoff queue, so the table is next.
        bool was_last_batch_handoff = false;
    };

    impl(async::executor ex, db::pool& database, events::publisher& destination, relay_settings configured)
        : pool(database), out(destination), options(std::move(configured)), background(ex)
    {
        if (options.claimed_by.empty())
            options.claimed_by = new_relay_name();
        options.batch = std::max(options.batch, 1);
        options.workers = std::max(options.workers, 1);
        for (int i = 0; i < options.workers; ++i)
            workers.push_back(std::make_unique<relay_worker>(ex, i, options.claimed_by));
    }

    // Call once a shared_ptr owns this object.
    void connect()
    {
        const auto wake_up = [weak = weak_from_this()](bool unclaimed) {
            if (const auto self = weak.lock())
                self->wake(unclaimed);
        };
        handed = std::make_shared<handoff_queue>(claim_terms{options.claimed_by + "/handed", options.claim},
            max_handoff_rows, [wake_up] { wake_up(/*unclaimed=*/false); });
        pool.attach(handed);
        pool.on_commit("outbox", [wake_up] { wake_up(/*unclaimed=*/true); });
    }

    // Any thread. `unclaimed`: the rows are in the table only.
    void wake(bool unclaimed)
    {
        relay_worker* next = nullptr;
        {
            const std::lock_guard lock(mutex);
            pending = pending || unclaimed;
            if (idle.empty())
                return; // a worker that ends its batch looks again
            next = idle.back();
            idle.pop_back();
        }
        next->called.set();
    }

    // Returns false when the worker should go idle. Consumes the wake-up: the next claim sees everything committed
    // before this call.
    bool take_pending(relay_worker& worker)
    {
        const std::lock_guard lock(mutex);
        worker.claims = worker.claims || std::exchange(pending, false);
        if (worker.claims || stopping || !handed->empty())
            return true;
        idle.push_back(&worker);
        return false;
    }

    void leave_idle(relay_worker& worker, bool was_called)
    {
        const std::lock_guard lock(mutex);
        std::erase(idle, &worker);
        worker.claims = std::exchange(pending, false) || !was_called;
    }

    async::task<void> run_worker(relay_worker& worker)
    {
        const bool polls = worker.number == 0;
        if (polls)
            co_await release_dead_claims();
        while (!stopping) {
            bool called = true;
            if (!take_pending(worker)) {
                const bool settles = !worker.done.empty();
                std::chrono::microseconds timeout = std::chrono::hours(24);
                if (settles)
                    timeout = std::max(
                        std::chrono::ceil<std::chrono::microseconds>(worker.settle_at - steady::now()),
                        std::chrono::microseconds(1));
                else if (polls)
                    timeout = options.poll;
                called = co_await worker.called.wait_for(timeout);
                called = called || settles;
                leave_idle(worker, called);
            }
            const bool is_empty = polls && co_await run_housekeeping();
            if (is_empty && !called && !worker.lost_track) {
                worker.claims = false; // the table was empty a moment ago
                continue;
            }
            bool more = true;
            while (!stopping && more) {
                more = co_await process_batch(worker);
                if (more && polls)
                    co_await run_housekeeping();
            }
        }
        for (auto& row : handed->take(max_handoff_rows)) // this relay will not send them
            worker.done.unknown.push_back(row.id);
        if (!worker.done.empty())
            co_await settle_and_claim(worker, /*limit=*/0);
    }

    // Processes one batch. Returns false when there was nothing to send and nothing to settle.
    async::task<bool> process_batch(relay_worker& worker)
    {
        {
            const std::lock_guard lock(mutex);
            worker.claims = worker.claims || std::exchange(pending, false);
        }
        claimed_batch batch;
        const bool table_is_next = worker.claims && worker.was_last_batch_handoff;
        if (!table_is_next && static_cast<int>(worker.done.size()) < options.batch)
            batch = take_handoff_rows(worker);
        worker.was_last_batch_handoff = !batch.ids.empty();
        if (batch.ids.empty()) {
            // While the broker is down, send one row at a time to test whether it is back.
            const int limit = !worker.claims ? 0 : worker.broker_down ? 1 : options.batch;
            const bool may_wait =
                worker.done.empty() || (worker.done.only_sent() && steady::now() < worker.settle_at);
            if (limit == 0 && may_wait && !worker.lost_track)
                co_return false;
            batch = co_await settle_and_claim(worker, limit);
            if (static_cast<int>(batch.ids.size()) == options.batch)
                wake(true);
            if (batch.ids.empty()) {
                // After a failed settle_and_claim() the pause is over: retry.
                worker.claims = worker.lost_track;
                co_return worker.lost_track || !handed->empty();
            }
        }

        const auto outcomes = co_await out.publish(std::move(batch.messages));
        if (count(worker, batch.ids, outcomes) == 0) {
            if (!worker.broker_down)
                log::warning("the broker is not accepting events",
                    {{"waiting", static_cast<std::int64_t>(batch.ids.size())}});
            worker.broker_down = true;
            worker.claims = true; // claim the released rows again
            handed->set_open(false);
            co_await back_off(worker);
        }
        else {
            if (worker.broker_down)
                wake(true); // the other workers may return to full batches
            worker.broker_down = false;
            handed->set_open(!stopping);
            worker.pause.reset();
        }
        if (!worker.done.only_sent())
            worker.claims = true;
        co_return true;
    }

    // Releases rows that have waited so long that their claim might expire during publishing. While the
    // broker is down, releases all rows.
    claimed_batch take_handoff_rows(relay_worker& worker)
    {
        claimed_batch batch;
        const auto too_old = steady::now() - handed->terms().claim_duration / 2;
        for (auto& row : handed->take(static_cast<std::size_t>(options.batch))) {
            if (worker.broker_down || row.since < too_old) {
                worker.done.unknown.push_back(row.id);
                worker.claims = true;
                continue;
            }
            batch.ids.push_back(row.id);
            batch.messages.push_back(std::move(row.message));
        }
        return batch;
    }

    // Releases the claims of killed processes on this host, instead of waiting for the claims to expire.
    async::task<void> release_dead_claims()
    {
        const auto body = [this](db::transaction& tx) {
            std::vector<std::string> dead;
            for (const auto& row : tx.exec(claimers, host_name())) {
                auto name = db::get<std::string>(row, "claimed_by");
                if (!name.starts_with(options.claimed_by) && owner_is_dead(name))
                    dead.push_back(std::move(name));
            }
            return dead.empty() ? 0 : static_cast<int>(tx.exec(release, dead).affected_rows());
        };
        try {
            const int rows = co_await pool.transact(body);
            if (rows > 0)
                log::info("publishing events claimed by a terminated process", {{"rows", rows}});
        }
        catch (const std::exception& error) {
            log::debug("could not release claims of terminated processes, leaving them to expire",
                {{"error", error.what()}});
        }
    }

    // Stores the outcomes of the last batch and claims the next batch, in one transaction. Either step alone
    // is one statement: one round trip instead of three. After a crash before COMMIT the claims expire and
    // the sent rows are sent again under the same message_id. `limit` = 0: claims nothing.
    async::task<claimed_batch> settle_and_claim(relay_worker& worker, int limit)
    {
        const bool alone = !worker.lost_track && (limit > 0 ? worker.done.empty() : worker.done.only_sent());
        const auto body = [this, &worker, limit](db::transaction& tx) {
            const std::vector<std::string> names{worker.name, handed->terms().name};
            if (worker.lost_track)
                tx.exec(release, std::vector<std::string>{worker.name});
            if (!worker.done.sent.empty())
                tx.exec(delete_sent, worker.done.sent);
            if (!worker.done.unknown.empty())
                tx.exec(unclaim_rows, worker.done.unknown, 0, names);
            if (!worker.done.refused.empty())
                tx.exec(unclaim_rows, worker.done.refused, options.refused_pause.count(), names);
            if (limit == 0)
                return claimed_batch{};
            return read_claimed_batch(
                tx.exec(claim_rows, worker.name, std::chrono::milliseconds(options.claim).count(), limit));
        };
        std::string error;
        try {
            claimed_batch batch;
            if (alone)
                batch = co_await pool.autocommit(body);
            else
                batch = co_await pool.transact(body);
            worker.done = settlement{};
            worker.lost_track = false;
            record_activity();
            co_return batch;
        }
        catch (const std::exception& failure) {
            error = failure.what();
        }
        // Nothing is lost: the next attempt writes the settlement, and releasing by name frees a claim whose
        // COMMIT is in doubt. Sent rows are deleted by id, so releasing them first does no harm.
        if (!worker.lost_track)
            log::warning("the outbox is unavailable", {{"error", error}});
        worker.lost_track = true;
        co_await back_off(worker);
        co_return claimed_batch{};
    }

    // Records the outcomes of the batch; returns how many messages the broker confirmed.
    std::size_t count(relay_worker& worker, const std::vector<std::int64_t>& ids,
        const std::vector<events::delivery>& outcomes)
    {
        if (worker.done.empty())
            worker.settle_at = steady::now() + deleted_after;
        settlement now;
        for (std::size_t i = 0; i < ids.size(); ++i) {
            const auto outcome = i < outcomes.size() ? outcomes[i] : events::delivery::unknown;
            if (outcome == events::delivery::confirmed)
                now.sent.push_back(ids[i]);
            else if (outcome == events::delivery::refused)
                now.refused.push_back(ids[i]);
            else
                now.unknown.push_back(ids[i]);
        }
        batches.increment();
        sent.increment(static_cast<double>(now.sent.size()));
        if (!now.unknown.empty())
            unknown.increment(static_cast<double>(now.unknown.size()));
        if (!now.refused.empty()) {
            refused.increment(static_cast<double>(now.refused.size()));
            log::warning("the broker rejected events, will retry",
                {{"rows", static_cast<std::int64_t>(now.refused.size())},
                    {"first_outbox_id", now.refused.front()}});
        }
        const auto add = [](auto& to, const auto& from) { to.insert(to.end(), from.begin(), from.end()); };
        add(worker.done.sent, now.sent);
        add(worker.done.unknown, now.unknown);
        add(worker.done.refused, now.refused);
        return now.sent.size();
    }

    // A pause that only stop() ends early: the worker is not in the idle list.
    async::task<void> back_off(relay_worker& worker)
    {
        const auto until = steady::now() + worker.pause.next();
        while (!stopping && steady::now() < until)
            co_await worker.called.wait_for(
                std::chrono::duration_cast<std::chrono::microseconds>(until - steady::now()));
    }

    // The first worker's other duties, once per poll: measures the backlog's size and age, and purges the inbox.
    // Returns true if it checked the outbox and found it empty.
    async::task<bool> run_housekeeping()
    {
        const auto now = steady::now();
        if (now - last_polled < options.poll)
            co_return false;
        last_polled = now;
        bool is_empty = false;
        try {
            const auto [oldest, rows] = co_await pool.read_once([](db::transaction& tx) {
                const auto row = tx.exec(select_backlog)[0];
                return std::pair(db::get<double>(row, "oldest"), db::get<std::int64_t>(row, "waiting"));
            });
            oldest_seconds.set(oldest);
            waiting.set(static_cast<double>(rows));
            const std::lock_guard lock(mutex);
            seen_oldest = oldest;
            seen_at = steady::now();
            last_work = base::now();
            is_empty = rows == 0;
            pending = pending || !is_empty; // rows that another process wrote or left may be unclaimed
        }
        catch (const std::exception&) {
            co_return false; // the next claim reports the failure
        }

        if (now < next_purge)
            co_return is_empty;
        next_purge = now + purge_every;
        try {
            const auto one_slice = [](db::transaction& tx) { return purge_inbox(tx); };
            bool more = true;
            while (!stopping && more) {
                const auto removed = co_await pool.transact(one_slice);
                more = removed > 0;
            }
        }
        catch (const std::exception& error) {
            log::warning("could not delete old inbox rows", {{"error", error.what()}});
        }
        co_return is_empty;
    }

    void record_activity()
    {
        const std::lock_guard lock(mutex);
        last_work = base::now();
    }

    db::pool& pool;
    events::publisher& out;
    relay_settings options;
    async::task_group background;
    std::vector<std::unique_ptr<relay_worker>> workers;
    std::shared_ptr<handoff_queue> handed;
    bool started = false;

    std::mutex mutex;
    std::vector<relay_worker*> idle;
    bool pending = true; // rows of an earlier run may wait
    std::atomic<bool> stopping{false};
    double seen_oldest = 0;
    steady::time_point seen_at = steady::now();
    std::optional<base::time_point> last_work;

    // Used only by the first worker.
    steady::time_point last_polled{};
    // A random delay, so that instances don't purge at the same moment or during start-up.
    steady::time_point next_purge = steady::now() + std::chrono::seconds(60 + std::random_device{}() % 540);

    metrics::counter& sent =
        metrics::get_counter("coursegate_outbox_sent_total", "Events confirmed by the broker");
    metrics::counter& batches =
        metrics::get_counter("coursegate_outbox_batches_total", "Batches published to the broker");
    metrics::counter& unknown = metrics::get_counter("coursegate_outbox_unsent_total",
        "Events not confirmed by the broker and retried", {{"outcome", "unknown"}});
    metrics::counter& refused = metrics::get_counter("coursegate_outbox_unsent_total",
        "Events not confirmed by the broker and retried", {{"outcome", "refused"}});
    metrics::gauge& waiting =
        metrics::get_gauge("coursegate_outbox_waiting", "Rows in the outbox, capped at 10001");
    metrics::gauge& oldest_seconds =
        metrics::get_gauge("coursegate_outbox_oldest_seconds", "Age of the oldest unsent event");
};

relay::relay(async::executor ex, db::pool& pool, events::publisher& out, relay_settings options)
    : impl_(std::make_shared<impl>(std::move(ex), pool, out, std::move(options)))
{
    impl_->connect();
}

relay::~relay() = default;

async::task<void> relay::start()
{
    if (impl_->started)
        co_return;
    impl_->started = true;
    impl_->handed->set_open(true);
    for (auto& worker : impl_->workers)
        impl_->background.spawn(
            "outbox worker", [self = impl_, me = worker.get()] { return self->run_worker(*me); });
}

async::task<void> relay::stop()
{
    const auto self = impl_;
    self->handed->set_open(false);
    self->stopping = true;
    for (auto& worker : self->workers)
        worker->called.set();
    co_await self->background.close(/*cancel=*/false);
}

async::health relay::check() const
{
    async::health out;
    const std::lock_guard lock(impl_->mutex);
    out.last_work = impl_->last_work;
    if (steady::now() - impl_->seen_at > unreadable_timeout) {
        out.ok = false;
        out.detail = "could not query the outbox";
    }
    else if (impl_->seen_oldest > old_seconds) {
        out.ok = false;
        out.detail = fmt::format("the oldest unsent event is {:.0f} s old", impl_->seen_oldest);
    }
    return out;
}

} // namespace coursegate::outbox

// Makes calls to Boomstream and stores their outcomes.
#include "handlers/workers.hpp"

#include "coursegate/log/log.hpp"

#include <algorithm>
#include <exception>

namespace coursegate::boomstream_grant {

namespace {

constexpr std::chrono::seconds health_write_interval{2}; // a course's success is stored at most this often
constexpr std::chrono::seconds default_pause{1};         // after "too many requests" without Retry-After

} // namespace

void workers::start_calls(call_priority priority, std::vector<call> calls)
{
    for (auto& c : calls) {
        c.priority = priority; // the queue whose permit the call holds
        calls_.spawn("call", [this, c = std::move(c)] { return execute_call(c); });
    }
}

// After a crash before the request is sent, while it is in flight, or before its response is stored,
// buyers.request_deadline passes and some instance repeats the call (storage/unconfirmed_calls.hpp).
async::task<void> workers::execute_call(call c)
{
    // The call stays awaited until its outcome is stored. Its claim may expire while the database is slow.
    const auto awaited = awaited_.insert(c.buyer_id);
    try {
        auto result = co_await send_call(std::move(c));
        co_await finish_call(std::move(result));
    }
    catch (...) {
        awaited_.erase(awaited);
        throw;
    }
    awaited_.erase(awaited);
}

async::task<call_outcome> workers::send_call(call c)
{
    call_outcome r;
    access what = std::move(c.what);
    r.made = std::move(c);
    r.made.what = access{};
    r.made.what.subscription = what.subscription;
    r.made.what.media = what.media;
    r.made.what.activations = what.activations;
    r.made.what.ends_at = what.ends_at;
    const bool had_alias = what.has_alias;
    try {
        switch (r.made.kind) {
        case call_kind::grant: {
            const auto got = co_await provider_.grant(std::move(what));
            if (got.has_value()) {
                r.ends_at = got->ends_at;
                r.activations_left = got->activations_left;
            }
            else
                r.refused = got.error();
            if (r.refused && r.refused->code == outcome::other_code && had_alias) {
                // Boomstream ignores our code even for a generated address, so don't retry automatically.
                r.refused->code = outcome::rejected;
                r.refused->needs_person = true;
                r.is_final = true;
            }
            break;
        }
        case call_kind::extend: {
            const auto got = co_await (
                r.made.is_repeat ? provider_.grant(std::move(what)) : provider_.extend(std::move(what)));
            if (got.has_value()) {
                r.ends_at = got->ends_at;
                r.activations_left = got->activations_left;
            }
            else
                r.refused = got.error();
            break;
        }
        case call_kind::revoke: {
            const auto got = co_await provider_.revoke(
                std::move(what.api_key), std::move(what.subscription), std::move(what.hash));
            if (!got.has_value())
                r.refused = got.error();
            break;
        }
        }
    }
    catch (const std::exception& e) {
        // The client has a bug. The request may have been sent, so the outcome is unknown.
        log::error(
            "Boomstream request failed unexpectedly", {{"buyer_id", r.made.buyer_id}, {"error", e.what()}});
        call_error unexpected;
        unexpected.message = "the request failed unexpectedly";
        r.refused = unexpected;
    }
    std::optional<std::chrono::milliseconds> rest;
    if (r.refused && r.refused->code == outcome::busy) {
        rest = std::clamp<std::chrono::milliseconds>(r.refused->wait.value_or(default_pause),
            std::chrono::milliseconds(100), std::chrono::minutes(10));
        r.refused->wait = rest;
    }
    if (rest)
        co_await budget_.pause(*rest);
    if (r.refused)
        log::debug("Boomstream request failed",
            {{"buyer_id", r.made.buyer_id}, {"kind", to_string(r.made.kind)},
                {"outcome", to_string(r.refused->code)}, {"message", r.refused->message}});
    co_return r;
}

// Stores the result and returns the call's permit. A rejected move keeps its permit until the rejection is stored,
// because the permit would otherwise start the next move of a course whose moves have to stop.
async::task<void> workers::finish_call(call_outcome r)
{
    const auto priority = r.made.priority;
    const bool keeps_permit = r.made.leaves_group && r.refused;
    if (!keeps_permit)
        budget_.finish_call(priority);
    std::exception_ptr failure;
    try {
        co_await results_.add(std::move(r));
    }
    catch (...) {
        failure = std::current_exception();
    }
    if (keeps_permit)
        budget_.finish_call(priority);
    if (failure)
        std::rethrow_exception(failure);
}

async::task<void> workers::save_results(std::vector<call_outcome> results)
{
    base::backoff pause({std::chrono::milliseconds(100), std::chrono::seconds(5)});
    for (int attempt_count = 1;; ++attempt_count) {
        try {
            std::set<std::int64_t> lately;
            for (const auto& [course, at] : health_recorded_at_)
                if (steady::now() - at < health_write_interval)
                    lately.insert(course);
            auto body = [&results, &lately](
                            db::transaction& tx) { return save_call_results(tx, results, lately); };
            const auto done = co_await db_.transact(body);
            after_settlement(done);
            co_return;
        }
        catch (const base::dependency_down& e) {
            // The commit is in doubt or failed; the write is idempotent, so retry it. If the daemon stops first,
            // request_deadline passes and the call is retried.
            if (attempt_count == 1)
                log::warning("could not save Boomstream responses, waiting for the database",
                    {{"answers", results.size()}, {"error", e.what()}});
            if (stopping_ && attempt_count > 3)
                throw;
        }
        co_await async::sleep_for(pause.next());
    }
}

void workers::after_settlement(const settlement_result& s)
{
    record_confirmation_metrics(s.confirmed);
    for (const auto id : s.good)
        health_recorded_at_[id] = steady::now();
    for (const auto id : s.bad)
        health_recorded_at_.erase(id);
    if (s.unknown)
        unresolved_.wake();
    if (s.has_due_calls) {
        fresh_.calls_may_wait = backfill_.calls_may_wait = true;
        wake_queues();
    }
}

} // namespace coursegate::boomstream_grant

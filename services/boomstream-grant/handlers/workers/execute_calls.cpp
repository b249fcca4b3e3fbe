// Makes calls to Boomstream and stores their outcomes.
#include "handlers/workers/workers.hpp"

#include "coursegate/log/log.hpp"
#include "coursegate/metrics/metrics.hpp"

#include <algorithm>
#include <exception>

namespace coursegate::boomstream_grant {

namespace {

void record_response(call_outcome& result, const call_result<granted>& response)
{
    if (response.has_value()) {
        result.ends_at = response->ends_at;
        result.activations_left = response->activations_left;
    }
    else
        result.error = response.error();
}

bool has_unknown_outcome(const call_outcome& result)
{
    return result.error && result.error->code == outcome::unknown;
}

} // namespace

void workers::start_calls(std::vector<call> calls)
{
    for (auto& claimed : calls)
        context_.tasks.spawn("call",
            [this, claimed = std::move(claimed)]() mutable { return execute_call(std::move(claimed)); });
}

// After a crash before the request is sent, while it is in flight, or before its response is stored,
// buyers.request_deadline passes and some instance repeats the call (storage/calls/unconfirmed_calls.hpp).
async::task<void> workers::execute_call(call claimed)
{
    // `awaited_` keeps this process from repeating the call if its claim expires while a slow database is storing the
    // outcome.
    const auto awaited = awaited_.insert(claimed.buyer_id);
    try {
        auto result = co_await send_call(std::move(claimed));
        release_call(result.call.priority, result.call.slot);
        co_await results_.add(std::move(result));
    }
    catch (...) {
        awaited_.erase(awaited);
        throw;
    }
    awaited_.erase(awaited);
}

async::task<call_outcome> workers::send_call(call claimed)
{
    call_outcome result;
    access request = std::move(claimed.request);
    result.call = std::move(claimed);
    result.call.request = access{}; // the outcome keeps no secrets
    result.call.request.subscription = request.subscription;
    result.call.request.media = request.media;
    result.call.request.activations = request.activations;
    result.call.request.ends_at = request.ends_at;
    const bool had_alias = request.has_alias;
    try {
        switch (result.call.kind) {
        case call_kind::grant: {
            const auto response = co_await context_.provider.grant(std::move(request));
            record_response(result, response);
            if (result.error && result.error->code == outcome::other_code && had_alias) {
                // Boomstream ignores our code even for a generated address, so don't retry automatically.
                result.error->code = outcome::rejected;
                result.error->needs_person = true;
                result.is_final = true;
            }
            break;
        }
        case call_kind::extend: {
            const auto response = result.call.is_repeat
                                      ? co_await context_.provider.grant(std::move(request))
                                      : co_await context_.provider.extend(std::move(request));
            record_response(result, response);
            break;
        }
        case call_kind::revoke: {
            const auto response = co_await context_.provider.revoke(
                std::move(request.api_key), std::move(request.subscription), std::move(request.hash));
            if (!response.has_value())
                result.error = response.error();
            break;
        }
        }
    }
    catch (const std::exception& error) {
        // The client has a bug. The request may have been sent, so the outcome is unknown.
        log::error("Boomstream request failed unexpectedly",
            {{"buyer_id", result.call.buyer_id}, {"error", error.what()}});
        call_error unexpected;
        unexpected.message = "the request failed unexpectedly";
        result.error = unexpected;
    }
    co_await context_.throttle_after_call(result.call.course_id, result.error);
    if (result.error)
        log::debug("Boomstream request failed",
            {{"buyer_id", result.call.buyer_id}, {"kind", base::name_of(result.call.kind)},
                {"outcome", to_string(result.error->code)}, {"message", result.error->message}});
    co_return result;
}

void workers::release_call(call_priority priority, course_slot& slot)
{
    slot.reset();
    context_.budget.finish_call(priority);
    if (context_.limiter.take_denial())
        wake_queues();
}

async::task<void> workers::save_results(std::vector<call_outcome> results)
{
    base::backoff pause({std::chrono::milliseconds(100), std::chrono::seconds(5)});
    for (int attempt_count = 1;; ++attempt_count) {
        try {
            const auto recently_healthy = context_.recently_healthy_courses();
            const auto key_health = co_await context_.db.transact([&](db::transaction& tx) {
                return settle_calls(tx, known_courses_, context_.keys, results, recently_healthy);
            });
            context_.remember_key_health(key_health.healthy, key_health.rejected);
            if (std::ranges::any_of(results, has_unknown_outcome))
                on_unknown_outcome_();
            co_return;
        }
        catch (const base::dependency_down& error) {
            // The commit is in doubt or failed; the write is idempotent, so retry it. If the daemon stops first,
            // request_deadline passes and the call is retried.
            if (attempt_count == 1)
                log::warning("could not save Boomstream responses, waiting for the database",
                    {{"responses", results.size()}, {"error", error.what()}});
            if (context_.is_stopping && attempt_count > 3)
                throw;
        }
        co_await async::sleep_for(pause.next());
    }
}

async::task<void> workers::retry_unknown_outcome_calls()
{
    const std::vector<base::uuid> awaited(awaited_.begin(), awaited_.end());
    const auto repeated = co_await context_.db.transact([&](db::transaction& tx) {
        return settle_expired_calls(tx, known_courses_, context_.keys, awaited);
    });
    if (repeated > 0)
        log::info("retrying requests with unknown outcome", {{"calls", repeated}});
    metrics::get_counter(
        "coursegate_calls_retried_total", "Boomstream requests retried after an unknown outcome")
        .increment(repeated);
}

} // namespace coursegate::boomstream_grant

#include "handlers/videos/sync_preview_buyers.hpp"

#include "domain/retry_backoff.hpp"
#include "domain/synthetic_emails.hpp"
#include "handlers/workers/call_sequence.hpp"
#include "storage/videos/preview_buyers.hpp"

namespace coursegate::boomstream_grant {

namespace {

constexpr int preview_activations = 5;

async::task<void> add_preview_buyer(
    call_sequence& calls, const preview_buyer& preview, const std::string& domain)
{
    access request;
    request.media = preview.boom_media;
    request.email = synthetic_email(preview_buyer_name(base::to_string(preview.preview_id)), domain);
    request.has_alias = true;
    request.hash = preview.hash;
    request.ends_at = preview.ends_at;
    const auto added = co_await calls.add_buyer(request);
    if (added.activations_left != 0)
        co_return;
    request.activations = preview_activations; // a new buyer may begin with no devices
    co_await calls.update_buyer(request);
}

} // namespace

async::task<std::chrono::microseconds> sync_next_preview_buyer(worker_context& context)
{
    const auto next = co_await context.db.transact([&](db::transaction& tx) {
        return claim_next_preview_buyer(tx, context.keys, context.settings.claim_duration());
    });
    if (!next)
        co_return db::fallback_interval;
    // Deletions are fresh, too: one that waited for a backfill would hold up the next preview.
    call_sequence calls(context, next->course_id, call_priority::fresh, next->api_key,
        next->subscription_code, [&](db::transaction& tx) {
            return renew_preview_claim(tx, *next, context.settings.claim_duration());
        });
    auto steps = next->is_wanted ? add_preview_buyer(calls, *next, context.settings.placeholder_domain)
                                 : calls.delete_buyer(next->hash);
    const auto failure = co_await catch_call_failure(std::move(steps));
    co_await context.db.transact([&](db::transaction& tx) {
        if (!failure)
            record_preview_call_done(tx, *next);
        else if (failure->code == outcome::rejected || failure->code == outcome::misconfigured)
            record_preview_call_rejected(
                tx, *next, failure->message, backoff_after_rejection(next->claim_count, /*jitter=*/0));
    });
    co_return co_await finish_job(context, next->course_id, failure);
}

} // namespace coursegate::boomstream_grant

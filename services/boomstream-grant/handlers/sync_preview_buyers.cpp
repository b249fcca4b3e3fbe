// Adds the buyer of a staff preview, and deletes it when the preview has ended. All calls are idempotent.
#include "domain/grant_transitions.hpp"
#include "domain/synthetic_emails.hpp"
#include "handlers/call_sequence.hpp"
#include "handlers/workers.hpp"
#include "storage/preview_buyers.hpp"

namespace coursegate::boomstream_grant {
namespace {

constexpr int preview_activations = 5;

async::task<void> add_preview_buyer(call_sequence& calls, const preview_buyer& b)
{
    access buyer;
    buyer.media = b.boom_media;
    buyer.email = preview_buyer_email(base::to_string(b.preview_id));
    buyer.has_alias = true;
    buyer.hash = b.hash;
    buyer.ends_at = b.ends_at;
    const auto added = co_await calls.add_buyer(buyer);
    if (added.activations_left != 0)
        co_return;
    buyer.activations = preview_activations; // a new buyer may begin with no devices
    co_await calls.update_buyer(buyer);
}

} // namespace

async::task<std::chrono::microseconds> workers::sync_next_preview_buyer()
{
    const auto next = co_await db_.transact(
        [this](db::transaction& tx) { return claim_next_preview_buyer(tx, keys_, claim_duration()); });
    if (!next)
        co_return db::fallback_interval;
    // Deletions are fresh, too: one that waited for a backfill would hold up the next preview.
    const job_context job{db_, provider_,
        [this, &next] { return acquire_permit(next->course_id, call_priority::fresh); }, claim_duration()};
    call_sequence calls(job, next->api_key, next->subscription_code,
        [&](db::transaction& tx) { return renew_preview_claim(tx, *next, job.claim); });
    auto steps = next->is_wanted ? add_preview_buyer(calls, *next) : calls.delete_buyer(next->hash);
    const auto failure = co_await catch_call_failure(std::move(steps));
    co_await db_.transact([&](db::transaction& tx) {
        if (!failure)
            record_preview_call_done(tx, *next);
        else if (failure->code == outcome::rejected || failure->code == outcome::misconfigured)
            record_preview_call_rejected(
                tx, *next, failure->message, backoff_after_rejection(next->claim_count, 0));
    });
    co_return co_await finish_job(next->course_id, failure);
}

} // namespace coursegate::boomstream_grant

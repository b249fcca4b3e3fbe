#include "storage/calls/failed_calls.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/db/bulk_write.hpp"
#include "coursegate/db/exec_by_key.hpp"
#include "domain/retry_backoff.hpp"
#include "storage/videos/video_metadata.hpp"

namespace coursegate::boomstream_grant {
namespace {

constexpr db::statement select_attempts{"access.select_attempts", R"(
    select buyer_id, failures, unsent_count, now() as at,
      state <> 'closing'
        and exists (
          select from media m
          where (m.course_id, m.boom_media, m.subscription_code) = (b.course_id, b.scope,
            b.subscription_code)
            and m.status in ('missing', 'not_in_subscription')
        ) as awaits_video
    from buyers b
    where buyer_id = any($1::uuid[]))"};

// A backfill retry gets the rank 'awaited'. At the end of the queue it would wait so long that it was reported as a
// problem.
constexpr db::statement release_calls{"access.release_calls", R"(
    update buyers b
    set state = case when b.state = 'requested' then 'pending' else b.state end,
        extend = b.extend and (b.state <> 'requested' or b.is_uncertain),
        request_deadline = null,
        due_at = t.due_at,
        rank = case when b.priority = 'backfill' then 'awaited' else b.rank end,
        failures = b.failures + t.is_rejected::int,
        unsent_count = case when t.is_rejected then 0 else b.unsent_count + 1 end,
        reason = nullif(t.reason, ''),
        -- The author may have made a buyer with the student's address by hand. That one is left alone.
        uses_alias_email = b.uses_alias_email or (t.is_email_taken and b.state = 'requested'),
        settled_at = now()
    from jsonb_to_recordset($1)
      as t (buyer_id uuid, call_number int, due_at timestamptz, is_rejected boolean, is_email_taken boolean, reason text)
    where b.buyer_id = t.buyer_id and b.call_number = t.call_number and (b.request_deadline is not null) is true)"};

double random_jitter()
{
    return static_cast<double>(static_cast<unsigned char>(base::random_bytes(1)[0])) / 255.0;
}

struct attempt_counts
{
    int failures = 0, unsent = 0;
    base::time_point now{};
    bool awaits_video = false;
};

std::map<base::uuid, attempt_counts> load_attempt_counts(
    db::transaction& tx, const std::vector<const call_outcome*>& calls)
{
    std::vector<base::uuid> ids;
    for (const auto* result : calls)
        ids.push_back(result->call.buyer_id);
    std::map<base::uuid, attempt_counts> out;
    for (const auto& row : tx.exec(select_attempts, ids))
        out[db::get<base::uuid>(row, "buyer_id")] = {db::get<int>(row, "failures"),
            db::get<int>(row, "unsent_count"), db::get<base::time_point>(row, "at"),
            db::get<bool>(row, "awaits_video")};
    return out;
}

// When to retry a call that had no effect. Empty: the call waits for manual action.
std::optional<base::time_point> next_retry_time(const call_outcome& result, const attempt_counts& attempts)
{
    if (result.error->code == outcome::misconfigured)
        return attempts.now; // no call goes out until a probe shows that the course's key works again
    if (result.error->code != outcome::rejected)
        return attempts.now +
               result.error->wait.value_or(backoff_after_unsent(attempts.unsent + 1, random_jitter()));
    // A replacement is always retried: its grant stays confirmed, so staff see no failure that they could retry.
    if (result.is_final && !result.call.is_replacement)
        return std::nullopt;
    // Retries for a missing video would waste the rate limit. save_video_metadata() resumes them once it is ready.
    if (attempts.awaits_video)
        return attempts.now + std::chrono::days(1);
    return attempts.now + backoff_after_rejection(attempts.failures + 1, random_jitter());
}

} // namespace

void record_failed_calls(db::transaction& tx, const std::vector<const call_outcome*>& results)
{
    if (results.empty())
        return;
    auto attempts = load_attempt_counts(tx, results);
    db::bulk_write writes{release_calls};
    for (const auto* result : results) {
        const auto& sent = result->call;
        const auto& error = *result->error;
        writes.add(release_calls,
            {{"buyer_id", sent.buyer_id}, {"call_number", sent.call_number},
                {"due_at", next_retry_time(*result, attempts[sent.buyer_id])},
                {"is_rejected", error.code == outcome::rejected},
                {"is_email_taken", error.code == outcome::other_code}, {"reason", error.message}});
        if (error.needs_person && !result->is_final)
            record_rejected_video(tx, sent.course_id, sent.request.media);
    }
    db::exec_by_key(tx, "access.record_failed_calls", writes.queries());
}

} // namespace coursegate::boomstream_grant

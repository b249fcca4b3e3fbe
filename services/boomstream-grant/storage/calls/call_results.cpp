#include "coursegate/base/encoding.hpp"
#include "coursegate/boomstream/error_classification.hpp"
#include "domain/grant_transitions.hpp"
#include "storage/calls/call_settlement.hpp"
#include "storage/calls/rejected_calls.hpp"
#include "storage/calls/stalled_players.hpp"
#include "storage/courses/api_key_health.hpp"
#include "storage/courses/seen_subscriptions.hpp"
#include "storage/videos/video_metadata.hpp"

#include <algorithm>
#include <tuple>

namespace coursegate::boomstream_grant {

using db::get;

namespace {

// The claim stays until request_deadline.
constexpr db::statement mark_unknown{"access.mark_unknown", R"(
    update buyers b
    set reason = t.reason
    from unnest($1::uuid[], $2::bigint[], $3::text[]) as t (buyer_id, call_number, reason)
    where b.buyer_id = t.buyer_id and b.call_number = t.call_number and b.request_deadline is not null)"};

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

constexpr db::statement requeue_grants{"access.requeue_grants", R"(
    update grants g
    set state = 'pending',
        next_attempt_at = t.due_at,
        provider_reason = nullif(t.reason, ''),
        request_deadline = null,
        updated_at = now()
    from unnest($1::uuid[], $2::text[], $3::timestamptz[]) as t (buyer_id, reason, due_at)
    join buyers b on b.buyer_id = t.buyer_id
    where g.user_id = b.user_id
      and g.subscription_code = b.subscription_code
      and b.scope = any (g.scopes)
      and g.state = 'requested')"};

// The author may have made the buyer with this email manually. Leave that buyer alone, and add the student under a
// generated address.
constexpr db::statement use_alias{"access.use_alias",
    "update buyers set uses_alias_email = true where buyer_id = any($1::uuid[]) and state = 'pending'"};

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
        ids.push_back(result->made.buyer_id);
    std::map<base::uuid, attempt_counts> out;
    for (const auto& row : tx.exec(select_attempts, ids))
        out[get<base::uuid>(row, "buyer_id")] = {get<int>(row, "failures"), get<int>(row, "unsent_count"),
            get<base::time_point>(row, "at"), get<bool>(row, "awaits_video")};
    return out;
}

// When to retry a call that had no effect. Empty: the call waits for manual action.
std::optional<base::time_point> next_retry_time(const call_outcome& result, const attempt_counts& attempts)
{
    if (result.error->code == outcome::misconfigured)
        return attempts.now; // held back by the course's health, not by a clock
    if (result.error->code != outcome::rejected)
        return attempts.now +
               result.error->wait.value_or(backoff_after_unsent(attempts.unsent + 1, random_jitter()));
    if (result.is_final &&
        !result.made.replaces) // an unlocked lesson has no failed grant that a person could try again
        return std::nullopt;
    if (attempts.awaits_video) // the check of the video resumes it, so its students do not use up the budget
        return attempts.now + std::chrono::days(1);
    return attempts.now + backoff_after_rejection(attempts.failures + 1, random_jitter());
}

void record_failed_calls(
    db::transaction& tx, settlement& settling, const std::vector<const call_outcome*>& calls)
{
    if (calls.empty())
        return;
    settling.out.has_due_calls = true;
    const auto before = load_attempt_counts(tx, calls);
    call_attempts ended;
    times due;
    std::vector<bool> rejected;
    std::vector<std::string> reasons;
    std::map<base::uuid, std::size_t> positions;
    for (const auto* result : calls) {
        const auto attempts = before.find(result->made.buyer_id);
        positions[result->made.buyer_id] = due.size();
        ended.add(result->made.buyer_id, result->made.call_number);
        due.push_back(
            next_retry_time(*result, attempts == before.end() ? attempt_counts() : attempts->second));
        rejected.push_back(result->error->code == outcome::rejected);
        reasons.push_back(result->error->message);
        if (result->error->needs_person && !result->is_final)
            record_rejected_video(tx, result->made.course_id, result->made.request.media);
    }
    std::vector<base::uuid> failing, waiting;
    std::vector<std::string> failing_reasons, waiting_reasons;
    times failing_due, waiting_due;
    for (const auto& id : settling.reschedule_calls(ended, due, rejected, reasons)) {
        const auto i = positions.at(id);
        (rejected[i] ? failing : waiting).push_back(id);
        (rejected[i] ? failing_reasons : waiting_reasons).push_back(reasons[i]);
        (rejected[i] ? failing_due : waiting_due).push_back(due[i]);
    }
    settling.record_rejections(failing, failing_reasons, failing_due);
    std::vector<base::uuid> others;
    for (const auto* result : calls)
        if (result->error->code == outcome::other_code)
            others.push_back(result->made.buyer_id);
    if (!others.empty())
        tx.exec(use_alias, others);
    if (!waiting.empty())
        tx.exec(requeue_grants, waiting, waiting_reasons, db::timestamp_array(waiting_due));
}

// A buyer that is wrongly taken for gone would never be deleted, so a refusal that names the video does not count.
bool is_buyer_unknown(const call_outcome& result)
{
    return result.made.kind == call_kind::extend && !result.made.is_repeat && result.error->needs_person &&
           !boomstream::is_video_not_found(result.error->message);
}

void add_granted_call(added_buyers& all, const call_outcome& result)
{
    all.made.add(result.made.buyer_id, result.made.call_number);
    all.ends.push_back(result.ends_at);
    all.devices.push_back(result.activations_left.value_or(-1));
    all.replaces = all.replaces || result.made.replaces;
    all.per_video = all.per_video || result.made.scope != whole_group;
}

// In a fixed order, so that two instances cannot deadlock.
void record_sightings(db::transaction& tx, const std::vector<call_outcome>& results)
{
    std::set<std::tuple<std::int64_t, std::string, std::string>> seen;
    for (const auto& result : results)
        if (!result.error && result.made.kind == call_kind::grant && !result.made.unproven_key.empty())
            seen.emplace(result.made.course_id, result.made.request.subscription, result.made.unproven_key);
    for (const auto& [course_id, subscription, key_digest] : seen)
        record_seen_subscription(tx, course_id, key_digest, subscription);
}

void record_key_health(db::transaction& tx, settlement_result& out,
    const std::map<std::int64_t, std::string>& bad, const std::set<std::int64_t>& recently_healthy)
{
    for (const auto& [id, text] : bad) {
        out.good.erase(id);
        out.bad.insert(id);
    }
    std::erase_if(out.good, [&](std::int64_t id) { return recently_healthy.contains(id); });
    record_api_key_health(tx, out.good, bad);
}

} // namespace

settlement_result save_call_results(db::transaction& tx, const std::vector<call_outcome>& results,
    const std::set<std::int64_t>& recently_healthy)
{
    std::vector<base::uuid> users, called;
    for (const auto& result : results) {
        users.push_back(result.made.user_id);
        called.push_back(result.made.buyer_id);
    }

    std::set<std::int64_t> good;
    added_buyers granted;
    call_attempts extended, renewed, missing, deleted, unknown;
    std::vector<std::int64_t> renewed_devices;
    times extended_to, extended_ends;
    std::vector<std::string> lost_reasons, unknown_reasons;
    std::map<std::int64_t, std::string> bad;
    std::vector<const call_outcome*> without_effect;
    for (const auto& result : results) {
        const auto& made = result.made;
        if (!result.error && made.kind == call_kind::extend) {
            renewed.add(made.buyer_id, made.call_number);
            renewed_devices.push_back(made.request.activations.value_or(-1));
        }
        if (!result.error || result.error->code == outcome::rejected)
            good.insert(made.course_id); // even a rejection proves that the key works
        if (!result.error && made.kind == call_kind::grant)
            add_granted_call(granted, result);
        else if (!result.error && made.kind == call_kind::revoke)
            deleted.add(made.buyer_id, made.call_number);
        else if (!result.error) {
            extended.add(made.buyer_id, made.call_number);
            extended_to.emplace_back(made.request.ends_at);
            extended_ends.push_back(result.ends_at);
        }
        else if (is_buyer_unknown(result)) {
            missing.add(made.buyer_id, made.call_number);
            lost_reasons.push_back(result.error->message);
        }
        else if (result.error->code == outcome::unknown) {
            unknown.add(made.buyer_id, made.call_number);
            unknown_reasons.push_back(result.error->message);
        }
        else {
            if (result.error->code == outcome::misconfigured)
                bad[made.course_id] = result.error->message;
            without_effect.push_back(&result);
        }
    }

    settlement settling(tx);
    settling.lock_and_confirm(users, called, granted);
    settling.out.good = std::move(good);
    settling.out.has_due_calls = granted.replaces; // the old buyer is to be deleted
    settling.record_extensions(extended, extended_to, extended_ends);
    settling.record_device_renewals(renewed, renewed_devices);
    record_repeated_calls(tx, results);
    resume_rejected_calls(tx, results);
    settling.record_missing_buyers(missing, lost_reasons);
    settling.record_deletions(deleted);
    settling.out.unknown = !unknown.empty();
    if (settling.out.unknown)
        tx.exec(mark_unknown, unknown.ids, unknown.numbers, unknown_reasons);
    record_failed_calls(tx, settling, without_effect);
    record_sightings(tx, results);
    record_key_health(tx, settling.out, bad, recently_healthy);
    return settling.finish();
}

} // namespace coursegate::boomstream_grant

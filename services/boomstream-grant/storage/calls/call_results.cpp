#include "storage/calls/call_results.hpp"

#include "coursegate/boomstream/error_classification.hpp"
#include "coursegate/db/bulk_write.hpp"
#include "coursegate/db/exec_by_key.hpp"
#include "storage/calls/failed_calls.hpp"
#include "storage/calls/rejected_calls.hpp"
#include "storage/calls/stalled_players.hpp"
#include "storage/courses/api_key_health.hpp"
#include "storage/courses/seen_subscriptions.hpp"
#include "storage/requests/buyer_requests.hpp"
#include "storage/students/student_locks.hpp"

#include <tuple>

namespace coursegate::boomstream_grant {
namespace {

// Each statement matches the call's number, so that a late response is not taken for that of a later call. For
// `(…) is true`, see storage/planning/buyer_writer.cpp.

// A rotation: closes the buyer with the old code as soon as the buyer with the new code is live.
constexpr db::statement retire_replaced{"access.retire_replaced", R"(
    update buyers o
    set state = 'closing',
        priority = 'fresh',
        rank = 'normal',
        due_at = now(),
        extend = false,
        failures = 0,
        unsent_count = 0,
        settled_at = now()
    from jsonb_to_recordset($1) as t (buyer_id uuid, call_number int)
    join buyers b on b.buyer_id = t.buyer_id
    where b.call_number = t.call_number
      and (b.state = 'requested') is true
      and o.user_id = b.user_id
      and o.subscription_code = b.subscription_code
      and o.scope = b.scope
      and o.state = 'live')"};

constexpr db::statement confirm_buyers{"access.confirm_buyers", R"(
    update buyers b
    set state = 'live',
        end_date = coalesce(t.end_date, b.ends_at),
        request_deadline = null,
        due_at = case when b.extend then now() end,
        failures = 0,
        unsent_count = 0,
        reason = null,
        is_uncertain = false,
        settled_at = now(),
        activations_left = t.devices,
        max_activations = t.devices
    from jsonb_to_recordset($1) as t (buyer_id uuid, call_number int, end_date timestamptz, devices int)
    where b.buyer_id = t.buyer_id and b.call_number = t.call_number and (b.state = 'requested') is true)"};

// If the end has moved again since the call went out, or the buyer was closed meanwhile, another call follows.
constexpr db::statement end_extensions{"access.end_extensions", R"(
    update buyers b
    set end_date = coalesce(t.end_date, t.sent_end),
        extend = b.ends_at <> t.sent_end,
        request_deadline = null,
        due_at = case when b.state = 'closing' then b.due_at when b.ends_at <> t.sent_end then now() end,
        failures = 0,
        unsent_count = 0,
        reason = null,
        settled_at = now()
    from jsonb_to_recordset($1)
      as t (buyer_id uuid, call_number int, sent_end timestamptz, end_date timestamptz)
    where b.buyer_id = t.buyer_id
      and b.call_number = t.call_number
      and (b.state in ('live', 'closing') and b.request_deadline is not null) is true)"};

// `devices` is null if the call has added none. If `renew` is set nevertheless, staff asked while the call was in
// flight, and another call becomes due.
constexpr db::statement record_devices{"access.record_devices", R"(
    update buyers b
    set renew = t.devices is null,
        activations_left = case when t.devices > 0 then t.devices else b.activations_left end,
        max_activations = greatest(b.max_activations, t.devices),
        activations_exhausted_at = case when t.devices > 0 then null else b.activations_exhausted_at end,
        due_at = case when t.devices is null then now() else b.due_at end,
        extend = b.extend or t.devices is null
    from jsonb_to_recordset($1) as t (buyer_id uuid, call_number int, devices int)
    where b.buyer_id = t.buyer_id and b.call_number = t.call_number and (b.state = 'live' and b.renew) is true)"};

// For buyers whose update Boomstream has answered with "not found". The next plan adds them again.
constexpr db::statement mark_buyers_missing{"access.mark_buyers_missing", R"(
    update buyers b
    set state = 'gone',
        extend = false,
        request_deadline = null,
        due_at = null,
        reason = t.reason,
        settled_at = now()
    from jsonb_to_recordset($1) as t (buyer_id uuid, call_number int, reason text)
    where b.buyer_id = t.buyer_id
      and b.call_number = t.call_number
      and (b.state = 'live' and b.request_deadline is not null) is true)"};

constexpr db::statement mark_buyers_deleted{"access.mark_buyers_deleted", R"(
    update buyers b
    set state = 'gone',
        extend = false,
        request_deadline = null,
        due_at = null,
        reason = null,
        is_uncertain = false,
        settled_at = now()
    from jsonb_to_recordset($1) as t (buyer_id uuid, call_number int)
    where b.buyer_id = t.buyer_id
      and b.call_number = t.call_number
      and (b.state = 'closing' and b.request_deadline is not null) is true)"};

// A returning student gets the code of their last buyer, so keep only that gone row.
constexpr db::statement delete_older_gone_buyers{"access.delete_older_gone_buyers", R"(
    delete from buyers o
    using jsonb_to_recordset($1) as t (buyer_id uuid)
    join buyers b using (buyer_id)
    where (b.state = 'gone' and o.state = 'gone') is true
      and o.user_id = b.user_id
      and o.subscription_code = b.subscription_code
      and o.scope = b.scope
      and o.hash_hmac = b.hash_hmac
      and o.boom_code_version = b.boom_code_version
      and (o.settled_at, o.buyer_id) < (b.settled_at, b.buyer_id))"};

// For calls of unknown outcome. They stay claimed until request_deadline, because they may still take effect.
constexpr db::statement record_unknown_outcomes{"access.record_unknown_outcomes", R"(
    update buyers b
    set reason = t.reason
    from jsonb_to_recordset($1) as t (buyer_id uuid, call_number int, reason text)
    where b.buyer_id = t.buyer_id and b.call_number = t.call_number and (b.request_deadline is not null) is true)"};

// Whether Boomstream has rejected an update because it has no such buyer. "Video not found" does not count: the buyer
// may still exist, and once marked as gone it would never be deleted.
bool is_buyer_unknown(const call_outcome& result)
{
    return result.call.kind == call_kind::extend && !result.call.is_repeat && result.error->needs_person &&
           !boomstream::is_video_not_found(result.error->message);
}

db::record with_call_key(const call& sent, db::record columns = {})
{
    columns.insert(columns.end(), {{"buyer_id", sent.buyer_id}, {"call_number", sent.call_number}});
    return columns;
}

void add_success(db::bulk_write& writes, const call_outcome& result)
{
    const auto& sent = result.call;
    switch (sent.kind) {
    case call_kind::grant:
        writes.add(retire_replaced, with_call_key(sent));
        writes.add(confirm_buyers,
            with_call_key(sent, {{"end_date", result.ends_at}, {"devices", result.activations_left}}));
        break;
    case call_kind::extend:
        writes.add(end_extensions,
            with_call_key(sent, {{"sent_end", sent.request.ends_at}, {"end_date", result.ends_at}}));
        writes.add(record_devices, with_call_key(sent, {{"devices", sent.request.activations}}));
        break;
    case call_kind::revoke:
        writes.add(mark_buyers_deleted, with_call_key(sent));
        writes.add(delete_older_gone_buyers, with_call_key(sent));
        break;
    }
}

void lock_and_update_buyers(db::transaction& tx, const std::vector<call_outcome>& results)
{
    // A scope has one live buyer at most, so the old one is closed before the new one is confirmed.
    db::bulk_write writes{retire_replaced, confirm_buyers, end_extensions, record_devices,
        mark_buyers_missing, mark_buyers_deleted, delete_older_gone_buyers, record_unknown_outcomes};
    std::vector<base::uuid> user_ids;
    std::vector<const call_outcome*> without_effect;
    for (const auto& result : results) {
        user_ids.push_back(result.call.user_id);
        if (!result.error)
            add_success(writes, result);
        else if (is_buyer_unknown(result))
            writes.add(mark_buyers_missing, with_call_key(result.call, {{"reason", result.error->message}}));
        else if (result.error->code == outcome::unknown)
            writes.add(
                record_unknown_outcomes, with_call_key(result.call, {{"reason", result.error->message}}));
        else
            without_effect.push_back(&result);
    }
    std::vector<db::query> queries{{lock_students, {user_ids}}};
    std::ranges::move(writes.queries(), std::back_inserter(queries));
    db::exec_by_key(tx, "access.save_call_results", queries);
    record_failed_calls(tx, without_effect);
}

// In a fixed order, so that two instances cannot deadlock.
void record_sightings(db::transaction& tx, const std::vector<call_outcome>& results)
{
    std::set<std::tuple<std::int64_t, std::string, std::string>> sightings;
    for (const auto& result : results)
        if (!result.error && result.call.kind == call_kind::grant && !result.call.unproven_key.empty())
            sightings.emplace(
                result.call.course_id, result.call.request.subscription, result.call.unproven_key);
    for (const auto& [course_id, subscription, key_digest] : sightings)
        record_seen_subscription(tx, course_id, key_digest, subscription);
}

key_health_changes record_key_health(db::transaction& tx, const std::vector<call_outcome>& results,
    const std::set<std::int64_t>& recently_healthy)
{
    key_health_changes changes;
    std::map<std::int64_t, std::string> errors; // by course
    for (const auto& result : results)
        if (!result.error ||
            result.error->code == outcome::rejected) // even a rejection proves that the key works
            changes.healthy.insert(result.call.course_id);
        else if (result.error->code == outcome::misconfigured) {
            changes.rejected.insert(result.call.course_id);
            errors[result.call.course_id] = result.error->message;
        }
    std::erase_if(changes.healthy, [&](std::int64_t course_id) {
        return changes.rejected.contains(course_id) || recently_healthy.contains(course_id);
    });
    record_api_key_health(tx, changes.healthy, errors);
    return changes;
}

} // namespace

key_health_changes save_call_results(db::transaction& tx, const std::vector<call_outcome>& results,
    const std::set<std::int64_t>& recently_healthy)
{
    lock_and_update_buyers(tx, results);
    const auto has_added_devices = [](const call_outcome& result) {
        return !result.error && result.call.request.activations;
    };
    if (std::ranges::any_of(results, has_added_devices))
        finish_device_renewals(tx);
    record_repeated_calls(tx, results);
    resume_rejected_calls(tx, results);
    record_sightings(tx, results);
    return record_key_health(tx, results, recently_healthy);
}

} // namespace coursegate::boomstream_grant

#include "storage/planning/buyer_writer.hpp"

#include "storage/planning/row_columns.hpp"

namespace coursegate::boomstream_grant {
namespace {

// `(state = …) is true` keeps the planner from using the partial indexes on `state`, so it looks each buyer up by id.
// Those indexes are usually empty and so seem cheap to scan, but in a burst they hold thousands of rows.

constexpr db::statement drop_buyers{"access.drop_buyers", R"(
    delete from buyers b
    using jsonb_to_recordset($1) as t (buyer_id uuid)
    where b.buyer_id = t.buyer_id and (b.state = 'pending' and b.request_deadline is null) is true)"};

// An update that was due before the buyer was closed becomes due again.
constexpr db::statement reopen_buyers{"access.reopen_buyers", R"(
    update buyers b
    set state = 'live',
        due_at = case when b.extend then now() end,
        failures = 0,
        unsent_count = 0,
        settled_at = now()
    from jsonb_to_recordset($1) as t (buyer_id uuid)
    where b.buyer_id = t.buyer_id and (b.state = 'closing' and b.request_deadline is null) is true)"};

constexpr db::statement close_buyers{"access.close_buyers", R"(
    update buyers b
    set state = 'closing',
        priority = t.priority,
        rank = 'normal',
        failures = 0,
        unsent_count = 0,
        due_at = now(),
        settled_at = now()
    from jsonb_to_recordset($1) as t (buyer_id uuid, priority text)
    where b.buyer_id = t.buyer_id and (b.state in ('live', 'pending')) is true)"};

constexpr db::statement reschedule_buyers{"access.reschedule_buyers", R"(
    update buyers b
    set priority = t.priority,
        boom_media = t.boom_media,
        due_at = case when t.is_due_now then now() else b.due_at end,
        failures = case when t.is_due_now then 0 else b.failures end,
        unsent_count = case when t.is_due_now then 0 else b.unsent_count end
    from jsonb_to_recordset($1) as t (buyer_id uuid, priority text, boom_media text, is_due_now boolean)
    where b.buyer_id = t.buyer_id and (b.state = 'pending') is true)"};

// A call that has failed with the former course's key is due at once.
constexpr db::statement change_buyer_courses{"access.change_buyer_courses", R"(
    update buyers b
    set course_id = t.course_id,
        failures = 0,
        due_at = case when b.extend or b.state = 'closing' then least(b.due_at, now()) else b.due_at end
    from jsonb_to_recordset($1) as t (buyer_id uuid, course_id bigint)
    where b.buyer_id = t.buyer_id and (b.state in ('live', 'closing')) is true)"};

// An update is urgent if the old or the new end is near. If a call is in flight, another call follows it.
constexpr db::statement update_expiries{"access.update_expiries", R"(
    update buyers b
    set ends_at = t.ends_at,
        -- An end that has passed may have reached Boomstream without a response, so the code may not play yet.
        end_date = case
          when b.state = 'live' and b.ends_at < now() and t.ends_at > now() then least(b.end_date, b.ends_at)
          else b.end_date
        end,
        is_repeat = false,
        extend = b.state <> 'pending' or b.is_uncertain,
        priority = case when b.state = 'live' and not b.extend then 'backfill' else b.priority end,
        rank = case
          when b.state = 'live' and least(b.ends_at, t.ends_at) < now() + interval '1 day' then 'awaited'
          else b.rank
        end,
        due_at = case when b.state = 'live' and b.request_deadline is null then now() else b.due_at end
    from jsonb_to_recordset($1) as t (buyer_id uuid, ends_at timestamptz)
    where b.buyer_id = t.buyer_id and (b.state in ('pending', 'requested', 'live')) is true)"};

constexpr db::statement insert_buyers{"access.insert_buyers", R"(
    insert into buyers (buyer_id, user_id, course_id, subscription_code, scope, boom_media, boom_code_version,
      hash_ciphertext, hash_hmac, key_digest, ends_at, priority, rank, position, state, due_at)
    select buyer_id, user_id, course_id, subscription_code, scope, boom_media, boom_code_version,
      hash_ciphertext, hash_hmac, key_digest, ends_at, priority, rank, position, 'pending', now()
    from jsonb_populate_recordset(null::buyers, $1))"};

} // namespace

buyer_writer::buyer_writer()
    : updates{
          drop_buyers, reopen_buyers, close_buyers, reschedule_buyers, change_buyer_courses, update_expiries},
      inserts{insert_buyers}
{}

void buyer_writer::add(loaded_student& student, const buyer_changes& changes, access_code_chooser& codes)
{
    for (const auto& buyer_id : changes.dropped)
        updates.add(drop_buyers, {{"buyer_id", buyer_id}});
    for (const auto& buyer_id : changes.reopened)
        updates.add(reopen_buyers, {{"buyer_id", buyer_id}});
    for (const auto& [buyer_id, priority] : changes.closed) {
        updates.add(close_buyers, {{"buyer_id", buyer_id}, {"priority", priority}});
        queues_with_calls.insert(priority);
    }
    for (const auto& next_call : changes.rescheduled) {
        updates.add(reschedule_buyers, db::record_of(next_call));
        queues_with_calls.insert(next_call.priority);
    }
    for (const auto& [buyer_id, course_id] : changes.new_courses) {
        updates.add(change_buyer_courses, {{"buyer_id", buyer_id}, {"course_id", course_id}});
        queues_with_calls = {call_priority::fresh, call_priority::backfill};
    }
    for (const auto& [buyer_id, ends_at] : changes.new_expiries) {
        updates.add(update_expiries, {{"buyer_id", buyer_id}, {"ends_at", ends_at}});
        queues_with_calls.insert(call_priority::backfill);
    }
    for (const auto& [row, rank] : changes.added) {
        const auto code = codes.choose_code(student.codes, row.buyer_id, row.course_id, row.boom_code_version,
            code_sharing_key(row.subscription_code, row.scope));
        inserts.add(insert_buyers,
            db::record_of(row, {{"user_id", student.record.account.user_id},
                                   {"hash_ciphertext", db::bytea_param(code.ciphertext)},
                                   {"hash_hmac", db::bytea_param(code.hmac)}, {"key_digest", code.key_digest},
                                   {"rank", rank}, {"position", ++added_count_}}));
        queues_with_calls.insert(row.priority);
    }
}

} // namespace coursegate::boomstream_grant

#include "storage/calls/stalled_players.hpp"

#include "storage/students/dirty_students.hpp"
#include "storage/students/student_locks.hpp"
#include "storage/videos/video_metadata.hpp"

#include "coursegate/db/transaction.hpp"

namespace coursegate::boomstream_grant {
namespace {

// $4 is the priority. A backfill repeat leaves alone a buyer that has a call due anyway.
constexpr db::statement schedule_repeats{"access.schedule_repeats", R"(
    update buyers b
    set extend = true,
        repeated_at = now(),
        priority = $4::text,
        rank = 'awaited',
        due_at = now(),
        is_repeat = not b.extend and not exists (
          select from audit_findings f
          where f.kind = 'repeats_stopped' and f.subscription_code = b.subscription_code
        )
    from grants g
    where (g.user_id, g.course_id, g.lesson_id) = ($1, $2, $3)
      and b.user_id = $1
      and b.subscription_code = g.subscription_code
      and b.scope = any (g.playable_scopes)
      and b.state = 'live'
      and b.request_deadline is null
      and b.ends_at > now()
      and case
        when $4 = 'fresh' then coalesce(b.repeated_at < now() - interval '1 minute', true)
        else coalesce(b.repeated_at < now() - interval '1 hour', true) and not b.extend and not b.renew
      end)"};

// A buyer that had no devices may have got its first ones in the meantime, so 0 counts only after a higher value.
constexpr db::statement record_reported_devices{"access.record_reported_devices", R"(
    update buyers b
    set activations_left = $3,
        max_activations = greatest(b.max_activations, $3),
        activations_exhausted_at = case
          when $3 = 0 and b.max_activations > 0 then coalesce(b.activations_exhausted_at, now())
        end
    from buyers old
    where b.buyer_id = $1 and b.call_number = $2 and b.state = 'live' and old.buyer_id = b.buyer_id
    returning (old.max_activations > 0 and $3 > old.activations_left) is true as has_risen)"};

constexpr db::statement stop_repeats{"access.stop_repeats", R"(
    insert into audit_findings (course_id, kind, subscription_code)
    values ($1, 'repeats_stopped', $2)
    on conflict do nothing)"};

// A request is ended after 20 seconds at the latest, because the lesson's page polls for only 30.
constexpr db::statement end_playback_requests{"access.end_playback_requests", R"(
    with open as (
      select request_id,
        at < now() - interval '20 seconds' as is_late,
        exists (
          select from reconcile_queue q
          where q.user_id = r.user_id
        )
        or exists (
          select from grants g
          join buyers b using (user_id, subscription_code)
          where (g.user_id, g.course_id, g.lesson_id) = (r.user_id, r.course_id, r.lesson_id)
            and b.scope = any (g.scopes)
            and (b.state in ('pending', 'requested') or b.state = 'live' and b.extend)
        ) as awaits_buyer,
        exists (
          select from catalog.v_lesson_media v
          join media m using (course_id, boom_media)
          where (v.course_id, v.lesson_id) = (r.course_id, r.lesson_id)
            and coalesce(m.checked_at < r.at - interval '10 seconds', true)
        ) as awaits_video
      from buyer_requests r
      where kind = 'playback' and state = 'pending'
    )
    update buyer_requests r
    set at = now(),
        state = case when awaits_buyer then 'refused' else 'done' end,
        detail = case
          when awaits_buyer then 'Boomstream did not confirm access in time.'
          else 'Access was confirmed.'
        end
    from open
    where r.request_id = open.request_id and (is_late or not (awaits_buyer or awaits_video)))"};

} // namespace

void repair_playback(db::transaction& tx, const base::uuid& user_id, std::int64_t course_id,
    std::int64_t lesson_id, call_priority priority)
{
    tx.exec(lock_students, std::vector{user_id});
    tx.exec(schedule_repeats, user_id, course_id, lesson_id, priority);
    request_video_checks(tx, course_id, lesson_id);
    tx.wake_after_commit(topic_of(priority));
}

void record_repeated_calls(db::transaction& tx, const std::vector<call_outcome>& results)
{
    for (const auto& result : results) {
        const auto& call = result.call;
        // Nobody waits for a backfill update, and there may be a million of them.
        const bool is_awaited = call.is_repeat || call.priority == call_priority::fresh;
        if (call.kind != call_kind::extend || !is_awaited || call.request.activations)
            continue;
        bool has_side_effect = result.error && result.error->code == outcome::other_code;
        if (result.activations_left)
            for (const auto& row :
                tx.exec(record_reported_devices, call.buyer_id, call.call_number, *result.activations_left))
                has_side_effect = db::get<bool>(row, "has_risen");
        if (call.is_repeat && has_side_effect)
            tx.exec(stop_repeats, call.course_id, call.request.subscription);
    }
}

void finish_playback_requests(db::transaction& tx)
{
    tx.exec(end_playback_requests);
}

} // namespace coursegate::boomstream_grant

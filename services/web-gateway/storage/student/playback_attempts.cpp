#include "storage/student/playback_attempts.hpp"

#include "coursegate/db/rows.hpp"

namespace coursegate::web_gateway {
namespace {

// Keeps the table small, because every query for problems scans it. Five students are enough to report a problem.
constexpr int max_attempts_per_video = 100;

// The OFFSET finds a row only if the video already has $4 attempts, and then nothing is written.
constexpr db::statement upsert_playback_attempt{"accounts.upsert_playback_attempt", R"(
    insert into accounts.playback_attempts as a (course_id, boom_media, user_id)
    select $1, $2, $3
    where not exists (select from catalog.player_statuses where course_id = $1 and status = 'silent')
      and not exists (select from accounts.playback_attempts where course_id = $1 and boom_media = $2 offset $4::int - 1)
    on conflict (course_id, boom_media, user_id) do update
    set course_started_at = coalesce(a.course_started_at, now()), left_for_window = false)"};

constexpr db::statement mark_left_for_window{"accounts.mark_left_for_window",
    "update accounts.playback_attempts set left_for_window = true where course_id = $1 and user_id = $2"};

// This and select_failing_video use HAVING without GROUP BY: they return one row if the condition holds, else none.
constexpr db::statement select_all_left_for_window{"catalog.select_all_left_for_window",
    "select from catalog.failing_playback where course_id = $1 having bool_and(left_for_window)"};

constexpr db::statement delete_left_for_window{"accounts.delete_left_for_window",
    "delete from accounts.playback_attempts where course_id = $1 and left_for_window"};

// Locked rows are skipped: a newer attempt is writing them, or another playback is already clearing them.
constexpr db::statement clear_attempts{"accounts.clear_attempts", R"(
    with earlier as (
      select course_id, boom_media, user_id
      from accounts.playback_attempts
      where course_id = $1 and (boom_media = $2 or course_started_at is not null)
      for update skip locked),
    of_this_video as (
      delete from accounts.playback_attempts
      where (course_id, boom_media, user_id) in (table earlier) and boom_media = $2)
    update accounts.playback_attempts
    set course_started_at = null
    where (course_id, boom_media, user_id) in (table earlier) and boom_media <> $2)"};

constexpr db::statement select_failing_video{"catalog.select_failing_video", R"(
    select from catalog.failing_playback join catalog.player_statuses using (course_id)
    where course_id = $1 having bool_or(boom_media = $2) and not bool_and(left_for_window))"};

constexpr db::statement select_lesson_to_preview{"catalog.select_lesson_to_preview", R"(
    select lesson_id
    from catalog.lesson_media
    join learning.v_structure using (course_id, lesson_id)
    left join access.v_video_statuses using (course_id, boom_media)
    where course_id = $1
    order by lesson_id in (select lesson_id from catalog.failing_playback where course_id = $1) desc,
      status is distinct from 'ready', is_removed, module_position, lesson_position
    limit 1)"};

} // namespace

void record_playback_attempt(db::transaction& tx, const play_link& link)
{
    tx.exec(upsert_playback_attempt, link.course_id, link.boom_media, link.user_id, max_attempts_per_video);
}

void record_leaving_for_window(db::transaction& tx, const play_link& link)
{
    tx.exec(mark_left_for_window, link.course_id, link.user_id);
}

bool have_all_left_for_window(db::transaction& tx, std::int64_t course_id)
{
    return !tx.exec(select_all_left_for_window, course_id).empty();
}

void record_working_window(db::transaction& tx, std::int64_t course_id)
{
    if (have_all_left_for_window(tx, course_id))
        tx.exec(delete_left_for_window, course_id);
}

void clear_playback_attempts(db::transaction& tx, std::int64_t course_id, const std::string& boom_media)
{
    tx.exec(clear_attempts, course_id, boom_media);
}

bool is_playback_failing(db::transaction& tx, const play_link& link)
{
    return !tx.exec(select_failing_video, link.course_id, link.boom_media).empty();
}

std::optional<std::int64_t> find_lesson_to_preview(db::transaction& tx, std::int64_t course_id)
{
    return db::get_first<std::int64_t>(tx.exec(select_lesson_to_preview, course_id), "lesson_id");
}

} // namespace coursegate::web_gateway

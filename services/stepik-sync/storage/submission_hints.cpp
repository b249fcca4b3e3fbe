#include "storage/submission_hints.hpp"

#include "storage/student_activity.hpp"

#include "coursegate/db/rows.hpp"

namespace coursegate::stepik_sync {

BOOST_DESCRIBE_STRUCT(hint_evidence, (), (hits, misses))

namespace {

// Returns the students who have yet to pass the lesson. Submitters without an account here are ignored: a lesson may
// belong to several courses, so most of them are not this course's students.
constexpr db::statement insert_hints{"learning.insert_hints", R"(
    with hinted as (
      insert into submission_hints (course_id, lesson_id, stepik_user_id)
      select $1, $2, stepik_user_id
      from accounts.v_students
      where stepik_user_id = any ($3::bigint[])
      on conflict (course_id, lesson_id, stepik_user_id) do update
      set seen_at = now()
      returning *)
    select stepik_user_id
    from hinted h
    where not exists (
      select from lesson_progress p
      where (p.course_id, p.stepik_user_id, p.lesson_id) = (h.course_id, h.stepik_user_id, h.lesson_id)
        and p.passed))"};

// Counts the passes that were seen between the starts of two polls ($3, $4). A pass is a hit if a poll listed its
// submission, and otherwise a miss.
constexpr db::statement compare_hints_with_passes{"learning.compare_hints_with_passes", R"(
    select count(h.seen_at)::int as hits,
      (count(*) - count(h.seen_at))::int as misses
    from readable_students s
    join accounts.v_students using (stepik_user_id)
    join lesson_progress p using (course_id, stepik_user_id)
    left join submission_hints h using (course_id, lesson_id, stepik_user_id)
    where course_id = $1
      and lesson_id = $2
      and s.results_changed_at > $3::timestamptz - interval '1 minute'
      and p.passed
      and not p.backfill
      and p.seen_at > $3
      and p.seen_at <= $4)",
    db::keep_custom_plan};

// If a complete list has fewer submissions ($3) than the lesson has known passes, Stepik filters it, which is one miss.
constexpr db::statement compare_list_with_passes{"learning.compare_list_with_passes", R"(
    select (count(*) between 1 and $3::int)::int as hits,
      (count(*) > $3::int)::int as misses
    from (
      select from lesson_progress
      where course_id = $1 and lesson_id = $2 and passed
      limit $3::int + 1) passes)"};

constexpr db::statement update_lesson_poll{"learning.update_lesson_poll", R"(
    update lesson_polls
    set polled_at = now(),
        listed_at = $3,
        submission_ids = $4
    where course_id = $1 and step_id = $2)"};

// Usually there is nothing to change, and then the course is not locked. Polls that end during a suspension don't
// count.
constexpr db::statement lock_miss_score{"learning.lock_miss_score", R"(
    select hint_miss_score
    from courses
    where course_id = $1 and hint_miss_score + $2::int > 0 and hints_suspended_until < now()
    for no key update)"};

constexpr db::statement update_miss_score{"learning.update_miss_score", R"(
    update courses
    set hint_miss_score = $2
    where course_id = $1)"};

constexpr db::statement suspend_hints{"learning.suspend_hints", R"(
    update courses
    set hint_miss_score = 0,
        hints_suspended_until = now() + $2::bigint * interval '1 second'
    where course_id = $1)"};

constexpr db::statement delete_old_hints{
    "learning.delete_old_hints", "delete from submission_hints where seen_at < now() - interval '7 days'"};

bool record_hint_evidence(db::transaction& tx, std::int64_t course_id, const hint_evidence& evidence)
{
    if (evidence.hits + evidence.misses == 0)
        return false;
    const auto course = tx.exec(lock_miss_score, course_id, evidence.misses);
    if (course.empty())
        return false;
    const int previous_score = db::get<int>(course[0], "hint_miss_score");
    const int score = next_miss_score(previous_score, evidence);
    const auto suspension = hint_suspension(score, evidence);
    if (suspension)
        tx.exec(suspend_hints, course_id, static_cast<std::int64_t>(suspension->count()));
    else if (score != previous_score)
        tx.exec(update_miss_score, course_id, score);
    return suspension.has_value();
}

hint_evidence evidence_of(db::transaction& tx, const planned_lesson_poll& poll, const submission_list& list)
{
    const auto course_id = poll.course.course_id;
    if (poll.listed_at)
        return db::read<hint_evidence>(tx.exec(
            compare_hints_with_passes, course_id, poll.lesson_id, *poll.listed_at, poll.planned_at)[0]);
    if (!list.is_complete)
        return {.hits = 1};
    return db::read<hint_evidence>(
        tx.exec(compare_list_with_passes, course_id, poll.lesson_id, std::ssize(list.first_page_ids))[0]);
}

} // namespace

bool save_submission_list(db::transaction& tx, const planned_lesson_poll& poll, const submission_list& list)
{
    const auto course_id = poll.course.course_id;
    tx.exec(update_lesson_poll, course_id, poll.step_id, poll.planned_at, list.first_page_ids);
    std::vector<std::int64_t> hinted;
    if (!list.new_students.empty())
        hinted = db::column<std::int64_t>(
            tx.exec(insert_hints, course_id, poll.lesson_id, list.new_students), "stepik_user_id");
    // The course is locked before its students, as when a sweep begins or ends.
    const bool is_suspended = record_hint_evidence(tx, course_id, evidence_of(tx, poll, list));
    request_reads(tx, course_id, hinted);
    return is_suspended;
}

bool record_failed_lesson_poll(db::transaction& tx, const planned_lesson_poll& poll, bool is_outage)
{
    tx.exec(update_lesson_poll, poll.course.course_id, poll.step_id, poll.listed_at, poll.submission_ids);
    return record_hint_evidence(tx, poll.course.course_id, {.misses = 1, .is_outage = is_outage});
}

void purge_submission_hints(db::transaction& tx)
{
    tx.exec(delete_old_hints);
}

} // namespace coursegate::stepik_sync

#include "storage/structure_store.hpp"

#include "coursegate/db/rows.hpp"
#include "coursegate/events/course_structure_synced.hpp"
#include "coursegate/events/structure_sync_due.hpp"
#include "coursegate/images/image_reencoding.hpp"
#include "coursegate/log/log.hpp"
#include "coursegate/outbox/outbox.hpp"
#include "domain/sweep_plan.hpp"
#include "storage/course_row_parsing.hpp"
#include "storage/sweep_store.hpp"

namespace coursegate::stepik_sync {

BOOST_DESCRIBE_STRUCT(
    known_lesson, (), (module_id, position, title, steps_amount, gradable_steps, is_removed))
BOOST_DESCRIBE_STRUCT(known_step, (),
    (lesson_id, position, block, gradable, is_removed, is_enabled, is_reviewed, max_submissions))

namespace {

constexpr db::statement connect_course{"learning.connect_course", R"(
    insert into courses as c (course_id, structure_requested_at)
    values ($1::bigint, now())
    on conflict (course_id) do update
    set structure_due_at = now(),
        structure_requested_at = now(),
        announce_structure = true,
        sweep_due_at = now())"};

constexpr db::statement upsert_cover{"learning.upsert_cover", R"(
    insert into covers (course_id, url, cover_id, cover)
    values ($1, $2, gen_random_uuid(), $3)
    on conflict (course_id) do update
    set url = excluded.url,
        cover_id = excluded.cover_id,
        cover = excluded.cover)"};

constexpr db::statement delete_cover{"learning.delete_cover", "delete from covers where course_id = $1"};

constexpr db::statement read_term{"learning.read_term", R"(
    select coalesce(
      (select term
       from leases
       where name = 'schedule'),
      0) as term)"};

constexpr db::statement claim_structure{"learning.claim_structure", R"(
    with claimed as (
      update courses
      set structure_claimed_by = $2::uuid,
          structure_claimed_until = now() + interval '10 minutes'
      where course_id = $1::bigint
        and structure_due_at <= now()
        and (structure_claimed_until is null
          or structure_claimed_until < now()
          or structure_claimed_by = $2::uuid)
      returning course_id)
    select v.state, v.stepik_client_id, v.stepik_client_secret_ciphertext, v.sweep_interval_seconds,
      v.updated_at,
      now() as claimed_at,
      coalesce(
        (select url
         from covers
         where course_id = $1),
        '') as cover
    from claimed c
    left join catalog.v_courses v using (course_id))"};

// Serialises the writers of one course's structure.
constexpr db::statement lock_course{"learning.lock_course", R"(
    select structure_read_at is null as is_first,
      coalesce(structure_read_at > $2::timestamptz, false) as overtaken,
      announce_structure
    from courses
    where course_id = $1::bigint
    for update)"};

constexpr db::statement read_modules{"learning.read_modules", R"(
    select module_id, position, title
    from stepik_modules
    where course_id = $1::bigint and removed_at is null)"};

constexpr db::statement read_lessons{"learning.read_lessons", R"(
    select lesson_id, module_id, position, title, steps_amount, gradable_steps, begins_at, closes_at,
      removed_at is not null as is_removed
    from stepik_lessons
    where course_id = $1::bigint)"};

constexpr db::statement read_steps{"learning.read_steps", R"(
    select step_id, lesson_id, position, block, gradable, is_enabled, is_reviewed, max_submissions,
      removed_at is not null as is_removed
    from stepik_steps
    where course_id = $1::bigint)"};

constexpr db::statement read_graded_steps{"learning.read_graded_steps", R"(
    select distinct unnest(step_ids) as step_id
    from row_layouts
    where course_id = $1::bigint)"};

constexpr db::statement upsert_modules{"learning.upsert_modules", R"(
    insert into stepik_modules as m (course_id, module_id, position, title)
    select $1::bigint, t.*
    from unnest($2::bigint[], $3::int[], $4::text[]) as t
    on conflict (course_id, module_id) do update
    set position = excluded.position,
        title = excluded.title,
        removed_at = null
    where (m.position, m.title) is distinct from (excluded.position, excluded.title)
      or m.removed_at is not null)"};

// $1 course, $2 lessons, $3 their modules, $4 positions, $5 titles, $6 numbers of steps, $7 numbers of tasks,
// $8 when they begin, $9 when they close
constexpr db::statement upsert_lessons{"learning.upsert_lessons", R"(
    insert into stepik_lessons as l (
      course_id, lesson_id, module_id, position, title, steps_amount, gradable_steps, begins_at, closes_at,
      first_seen_at)
    select $1::bigint, t.*, now()
    from unnest(
      $2::bigint[], $3::bigint[], $4::int[], $5::text[], $6::int[], $7::int[], $8::timestamptz[],
      $9::timestamptz[]) as t
    on conflict (course_id, lesson_id) do update
    set module_id = excluded.module_id,
        position = excluded.position,
        title = excluded.title,
        steps_amount = excluded.steps_amount,
        gradable_steps = excluded.gradable_steps,
        begins_at = excluded.begins_at,
        closes_at = excluded.closes_at,
        removed_at = null
    where (l.module_id, l.position, l.title, l.steps_amount, l.gradable_steps) is distinct from (
        excluded.module_id, excluded.position, excluded.title, excluded.steps_amount, excluded.gradable_steps)
      or (l.begins_at, l.closes_at) is distinct from (excluded.begins_at, excluded.closes_at)
      or l.removed_at is not null)"};

// Adds newly disabled steps to deleted_step_ids. Such a task may have been a student's last unsolved one, so the next
// sweep must re-evaluate their row.
constexpr db::statement note_disabled_steps{"learning.note_disabled_steps", R"(
    update courses
    set deleted_step_ids = deleted_step_ids || array(
          select step_id
          from unnest($2::bigint[], $3::boolean[]) as t (step_id, is_enabled)
          join stepik_steps s using (step_id)
          where s.course_id = $1 and s.is_enabled and not t.is_enabled)
    where course_id = $1::bigint and false = any ($3))"};

// A step that comes back, or becomes gradable, is recent again.
// $1 course, $2 steps, $3 their lessons, $4 positions, $5 block types, $6 which are gradable, $7 this is the
// first sync, so no step is recent, $8 which are enabled, $9 which are reviewed, $10 limits of submissions
constexpr db::statement upsert_steps{"learning.upsert_steps", R"(
    insert into stepik_steps as s (
      course_id, step_id, lesson_id, position, block, gradable, is_enabled, is_reviewed, max_submissions,
      first_seen_at)
    select $1::bigint, t.*, case when $7::boolean then '-infinity' else now() end
    from unnest(
      $2::bigint[], $3::bigint[], $4::int[], $5::text[], $6::boolean[], $8::boolean[], $9::boolean[],
      $10::int[]) as t
    on conflict (course_id, step_id) do update
    set lesson_id = excluded.lesson_id,
        position = excluded.position,
        block = excluded.block,
        gradable = excluded.gradable,
        is_enabled = excluded.is_enabled,
        is_reviewed = excluded.is_reviewed,
        max_submissions = excluded.max_submissions,
        removed_at = null,
        first_seen_at = case
          when s.removed_at is not null or (excluded.gradable and not s.gradable) then excluded.first_seen_at
          else s.first_seen_at
        end
    where (s.lesson_id, s.position, s.block, s.gradable, s.is_enabled) is distinct from
          (excluded.lesson_id, excluded.position, excluded.block, excluded.gradable, excluded.is_enabled)
      or (s.is_reviewed, s.max_submissions) is distinct from (excluded.is_reviewed, excluded.max_submissions)
      or s.removed_at is not null)"};

constexpr db::statement mark_modules_removed{"learning.mark_modules_removed", R"(
    update stepik_modules
    set removed_at = now()
    where course_id = $1::bigint and module_id = any ($2::bigint[]))"};

constexpr db::statement mark_lessons_removed{"learning.mark_lessons_removed", R"(
    update stepik_lessons
    set removed_at = now()
    where course_id = $1::bigint and lesson_id = any ($2::bigint[]))"};

constexpr db::statement mark_steps_removed{"learning.mark_steps_removed", R"(
    update stepik_steps
    set removed_at = now()
    where course_id = $1::bigint and step_id = any ($2::bigint[]))"};

constexpr db::statement mark_lessons_read{"learning.mark_lessons_read", R"(
    update stepik_lessons
    set steps_read_at = $3::timestamptz
    where course_id = $1::bigint and lesson_id = any ($2::bigint[]))"};

// Deleting steps may complete lessons, so the next sweep, which decides those students again, is due at once. A
// request for another sync that came during this sync stays due. structure_read_at is the version of what this
// transaction wrote: web-gateway caches the structure while v_course_health shows the same time.
// $1 course, $2 when the sync began, $3 the structure's fingerprint, $4 number of students, $5 number of
// unreadable lessons, $6 seconds until the next sync, $7 the students' group, $8 deleted steps, $9 whether it is public
constexpr db::statement mark_structure_synced{"learning.mark_structure_synced", R"(
    update courses
    set structure_read_at = $2::timestamptz,
        structure_failures = 0,
        structure_fingerprint = $3::text,
        learners_count = coalesce($4::int, learners_count),
        unreadable_lessons = $5::int,
        announce_structure = false,
        learners_group = $7::bigint,
        is_public = $9::boolean,
        deleted_step_ids = deleted_step_ids || $8::bigint[],
        sweep_due_at = case when $8::bigint[] = '{}' then sweep_due_at else least(sweep_due_at, now()) end,
        structure_due_at = case
          when structure_due_at > $2::timestamptz then structure_due_at
          else now() + $6::bigint * interval '1 second'
        end,
        structure_requested_at = null,
        structure_claimed_by = null,
        structure_claimed_until = null
    where course_id = $1::bigint)"};

constexpr db::statement record_rating{"learning.record_rating", R"(
    update courses
    set rating = $2::float8,
        reviews = $3::int
    where course_id = $1::bigint)"};

// `asked_again`: another sync was requested after this one began ($2), and must not be postponed.
constexpr db::statement count_failure{"learning.count_failure", R"(
    update courses
    set structure_failures = structure_failures + 1,
        structure_requested_at = null,
        structure_claimed_by = null,
        structure_claimed_until = null
    where course_id = $1::bigint
    returning structure_failures, structure_due_at > $2::timestamptz as asked_again)"};

constexpr db::statement postpone_structure{"learning.postpone_structure", R"(
    update courses
    set structure_due_at = greatest(
          now() + $2::bigint * interval '1 second',
          (select paused_until
           from paused_applications
           where course_id = $1::bigint),
          (select paused_until
           from call_budgets
           where provider = 'stepik'))
    where course_id = $1::bigint)"};

constexpr db::statement update_course_info{"learning.update_course_info", R"(
    update courses
    set learners_count = coalesce($2::int, learners_count),
        learners_group = $4::bigint,
        structure_due_at = case
          when structure_read_at is not null and structure_fingerprint <> $3::text
            then least(structure_due_at, now())
          else structure_due_at
        end
    where course_id = $1::bigint
      and (learners_count is distinct from coalesce($2::int, learners_count)
        or structure_fingerprint <> $3::text
        or learners_group is distinct from $4::bigint))"};

known_structure load_stored_structure(db::transaction& tx, std::int64_t course_id)
{
    known_structure out;
    for (const auto& row : tx.exec(read_modules, course_id)) {
        course_module section;
        section.id = db::get<std::int64_t>(row, "module_id");
        section.position = db::get<int>(row, "position");
        section.title = db::get<std::string>(row, "title");
        out.modules.push_back(std::move(section));
    }
    for (const auto& row : tx.exec(read_lessons, course_id)) {
        auto lesson = db::read<known_lesson>(row);
        lesson.id = db::get<std::int64_t>(row, "lesson_id");
        lesson.period = {db::get_optional<base::time_point>(row, "begins_at"),
            db::get_optional<base::time_point>(row, "closes_at")};
        out.lessons.push_back(std::move(lesson));
    }
    for (const auto& row : tx.exec(read_steps, course_id)) {
        auto step = db::read<known_step>(row);
        step.id = db::get<std::int64_t>(row, "step_id");
        out.steps.push_back(std::move(step));
    }
    return out;
}

void write_structure(
    db::transaction& tx, std::int64_t course_id, const course_structure& structure, bool is_first)
{
    std::vector<std::int64_t> ids;
    std::vector<std::int64_t> positions;
    std::vector<std::string> titles;
    for (const auto& section : structure.modules) {
        ids.push_back(section.id);
        positions.push_back(section.position);
        titles.push_back(section.title);
    }
    tx.exec(upsert_modules, course_id, ids, positions, titles);

    ids.clear();
    positions.clear();
    titles.clear();
    std::vector<std::int64_t> modules;
    std::vector<std::int64_t> step_counts;
    std::vector<std::int64_t> gradable;
    std::vector<std::int64_t> step_ids;
    std::vector<std::int64_t> step_lessons;
    std::vector<std::int64_t> step_positions;
    std::vector<std::string> blocks;
    std::vector<bool> step_gradable, step_enabled, step_reviewed;
    std::vector<std::int64_t> submission_limits;
    std::vector<std::optional<base::time_point>> begins_at, closes_at;
    for (const auto& lesson : structure.lessons) {
        ids.push_back(lesson.id);
        modules.push_back(lesson.module_id);
        positions.push_back(lesson.position);
        titles.push_back(lesson.title);
        step_counts.push_back(static_cast<std::int64_t>(lesson.steps.size()));
        gradable.push_back(lesson.gradable_steps());
        begins_at.push_back(lesson.period.begins_at);
        closes_at.push_back(lesson.period.closes_at);
        for (const auto& step : lesson.steps) {
            step_ids.push_back(step.id);
            step_lessons.push_back(lesson.id);
            step_positions.push_back(step.position);
            blocks.push_back(step.block);
            step_gradable.push_back(step.gradable);
            step_enabled.push_back(step.is_enabled);
            step_reviewed.push_back(step.is_reviewed);
            submission_limits.push_back(step.max_submissions);
        }
    }
    tx.exec(upsert_lessons, course_id, ids, modules, positions, titles, step_counts, gradable,
        db::timestamp_array(begins_at), db::timestamp_array(closes_at));
    tx.exec(note_disabled_steps, course_id, step_ids, step_enabled);
    tx.exec(upsert_steps, course_id, step_ids, step_lessons, step_positions, blocks, step_gradable, is_first,
        step_enabled, step_reviewed, submission_limits);
}

// If the file can't be decoded, the old cover stays; the next sync tries again.
void save_cover(db::transaction& tx, std::int64_t course_id, const structure_facts::course_cover& cover)
{
    if (cover.file.empty()) {
        tx.exec(delete_cover, course_id);
        return;
    }
    const auto jpeg = images::reencode_as_jpeg(cover.file, images::poster_limits);
    if (jpeg.has_value())
        tx.exec(upsert_cover, course_id, cover.url, db::bytea_param(*jpeg));
    else
        log::warning("course cover image is invalid",
            {{"course_id", course_id}, {"reason", jpeg.error().code.message()}});
}

} // namespace

structure_store::structure_store(db::pool& pool, std::chrono::seconds sweep_every)
    : pool_(pool), sweep_every_(sweep_every)
{}

async::task<void> structure_store::schedule_full_sync(std::int64_t course_id, events::cause cause)
{
    co_await pool_.transact([&](db::transaction& tx) {
        tx.exec(connect_course, course_id);
        tx.wake_after_commit(schedule_topic);
        events::structure_sync_due due;
        due.course_id = course_id;
        due.term = db::get<std::int64_t>(tx.exec(read_term)[0], "term");
        outbox::add(tx, "stepik-sync", due, cause);
    });
}

async::task<std::optional<structure_claim>> structure_store::claim_sync(
    std::int64_t course_id, base::uuid message_id)
{
    co_return co_await pool_.transact([&](db::transaction& tx) -> std::optional<structure_claim> {
        const auto rows = tx.exec(claim_structure, course_id, message_id);
        if (rows.empty())
            return std::nullopt;
        structure_claim out;
        out.course = read_course(rows[0], course_id);
        out.claimed_at = db::get<base::time_point>(rows[0], "claimed_at");
        out.cover = db::get<std::string>(rows[0], "cover");
        return out;
    });
}

async::task<structure_change> structure_store::save_structure(
    const structure_claim& claim, const structure_facts& facts, events::cause cause)
{
    const std::int64_t course_id = claim.course.course_id;
    const auto interval =
        structure_interval(claim.course.sweep_every.count() > 0 ? claim.course.sweep_every : sweep_every_);
    co_return co_await pool_.transact([&](db::transaction& tx) {
        if (facts.cover)
            save_cover(tx, course_id, *facts.cover);
        const auto locked = tx.exec(lock_course, course_id, claim.claimed_at);
        if (locked.empty() || db::get<bool>(locked[0], "overtaken"))
            return structure_change{};
        const bool is_first = db::get<bool>(locked[0], "is_first");

        std::set<std::int64_t> graded;
        for (const auto& row : tx.exec(read_graded_steps, course_id))
            graded.insert(db::get<std::int64_t>(row, "step_id"));
        auto change = diff_structure(load_stored_structure(tx, course_id), facts.snapshot, graded);

        if (change.differs || is_first) {
            write_structure(tx, course_id, change.current, is_first);
            if (!change.vanished_modules.empty())
                tx.exec(mark_modules_removed, course_id, change.vanished_modules);
            if (!change.removed.empty())
                tx.exec(mark_lessons_removed, course_id, change.removed);
            if (!change.vanished_steps.empty())
                tx.exec(mark_steps_removed, course_id, change.vanished_steps);
        }
        int unreadable_lessons = 0;
        std::vector<std::int64_t> readable_lesson_ids;
        for (const auto& lesson : change.current.lessons)
            if (lesson.opaque)
                ++unreadable_lessons;
            else
                readable_lesson_ids.push_back(lesson.id);
        tx.exec(mark_lessons_read, course_id, readable_lesson_ids, claim.claimed_at);
        if (facts.rating)
            tx.exec(record_rating, course_id, facts.rating->average, facts.rating->reviews);
        tx.wake_after_commit(schedule_topic);
        tx.exec(mark_structure_synced, course_id, claim.claimed_at, facts.version_tag, facts.learners_count,
            unreadable_lessons, static_cast<std::int64_t>(interval.count()), facts.learners_group,
            change.vanished_steps, facts.is_public);

        if (change.differs || is_first || db::get<bool>(locked[0], "announce_structure")) {
            events::course_structure_synced synced;
            synced.course_id = course_id;
            synced.modules = static_cast<int>(change.current.modules.size());
            synced.lessons = static_cast<int>(change.current.lessons.size());
            synced.steps = change.steps;
            synced.lessons_without_tasks = change.lessons_without_tasks;
            synced.added_lesson_ids = change.added;
            synced.moved_lesson_ids = change.moved;
            synced.removed_lesson_ids = change.removed;
            outbox::add(tx, "stepik-sync", synced, cause);
        }
        return change;
    });
}

async::task<void> structure_store::record_sync_failure(const structure_claim& claim)
{
    const std::int64_t course_id = claim.course.course_id;
    co_await pool_.transact([&](db::transaction& tx) {
        const auto rows = tx.exec(count_failure, course_id, claim.claimed_at);
        if (rows.empty() || db::get<bool>(rows[0], "asked_again"))
            return;
        const auto backoff = structure_backoff(db::get<int>(rows[0], "structure_failures"));
        tx.exec(postpone_structure, course_id, static_cast<std::int64_t>(backoff.count()));
    });
}

async::task<void> structure_store::save_course_info(std::int64_t course_id, std::optional<int> learners_count,
    std::optional<std::int64_t> learners_group, std::string version_tag)
{
    co_await pool_.autocommit([&](db::transaction& tx) {
        tx.exec(update_course_info, course_id, learners_count, version_tag, learners_group);
    });
}

} // namespace coursegate::stepik_sync

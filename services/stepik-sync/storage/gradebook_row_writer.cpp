#include "storage/gradebook_row_writer.hpp"

#include "coursegate/db/rows.hpp"
#include "coursegate/events/event.hpp"
#include "coursegate/events/lesson_passed.hpp"
#include "coursegate/events/lesson_sent_for_review.hpp"
#include "coursegate/events/student_enrolled.hpp"
#include "storage/lesson_steps.hpp"
#include "storage/student_activity.hpp"

#include <algorithm>
#include <map>
#include <set>

namespace coursegate::stepik_sync {

BOOST_DESCRIBE_STRUCT(lesson_state, (),
    (passed, steps_passed, steps_total, missing_steps, earliest_passed_at, latest_passed_at, seen_at,
        backfill, tried_steps, submission_counts, steps_in_review, in_review_since))

namespace {

// `array(select unnest(…))` hides the list's length from PostgreSQL's planner, which would otherwise replan the
// statement for each short list.
constexpr db::statement lock_rows{"learning.lock_rows", R"(
    select stepik_user_id, results_digest, layout, last_viewed, last_read_at,
      left_at is not null as has_left,
      is_teacher
    from enrollments
    where course_id = $1::bigint and stepik_user_id = any (array(select unnest($2::bigint[])))
    order by stepik_user_id
    for update)"};

// One statement for all unchanged rows, which are most of every sweep.
constexpr db::statement touch_rows{"learning.touch_rows", R"(
    update enrollments
    set last_read_at = $3::timestamptz
    where course_id = $1::bigint and stepik_user_id = any ($2::bigint[]))"};

constexpr db::statement update_last_viewed{"learning.update_last_viewed", R"(
    update enrollments e
    set last_read_at = $3::timestamptz,
        last_viewed = t.viewed
    from unnest($2::bigint[], $4::timestamptz[]) as t (student, viewed)
    where e.course_id = $1::bigint and e.stepik_user_id = t.student)"};

constexpr db::statement read_lesson_states{"learning.read_lesson_states", R"(
    select stepik_user_id, lesson_id, passed, steps_passed, steps_total, missing_steps, earliest_passed_at,
      latest_passed_at, seen_at, backfill, tried_steps, submission_counts, steps_in_review, in_review_since
    from lesson_progress
    where course_id = (select $1::bigint) and stepik_user_id = any (array(select unnest($2::bigint[]))))"};

constexpr db::statement read_first_sweep_end{
    "learning.read_first_sweep_end", "select first_sweep_done_at from courses where course_id = $1::bigint"};

// Never overwrites a row that was read later. discovery_source keeps the inserting transaction's mark, a random UUID,
// so if two transactions find the same new student, only one publishes student_enrolled.
//
// effective_joined_at: a returning student keeps the days spent in the course, without the time away. A student
// who left and came back between two syncs has a new date_joined and counts as never away.
//
// $1 course, $2 students, $3 when they joined, $4 when they last viewed it, $5 digests of their results
// (empty: decide again next time), $6 digests of their sets of steps, $7 when the rows were read, $8 whose
// passes are backfill, $9 the transaction's mark, $10 who is staff
constexpr db::statement upsert_rows{"learning.upsert_rows", R"(
    with written as (
      insert into enrollments as e (
        course_id, stepik_user_id, date_joined, last_viewed, results_digest, layout, is_teacher, last_read_at,
        first_seen_at, in_first_sweep, discovery_source)
      select $1::bigint, t.student, t.joined, t.viewed,
        nullif(t.digest, ''),
        nullif(t.layout, ''),
        t.is_teacher, $7::timestamptz, $7::timestamptz, t.is_backfill, $9::uuid
      from unnest(
        $2::bigint[], $3::timestamptz[], $4::timestamptz[], $5::bytea[], $6::bytea[], $8::boolean[],
        $10::boolean[])
        as t (student, joined, viewed, digest, layout, is_backfill, is_teacher)
      on conflict (course_id, stepik_user_id) do update
      set date_joined = excluded.date_joined,
          last_viewed = excluded.last_viewed,
          results_digest = excluded.results_digest,
          layout = excluded.layout,
          is_teacher = excluded.is_teacher,
          left_at = null,
          last_read_at = excluded.last_read_at,
          effective_joined_at = case
            when e.left_at is not null
              then coalesce(e.effective_joined_at, e.date_joined, e.first_seen_at) - e.left_at + case
                when excluded.date_joined > e.left_at then excluded.date_joined
                else excluded.last_read_at
              end
            when excluded.date_joined > coalesce(e.effective_joined_at, e.date_joined)
              then coalesce(e.effective_joined_at, e.date_joined)
            else e.effective_joined_at
          end
      where e.last_read_at <= excluded.last_read_at
      returning stepik_user_id, discovery_source)
    select stepik_user_id, discovery_source = $9::uuid as is_new
    from written
    order by stepik_user_id)"};

// `passed` never goes back to false, and the transaction that sets it stores its mark in discovery_source. So exactly
// one transaction gets the row back, and publishes lesson_passed.
// $1 course, $2 to $11 and $13 to $16 one array for each column of `t`, $12 the transaction's mark
constexpr db::statement upsert_lesson_rows{"learning.upsert_lesson_rows", R"(
    with written as (
      insert into lesson_progress as p (
        course_id, stepik_user_id, lesson_id, passed, steps_passed, steps_total, missing_steps,
        earliest_passed_at, latest_passed_at, seen_at, backfill, discovery_source, tried_steps,
        submission_counts, steps_in_review, in_review_since)
      select $1::bigint, t.student, t.lesson, t.passed, t.steps_passed, t.steps_total, t.missing::bigint[],
        t.earliest_passed_at, t.latest_passed_at, t.seen_at, t.backfill,
        case when t.passed then $12::uuid end,
        t.tried::bigint[], t.counts::int[], t.in_review::bigint[], t.in_review_since
      from unnest(
        $2::bigint[], $3::bigint[], $4::boolean[], $5::int[], $6::int[], $7::text[], $8::timestamptz[],
        $9::timestamptz[], $10::timestamptz[], $11::boolean[], $13::text[], $14::text[], $15::text[],
        $16::timestamptz[])
        as t (student, lesson, passed, steps_passed, steps_total, missing, earliest_passed_at,
          latest_passed_at, seen_at, backfill, tried, counts, in_review, in_review_since)
      on conflict (course_id, stepik_user_id, lesson_id) do update
      set passed = p.passed or excluded.passed,
          steps_passed = excluded.steps_passed,
          steps_total = excluded.steps_total,
          missing_steps = excluded.missing_steps,
          tried_steps = excluded.tried_steps,
          submission_counts = excluded.submission_counts,
          steps_in_review = excluded.steps_in_review,
          in_review_since = excluded.in_review_since,
          earliest_passed_at = case
            when p.passed then p.earliest_passed_at
            else excluded.earliest_passed_at
          end,
          latest_passed_at = case when p.passed then p.latest_passed_at else excluded.latest_passed_at end,
          seen_at = case when p.passed then p.seen_at else excluded.seen_at end,
          backfill = case when p.passed then p.backfill else excluded.backfill end,
          discovery_source = case when p.passed then p.discovery_source else excluded.discovery_source end
      returning stepik_user_id, lesson_id, earliest_passed_at, latest_passed_at, seen_at, backfill,
        discovery_source)
    select stepik_user_id, lesson_id, earliest_passed_at, latest_passed_at, seen_at, backfill
    from written
    where discovery_source = $12::uuid
    order by stepik_user_id, lesson_id)"};

// A layout is the set of steps that a row lists, and is stored once under its digest.
constexpr db::statement insert_layout{"learning.insert_layout", R"(
    insert into row_layouts (course_id, layout, step_ids)
    values ($1::bigint, $2::bytea, $3::bigint[])
    on conflict do nothing
    returning true as is_new)"};

// If the rows list a step that the structure lacks, an author added it, and the structure is due. A sync in progress
// may have begun before the edit, so the due time is set to now and another sync follows.
constexpr db::statement mark_structure_due{"learning.mark_structure_due", R"(
    update courses
    set structure_due_at = case
          when structure_claimed_until > now() then now()
          else least(structure_due_at, now())
        end
    where course_id = $1::bigint
      and structure_read_at is not null
      and exists (
        select from unnest($2::bigint[]) as t (step)
        where not exists (
          select from stepik_steps s
          where s.course_id = $1::bigint and s.step_id = t.step)))"};

std::string as_bytes(const digest& value)
{
    return {reinterpret_cast<const char*>(value.data()), value.size()};
}

std::optional<digest> read_digest(const pqxx::row& row, const char* column)
{
    if (row[column].is_null())
        return std::nullopt;
    const std::string raw = db::get_bytes(row, column);
    digest out{};
    if (raw.size() != out.size())
        return std::nullopt; // another digest format: parse the row again
    std::copy(raw.begin(), raw.end(), reinterpret_cast<char*>(out.data()));
    return out;
}

std::string to_sql_array_literal(const std::vector<std::int64_t>& ids)
{
    std::string out = "{";
    for (const auto id : ids) {
        if (out.size() > 1)
            out += ',';
        out += std::to_string(id);
    }
    return out += '}';
}

struct stored_row
{
    known_row known;
    std::optional<digest> layout;
};
using stored_rows = std::map<std::int64_t, stored_row>; // by student

// A row that is new, or whose results or role differ from the stored ones.
struct changed_row
{
    const grade_row* row = nullptr;
    const stored_row* stored = nullptr; // nullptr: the row is new
    grade_results results{};            // empty for staff
    row_decision decision{};
    bool is_backfill = false; // its passes may be old, so they are published as backfill

    bool is_known_student() const { return stored != nullptr && !row->is_teacher; }
    bool has_returned_or_changed_role() const
    {
        return stored->known.has_left || stored->known.is_teacher != row->is_teacher;
    }
};

// ---- step 1: compare the rows with the stored ones --------------------------------------------------------

// The rows, ordered by id, each once.
std::vector<const grade_row*> sorted_unique_rows(const std::vector<grade_row>& rows)
{
    std::map<std::int64_t, const grade_row*> by_id;
    for (const auto& row : rows)
        by_id[row.user] = &row;
    std::vector<const grade_row*> out;
    for (const auto& [id, row] : by_id)
        out.push_back(row);
    return out;
}

stored_rows lock_stored_rows(
    db::transaction& tx, std::int64_t course_id, const std::vector<const grade_row*>& rows)
{
    std::vector<std::int64_t> students;
    for (const auto* row : rows)
        students.push_back(row->user);
    stored_rows out;
    for (const auto& row : tx.exec(lock_rows, course_id, students))
        out[db::get<std::int64_t>(row, "stepik_user_id")] = {
            .known = {.results_digest = read_digest(row, "results_digest"),
                .last_viewed = db::get_optional<base::time_point>(row, "last_viewed"),
                .last_read_at = db::get<base::time_point>(row, "last_read_at"),
                .has_left = db::get<bool>(row, "has_left"),
                .is_teacher = db::get<bool>(row, "is_teacher")},
            .layout = read_digest(row, "layout")};
    return out;
}

void count_skipped_row(rows_saved& saved, const std::string& error)
{
    ++saved.skipped;
    if (saved.first_error.empty())
        saved.first_error = error;
}

// Returns nullopt if the results are unreadable. Staff have no progress, so theirs are not parsed.
std::optional<grade_results> parse_row_results(
    const rows_to_save& input, const grade_row& row, rows_saved& saved)
{
    if (row.is_teacher)
        return grade_results{};
    auto results = input.read_results(row.results);
    if (!results.has_value()) {
        count_skipped_row(saved, results.error().detail);
        return std::nullopt;
    }
    // The readable entries count, and a lesson with an unreadable entry is not passed.
    if (results->malformed > 0)
        count_skipped_row(saved, "a result has no step ID or no is_passed");
    return std::move(*results);
}

struct classified_rows
{
    std::vector<changed_row> changed;
    std::vector<std::int64_t> unchanged_students;
    std::vector<std::int64_t> viewing_students; // only their last_viewed has changed
    std::vector<std::optional<base::time_point>> viewed_at;
};

// Also counts the rows in `saved`.
classified_rows classify_rows(const rows_to_save& input, const std::vector<const grade_row*>& rows,
    const stored_rows& all_stored, rows_saved& saved)
{
    classified_rows classified;
    for (const auto* row : rows) {
        const auto found = all_stored.find(row->user);
        const stored_row* stored = found == all_stored.end() ? nullptr : &found->second;
        ++(row->is_teacher ? saved.teachers : saved.read);
        if (row->is_teacher && stored == nullptr && !input.is_single_lookup)
            continue;
        switch (classify_row_change(*row, stored == nullptr ? nullptr : &stored->known, input.read_at)) {
        case row_change::older:
            break;
        case row_change::unchanged:
            classified.unchanged_students.push_back(row->user);
            break;
        case row_change::viewed:
            classified.viewing_students.push_back(row->user);
            classified.viewed_at.push_back(row->last_viewed);
            break;
        case row_change::appeared:
        case row_change::changed:
            if (auto results = parse_row_results(input, *row, saved))
                classified.changed.push_back({.row = row, .stored = stored, .results = std::move(*results)});
            break;
        }
    }
    saved.changed = static_cast<int>(classified.changed.size());
    return classified;
}

// ---- step 2: decide which lessons are passed --------------------------------------------------------------

using lesson_states = std::map<std::int64_t, lesson_state>; // of one student, by lesson

// What is stored of the students' lessons, and of the course's steps.
struct stored_progress
{
    std::map<std::int64_t, lesson_states> by_student;
    course_steps steps;
    std::optional<base::time_point> first_sweep_done_at; // read only if a row is new
};

// Sets of steps that no stored row has, each with its digest.
std::map<digest, std::vector<std::int64_t>> new_step_layouts(
    const std::vector<changed_row>& rows, const stored_rows& all_stored)
{
    std::set<digest> known_layouts;
    for (const auto& [student, stored] : all_stored)
        if (stored.layout)
            known_layouts.insert(*stored.layout);
    std::map<digest, std::vector<std::int64_t>> layouts;
    for (const auto& changed : rows) {
        if (!changed.results.layout || !known_layouts.insert(*changed.results.layout).second)
            continue;
        auto& step_ids = layouts[*changed.results.layout];
        for (const auto& step : changed.results.steps)
            if (step.step_id != 0) // 0: the entry was unreadable
                step_ids.push_back(step.step_id);
        std::ranges::sort(step_ids);
    }
    return layouts;
}

// The reads and the inserts are one batch, because every round trip delays a student's video. A new layout may list a
// step that the author has just added, which makes the structure due.
stored_progress load_progress_and_save_layouts(db::transaction& tx, std::int64_t course_id,
    const std::vector<changed_row>& rows, const stored_rows& all_stored)
{
    std::vector<std::int64_t> known_students;
    std::vector<step_result> unpassed;
    for (const auto& changed : rows) {
        if (changed.is_known_student())
            known_students.push_back(changed.row->user);
        for (const auto& step : unpassed_steps(changed.results.steps))
            unpassed.push_back(step);
    }
    const auto layouts = new_step_layouts(rows, all_stored);
    std::vector<db::query> queries{
        {read_lesson_states, {course_id, known_students}}, course_steps_query(course_id, unpassed)};
    for (const auto& [layout, step_ids] : layouts)
        queries.push_back({insert_layout, {course_id, db::bytea_param(as_bytes(layout)), step_ids}});
    const bool has_new_row =
        std::ranges::any_of(rows, [](const changed_row& changed) { return changed.stored == nullptr; });
    if (has_new_row)
        queries.push_back({read_first_sweep_end, {course_id}});
    const auto results = tx.exec_batch("learning.read_progress", queries);

    stored_progress progress;
    if (has_new_row && !results.back().empty())
        progress.first_sweep_done_at =
            db::get_optional<base::time_point>(results.back()[0], "first_sweep_done_at");
    for (const auto& row : results[0]) {
        auto& lessons = progress.by_student[db::get<std::int64_t>(row, "stepik_user_id")];
        lessons[db::get<std::int64_t>(row, "lesson_id")] = db::read<lesson_state>(row);
    }
    progress.steps = parse_course_steps(results[1]);
    auto inserted_layout = results.begin() + 2;
    for (const auto& [layout, step_ids] : layouts)
        if (!(inserted_layout++)->empty())
            tx.exec(mark_structure_due, course_id, step_ids);
    return progress;
}

// Whether the row's passes are backfill although this is not the first sweep. A refresh or a lookup may read a row
// before that sweep, the sweep may skip a row, and the results of staff are not read until they become students.
bool may_show_old_passes(const changed_row& changed, const stored_progress& progress)
{
    if (changed.stored != nullptr)
        return changed.stored->known.is_teacher;
    const auto& joined_at = changed.row->date_joined;
    return !progress.first_sweep_done_at || (joined_at && *joined_at < *progress.first_sweep_done_at);
}

row_decision decide_lessons(
    const rows_to_save& input, const changed_row& changed, const stored_progress& progress)
{
    const auto* const stored = changed.stored;
    const read_context context{.read_at = input.read_at,
        .previous = stored == nullptr ? std::nullopt : std::optional(stored->known.last_read_at),
        .last_viewed = changed.row->last_viewed,
        .backfill = changed.is_backfill};
    const bool lists_same_steps = stored != nullptr && stored->layout == changed.results.layout;
    const auto newer = lessons_changed_since(
        changed.results.steps, lists_same_steps ? context.previous : std::nullopt, progress.steps.lessons);

    static const lesson_states no_lessons;
    const auto found = progress.by_student.find(changed.row->user);
    const auto& stored_states = found == progress.by_student.end() ? no_lessons : found->second;
    return evaluate_lessons(changed.results.steps, stored_states, progress.steps.recent, context, newer);
}

// ---- step 3: write the rows and their lessons -------------------------------------------------------------

pqxx::result write_rows(db::transaction& tx, const rows_to_save& input, const std::vector<changed_row>& rows,
    const base::uuid& mark)
{
    std::vector<std::int64_t> students;
    std::vector<std::optional<base::time_point>> joined_at, viewed_at;
    std::vector<std::string> digests, layouts;
    std::vector<bool> is_backfill, is_teacher;
    for (const auto& changed : rows) {
        students.push_back(changed.row->user);
        joined_at.push_back(changed.row->date_joined);
        viewed_at.push_back(changed.row->last_viewed);
        // Without a digest, the next sync parses the row again, and reports an unreadable entry again.
        const bool must_parse_again = changed.decision.undecided || changed.results.malformed > 0;
        digests.push_back(must_parse_again ? std::string{} : as_bytes(changed.row->results_digest));
        layouts.push_back(changed.results.layout ? as_bytes(*changed.results.layout) : std::string{});
        is_backfill.push_back(changed.is_backfill);
        is_teacher.push_back(changed.row->is_teacher);
    }
    return tx.exec(upsert_rows, input.course_id, students, db::timestamp_array(joined_at),
        db::timestamp_array(viewed_at), db::bytea_array_param(digests), db::bytea_array_param(layouts),
        input.read_at, is_backfill, mark, is_teacher);
}

// The arrays of upsert_lesson_rows.
struct lesson_columns
{
    std::vector<std::int64_t> students, lessons, steps_passed, steps_total;
    std::vector<bool> passed, backfill;
    std::vector<std::string> missing_steps, tried_steps, submission_counts, steps_in_review;
    std::vector<std::optional<base::time_point>> earliest_passed_at, latest_passed_at, seen_at,
        in_review_since;

    bool empty() const { return students.empty(); }

    void add_changes_of(const changed_row& changed)
    {
        for (const auto& change : changed.decision.changes) {
            students.push_back(changed.row->user);
            lessons.push_back(change.lesson_id);
            passed.push_back(change.state.passed);
            steps_passed.push_back(change.state.steps_passed);
            steps_total.push_back(change.state.steps_total);
            missing_steps.push_back(to_sql_array_literal(change.state.missing_steps));
            earliest_passed_at.push_back(change.state.earliest_passed_at);
            latest_passed_at.push_back(change.state.latest_passed_at);
            seen_at.push_back(change.state.seen_at);
            backfill.push_back(change.state.backfill);
            tried_steps.push_back(to_sql_array_literal(change.state.tried_steps));
            submission_counts.push_back(to_sql_array_literal(change.state.submission_counts));
            steps_in_review.push_back(to_sql_array_literal(change.state.steps_in_review));
            in_review_since.push_back(change.state.in_review_since);
        }
    }

    pqxx::result write(db::transaction& tx, std::int64_t course_id, const base::uuid& mark) const
    {
        return tx.exec(upsert_lesson_rows, course_id, students, lessons, passed, steps_passed, steps_total,
            missing_steps, db::timestamp_array(earliest_passed_at), db::timestamp_array(latest_passed_at),
            db::timestamp_array(seen_at), backfill, mark, tried_steps, submission_counts, steps_in_review,
            db::timestamp_array(in_review_since));
    }
};

// What this transaction has written, and therefore has to announce.
struct written_progress
{
    std::set<std::int64_t> students; // omits those for whom another transaction has stored a newer read
    std::set<std::int64_t> inserted_students;
    std::vector<events::lesson_passed> passes;
};

// `rows` is the result of upsert_rows.
written_progress parse_written_students(const pqxx::result& rows)
{
    written_progress written;
    for (const auto& row : rows) {
        const auto student = db::get<std::int64_t>(row, "stepik_user_id");
        written.students.insert(student);
        if (db::get<bool>(row, "is_new"))
            written.inserted_students.insert(student);
    }
    return written;
}

// `rows` is the result of upsert_lesson_rows.
std::vector<events::lesson_passed> parse_new_passes(std::int64_t course_id, const pqxx::result& rows)
{
    std::vector<events::lesson_passed> passes;
    for (const auto& row : rows) {
        auto& pass = passes.emplace_back();
        pass.course_id = course_id;
        pass.stepik_user_id = db::get<std::int64_t>(row, "stepik_user_id");
        pass.lesson_id = db::get<std::int64_t>(row, "lesson_id");
        pass.earliest_passed_at = db::get_optional<base::time_point>(row, "earliest_passed_at");
        pass.latest_passed_at = db::get<base::time_point>(row, "latest_passed_at");
        pass.seen_at = db::get<base::time_point>(row, "seen_at");
        pass.backfill = db::get<bool>(row, "backfill");
    }
    return passes;
}

// Writes the enrollments, and then the lessons of those students whose enrollment was written. A new student had no row
// to lock, so another transaction may have inserted a newer read meanwhile. upsert_rows skips that student, and so
// their lessons are not overwritten with older results either.
written_progress write_progress(
    db::transaction& tx, const rows_to_save& input, const std::vector<changed_row>& rows)
{
    // Unique to this attempt of the transaction. The upserts store it, and so can return only this attempt's new
    // students and new passes.
    const base::uuid mark = base::new_uuid();
    auto written = parse_written_students(write_rows(tx, input, rows, mark));

    lesson_columns lessons;
    for (const auto& changed : rows)
        if (written.students.contains(changed.row->user))
            lessons.add_changes_of(changed);
    if (!lessons.empty())
        written.passes = parse_new_passes(input.course_id, lessons.write(tx, input.course_id, mark));
    return written;
}

// ---- step 4: announce what was written --------------------------------------------------------------------

bool has_enrolled(const changed_row& changed, const written_progress& written)
{
    if (changed.stored == nullptr)
        return written.inserted_students.contains(changed.row->user);
    return written.students.contains(changed.row->user) && changed.has_returned_or_changed_role();
}

void add_enrollment_event(const rows_to_save& input, const grade_row& row, rows_saved& saved)
{
    events::student_enrolled enrolled;
    enrolled.course_id = input.course_id;
    enrolled.stepik_user_id = row.user;
    enrolled.date_joined = row.date_joined;
    enrolled.seen_at = input.read_at;
    if (row.is_teacher)
        enrolled.role = "teacher";
    else
        ++saved.appeared;
    saved.events.push_back(events::wrap("stepik-sync", enrolled, input.cause));
}

void add_review_events(const rows_to_save& input, const changed_row& changed, rows_saved& saved)
{
    for (const auto& change : changed.decision.changes)
        if (change.newly_in_review) {
            const events::lesson_sent_for_review sent{.course_id = input.course_id,
                .stepik_user_id = changed.row->user,
                .lesson_id = change.lesson_id,
                .backfill = changed.is_backfill};
            saved.events.push_back(events::wrap("stepik-sync", sent, input.cause));
        }
}

void add_events(const rows_to_save& input, const std::vector<changed_row>& rows,
    const written_progress& written, rows_saved& saved)
{
    for (const auto& changed : rows) {
        if (has_enrolled(changed, written))
            add_enrollment_event(input, *changed.row, saved);
        if (written.students.contains(changed.row->user))
            add_review_events(input, changed, saved);
    }
    for (const auto& pass : written.passes) {
        saved.passes.emplace_back(pass.stepik_user_id, pass.lesson_id);
        saved.events.push_back(events::wrap("stepik-sync", pass, input.cause));
    }
}

// ---- step 5: tell the polling policy who is working -------------------------------------------------------

// An author's edit changes the steps of every row, and must not make every student active.
bool has_other_results_for_same_steps(const changed_row& changed)
{
    const auto* const stored = changed.stored;
    if (stored == nullptr || !stored->known.results_digest || !changed.results.layout)
        return false;
    return stored->known.results_digest != changed.row->results_digest &&
           (!stored->layout || stored->layout == changed.results.layout);
}

// The students whose own work has changed their results.
changed_results changed_by_students(const std::vector<changed_row>& rows)
{
    changed_results activity;
    for (const auto& changed : rows) {
        const auto student_id = changed.row->user;
        for (const auto& change : changed.decision.changes)
            if (change.has_solved_more)
                activity.add(student_id, change.lesson_id);
        if (has_other_results_for_same_steps(changed))
            activity.add(student_id, changed_results::no_lesson);
    }
    return activity;
}

} // namespace

rows_saved save_rows(db::transaction& tx, const rows_to_save& input)
{
    rows_saved saved;
    const auto rows = sorted_unique_rows(*input.rows);
    if (rows.empty())
        return saved;
    const auto stored = lock_stored_rows(tx, input.course_id, rows);
    auto classified = classify_rows(input, rows, stored, saved);

    if (auto& changed_rows = classified.changed; !changed_rows.empty()) {
        const auto progress = load_progress_and_save_layouts(tx, input.course_id, changed_rows, stored);
        for (auto& changed : changed_rows) {
            changed.is_backfill = input.first_sweep || may_show_old_passes(changed, progress);
            changed.decision = decide_lessons(input, changed, progress);
        }
        const auto written = write_progress(tx, input, changed_rows);
        add_events(input, changed_rows, written, saved);
        if (!input.first_sweep)
            record_activity(tx, input.course_id, changed_by_students(changed_rows), input.read_at);
    }
    if (!classified.unchanged_students.empty())
        tx.exec(touch_rows, input.course_id, classified.unchanged_students, input.read_at);
    if (!classified.viewing_students.empty())
        tx.exec(update_last_viewed, input.course_id, classified.viewing_students, input.read_at,
            db::timestamp_array(classified.viewed_at));
    return saved;
}

} // namespace coursegate::stepik_sync

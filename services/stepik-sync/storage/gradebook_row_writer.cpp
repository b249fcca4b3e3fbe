#include "storage/gradebook_row_writer.hpp"

#include "coursegate/db/rows.hpp"
#include "coursegate/events/event.hpp"
#include "coursegate/events/lesson_passed.hpp"
#include "coursegate/events/student_enrolled.hpp"
#include "storage/lesson_steps.hpp"
#include "storage/student_activity.hpp"

#include <algorithm>
#include <map>
#include <set>

namespace coursegate::stepik_sync {

BOOST_DESCRIBE_STRUCT(lesson_state, (),
    (passed, steps_passed, steps_total, missing_steps, earliest_passed_at, latest_passed_at, seen_at,
        backfill))

namespace {

// The SELECT hides the list from the planner, which would otherwise plan again for each short list.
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

constexpr db::statement view_rows{"learning.view_rows", R"(
    update enrollments e
    set last_read_at = $3::timestamptz,
        last_viewed = t.viewed
    from unnest($2::bigint[], $4::timestamptz[]) as t (student, viewed)
    where e.course_id = $1::bigint and e.stepik_user_id = t.student)"};

constexpr db::statement read_lesson_states{"learning.read_lesson_states", R"(
    select stepik_user_id, lesson_id, passed, steps_passed, steps_total, missing_steps, earliest_passed_at,
      latest_passed_at, seen_at, backfill
    from lesson_progress
    where course_id = (select $1::bigint) and stepik_user_id = any (array(select unnest($2::bigint[]))))"};

// Never replaces a newer sync. discovery_source keeps the inserting transaction's mark, so if two transactions
// find the same new student, only one publishes student_enrolled.
//
// effective_joined_at: a returning student keeps the days spent in the course, without the time away. A student
// who left and came back between two syncs has a new date_joined and counts as never away.
//
// $1 course, $2 students, $3 when they joined, $4 when they last viewed it, $5 digests of their results
// (empty: decide again next time), $6 digests of their sets of steps, $7 when the rows were read, $8 this is
// the first sweep, $9 the transaction's mark, $10 who is staff
constexpr db::statement upsert_rows{"learning.upsert_rows", R"(
    with written as (
      insert into enrollments as e (
        course_id, stepik_user_id, date_joined, last_viewed, results_digest, layout, is_teacher, last_read_at,
        first_seen_at, in_first_sweep, discovery_source)
      select $1::bigint, t.student, t.joined, t.viewed,
        nullif(t.digest, ''),
        nullif(t.layout, ''),
        t.is_teacher, $7::timestamptz, $7::timestamptz, $8::boolean, $9::uuid
      from unnest(
        $2::bigint[], $3::timestamptz[], $4::timestamptz[], $5::bytea[], $6::bytea[], $10::boolean[])
        as t (student, joined, viewed, digest, layout, is_teacher)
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
// one transaction gets the row back.
// $1 course, $2 to $11 one array for each column of `t`, $12 the transaction's mark
constexpr db::statement upsert_lesson_rows{"learning.upsert_lesson_rows", R"(
    with written as (
      insert into lesson_progress as p (
        course_id, stepik_user_id, lesson_id, passed, steps_passed, steps_total, missing_steps,
        earliest_passed_at, latest_passed_at, seen_at, backfill, discovery_source)
      select $1::bigint, t.student, t.lesson, t.passed, t.steps_passed, t.steps_total, t.missing::bigint[],
        t.earliest_passed_at, t.latest_passed_at, t.seen_at, t.backfill,
        case when t.passed then $12::uuid end
      from unnest(
        $2::bigint[], $3::bigint[], $4::boolean[], $5::int[], $6::int[], $7::text[], $8::timestamptz[],
        $9::timestamptz[], $10::timestamptz[], $11::boolean[])
        as t (student, lesson, passed, steps_passed, steps_total, missing, earliest_passed_at,
          latest_passed_at, seen_at, backfill)
      on conflict (course_id, stepik_user_id, lesson_id) do update
      set passed = p.passed or excluded.passed,
          steps_passed = excluded.steps_passed,
          steps_total = excluded.steps_total,
          missing_steps = excluded.missing_steps,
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

std::string as_bytes(const digest& d)
{
    return {reinterpret_cast<const char*>(d.data()), d.size()};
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

struct parsed_row
{
    const grade_row* row = nullptr;
    const stored_row* before = nullptr; // nullptr: new
    grade_results results;              // empty for staff
    row_decision decision;

    // True if the person is new, has come back, or changed between student and staff.
    bool has_enrollment_changed() const
    {
        return before == nullptr || before->known.has_left || before->known.is_teacher != row->is_teacher;
    }
};

// The arrays of upsert_lesson_rows.
struct lesson_columns
{
    std::vector<std::int64_t> students, lessons, steps_passed, steps_total;
    std::vector<bool> passed, backfill;
    std::vector<std::string> missing;
    std::vector<std::optional<base::time_point>> after, before, seen;

    void add(std::int64_t student, const lesson_change& c)
    {
        students.push_back(student);
        lessons.push_back(c.lesson_id);
        passed.push_back(c.state.passed);
        steps_passed.push_back(c.state.steps_passed);
        steps_total.push_back(c.state.steps_total);
        missing.push_back(to_sql_array_literal(c.state.missing_steps));
        after.push_back(c.state.earliest_passed_at);
        before.push_back(c.state.latest_passed_at);
        seen.push_back(c.state.seen_at);
        backfill.push_back(c.state.backfill);
    }

    db::query upsert_query(std::int64_t course_id, const base::uuid& mark) const
    {
        return {upsert_lesson_rows, {course_id, students, lessons, passed, steps_passed, steps_total, missing,
                                        db::timestamp_array(after), db::timestamp_array(before),
                                        db::timestamp_array(seen), backfill, mark}};
    }
};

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

std::map<std::int64_t, std::map<std::int64_t, lesson_state>> parse_lesson_states(const pqxx::result& rows)
{
    std::map<std::int64_t, std::map<std::int64_t, lesson_state>> out;
    for (const auto& row : rows) {
        auto s = db::read<lesson_state>(row);
        out[db::get<std::int64_t>(row, "stepik_user_id")][db::get<std::int64_t>(row, "lesson_id")] =
            std::move(s);
    }
    return out;
}

// Sets of steps that no stored row has, each with its digest.
std::map<digest, std::vector<std::int64_t>> new_step_layouts(
    const std::vector<parsed_row>& rows, const std::map<std::int64_t, stored_row>& stored)
{
    std::map<digest, std::vector<std::int64_t>> out;
    std::set<digest> known;
    for (const auto& [id, s] : stored)
        if (s.layout)
            known.insert(*s.layout);
    for (const auto& r : rows) {
        if (!r.results.layout || !known.insert(*r.results.layout).second)
            continue;
        auto& steps = out[*r.results.layout];
        for (const auto& s : r.results.steps)
            if (s.step_id != 0)
                steps.push_back(s.step_id);
        std::sort(steps.begin(), steps.end());
    }
    return out;
}

db::query upsert_rows_query(
    const rows_to_save& in, const std::vector<parsed_row>& rows, const base::uuid& mark)
{
    std::vector<std::int64_t> students;
    std::vector<std::optional<base::time_point>> joined;
    std::vector<std::optional<base::time_point>> viewed;
    std::vector<std::string> digests;
    std::vector<std::string> layouts;
    std::vector<bool> teachers;
    for (const auto& r : rows) {
        students.push_back(r.row->user);
        joined.push_back(r.row->date_joined);
        viewed.push_back(r.row->last_viewed);
        // Store no digest if an entry was unreadable, so that the row is parsed and reported again until it
        // is readable.
        const bool again = r.decision.undecided || r.results.malformed > 0;
        digests.push_back(again ? std::string{} : as_bytes(r.row->results_digest));
        layouts.push_back(r.results.layout ? as_bytes(*r.results.layout) : std::string{});
        teachers.push_back(r.row->is_teacher);
    }
    return {upsert_rows, {in.course_id, students, db::timestamp_array(joined), db::timestamp_array(viewed),
                             db::bytea_array_param(digests), db::bytea_array_param(layouts), in.read_at,
                             in.first_sweep, mark, teachers}};
}

// The students whose rows were written; the others have a newer sync by now. The value is true if this transaction
// inserted the row.
std::map<std::int64_t, bool> parse_written_students(const pqxx::result& rows)
{
    std::map<std::int64_t, bool> out;
    for (const auto& row : rows)
        out[db::get<std::int64_t>(row, "stepik_user_id")] = db::get<bool>(row, "is_new");
    return out;
}

events::envelope make_enrolled_event(const rows_to_save& in, const grade_row& row)
{
    events::student_enrolled e;
    e.course_id = in.course_id;
    e.stepik_user_id = row.user;
    e.date_joined = row.date_joined;
    e.seen_at = in.read_at;
    if (row.is_teacher)
        e.role = "teacher";
    return events::wrap("stepik-sync", e, in.because);
}

std::map<std::int64_t, stored_row> lock_stored_rows(
    db::transaction& tx, const rows_to_save& in, const std::vector<const grade_row*>& rows)
{
    std::vector<std::int64_t> ids;
    for (const auto* row : rows)
        ids.push_back(row->user);
    std::map<std::int64_t, stored_row> stored;
    for (const auto& row : tx.exec(lock_rows, in.course_id, ids)) {
        stored_row s;
        s.known.results_digest = read_digest(row, "results_digest");
        s.known.last_viewed = db::get_optional<base::time_point>(row, "last_viewed");
        s.known.last_read_at = db::get<base::time_point>(row, "last_read_at");
        s.known.has_left = db::get<bool>(row, "has_left");
        s.known.is_teacher = db::get<bool>(row, "is_teacher");
        s.layout = read_digest(row, "layout");
        stored.emplace(db::get<std::int64_t>(row, "stepik_user_id"), s);
    }
    return stored;
}

// Fills the decision of each row. `with_history`: the students who have a stored row.
void decide_lessons(db::transaction& tx, const rows_to_save& in,
    const std::map<std::int64_t, stored_row>& stored, const std::vector<std::int64_t>& with_history,
    std::vector<parsed_row>& parsed)
{
    std::vector<step_result> open;
    for (const auto& p : parsed)
        for (const auto& s : unpassed_steps(p.results.steps))
            open.push_back(s);
    const auto layouts = new_step_layouts(parsed, stored);
    std::vector<db::query> questions{
        {read_lesson_states, {in.course_id, with_history}}, course_steps_query(in.course_id, open)};
    for (const auto& [layout, steps] : layouts)
        questions.push_back({insert_layout, {in.course_id, db::bytea_param(as_bytes(layout)), steps}});
    const auto results = tx.exec_batch("learning.read_progress", questions);
    const auto states = parse_lesson_states(results[0]);
    const auto now = parse_course_steps(results[1]);
    auto remembered = results.begin() + 2;
    for (const auto& [layout, steps] : layouts)
        if (!(remembered++)->empty())
            tx.exec(mark_structure_due, in.course_id, steps);
    static const std::map<std::int64_t, lesson_state> none;
    for (auto& p : parsed) {
        read_context r;
        r.read_at = in.read_at;
        if (p.before != nullptr)
            r.previous = p.before->known.last_read_at;
        r.last_viewed = p.row->last_viewed;
        r.backfill = in.first_sweep;
        const auto known = states.find(p.row->user);
        const bool lists_the_same = p.before != nullptr && p.before->layout == p.results.layout;
        const auto newer =
            lessons_changed_since(p.results.steps, lists_the_same ? r.previous : std::nullopt, now.lessons);
        p.decision = evaluate_lessons(
            p.results.steps, known == states.end() ? none : known->second, now.recent, r, newer);
    }
}

// Writes rows and lessons, and adds their events to `out`.
void write_progress(db::transaction& tx, const rows_to_save& in, const std::vector<parsed_row>& parsed,
    bool all_were_there, rows_saved& out)
{
    const base::uuid mark = base::new_uuid(); // unique to this try of the transaction
    lesson_columns lessons;
    // Existing rows are locked, so their writes are certain to succeed. If all rows exist, write the lessons
    // in the same round trip.
    std::vector<db::query> writes{upsert_rows_query(in, parsed, mark)};
    if (all_were_there)
        for (const auto& p : parsed)
            for (const auto& c : p.decision.changes)
                lessons.add(p.row->user, c);
    if (!lessons.students.empty())
        writes.push_back(lessons.upsert_query(in.course_id, mark));
    auto results = tx.exec_batch("learning.write_progress", writes);
    const auto written = parse_written_students(results[0]);
    for (const auto& p : parsed) {
        const auto row = written.find(p.row->user);
        if (row == written.end())
            continue;
        if (!all_were_there)
            for (const auto& c : p.decision.changes)
                lessons.add(p.row->user, c);
        if (p.before == nullptr ? row->second : p.has_enrollment_changed()) {
            out.events.push_back(make_enrolled_event(in, *p.row));
            out.appeared += p.row->is_teacher ? 0 : 1;
        }
    }
    if (!all_were_there && !lessons.students.empty()) {
        const auto late = lessons.upsert_query(in.course_id, mark);
        results.push_back(tx.exec_list(late.what, late.params));
    }
    if (results.size() > 1)
        for (const auto& row : results[1]) {
            events::lesson_passed e;
            e.course_id = in.course_id;
            e.stepik_user_id = db::get<std::int64_t>(row, "stepik_user_id");
            e.lesson_id = db::get<std::int64_t>(row, "lesson_id");
            e.earliest_passed_at = db::get_optional<base::time_point>(row, "earliest_passed_at");
            e.latest_passed_at = db::get<base::time_point>(row, "latest_passed_at");
            e.seen_at = db::get<base::time_point>(row, "seen_at");
            e.backfill = db::get<bool>(row, "backfill");
            out.passes.emplace_back(e.stepik_user_id, e.lesson_id);
            out.events.push_back(events::wrap("stepik-sync", e, in.because));
        }
}

// The students whose own work has changed their results. An author's edit changes every row, and must not
// make every student active.
changed_results changed_by_students(const std::vector<parsed_row>& parsed)
{
    changed_results out;
    for (const auto& p : parsed) {
        for (const auto& change : p.decision.changes)
            if (change.has_solved_more)
                out.lessons.push_back(change.lesson_id);
        const bool differs = p.before != nullptr && p.before->known.results_digest &&
                             p.before->known.results_digest != p.row->results_digest;
        if (differs && p.results.layout && (!p.before->layout || p.before->layout == p.results.layout))
            out.lessons.push_back(0);
        out.students.resize(out.lessons.size(), p.row->user);
    }
    return out;
}

} // namespace

rows_saved save_rows(db::transaction& tx, const rows_to_save& in)
{
    rows_saved out;
    const auto rows = sorted_unique_rows(*in.rows);
    if (rows.empty())
        return out;

    const auto stored = lock_stored_rows(tx, in, rows);
    std::vector<std::int64_t> unchanged;
    std::vector<std::int64_t> looked;
    std::vector<std::optional<base::time_point>> viewed_at;
    std::vector<parsed_row> parsed;
    std::vector<std::int64_t> with_history;
    for (const auto* row : rows) {
        const auto found = stored.find(row->user);
        const stored_row* before = found == stored.end() ? nullptr : &found->second;
        ++(row->is_teacher ? out.teachers : out.read);
        if (row->is_teacher && before == nullptr && !in.is_single_lookup)
            continue;
        const auto change =
            classify_row_change(*row, before == nullptr ? nullptr : &before->known, in.read_at);
        if (change == row_change::older)
            continue;
        if (change == row_change::unchanged) {
            unchanged.push_back(row->user);
            continue;
        }
        if (change == row_change::viewed) {
            looked.push_back(row->user);
            viewed_at.push_back(row->last_viewed);
            continue;
        }
        parsed_row p;
        p.row = row;
        p.before = before;
        if (row->is_teacher) {
            parsed.push_back(std::move(p));
            continue;
        }
        auto results = in.read_results(row->results);
        if (!results.has_value()) {
            ++out.skipped;
            if (out.first_error.empty())
                out.first_error = results.error().detail;
            continue;
        }
        if (results->malformed > 0) {
            // The readable entries count; a lesson with an unreadable entry is not passed.
            ++out.skipped;
            if (out.first_error.empty())
                out.first_error = "a result has no step ID or no is_passed";
        }
        p.results = std::move(*results);
        parsed.push_back(std::move(p));
        if (before != nullptr)
            with_history.push_back(row->user);
    }
    out.changed = static_cast<int>(parsed.size());

    if (!parsed.empty()) {
        decide_lessons(tx, in, stored, with_history, parsed);
        write_progress(tx, in, parsed, with_history.size() == parsed.size(), out);
        if (!in.first_sweep)
            record_activity(tx, in.course_id, changed_by_students(parsed), in.read_at);
    }
    if (!unchanged.empty())
        tx.exec(touch_rows, in.course_id, unchanged, in.read_at);
    if (!looked.empty())
        tx.exec(view_rows, in.course_id, looked, in.read_at, db::timestamp_array(viewed_at));
    return out;
}

} // namespace coursegate::stepik_sync

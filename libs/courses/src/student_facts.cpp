#include "coursegate/courses/student_facts.hpp"

#include "coursegate/courses/entitlements.hpp"
#include "coursegate/courses/library_items.hpp"
#include "coursegate/courses/recording_length.hpp"
#include "coursegate/db/transaction.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <iterator>
#include <set>
#include <utility>

namespace coursegate::courses {
namespace {

using facts_by_student = std::map<base::uuid, std::optional<student_facts>>;

// A row for each course of each student, or one without a course. It runs for every page, so add to it only what every
// page needs. Shared data is read once, not for each student.
//
// What is known of the lessons comes in arrays: one element, or one row of numbers, for each. Times are in
// microseconds; 0 is none.
//
// Planning takes ten times as long as running. By default PostgreSQL would plan six times on each new connection,
// and the pool opens those just when the site gets busy.
constexpr db::statement select_students{"student.select_students", R"(
    with heads as materialized (
      select c.course_id, c.title, c.state, c.default_subscription, c.contact, c.archived_at, ends.access_until, reserved_since,
        c.unlock_on_review, reserved_path, reserved_free_lessons, h.ok as reading_ok,
        award_path, concat_ws(' ', c.media_version, h.structure_synced_at,
          (select version from access.v_media_versions seen where seen.course_id = c.course_id)) as syllabus
      from catalog.v_course_titles c left join learning.v_course_health h on h.course_id = c.course_id
      left join (select distinct on (course_id) course_id, least(greatest(since, 'epoch'), '9999-12-31') as reserved_since,
          coalesce(path, '') as reserved_path, array_remove(coalesce(free_lessons, '{}'), null) as reserved_free_lessons
        from access.v_reserved_courses order by course_id, since) reserved on reserved.course_id = c.course_id
      left join (select course_id, min(path) as award_path from catalog.v_award_courses group by course_id) awarded
        on awarded.course_id = c.course_id
      left join catalog.v_access_expiries ends on ends.course_id = c.course_id)
    select u.user_id, u.stepik_user_id, u.has_code,
      array(select course_id from learning.v_token_courses join heads using (course_id) where archived_at is null and not exists (
        select from accounts.v_stepik_connections k where k.stepik_user_id = u.stepik_user_id
          and not exists (select from learning.v_lost_connections lost
            where lost.stepik_user_id = k.stepik_user_id and lost.connection_id = k.connection_id))) as to_connect,
      array(select course_id from (select distinct on (r.course_id) r.course_id, outcome from accounts.v_requests r
          left join learning.v_sync_requests using (request_id)
          where r.kind = 'sync' and r.stepik_user_id = u.stepik_user_id and r.requested_at > now() - interval '1 hour'
            and outcome is distinct from 'cooldown' order by r.course_id, r.requested_at desc) latest
        where coalesce(outcome = 'failed', true)
        union all select course_id from accounts.v_pending_email_matches m
        where u.stepik_user_id is null and m.user_id = u.user_id) as unchecked_courses,
      exists (select from access.v_exhausted_activations where user_id = u.user_id) as lacks_devices, s.*
    from accounts.v_students u left join accounts.v_unverified_stepik_ids note on note.user_id = u.user_id
    left join lateral (
      select c.*, e.course_id is not null as enrolled, e.date_joined, e.last_viewed, e.last_read_at, e.left_at, e.is_teacher,
        coalesce(e.date_joined, e.first_seen_at) as joined_at, own.access_until as own_end,
        closure.closed_at, closure.message_to_student as closure_message,
        (select request_id from accounts.v_requests where kind = 'sync' and stepik_user_id = u.stepik_user_id
            and course_id = c.course_id and requested_at > now() - interval '10 minutes'
          order by requested_at desc limit 1) as last_check,
        (select array[state, path, coalesce(missing, '')] from accounts.v_awards
          where user_id = u.user_id and c.course_id = any (courses)
          order by state = 'withdrawn', state = 'earned', earned_at desc, path limit 1) as certificate,
        (select json_agg(entry) from accounts.v_unlock_history
          where user_id = u.user_id and course_id = c.course_id) as history,
        done.*, given.*, had.*, seen.*
      from heads c left join learning.v_enrollments e on e.course_id = c.course_id
        and e.stepik_user_id = u.stepik_user_id and coalesce(c.course_id = any (note.courses), true)
      left join accounts.v_student_expiries own on own.user_id = u.user_id and own.course_id = c.course_id
      left join accounts.v_course_closures closure on closure.user_id = u.user_id and closure.course_id = c.course_id
      cross join lateral (
        select array_agg(array[lesson_id, passed::int, steps_passed, steps_total, backfill::int,
            coalesce((date_part('epoch', earliest_passed_at) * 1000000)::bigint, 0), (in_review_since is not null)::int]) as progress,
          '{' || string_agg(array_to_string(missing_steps, ','), ',')
            filter (where not passed and (steps_passed > 0 or tried_steps <> '{}') and missing_steps <> '{}') || '}' as missing_steps,
          json_agg(json_build_array(tried_steps, submission_counts, steps_in_review))
            filter (where tried_steps <> '{}') as tried_steps
        from learning.v_lesson_state where course_id = c.course_id and stepik_user_id = u.stepik_user_id
          and coalesce(c.course_id = any (note.courses), true)) done
      cross join lateral (
        select array_agg(lesson_id) filter (where state = 'confirmed') as open,
          array_agg(subscription_code) filter (where state = 'confirmed') as open_in,
          array_agg(coalesce((date_part('epoch', confirmed_at) * 1000000)::bigint, 0))
            filter (where state = 'confirmed') as open_since,
          array_agg(coalesce(entitled_by, '')) filter (where state = 'confirmed') as open_entitled_by,
          array_agg((revoked_by is not null)::int) filter (where state = 'confirmed') as open_revoked,
          array_agg(has_group_code::int) filter (where state = 'confirmed') as open_in_group,
          array_agg(array_to_string(videos, '/')) filter (where state = 'confirmed') as open_videos,
          json_agg(json_build_object('lesson_id', lesson_id, 'subscription_code', subscription_code, 'state', state,
            'next_attempt_at', next_attempt_at, 'requested_at', requested_at, 'revocation_kind', revocation_kind,
            'entitled_by', entitled_by,
            'revoked_at', revoked_at, 'provider_reason', provider_reason)) filter (where state <> 'confirmed') as not_open
        from access.v_grants where user_id = u.user_id and course_id = c.course_id) given
      cross join lateral (
        select json_agg(json_build_array(lesson_id, least(greatest(since, 'epoch'), '9999-12-31'),
            nullif(least(until, '9999-12-31'), '9999-12-31'), slice, source, cause, coalesce(follows_unlock_rules, false)))
          as entitlements from access.v_entitlements
        where user_id = u.user_id and course_id = c.course_id and (until is null or until > now())) had
      cross join lateral (select array_agg(array[lesson_id, part, position, to_the_end::int,
          (date_part('epoch', last_at) * 1000000)::bigint, length]) as watching
        from accounts.v_playback_positions where user_id = u.user_id and course_id = c.course_id) seen
      where e.course_id is not null or open is not null or not_open is not null or entitlements is not null
        or own.access_until is not null or closure.closed_at is not null) s on true
    where u.user_id = any (array(select unnest($1::uuid[]))) order by u.user_id, s.course_id)",
    db::keep_plan()};

// A statement of its own, so that lesson pages do not pay for the modules' views. The subquery is not in the select
// list, which PostgreSQL copies for each EXECUTE.
const std::string students_at_home_sql =
    "select s.*, home.* from (" + std::string(select_students.sql) + R"() s
    cross join lateral (select array(select slice from accounts.v_home_item_users where user_id = s.user_id) as item_slices) home
    order by user_id, course_id)";
const db::statement select_students_at_home{
    "student.select_students_at_home", students_at_home_sql, db::keep_plan()};

// Starting a plan costs more than running it, so each slice has its own, without the other slices' tables.
constexpr db::statement select_home_items{"student.select_home_items", R"(
    select user_id, items from unnest($2::uuid[]) s (user_id) cross join lateral (
      select coalesce(json_strip_nulls(json_agg(i)), '[]') as items from accounts.v_home_items i
      where slice = $1 and i.user_id = s.user_id and coalesce(i.course_id, 0) <> all (
        array(select course_id from accounts.v_unwanted_courses w where w.user_id = s.user_id))) home)",
    db::keep_plan({1})};

constexpr db::statement select_history{"student.select_history",
    "select coalesce(json_agg(entry), '[]') as history from accounts.v_unlock_history"
    " where user_id = $1 and course_id = $2"};

constexpr db::statement select_provider{"student.select_provider",
    "select ok, exists (select from accounts.v_boomstream_pause) as is_paused"
    " from access.v_provider_health where course_id = $1"};

constexpr db::statement select_exhausted_activations{"student.select_exhausted_activations",
    "select subscription_code, boom_media from access.v_exhausted_activations where user_id = $1 and course_id = $2"};

constexpr db::statement select_may_open{"student.select_may_open",
    "select exists (select from accounts.v_staff_permissions where user_id = $1"
    " and (course_id is null or course_id = $2) and can_edit @> '{owner}') as may_open"};

std::optional<base::time_point> time_from_microseconds(std::int64_t microseconds)
{
    return microseconds == 0 ? std::nullopt : std::optional(base::time_point(base::duration(microseconds)));
}

// "AAAAAAAA/BBBBBBBB". PostgreSQL has no arrays of arrays that differ in length.
std::vector<std::string> split_videos(std::string_view joined)
{
    std::vector<std::string> out;
    for (std::size_t from = 0; from < joined.size(); from += out.back().size() + 1)
        out.emplace_back(joined.substr(from, joined.find('/', from) - from));
    return out;
}

student_course read_course(const pqxx::row& row)
{
    student_course out;
    out.course.id = db::get<std::int64_t>(row, "course_id");
    out.course.title = db::get<std::string>(row, "title");
    out.course.state = db::get<course_state>(row, "state");
    out.course.default_subscription = db::get_optional<std::string>(row, "default_subscription");
    out.course.contact = db::get<std::string>(row, "contact");
    out.course.archived_at = db::get_optional<base::time_point>(row, "archived_at");
    out.course.unlock_on_review = db::get<bool>(row, "unlock_on_review");
    out.course.access_until = db::get_optional<base::time_point>(row, "access_until");
    out.course.reserved = read_reservation(row);
    out.own_end = db::get_optional<base::time_point>(row, "own_end");
    if (const auto closed_at = db::get_optional<base::time_point>(row, "closed_at"))
        out.closure = course_closure{*closed_at, db::get_optional<std::string>(row, "closure_message")};
    if (db::get<bool>(row, "enrolled")) {
        auto& enrollment = out.enrollment.emplace();
        enrollment.date_joined = db::get_optional<base::time_point>(row, "date_joined");
        enrollment.joined_at = db::get_optional<base::time_point>(row, "joined_at");
        enrollment.last_read_at = db::get_optional<base::time_point>(row, "last_read_at");
        enrollment.last_viewed = db::get_optional<base::time_point>(row, "last_viewed");
        enrollment.left_at = db::get_optional<base::time_point>(row, "left_at");
        enrollment.is_teacher = db::get<bool>(row, "is_teacher");
    }
    if (const auto all = db::get_optional<std::string>(row, "entitlements"))
        out.entitlements = parse_entitlements(*all);
    if (const auto ok = db::get_optional<bool>(row, "reading_ok"))
        out.reading.emplace().ok = *ok;
    if (const auto c = db::get_optional<std::vector<std::string>>(row, "certificate"))
        out.certificate = course_certificate{*base::find_enum_or_fallback<award_state>(c->at(0)), c->at(1),
            base::find_enum<certificate_step>(c->at(2))};
    else if (!row["award_path"].is_null() && out.enrollment && !out.enrollment->is_teacher)
        out.certificate = course_certificate{award_state::offered, db::get<std::string>(row, "award_path")};
    return out;
}

// Copies the lesson facts of a row to their positions in the syllabus.
class lesson_facts_reader
{
public:
    lesson_facts_reader(const pqxx::row& row, student_course& into) : row_(row), into_(into)
    {
        into_.lessons.resize(into_.syllabus->lessons.size());
        read_progress();
        read_missing_steps();
        read_tried_steps();
        read_grants();
        read_watch_progress();
    }

private:
    student_lesson* find_lesson(std::int64_t id)
    {
        const auto position = into_.syllabus->index_by_lesson.find(id);
        return position == into_.syllabus->index_by_lesson.end() ? nullptr : &into_.lessons[position->second];
    }

    template <class T>
    std::vector<T> read_array(const char* column) const
    {
        return db::get_optional<std::vector<T>>(row_, column).value_or(std::vector<T>());
    }

    // The indices follow the array `progress` in select_students.
    void read_progress()
    {
        constexpr std::size_t width = 7;
        const auto numbers = read_array<std::int64_t>("progress");
        for (const auto* record = numbers.data(); record != numbers.data() + numbers.size(); record += width)
        {
            const auto position = into_.syllabus->index_by_lesson.find(record[0]);
            if (position == into_.syllabus->index_by_lesson.end())
                continue;
            auto& progress = into_.lessons[position->second].progress.emplace();
            progress.passed = record[1] != 0;
            progress.steps_passed = static_cast<int>(record[2]);
            progress.steps_total = static_cast<int>(record[3]);
            progress.backfill = record[4] != 0;
            progress.earliest_passed_at = time_from_microseconds(record[5]);
            progress.in_review = !progress.passed && record[6] != 0;
        }
    }

    void read_missing_steps()
    {
        const auto& course = *into_.syllabus;
        for (const auto id : read_array<std::int64_t>("missing_steps")) {
            const auto step = course.steps.find(id);
            if (step == course.steps.end() || !into_.lessons[step->second.lesson].progress)
                continue;
            auto& missing = into_.lessons[step->second.lesson].progress->missing;
            const auto& task = step->second.task;
            missing.insert(
                std::ranges::upper_bound(missing, task.position, {}, &trail_progress::missing_step::position),
                task);
        }
        // The statement leaves out the steps of lessons that the student has not begun.
        for (std::size_t i = 0; i < into_.lessons.size(); ++i) {
            auto& progress = into_.lessons[i].progress;
            const auto& first = course.lessons[i].first_task;
            if (progress && !progress->passed && progress->steps_passed == 0 && progress->missing.empty() &&
                first)
                progress->missing.push_back(*first);
        }
    }

    trail_progress::missing_step* find_missing_step(std::int64_t id)
    {
        const auto step = into_.syllabus->steps.find(id);
        if (step == into_.syllabus->steps.end() || !into_.lessons[step->second.lesson].progress)
            return nullptr;
        auto& missing = into_.lessons[step->second.lesson].progress->missing;
        const auto found = std::ranges::find(missing, id, &trail_progress::missing_step::step_id);
        return found == missing.end() ? nullptr : &*found;
    }

    // For each lesson: its tried steps, their numbers of submissions, and those in review.
    void read_tried_steps()
    {
        const auto text = db::get_optional<std::string>(row_, "tried_steps");
        if (!text)
            return;
        for (const auto& arrays : nlohmann::json::parse(*text)) {
            for (std::size_t i = 0; i < arrays.at(0).size(); ++i)
                if (auto* task = find_missing_step(arrays.at(0).at(i).get<std::int64_t>()))
                    task->submissions = arrays.at(1).at(i).get<int>();
            for (const auto& id : arrays.at(2))
                if (auto* task = find_missing_step(id.get<std::int64_t>()))
                    task->is_in_review = true;
        }
    }

    void read_grants()
    {
        const auto open = read_array<std::int64_t>("open");
        auto open_in = read_array<std::string>("open_in");
        const auto open_since = read_array<std::int64_t>("open_since");
        auto open_entitled_by = read_array<std::string>("open_entitled_by");
        const auto open_revoked = read_array<std::int64_t>("open_revoked");
        const auto open_in_group = read_array<std::int64_t>("open_in_group");
        const auto open_videos = read_array<std::string>("open_videos");
        for (std::size_t i = 0; i < open.size(); ++i) {
            auto* lesson = find_lesson(open[i]);
            if (lesson == nullptr)
                continue;
            auto& grant = lesson->grants.emplace_back();
            grant.state = grant_state::confirmed;
            grant.subscription_code = std::move(open_in[i]);
            grant.confirmed_at = time_from_microseconds(open_since[i]);
            grant.has_group_code = open_in_group[i] != 0;
            grant.videos = split_videos(open_videos[i]);
            grant.entitled_by = std::move(open_entitled_by[i]);
            grant.is_revoked = open_revoked[i] != 0;
        }
        if (const auto text = db::get_optional<std::string>(row_, "not_open"))
            for (const auto& g : nlohmann::json::parse(*text))
                if (auto* l = find_lesson(g.at("lesson_id")))
                    l->grants.push_back(read_grant(g));
    }

    // The indices follow the array `watching` in select_students.
    void read_watch_progress()
    {
        constexpr std::size_t width = 6;
        const auto numbers = read_array<std::int64_t>("watching");
        for (const auto* record = numbers.data(); record != numbers.data() + numbers.size(); record += width)
        {
            const auto index = into_.syllabus->index_by_lesson.find(record[0]);
            if (index == into_.syllabus->index_by_lesson.end())
                continue;
            trail_watching watching{static_cast<int>(record[1]), static_cast<int>(record[2]), record[3] != 0,
                base::time_point(base::duration(record[4]))};
            for (const auto& video : into_.syllabus->lessons[index->second].media)
                if (video.part == watching.part && !video.awaits_replacement() &&
                    is_other_recording(video.seconds.value_or(0), static_cast<int>(record[5])))
                    watching.position = 0;
            into_.lessons[index->second].watching.push_back(watching);
        }
    }

    static trail_grant read_grant(const nlohmann::json& from)
    {
        const auto text = [&](const char* name) {
            const auto& value = from.at(name);
            return value.is_null() ? std::nullopt : std::optional(value.get<std::string>());
        };
        const auto time = [&](const char* name) {
            const auto value = text(name);
            return value ? std::optional(*base::parse_iso8601(*value)) : std::nullopt;
        };
        trail_grant out;
        out.subscription_code = from.at("subscription_code");
        out.state = *base::find_enum_or_fallback<grant_state>(from.at("state").get<std::string>());
        out.next_attempt_at = time("next_attempt_at");
        out.requested_at = time("requested_at");
        if (const auto& error = from.at("provider_reason"); error.is_string())
            out.provider_reason = error.get<std::string>();
        out.is_revoked = out.state == grant_state::revoked;
        out.has_entitlement_ended = base::find_enum<revocation_kind>(text("revocation_kind").value_or("")) ==
                                    revocation_kind::entitlement_ended;
        out.entitled_by = text("entitled_by").value_or("");
        out.revoked_at = time("revoked_at");
        return out;
    }

    const pqxx::row& row_;
    student_course& into_;
};

bool waits_for_provider(const student_lesson& lesson)
{
    return std::any_of(lesson.grants.begin(), lesson.grants.end(), [](const trail_grant& grant) {
        return grant.state == grant_state::pending || grant.state == grant_state::failed ||
               (grant.state == grant_state::confirmed && grant.videos.empty() && !grant.has_group_code);
    });
}

// `rows` are those of select_students_at_home.
void read_home_items(db::transaction& tx, const pqxx::result& rows, facts_by_student& students)
{
    std::map<std::string, std::set<base::uuid>> users_by_slice;
    for (const auto& r : rows)
        if (const auto id = db::get<base::uuid>(r, "user_id"); students.at(id))
            for (const auto& slice : db::get<std::vector<std::string>>(r, "item_slices"))
                users_by_slice[slice].insert(id);
    for (const auto& [slice, users] : users_by_slice)
        for (const auto& r : tx.exec(select_home_items, slice, std::vector(users.begin(), users.end())))
            std::ranges::move(parse_library_items(db::get<std::string>(r, "items")),
                std::back_inserter(students.at(db::get<base::uuid>(r, "user_id"))->home_items));
}

// Returns false when `without_snapshot` is set and the student must be read from one snapshot.
bool add_row(db::transaction& tx, const pqxx::row& row, const base::uuid& user_id, bool without_snapshot,
    student_facts& out)
{
    out.stepik_user_id = db::get_optional<std::int64_t>(row, "stepik_user_id");
    out.has_code = db::get<bool>(row, "has_code");
    out.courses_to_connect = db::get<std::vector<std::int64_t>>(row, "to_connect");
    out.unchecked_courses = db::get<std::vector<std::int64_t>>(row, "unchecked_courses");
    if (row["course_id"].is_null())
        return true;
    auto& studied = out.courses.emplace_back(read_course(row));
    const auto version = db::get<std::string>(row, "syllabus");
    studied.syllabus = tx.shared_instance<syllabus_cache>().find(studied.course.id, version);
    if (!studied.syllabus && without_snapshot)
        return false;
    if (!studied.syllabus)
        studied.syllabus = read_syllabus(tx, studied.course, version);
    lesson_facts_reader(row, studied);
    if (const auto history = db::get_optional<std::string>(row, "history"))
        studied.held = replay_unlocks(parse_unlock_history(*history), studied.syllabus->moves);

    // Facts that few students have need extra statements.
    const auto last_check = db::get_optional<base::uuid>(row, "last_check");
    const bool waits = std::any_of(studied.lessons.begin(), studied.lessons.end(), waits_for_provider);
    const bool lacks_devices = db::get<bool>(row, "lacks_devices");
    const bool teaches = studied.enrollment && studied.enrollment->is_teacher;
    if (last_check && without_snapshot)
        return false;
    if (teaches)
        studied.may_open_own =
            db::get<bool>(tx.exec(select_may_open, user_id, studied.course.id)[0], "may_open");
    if (lacks_devices) {
        std::vector<std::vector<trail_grant>*> all;
        for (auto& l : studied.lessons)
            all.push_back(&l.grants);
        mark_device_limit_reached(tx, user_id, studied.course.id, all);
    }
    if (last_check)
        studied.last_check = {*last_check, find_sync_request(tx, *last_check).value_or(sync_state())};
    if (waits)
        for (const auto& health : tx.exec(select_provider, studied.course.id)) {
            auto& p = studied.provider.emplace();
            p.ok = db::get<bool>(health, "ok");
            p.is_paused = db::get<bool>(health, "is_paused");
        }
    return true;
}

facts_by_student read_students(
    db::transaction& tx, const std::vector<base::uuid>& user_ids, bool without_snapshot, bool with_home_items)
{
    facts_by_student out;
    const auto rows = tx.exec(with_home_items ? select_students_at_home : select_students, user_ids);
    for (const auto& row : rows) {
        const auto id = db::get<base::uuid>(row, "user_id");
        auto& facts = out.try_emplace(id, student_facts()).first->second;
        if (facts && !add_row(tx, row, id, without_snapshot, *facts))
            facts.reset();
    }
    if (with_home_items)
        read_home_items(tx, rows, out);
    return out;
}

} // namespace

void read_held_lessons(db::transaction& tx, const base::uuid& user_id, student_course& studied)
{
    const auto history =
        db::get<std::string>(tx.exec(select_history, user_id, studied.course.id)[0], "history");
    studied.held = replay_unlocks(parse_unlock_history(history), studied.syllabus->moves);
}

void mark_device_limit_reached(db::transaction& tx, const base::uuid& user_id, std::int64_t course_id,
    const std::vector<std::vector<trail_grant>*>& grants)
{
    for (const auto& r : tx.exec(select_exhausted_activations, user_id, course_id)) {
        const auto code = db::get<std::string>(r, "subscription_code");
        const auto video = db::get_optional<std::string>(r, "boom_media"); // none: the code of a group
        for (auto* all : grants)
            for (auto& g : *all)
                g.has_no_devices |=
                    g.subscription_code == code && (!video || std::ranges::count(g.videos, *video) > 0);
    }
}

std::optional<student_facts> load_student_facts(
    db::transaction& tx, const base::uuid& user_id, bool without_snapshot, bool with_home_items)
{
    auto found = read_students(tx, {user_id}, without_snapshot, with_home_items);
    return found.empty() ? student_facts() : std::move(found.begin()->second);
}

std::map<base::uuid, std::optional<student_facts>> load_facts_for_students(
    db::transaction& tx, const std::vector<base::uuid>& user_ids, bool with_home_items)
{
    return read_students(tx, user_ids, /*without_snapshot=*/true, with_home_items);
}

} // namespace coursegate::courses

#include "storage/planning/student_rows.hpp"

#include "coursegate/courses/entitlements.hpp"
#include "coursegate/db/rows.hpp"
#include "storage/courses/seen_subscriptions.hpp"
#include "storage/planning/row_columns.hpp"

#include <algorithm>

namespace coursegate::boomstream_grant {

using db::get;
using db::get_optional;

namespace {

// Each statement gets its students as `array(table named_students)`, whose length the planner cannot see. Given a short
// list as a parameter, PostgreSQL would replan on every call, which takes longer than the query.

// Joins the current account; its columns are NULL if there is none. `at` is not now(): the transaction may be
// older than the purchase that marked the student, and the purchase would then seem not to have begun.
constexpr db::statement lock_named_students{"access.lock_named_students", R"(
    select s.user_id,
      s.stepik_user_id as known_stepik_user_id,
      s.linked_at, s.recheck_at,
      s.reconciled_at < now() - interval '5 minutes' as reconciled_long_ago,
      clock_timestamp() as at, u.user_id is not null as has_account, u.stepik_user_id,
      coalesce(u.has_code, false) as has_code,
      u.boom_code_version,
      (select priority from reconcile_queue q where q.user_id = s.user_id) as marked_priority
    from students s
    left join accounts.v_users u using (user_id)
    where s.user_id = any (array(table named_students))
    order by s.user_id
    for update of s skip locked)"};

// One row per lesson that is passed or in review. An enrollment without any has one row with a NULL lesson.
constexpr db::statement select_progress{"access.select_progress", R"(
    select e.course_id, e.stepik_user_id,
      coalesce(e.date_joined, e.first_seen_at) as joined_at,
      e.first_seen_at, e.in_first_sweep, e.left_at is not null as has_left, e.is_teacher, p.lesson_id,
      p.earliest_passed_at, p.latest_passed_at,
      coalesce(p.seen_at, p.latest_passed_at, now()) as seen_at,
      p.backfill, p.passed, p.in_review_since
    from learning.v_enrollments e
    left join learning.v_lesson_state p
      on p.course_id = e.course_id and p.stepik_user_id = e.stepik_user_id
        and (p.passed or p.in_review_since is not null)
    where e.course_id = any (array(select course_id from catalog.v_courses))
      and e.stepik_user_id = any (array(
        select stepik_user_id
        from accounts.v_users
        where user_id = any (array(table named_students))
      ))
      -- The Stepik ID was entered by staff and is unverified.
      and not exists (
        select from accounts.v_unverified_stepik_ids n
        where n.stepik_user_id = e.stepik_user_id and e.course_id <> all (n.courses)
      ))"};

constexpr db::statement select_entitlements{"access.select_entitlements", R"(
    select user_id, course_id,
      json_agg(json_build_array(lesson_id,
        least(greatest(since, 'epoch'), '9999-12-31'),
        nullif(least(until, '9999-12-31'), '9999-12-31'),
        slice, source, cause,
        coalesce(follows_unlock_rules, false))) as entitlements
    from v_entitlements
    where user_id = any (array(table named_students))
      and course_id = any (array(select course_id from catalog.v_courses))
      and (until is null or until > now())
    group by 1, 2)"};

constexpr db::statement select_restrictions{"access.select_restrictions", R"(
    select user_id, course_id, access_until, null as closed_at
    from accounts.v_student_expiries
    where user_id = any (array(table named_students))
    union all
    select user_id, course_id, null, closed_at
    from accounts.v_course_closures
    where user_id = any (array(table named_students)))"};

constexpr db::statement select_history{"access.select_history", R"(
    select user_id, course_id, json_agg(entry) as history
    from accounts.v_unlock_history
    where user_id = any (array(table named_students))
    group by 1, 2)"};

constexpr db::statement select_pending_requests{"access.select_pending_requests", R"(
    select request_id, user_id, course_id
    from requests
    where user_id = any (array(table named_students)) and state = 'pending')"};

constexpr db::statement select_grants{"access.select_grants", R"(
    select grant_id, user_id, stepik_user_id, course_id, lesson_id, subscription_code, boom_media, videos, scopes,
      cause, entitled_by, adopted_at, priority, earliest_passed_at, latest_passed_at, seen_at, queued_at, state,
      playable_scopes, attempts, provider_reason, next_attempt_at, requested_at, request_deadline, failed_at,
      confirmed_at, buyer_id, end_date, closing, revocation_kind, revoked_by, revoke_reason, revoked_at
    from grants
    where user_id = any (array(table named_students)))"};

constexpr db::statement select_buyers{"access.select_buyers", R"(
    select buyer_id, user_id, course_id, subscription_code, boom_media, state, priority,
      boom_code_version, hash_ciphertext, ends_at, end_date, scope, due_at, request_deadline, failures,
      unsent_count, reason, is_uncertain,
      -- The key whose project has a group's code, or is about to get it. Empty: one that the course no longer has.
      case
        when scope <> '*' then null
        when end_date is null then key_digest
        else coalesce(
          (
            select s.key_digest
            from seen_subscriptions s
            where s.course_id = b.course_id and s.subscription_code = b.subscription_code
          ), '')
      end as key_of_code
    from buyers b
    where user_id = any (array(table named_students))
      -- A returning student gets their previous code.
      and (state <> 'gone' or hash_hmac is not null)
    order by state = 'gone')"};

constexpr db::statement select_verdicts{"access.select_verdicts", R"(
    select user_id, course_id, lesson_id, open, reason, detail, is_undeliverable
    from lesson_decisions
    where user_id = any (array(table named_students)))"};

void read_accounts(const pqxx::result& rows, call_priority default_priority, student_batch& batch)
{
    for (const auto& row : rows) {
        if (!get<bool>(row, "has_account"))
            continue;
        batch.now = get<base::time_point>(row, "at");
        const auto user_id = get<base::uuid>(row, "user_id");
        const auto stepik_user_id = get_optional<std::int64_t>(row, "stepik_user_id");
        const bool is_relinked = get_optional<std::int64_t>(row, "known_stepik_user_id") != stepik_user_id;
        auto& student = batch.students[user_id];
        student.record.account = {.user_id = user_id,
            .stepik_user_id = stepik_user_id,
            .has_code = get<bool>(row, "has_code"),
            .boom_code_version = get<int>(row, "boom_code_version"),
            .linked_at = is_relinked ? batch.now : get<base::time_point>(row, "linked_at")};
        student.record.priority =
            get_optional<call_priority>(row, "marked_priority").value_or(default_priority);
        student.record.recheck_at = get_optional<base::time_point>(row, "recheck_at");
        student.is_row_outdated = is_relinked || get<bool>(row, "reconciled_long_ago");
    }
}

// Stepik's rows name no account, and several accounts may have one Stepik ID.
void read_progress(const pqxx::result& rows, student_batch& batch)
{
    std::map<std::int64_t, std::vector<student_record*>> by_stepik_id;
    for (auto& [user_id, student] : batch.students)
        if (const auto stepik_user_id = student.record.account.stepik_user_id)
            by_stepik_id[*stepik_user_id].push_back(&student.record);
    for (const auto& row : rows)
        for (auto* student : by_stepik_id[get<std::int64_t>(row, "stepik_user_id")]) {
            auto& progress = student->progress[get<std::int64_t>(row, "course_id")];
            progress.enrolled = {.joined_at = get<base::time_point>(row, "joined_at"),
                .seen_at = get<base::time_point>(row, "first_seen_at"),
                .in_first_sweep = get<bool>(row, "in_first_sweep"),
                .has_left = get<bool>(row, "has_left"),
                .is_teacher = get<bool>(row, "is_teacher")};
            const auto lesson_id = get_optional<std::int64_t>(row, "lesson_id");
            if (lesson_id && get<bool>(row, "passed"))
                progress.passed[*lesson_id] = {
                    .earliest_at = get_optional<base::time_point>(row, "earliest_passed_at"),
                    .latest_at = get_optional<base::time_point>(row, "latest_passed_at"),
                    .seen_at = get<base::time_point>(row, "seen_at"),
                    .in_first_sweep = get<bool>(row, "backfill")};
            else if (lesson_id)
                progress.in_review_since[*lesson_id] = get<base::time_point>(row, "in_review_since");
        }
}

course_progress& progress_of(const pqxx::row& row, loaded_student& student)
{
    return student.record.progress[get<std::int64_t>(row, "course_id")];
}

void read_entitlements(const pqxx::row& row, loaded_student& student)
{
    progress_of(row, student).entitlements =
        courses::parse_entitlements(get<std::string>(row, "entitlements"));
}

void read_restriction(const pqxx::row& row, loaded_student& student)
{
    if (row["access_until"].is_null())
        progress_of(row, student).closed_at = get<base::time_point>(row, "closed_at");
    else
        progress_of(row, student).own_end = get<base::time_point>(row, "access_until");
}

void read_history(const pqxx::row& row, loaded_student& student)
{
    progress_of(row, student).history = courses::parse_unlock_history(get<std::string>(row, "history"));
}

void read_request(const pqxx::row& row, loaded_student& student)
{
    student.record.requests.push_back(
        {get<base::uuid>(row, "request_id"), get<std::int64_t>(row, "course_id")});
}

void read_grant(const pqxx::row& row, loaded_student& student)
{
    auto stored = db::read<grant>(row);
    // db::read() maps an unknown enum value to a fallback. A plan would write that back over a newer version's value,
    // so these columns are parsed again and throw instead.
    stored.state = base::find_enum<grant_state>(get<std::string>(row, "state")).value();
    stored.cause = base::find_enum<grant_cause>(get<std::string>(row, "cause")).value();
    stored.priority = base::find_enum<call_priority>(get<std::string>(row, "priority")).value();
    if (const auto kind = get_optional<std::string>(row, "revocation_kind"))
        stored.revocation_kind = base::find_enum<revocation_kind>(*kind).value();
    student.record.grants.emplace(stored.key(), stored);
}

void read_verdict(const pqxx::row& row, loaded_student& student)
{
    student.record.verdicts[{get<std::int64_t>(row, "course_id"), get<std::int64_t>(row, "lesson_id")}] =
        db::read<published_verdict>(row);
}

// The course may have moved to another project, whose owner must not learn a code that still plays in the former.
bool has_code_of_former_key(const pqxx::row& row, const std::vector<course_row>& courses)
{
    const auto digest = get_optional<std::string>(row, "key_of_code");
    const auto course =
        std::ranges::find(courses, get<std::int64_t>(row, "course_id"), &course_row::course_id);
    return digest && (course == courses.end() || *digest != key_digest_of(*course));
}

void read_buyer(const pqxx::row& row, const std::vector<course_row>& courses, loaded_student& student)
{
    auto stored = db::read<buyer>(row);
    if (!row["hash_ciphertext"].is_null() && !has_code_of_former_key(row, courses))
        student.codes.push_back({stored.buyer_id, stored.course_id, stored.boom_code_version,
            db::get_bytes(row, "hash_ciphertext"), code_sharing_key(stored.subscription_code, stored.scope)});
    add_buyer(student.record.buyers, std::move(stored));
}

std::set<std::int64_t> concerned_courses(const student_batch& batch)
{
    std::set<std::int64_t> course_ids;
    for (const auto& [user_id, student] : batch.students) {
        for (const auto& course : batch.courses)
            if (course.opens_to_all)
                course_ids.insert(course.course_id);
        for (const auto& [course_id, progress] : student.record.progress)
            if (progress.enrolled || !progress.entitlements.empty() || !progress.history.unlocks.empty() ||
                !progress.history.requests.empty())
                course_ids.insert(course_id);
        for (const auto& [key, stored] : student.record.grants)
            course_ids.insert(stored.course_id);
        for (const auto& [lesson, verdict] : student.record.verdicts)
            if (verdict.is_undeliverable) // the Health page counts this row until a plan updates it
                course_ids.insert(lesson.course_id);
    }
    return course_ids;
}

} // namespace

// read_student_batch() relies on this order. The courses are read last, so that if one transaction has both changed a
// rule and reset a lesson, the plan never sees the reset with the old rule.
std::vector<db::query> student_queries()
{
    return {{lock_named_students, {}}, {select_history, {}}, {select_progress, {}}, {select_entitlements, {}},
        {select_grants, {}}, {select_buyers, {}}, {select_verdicts, {}}, {select_pending_requests, {}},
        {select_restrictions, {}}, {select_courses, {}}};
}

student_batch read_student_batch(db::transaction& tx, settings_cache& settings,
    const std::vector<pqxx::result>& results, call_priority default_priority)
{
    student_batch batch;
    batch.courses = parse_course_rows(results.back());
    auto next_result = results.begin();
    const auto read_next = [&](const auto& read_row) {
        for (const auto& row : *next_result++)
            if (const auto student = batch.students.find(get<base::uuid>(row, "user_id"));
                student != batch.students.end())
                read_row(row, student->second);
    };
    read_accounts(*next_result++, default_priority, batch);
    read_next(read_history);
    read_progress(*next_result++, batch);
    read_next(read_entitlements);
    read_next(read_grant);
    read_next(
        [&](const pqxx::row& row, loaded_student& student) { read_buyer(row, batch.courses, student); });
    read_next(read_verdict);
    read_next(read_request);
    read_next(read_restriction);
    batch.settings = settings.get(tx, batch.courses, concerned_courses(batch));
    return batch;
}

} // namespace coursegate::boomstream_grant

#include "storage/people/student_search_and_timeline.hpp"

#include "domain/errors.hpp"
#include "storage/accounts/users.hpp"
#include "storage/person_search.hpp"

#include "coursegate/db/rows.hpp"
#include "coursegate/input/url_ids.hpp"

#include <algorithm>

namespace coursegate::web_gateway {

BOOST_DESCRIBE_STRUCT(timeline_item, (),
    (at, is_audit_row, id, action, actor, reason, course_id, lesson_id, lesson_title, lessons, access_until))

namespace {

// visible_creator: created_by, unless it names the asking author and gives no permissions any more.
constexpr db::statement select_matching{"accounts.select_matching", R"(
    select u.*, u.deleted_at is null as has_code, u.telegram_verified_at is not null as has_linked_telegram,
      exists (select from accounts.user_roles r where r.user_id = u.id) as is_staff,
      accounts.has_signed_in(u.id) as has_signed_in, e.courses
    from (select *, case when u.created_by <> $3 or accounts.creator_has_access(u) then u.created_by end as visible_creator,
        not $1 and accounts.is_unconfirmed_match(u) as is_unconfirmed_match, $1 or accounts.is_own_student(u, $2, $3) as is_own
      from accounts.students_in_scope($1, $2, $3) u
      where ($4::text = '' or accounts.search_matches(u.search_key, $4) and ($1 or u.key_without_username is null
            or accounts.search_matches(u.key_without_username, $4) or accounts.sees_contact_details(u, $2, $3))
          or u.id = any ((select accounts.find_by_phone($4, $1, $2, $3))::uuid[])
          or u.id = any ((select accounts.find_by_stepik_id($5, $1, $2, $3))::uuid[]))
        and ($4 = '' or u.id <> all (array(select t.user_id from accounts.v_test_accounts t)))
        and ($6::uuid is null or u.id = $6)
        and ($7::bigint is null or u.id = any ((select accounts.find_by_stepik_id($7, $1, $2, $3))::uuid[]))
        and ($8::uuid is null or u.id < $8) order by u.id desc limit $9) u,
      lateral (select array(select e.course_id from learning.v_enrollments e where e.stepik_user_id = u.stepik_user_id
        and (u.stepik_id_scope_course_ids is null or e.course_id = any (u.stepik_id_scope_course_ids))
        and ($1 or e.course_id = any ($2)) order by 1) as courses) e
    order by u.id desc)",
    db::keep_plan({1, 4, 9})};

// Courses with the same authors count as one.
constexpr db::statement select_shared{"accounts.select_shared", R"(
    with theirs as (select course_id from accounts.courses_of_student($1))
    select case when $2::boolean then (select count(distinct array(select r.user_id from accounts.user_roles r
          where r.role = 'author' and r.course_id = t.course_id order by 1)) > 1 from theirs t)
      else exists (select from theirs where course_id <> all ($3::bigint[])) end as is_shared)",
    db::keep_plan({2})};

// The range from "user/<id>/" to "user/<id>0" is a prefix search that can use the index: '0' is the character after
// '/'. The audit rows of sessions count as the person's own. For many lessons that were unlocked or locked in one
// action the audit log has one row, and the events of the single lessons are left out.
constexpr db::statement select_timeline{"accounts.select_timeline", R"(
    (select recorded_at as at, false as is_audit_row, f.seq as id, type as action, '' as actor,
        coalesce(event->'data'->>'reason', '') as reason, f.course_id, f.lesson_id,
        coalesce(s.lesson_title, '') as lesson_title, 1 as lessons, null::timestamptz as access_until
      from accounts.event_log f left join learning.v_structure s on s.course_id = f.course_id
        and s.lesson_id = f.lesson_id
      where (f.user_id = $3 or f.stepik_user_id = $4::bigint)
        and ($1::boolean or (f.course_id is null and $10::boolean) or f.course_id = any ($2::bigint[]))
        and ($6::timestamptz is null or (recorded_at, false, f.seq) < ($6, $7::boolean, $8::bigint))
        and not (type = 'entitlement_changed' and event->>'source' = '/web-gateway') -- its audit row says more
        and not (type in ('grant_requested', 'grant_revoke_requested', 'undo_requested', 'grant_issued',
            'grant_revoked') and exists (select 1 from accounts.requests r
            where r.user_id = $3 and r.batch_id is not null and r.course_id = f.course_id
              and r.lesson_id = f.lesson_id and f.recorded_at >= r.requested_at
              and (r.request_id::text = event->'data'->>'request_id' or (event->'data'->>'request_id' is null
                and f.recorded_at < coalesce(r.undone_at, r.requested_at) + interval '10 minutes'))))
      order by recorded_at desc, f.seq desc limit $5)
    union all
      -- What others did to the account itself says neither who they are nor why: they may be another course's.
      (select at, true, id, action, case when is_ours then coalesce(on_behalf_of, case when actor ~ '^user/[0-9a-f-]{36}$' then
          (select w.email from accounts.users w where w.id = substr(actor, 6)::uuid) end, actor) else '' end,
        case when is_ours then coalesce(reason, '') else '' end, a.course_id, o.lesson_id, coalesce(s.lesson_title, ''),
        coalesce(jsonb_array_length(a.after->'lessons'), num_nonnulls(o.lesson_id)),
        case when action = 'access_expiry.set' then (a.after->>'access_until')::timestamptz end
      from accounts.audit_log a
      cross join lateral (select $1::boolean or a.course_id is not null or actor in ($9, 'user/' || $3::text) as is_ours,
        substring(target from '/lesson/([0-9]{1,18})$')::bigint as lesson_id) o
      left join learning.v_structure s on s.course_id = a.course_id and s.lesson_id = o.lesson_id
      where ($1::boolean or (a.course_id is null and $10::boolean) or a.course_id = any ($2::bigint[]))
        and (target = 'user/' || $3::text or (target ~>=~ ('user/' || $3::text || '/') and
            target ~<~ ('user/' || $3::text || '0')))
        and ($6::timestamptz is null or (at, true, id) < ($6, $7::boolean, $8::bigint))
      order by at desc, id desc limit $5)
    union all
      (select started_at, true, -ordinal, 'letter.' || outcome, '', '', course_id, null, subject, 1, null
      from telegram.v_broadcast_recipients where $11::boolean and user_id = $3 and ($1::boolean or course_id = any ($2::bigint[]))
        and ($6::timestamptz is null or (started_at, true, -ordinal) < ($6, $7::boolean, $8::bigint))
      order by started_at desc limit $5)
    order by at desc, is_audit_row desc, id desc limit $5)"};

student_record read_student(const pqxx::row& row)
{
    student_record out;
    out.user.id = db::get<base::uuid>(row, "id");
    out.user.email = db::get<std::string>(row, "email");
    out.user.first_name = db::get<std::string>(row, "first_name");
    out.user.last_name = db::get<std::string>(row, "last_name");
    out.is_own = db::get<bool>(row, "is_own");
    if (out.is_own) {
        out.user.stepik_user_id = db::get_optional<std::int64_t>(row, "stepik_user_id");
        out.user.pending_stepik_user_id = db::get_optional<std::int64_t>(row, "pending_stepik_user_id");
    }
    out.is_unconfirmed_match = db::get<bool>(row, "is_unconfirmed_match");
    if (out.is_own && !out.is_unconfirmed_match) {
        out.user.telegram_id = db::get_optional<std::int64_t>(row, "telegram_id");
        out.user.phone = db::get_optional<std::string>(row, "phone");
        out.telegram_username = db::get<std::string>(row, "telegram_username");
    }
    out.user.locale = db::get<std::string>(row, "locale");
    out.user.has_code = db::get<bool>(row, "has_code");
    out.user.boom_code_version = db::get<int>(row, "boom_code_version");
    out.user.created_at = db::get<base::time_point>(row, "created_at");
    out.has_linked_telegram = db::get<bool>(row, "has_linked_telegram");
    if (!out.is_unconfirmed_match)
        out.created_by = db::get_optional<std::string>(row, "visible_creator").value_or("");
    out.is_staff = db::get<bool>(row, "is_staff");
    out.has_signed_in = db::get<bool>(row, "has_signed_in");
    out.courses = db::get<std::vector<std::int64_t>>(row, "courses");
    return out;
}

} // namespace

student_scope scope_of(const staff_member& staff)
{
    student_scope out;
    out.everybody = staff.rights.sees_all;
    out.courses = {staff.rights.own_courses.begin(), staff.rights.own_courses.end()};
    out.creator = staff.name;
    return out;
}

std::vector<student_record> search_students(
    db::transaction& tx, const student_scope& scope, const student_filter& filter)
{
    if (!filter.search.empty())
        set_search_timeout(tx);
    std::vector<student_record> out;
    // Programs act on the first account that an email finds, so return only the address's holder, never an unclaimed
    // duplicate.
    const auto named = filter.email ? find_user_by_email(tx, *filter.email, scope) : std::nullopt;
    if (filter.email && !named)
        return out;
    for (const auto& row : tx.exec(select_matching, scope.everybody, scope.courses, scope.creator,
             filter.search, input::parse_stepik_id(filter.search, input::stepik_entity::user).value,
             named ? std::optional(named->id) : std::nullopt, filter.stepik_user_id, filter.before,
             filter.limit))
        out.push_back(read_student(row));
    return out;
}

std::optional<student_record> find_student_in_scope(
    db::transaction& tx, const student_scope& scope, const base::uuid& id)
{
    constexpr auto any = std::nullopt;
    const auto rows = tx.exec(
        select_matching, scope.everybody, scope.courses, scope.creator, std::string(), any, id, any, any, 1);
    return rows.empty() ? std::nullopt : std::optional(read_student(rows[0]));
}

student_record require_student(db::transaction& tx, const student_scope& scope, const base::uuid& id)
{
    auto found = find_student_in_scope(tx, scope, id);
    if (!found)
        throw request_error(error_kind::not_found, slug::user_not_found, "User not found.", "id");
    return std::move(*found);
}

bool has_multiple_authors(db::transaction& tx, const student_scope& scope, const base::uuid& id)
{
    return db::get<bool>(tx.exec(select_shared, id, scope.everybody, scope.courses)[0], "is_shared");
}

user require_student(
    db::transaction& tx, const student_scope& scope, const std::string& id_or_email, const std::string& field)
{
    auto found = require_user_by_id_or_email(tx, id_or_email, field, scope);
    if (!scope.everybody && !find_student_in_scope(tx, scope, found.id))
        throw request_error(error_kind::not_found, slug::user_not_found, "User not found.", field);
    return found;
}

std::vector<timeline_item> load_student_timeline(db::transaction& tx, const student_scope& scope,
    const student_record& student, const std::optional<timeline_cursor>& before, int limit,
    bool with_messages)
{
    std::optional<base::time_point> at;
    const auto cursor = before.value_or(timeline_cursor());
    if (before)
        at = cursor.at;
    std::vector<timeline_item> out;
    for (const auto& row :
        tx.exec(select_timeline, scope.everybody, scope.courses, student.user.id, student.user.stepik_user_id,
            limit, at, cursor.is_audit_row, cursor.id, scope.creator, student.is_own, with_messages))
    {
        auto i = db::read<timeline_item>(row);
        if (i.lessons != 1)
            i.lesson_id.reset();
        out.push_back(std::move(i));
    }
    return out;
}

} // namespace coursegate::web_gateway

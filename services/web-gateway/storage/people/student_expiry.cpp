#include "storage/people/student_expiry.hpp"

#include "domain/errors.hpp"
#include "storage/accounts/profile.hpp"
#include "storage/people/student_search_and_timeline.hpp"

#include "coursegate/db/transaction.hpp"
#include "coursegate/events/entitlement_changed.hpp"
#include "coursegate/outbox/outbox.hpp"
#include "coursegate/site/audit.hpp"
#include "coursegate/site/json_of.hpp"
#include "coursegate/texts/catalogue.hpp"

namespace coursegate::web_gateway {
namespace {

constexpr db::statement upsert_student_expiry{"accounts.upsert_student_expiry", R"(
    insert into accounts.student_expiries (user_id, course_id, access_until) values ($1, $2, $3)
    on conflict (user_id, course_id) do update set access_until = excluded.access_until)"};

constexpr db::statement delete_student_expiry{"accounts.delete_student_expiry",
    "delete from accounts.student_expiries where user_id = $1 and course_id = $2"};

// Only the audit log knows that staff have removed an end. An end without an audit row came from another account.
constexpr db::statement select_stored_expiries{"accounts.select_stored_expiries", R"(
    select u.id, e.access_until, coalesce((select a.after ->> 'imported' is null from accounts.audit_log a
        where a.target = 'user/' || u.id || '/course/' || $2::bigint and a.action in ('access_expiry.set', 'access_expiry.remove')
        order by a.id desc limit 1), e.access_until is not null) as is_decided_here
    from unnest($1::uuid[]) as u (id) left join accounts.student_expiries e on e.user_id = u.id and e.course_id = $2::bigint)"};

struct expiry_change
{
    std::optional<base::time_point> before, after;
    bool is_imported = false;
};

void store_student_expiry(db::transaction& tx, const actor& by, const base::uuid& user_id,
    std::int64_t course_id, const expiry_change& change)
{
    if (change.after)
        tx.exec(upsert_student_expiry, user_id, course_id, *change.after);
    else
        tx.exec(delete_student_expiry, user_id, course_id);
    nlohmann::json after{{"access_until", site::json_of(change.after)}};
    if (change.is_imported)
        after["imported"] = true;
    write_audit(tx, by, change.after ? "access_expiry.set" : "access_expiry.remove",
        audit_user_name(user_id) + "/course/" + std::to_string(course_id),
        {{"access_until", site::json_of(change.before)}}, after);
    events::entitlement_changed changed;
    changed.user_id = user_id;
    changed.course_id = course_id;
    outbox::add(tx, service_name, changed, site::cause_of(by));
}

void validate_student_expiry(base::time_point until)
{
    using namespace std::chrono;
    if (until < sys_days(2000y / January / 1) || until >= sys_days(2100y / January / 1))
        throw invalid("access_until",
            input::error_message{std::string(texts::msg("Check the year in the end date.")), {}});
}

} // namespace

courses::student_course require_student_course(
    db::transaction& tx, const staff_member& staff, const base::uuid& user_id, std::int64_t course_id)
{
    site::require_can_view(staff.rights, course_id, "course_id");
    require_student(tx, scope_of(staff), user_id);
    auto facts = courses::load_student_facts(tx, user_id, /*without_snapshot=*/false);
    for (auto& c : facts->courses)
        if (c.course.id == course_id)
            return std::move(c);
    throw site::not_found("The student is not enrolled in this course.", "course_id");
}

courses::student_course set_student_expiry(db::transaction& tx, const staff_member& staff, const actor& by,
    const base::uuid& user_id, std::int64_t course_id, const std::optional<base::time_point>& until)
{
    site::require_can_edit(staff.rights, course_id, "course_id");
    lock_user_row(tx, user_id); // against a second change, a merge and the account's deletion
    auto out = require_student_course(tx, staff, user_id, course_id);
    if (out.own_end == until)
        return out;
    if (until)
        validate_student_expiry(*until);
    store_student_expiry(tx, by, user_id, course_id, {out.own_end, until});
    out.own_end = until;
    return out;
}

std::map<base::uuid, stored_expiry> load_student_expiries(
    db::transaction& tx, const std::vector<base::uuid>& users, std::int64_t course_id)
{
    std::map<base::uuid, stored_expiry> out;
    for (const auto& r : tx.exec(select_stored_expiries, users, course_id))
        out[db::get<base::uuid>(r, "id")] = {
            db::get_optional<base::time_point>(r, "access_until"), db::get<bool>(r, "is_decided_here")};
    return out;
}

bool import_student_expiry(db::transaction& tx, const actor& by, const base::uuid& user_id,
    std::int64_t course_id, const std::optional<base::time_point>& until)
{
    lock_user_row(tx, user_id);
    const auto stored = load_student_expiries(tx, {user_id}, course_id).at(user_id);
    if (!plan_imported_access(stored, until, base::now()).is_changed)
        return false;
    store_student_expiry(
        tx, by, user_id, course_id, {.before = stored.until, .after = until, .is_imported = true});
    return true;
}

} // namespace coursegate::web_gateway

#include "storage/accounts/roles.hpp"
#include "storage/catalog/key_owners.hpp"

#include "domain/errors.hpp"
#include "storage/accounts/access_codes.hpp"
#include "storage/accounts/api_keys.hpp"
#include "storage/accounts/passwords.hpp"
#include "storage/accounts/sessions.hpp"
#include "storage/accounts/users.hpp"
#include "storage/audit_log.hpp"
#include "storage/student_scope.hpp"

#include "coursegate/db/transaction.hpp"
#include "coursegate/texts/catalogue.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::web_gateway {
namespace {

constexpr db::statement insert_role{"accounts.insert_role",
    "insert into accounts.user_roles (user_id, role, course_id) values ($1, $2, $3) on conflict do nothing"};

constexpr db::statement delete_role{"accounts.delete_role",
    "delete from accounts.user_roles where user_id = $1 and role = $2"
    " and coalesce(course_id, 0) = coalesce($3::bigint, 0)"};

constexpr db::statement select_roles{"accounts.select_roles",
    "select role, course_id from accounts.v_roles where user_id = $1 order by role, course_id"};

constexpr db::statement select_all_assignments{"accounts.select_all_assignments", R"(
    select coalesce(jsonb_agg(jsonb_build_object('email', email, 'role', r.role, 'course_id', course_id,
      'given_at', given_at, 'user_id', user_id) order by r.role, course_id, email), '[]')::text as roles
    from accounts.user_roles r join accounts.users u on u.id = user_id where r.role <> 'member')"};

constexpr db::statement select_admins{"accounts.select_admins",
    "select user_id from accounts.user_roles where role = 'admin' order by user_id for update"};

constexpr db::statement select_author_made{"accounts.select_author_made",
    "select 1 from accounts.users where id = $1 and accounts.acts_as_author(created_by)"};

constexpr db::statement clear_google{
    "accounts.clear_google", "update accounts.users set google_sub = null, google_email = '' where id = $1"};

// The author got the account's code, and may have signed in with it and linked the author's own accounts.
void revoke_sign_in_methods(
    db::transaction& tx, const base::keyring& keys, const actor& by, const base::uuid& user_id)
{
    user_changes unlink_all;
    unlink_all.stepik_user_id.emplace();
    unlink_all.telegram_id.emplace();
    unlink_all.phone.emplace();
    apply_user_changes(tx, by, user_id, unlink_all);
    tx.exec(clear_google, user_id);
    force_remove_password(tx, user_id);
    delete_user_api_keys(tx, user_id);
    rotate_access_code(tx, keys, by, user_id);
    revoke_access_code(tx, user_id); // nobody was shown the new code
    end_all_sessions(tx, by, user_id);
}

void require_user_exists(db::transaction& tx, const base::uuid& user_id)
{
    if (!find_user(tx, user_id))
        throw request_error(error_kind::not_found, slug::user_not_found, "User not found.", "id");
}

nlohmann::json role_audit_json(const role_assignment& assignment)
{
    nlohmann::json out{{"role", assignment.role}};
    if (assignment.course_id)
        out["course_id"] = *assignment.course_id;
    return out;
}

// Deletes the sign-in links and invitations of people for whom this staff member made any. They are valid for
// days, and sign in anybody who kept them.
constexpr db::statement end_links_made_by{"accounts.end_links_made_by", R"(
    with recipients as (select distinct substr(target, 6)::uuid as user_id from accounts.audit_log
        where actor = 'user/' || $1::text and action in ('sign_in_link.create', 'telegram_link.create')
          and at > now() - interval '7 days' and target ~ '^user/[0-9a-f-]{36}$'),
      invitations as (delete from accounts.telegram_links where user_id in (select user_id from recipients))
    delete from accounts.sign_in_links where user_id in (select user_id from recipients))"};

} // namespace

std::vector<role_assignment> assign_role(db::transaction& tx, const base::keyring& keys, const actor& by,
    const base::uuid& user_id, const role_assignment& role)
{
    require_user_exists(tx, user_id);
    const bool is_first = roles_of(tx, user_id).empty();
    if (tx.exec(insert_role, user_id, role.role, role.course_id).affected_rows() > 0) {
        write_audit(tx, by, "role.assign", audit_user_name(user_id), nullptr, role_audit_json(role));
        if (role.course_id)
            extend_stepik_ids_to_course(tx, by, user_id, *role.course_id);
        if (is_first && !tx.exec(select_author_made, user_id).empty())
            revoke_sign_in_methods(tx, keys, by, user_id);
    }
    return roles_of(tx, user_id);
}

std::vector<role_assignment> remove_role(
    db::transaction& tx, const actor& by, const base::uuid& user_id, const role_assignment& role)
{
    require_user_exists(tx, user_id);
    if (role.course_id && !release_authored_courses(tx, user_id, role.course_id).empty())
        notify_former_author(tx, by, user_id, *role.course_id,
            texts::msg(
                "The course keeps its Stepik and Boomstream keys until an author replaces them. If they are yours and you revoke them earlier, its videos stop unlocking."));
    if (tx.exec(delete_role, user_id, role.role, role.course_id).affected_rows() > 0) {
        tx.exec(end_links_made_by, user_id);
        write_audit(tx, by, "role.remove", audit_user_name(user_id), role_audit_json(role), nullptr);
    }
    return roles_of(tx, user_id);
}

bool is_only_admin(db::transaction& tx, const base::uuid& user_id)
{
    const auto rows = tx.exec(select_admins);
    return rows.size() == 1 && db::get<base::uuid>(rows[0], "user_id") == user_id;
}

nlohmann::json list_role_assignments(db::transaction& tx)
{
    return nlohmann::json::parse(db::get<std::string>(tx.exec(select_all_assignments)[0], "roles"));
}

std::vector<role_assignment> roles_of(db::transaction& tx, const base::uuid& user_id)
{
    std::vector<role_assignment> out;
    for (const auto& row : tx.exec(select_roles, user_id)) {
        role_assignment assignment;
        assignment.role = db::get<std::string>(row, "role");
        assignment.course_id = db::get_optional<std::int64_t>(row, "course_id");
        out.push_back(std::move(assignment));
    }
    return out;
}

} // namespace coursegate::web_gateway

#include "storage/accounts/teams.hpp"

#include "domain/errors.hpp"
#include "storage/accounts/api_key_scopes.hpp"
#include "storage/accounts/api_keys.hpp"
#include "storage/accounts/authenticated_user_row.hpp"
#include "storage/accounts/profile.hpp"
#include "storage/accounts/users.hpp"
#include "storage/audit_log.hpp"

#include "coursegate/db/rows.hpp"
#include "coursegate/site/display_name.hpp"
#include "coursegate/site/limit_reached.hpp"
#include "coursegate/site/validation.hpp"
#include "coursegate/texts/catalogue.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>

namespace coursegate::web_gateway {
namespace {

constexpr db::statement select_team_seller{"accounts.select_team_seller", R"(
    select user_id from accounts.user_roles where role = 'author' and course_id = $1
    order by user_id is distinct from $2::uuid, given_at, user_id limit 1)"};

constexpr db::statement select_team{"accounts.select_team", R"(
    select u.id, btrim(u.first_name || ' ' || u.last_name) as name, u.email, v.permissions, m.user_id is not null as has_joined,
      coalesce(m.permissions, '{}') || coalesce(s.permissions, '{}') as editable_permissions
    from accounts.v_team_members v join accounts.users u on u.id = v.user_id
    left join accounts.team_members m on m.course_id = v.course_id and m.user_id = v.user_id
    left join accounts.seller_permissions s on s.user_id = v.user_id and s.seller_id = $2::uuid
    where v.course_id = $1 order by 2, u.email, u.id)"};

constexpr db::statement select_any_team{
    "accounts.select_any_team", "select from accounts.team_members where user_id = $1 limit 1"};

constexpr db::statement select_is_course_staff{"accounts.select_is_course_staff", R"(
    select from accounts.team_members where course_id = $1 and user_id = $2
    union all select from accounts.user_roles where course_id = $1 and user_id = $2)"};

constexpr db::statement lock_course_of_team{
    "accounts.lock_course_of_team", "select from catalog.courses where course_id = $1 for no key update"};

constexpr db::statement upsert_team_member{"accounts.upsert_team_member", R"(
    insert into accounts.team_members (course_id, user_id, permissions) values ($1, $2, $3)
    on conflict (course_id, user_id) do update set permissions = excluded.permissions)"};

constexpr db::statement replace_seller_rights{"accounts.replace_seller_rights", R"(
    with none as (delete from accounts.seller_permissions where seller_id = $1 and user_id = $2 and $3::text[] = '{}')
    insert into accounts.seller_permissions (seller_id, user_id, permissions) select $1, $2, $3 where $3::text[] <> '{}'
    on conflict (user_id, seller_id) do update set permissions = excluded.permissions)"};

// An author may have written the author's own address into the account. An email there must not lead into a team.
constexpr db::statement disable_unverified_email{"accounts.disable_unverified_email", R"(
    update accounts.users set email_sign_in_disabled_at = now()
    where id = $1 and email_verified_at is null and email_sign_in_disabled_at is null and accounts.acts_as_author(created_by)
      and not exists (select from accounts.user_roles where user_id = $1))"};

constexpr db::statement delete_team_member{"accounts.delete_team_member",
    "delete from accounts.team_members where course_id = $1 and user_id = $2 returning permissions"};

constexpr db::statement delete_idle_seller_rights{"accounts.delete_idle_seller_rights", R"(
    delete from accounts.seller_permissions s where s.user_id = $1 and not exists (
      select from accounts.team_members m join accounts.user_roles a using (course_id)
      where m.user_id = $1 and a.user_id = s.seller_id and a.role = 'author'))"};

constexpr db::statement select_former_member{
    "accounts.select_former_member", "select * from accounts.known_people where user_id = $1"};

constexpr db::statement delete_teams_of{"accounts.delete_teams_of", R"(
    with invitations as (delete from accounts.team_invitations where invited_by = $1 or accepted_by = $1),
      sales as (delete from accounts.seller_permissions where seller_id = $1 or user_id = $1)
    delete from accounts.team_members where user_id = $1)"};

// The log shows the row to the authors of this course, and to no other author of the person's.
std::string member_audit_target(std::int64_t course_id, const base::uuid& user_id)
{
    return audit_user_name(user_id) + "/course/" + std::to_string(course_id);
}

nlohmann::json permissions_audit_json(const std::set<right>& rights)
{
    return {{"permissions", permission_names(rights)}};
}

void revoke_overprivileged_keys(db::transaction& tx, const actor& by, const base::uuid& user_id)
{
    const auto person = read_authenticated_user(tx.exec(select_former_member, user_id)[0]);
    const auto allowed = allowed_api_scopes(person.permissions(right::owner).is_staff(), person.teams);
    const auto is_allowed = [&](const std::string& scope) {
        return std::ranges::count(allowed, scope, &slices::api_scope::name) > 0;
    };
    for (const auto& key : list_api_keys(tx, user_id))
        if (!std::ranges::all_of(key.scopes, is_allowed))
            revoke_api_key(tx, by, user_id, key.key_id);
}

} // namespace

std::set<right> permissions_from_names(const std::vector<std::string>& names)
{
    std::set<right> out;
    for (const auto& name : names)
        if (const auto permission = slices::parse_right(name))
            out.insert(*permission);
    return out;
}

std::optional<base::uuid> find_team_seller(
    db::transaction& tx, std::int64_t course_id, const std::optional<base::uuid>& manager)
{
    const auto rows = tx.exec(select_team_seller, course_id, manager);
    return rows.empty() ? std::nullopt : std::optional(db::get<base::uuid>(rows[0], "user_id"));
}

std::vector<team_member> list_team_members(
    db::transaction& tx, std::int64_t course_id, const std::optional<base::uuid>& seller)
{
    std::vector<team_member> out;
    for (const auto& row : tx.exec(select_team, course_id, seller)) {
        const auto email = db::get<std::string>(row, "email");
        out.push_back({db::get<base::uuid>(row, "id"),
            name_or_email(db::get<std::string>(row, "name"), email), display_email(email),
            permissions_from_names(db::get<std::vector<std::string>>(row, "permissions")),
            permissions_from_names(db::get<std::vector<std::string>>(row, "editable_permissions")),
            db::get<bool>(row, "has_joined")});
    }
    return out;
}

bool is_in_any_team(db::transaction& tx, const base::uuid& user_id)
{
    return !tx.exec(select_any_team, user_id).empty();
}

bool is_course_staff(db::transaction& tx, std::int64_t course_id, const base::uuid& user_id)
{
    return !tx.exec(select_is_course_staff, course_id, user_id).empty();
}

void lock_team(db::transaction& tx, std::int64_t course_id)
{
    if (tx.exec(lock_course_of_team, course_id).empty())
        throw request_error(error_kind::not_found, slug::course_not_found, "Course not found.", "course_id");
}

void set_member_permissions(db::transaction& tx, const actor& by, const std::optional<base::uuid>& manager,
    std::int64_t course_id, const base::uuid& user_id, const std::set<right>& rights,
    non_member_policy policy)
{
    lock_team(tx, course_id);
    const auto seller = find_team_seller(tx, course_id, manager);
    auto team = list_team_members(tx, course_id, seller);
    std::erase_if(team, [](const team_member& m) { return !m.has_joined; });
    const auto before = std::ranges::find(team, user_id, &team_member::user_id);
    const bool is_new = before == team.end();
    if (is_new && (policy == non_member_policy::reject || !find_user(tx, user_id)))
        throw request_error(error_kind::not_found, slug::user_not_found, "User not found.", "id");
    if (is_new && std::ssize(team) >= max_team_members)
        throw limit_reached(
            "id", {std::string(texts::msg("A team can have up to {max} members. Remove a member first.")),
                      {{"max", std::to_string(max_team_members)}}});
    if (!is_new && before->editable_permissions == rights)
        return;
    std::set<right> of_course, of_seller;
    for (const auto permission : rights)
        (is_seller_permission(permission) ? of_seller : of_course).insert(permission);
    if (!seller && !of_seller.empty())
        throw invalid("permissions", "Sales permissions require the course to have an author.");
    if (is_new) {
        lock_user_row(tx, user_id); // an erasure is seen here, or removes the member afterwards
        tx.exec(disable_unverified_email, user_id);
    }
    tx.exec(upsert_team_member, course_id, user_id, permission_names(of_course));
    // Joining a second course without the permission does not take `sales` away.
    if (seller && !(is_new && of_seller.empty()))
        tx.exec(replace_seller_rights, *seller, user_id, permission_names(of_seller));
    write_audit(tx, by, is_new ? "team.join" : "team.change", member_audit_target(course_id, user_id),
        is_new ? nlohmann::json() : permissions_audit_json(before->editable_permissions),
        permissions_audit_json(rights));
}

bool remove_team_member(
    db::transaction& tx, const actor& by, std::int64_t course_id, const base::uuid& user_id)
{
    lock_team(tx, course_id);
    const auto gone = tx.exec(delete_team_member, course_id, user_id);
    if (gone.empty())
        return false;
    tx.exec(delete_idle_seller_rights, user_id);
    write_audit(tx, by, "team.remove", member_audit_target(course_id, user_id),
        permissions_audit_json(
            permissions_from_names(db::get<std::vector<std::string>>(gone[0], "permissions"))),
        nullptr);
    revoke_overprivileged_keys(tx, by, user_id);
    return true;
}

void delete_user_team_data(db::transaction& tx, const base::uuid& user_id)
{
    tx.exec(delete_teams_of, user_id);
}

} // namespace coursegate::web_gateway

#include "storage/people/incomplete_accounts.hpp"

#include "storage/accounts/roles.hpp"
#include "storage/audit_log.hpp"
#include "storage/student_scope.hpp"

#include "coursegate/db/transaction.hpp"
#include "coursegate/site/role.hpp"

#include <set>

namespace coursegate::web_gateway {
namespace {

// Of several accounts with one address the importer's own comes first.
constexpr db::statement select_accounts{"accounts.select_accounts", R"(
    select distinct on (lower(u.email)) u.id, lower(u.email) as email, u.first_name, u.last_name,
      coalesce(u.stepik_user_id, u.pending_stepik_user_id) as stepik_user_id, u.phone,
      case when u.created_by = $3 and accounts.creator_has_access(u) then u.created_by else '' end as created_by,
      exists (select 1 from accounts.user_roles r where r.user_id = u.id) as is_staff, accounts.has_signed_in(u.id) as has_signed_in
    from accounts.users u where lower(u.email) in (select lower(e) from unnest($4::text[]) as e)
      and ($1 or 'user/' || u.id = $3 or ($5 and u.created_by = $3)
        or exists (select from accounts.students_in_scope(false, $2, $3) s where s.id = u.id))
    order by lower(u.email), not $1 and u.created_by is distinct from $3, u.has_duplicate_email, u.id)"};

} // namespace

std::map<std::string, incomplete_account> find_accounts_by_emails(db::transaction& tx, const staff_member& by,
    const std::vector<std::string>& emails, bool with_all_created)
{
    std::map<std::string, incomplete_account> out;
    const auto scope = scope_of(by);
    for (const auto& row :
        tx.exec(select_accounts, scope.everybody, scope.courses, scope.creator, emails, with_all_created))
    {
        incomplete_account account;
        account.user.id = db::get<base::uuid>(row, "id");
        account.user.email = db::get<std::string>(row, "email");
        account.user.first_name = db::get<std::string>(row, "first_name");
        account.user.last_name = db::get<std::string>(row, "last_name");
        account.user.stepik_user_id = db::get_optional<std::int64_t>(row, "stepik_user_id");
        account.user.phone = db::get_optional<std::string>(row, "phone");
        const bool is_staff = db::get<bool>(row, "is_staff");
        const auto created_by = db::get<std::string>(row, "created_by");
        account.can_edit_names = by.may_change_account(is_staff, created_by);
        account.can_edit_sign_in =
            by.may_edit_sign_in_methods(is_staff, created_by, db::get<bool>(row, "has_signed_in"));
        auto email = account.user.email;
        out.emplace(std::move(email), std::move(account));
    }
    return out;
}

user_changes missing_field_updates(const incomplete_account& account, const new_user& params)
{
    user_changes out;
    if (account.can_edit_names && account.user.first_name.empty() && !params.first_name.empty())
        out.first_name = params.first_name;
    if (account.can_edit_names && account.user.last_name.empty() && !params.last_name.empty())
        out.last_name = params.last_name;
    if (account.can_edit_sign_in && !account.user.stepik_user_id && params.stepik_user_id)
        out.stepik_user_id.emplace(params.stepik_user_id);
    if (account.can_edit_sign_in && !account.user.phone && params.phone)
        out.phone.emplace(params.phone);
    return out;
}

std::vector<std::string> changed_field_names(const user_changes& changes)
{
    std::vector<std::string> out;
    if (changes.first_name)
        out.emplace_back("first_name");
    if (changes.last_name)
        out.emplace_back("last_name");
    if (changes.stepik_user_id)
        out.emplace_back("stepik_user_id");
    if (changes.phone)
        out.emplace_back("phone");
    return out;
}

staff_member load_importer(db::transaction& tx, const base::uuid& user_id)
{
    std::set<std::string> roles;
    std::set<std::int64_t> courses;
    for (const auto& assignment : roles_of(tx, user_id)) {
        roles.insert(assignment.role);
        if (assignment.course_id)
            courses.insert(*assignment.course_id);
    }
    return {rights_of(roles, courses), audit_user_name(user_id), user_id, /*is_key=*/true};
}

} // namespace coursegate::web_gateway

#include "coursegate/site/contact_links.hpp"

#include "coursegate/db/transaction.hpp"
#include "coursegate/site/display_name.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::site {
namespace {

constexpr db::statement select_contacts_among{
    "site.select_contacts_among", "select * from accounts.contacts_among($1, $2, $3, $4)"};

} // namespace

contact_links::contact_links(
    db::transaction& tx, const visitor& viewer, const std::vector<base::uuid>& people, right listed_by)
{
    auto rights = rights_of(viewer, right::students);
    rights.own_courses.merge(rights_of(viewer, listed_by).own_courses);
    if (people.empty() || !rights.is_staff())
        return;
    const std::vector<std::int64_t> courses(rights.own_courses.begin(), rights.own_courses.end());
    for (const auto& r : tx.exec(select_contacts_among, people, rights.sees_all, courses, viewer.name()))
        contacts_.emplace(db::get<base::uuid>(r, "user_id"),
            contact{db::get<std::string>(r, "name"), db::get<std::string>(r, "email")});
}

std::string contact_links::path(const std::optional<base::uuid>& user_id) const
{
    return user_id && contacts_.contains(*user_id) ? "/admin/students/" + base::to_string(*user_id)
                                                   : std::string();
}

std::string contact_links::name(const base::uuid& user_id) const
{
    const auto found = contacts_.find(user_id);
    return found == contacts_.end() ? std::string() : found->second.name;
}

void contact_links::add_to(
    nlohmann::json& row, const std::optional<base::uuid>& user_id, const std::string& name) const
{
    const auto link = path(user_id);
    row["contact_path"] = link;
    row["contact_name"] = name.empty() && !link.empty()
                              ? name_or_email(contacts_.at(*user_id).name, contacts_.at(*user_id).email)
                              : name;
}

void contact_links::add_with_email(
    nlohmann::json& row, const base::uuid& user_id, const std::string& email) const
{
    const auto visible = name(user_id);
    add_to(row, user_id, name_or_email(visible, email));
    row["email"] = visible.empty() ? std::string() : display_email(email);
}

} // namespace coursegate::site

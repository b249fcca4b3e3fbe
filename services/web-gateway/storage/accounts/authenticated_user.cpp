#include "storage/accounts/authenticated_user_row.hpp"

#include "coursegate/db/rows.hpp"

#include <vector>

namespace coursegate::web_gateway {

BOOST_DESCRIBE_STRUCT(
    authenticated_user, (), (user_id, email, first_name, last_name, locale, time_zone, has_factor))

namespace {

constexpr db::statement select_person{"accounts.select_person", R"(
    select u.*, exists (select from accounts.v_locked_staff l where l.user_id = u.user_id) as is_locked,
      exists (select from accounts.v_students s where s.user_id = u.user_id and s.telegram_id is not null) as has_telegram
    from accounts.known_people u where u.user_id = $1 and u.deleted_at is null)"};

} // namespace

authenticated_user read_authenticated_user(const pqxx::row& row)
{
    auto out = db::read<authenticated_user>(row);
    for (auto& name : db::get<std::vector<std::string>>(row, "roles"))
        out.roles.insert(std::move(name));
    for (const auto id : db::get<std::vector<std::int64_t>>(row, "courses"))
        out.authors_of.insert(id);
    out.teams = site::parse_team_rights(db::get<std::vector<std::string>>(row, "teams"));
    return out;
}

std::optional<authenticated_user> find_authenticated_user(db::transaction& tx, const base::uuid& user_id)
{
    const auto rows = tx.exec(select_person, user_id);
    if (rows.empty())
        return std::nullopt;
    auto out = read_authenticated_user(rows[0]);
    out.has_telegram = db::get<bool>(rows[0], "has_telegram");
    if (db::get<bool>(rows[0], "is_locked"))
        out.clear_permissions();
    return out;
}

} // namespace coursegate::web_gateway

#include "storage/accounts/known_person_columns.hpp"

#include "coursegate/db/rows.hpp"

#include <vector>

namespace coursegate::web_gateway {

BOOST_DESCRIBE_STRUCT(
    known_person, (), (user_id, email, first_name, last_name, locale, time_zone, has_factor))

namespace {

constexpr db::statement select_person{"accounts.find_person", R"(
    select u.*, exists (select from accounts.v_locked_staff l where l.user_id = u.user_id) as is_locked,
      exists (select from accounts.v_students s where s.user_id = u.user_id and s.telegram_id is not null) as has_telegram
    from accounts.known_people u where u.user_id = $1 and u.deleted_at is null)"};

} // namespace

known_person read_person(const pqxx::row& r)
{
    auto out = db::read<known_person>(r);
    for (auto& name : db::get<std::vector<std::string>>(r, "roles"))
        out.roles.insert(std::move(name));
    for (const auto id : db::get<std::vector<std::int64_t>>(r, "courses"))
        out.authors_of.insert(id);
    out.teams = site::teams_named(db::get<std::vector<std::string>>(r, "teams"));
    return out;
}

std::optional<known_person> find_person(db::transaction& tx, const base::uuid& user_id)
{
    const auto rows = tx.exec(select_person, user_id);
    if (rows.empty())
        return std::nullopt;
    auto out = read_person(rows[0]);
    out.has_telegram = db::get<bool>(rows[0], "has_telegram");
    if (db::get<bool>(rows[0], "is_locked"))
        out.drop_rights();
    return out;
}

} // namespace coursegate::web_gateway

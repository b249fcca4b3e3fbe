#include "storage/accounts/calendar_links.hpp"

#include "storage/accounts/authenticated_user_row.hpp"

#include "coursegate/base/encoding.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::web_gateway {
namespace {

constexpr db::statement upsert_calendar_link{"accounts.upsert_calendar_link", R"(
    insert into accounts.calendar_links (user_id, token_hash) values ($1, $2)
    on conflict (user_id) do update set token_hash = excluded.token_hash, created_at = now())"};

constexpr db::statement delete_calendar_link{
    "accounts.delete_calendar_link", "delete from accounts.calendar_links where user_id = $1"};

constexpr db::statement select_calendar_link{
    "accounts.select_calendar_link", "select created_at from accounts.calendar_links where user_id = $1"};

constexpr db::statement select_calendar_owner{"accounts.select_calendar_owner",
    "select u.* from accounts.calendar_links l join accounts.known_people u using (user_id) where l.token_hash = $1"};

} // namespace

void save_calendar_link(
    db::transaction& tx, const actor& by, const base::uuid& user_id, const std::string& token)
{
    tx.exec(upsert_calendar_link, user_id, db::bytea_param(base::sha256(token)));
    write_audit(tx, by, "calendar_link.create", audit_user_name(user_id), nullptr, nullptr);
}

bool remove_calendar_link(db::transaction& tx, const base::uuid& user_id)
{
    return tx.exec(delete_calendar_link, user_id).affected_rows() > 0;
}

std::optional<base::time_point> calendar_link_created_at(db::transaction& tx, const base::uuid& user_id)
{
    const auto rows = tx.exec(select_calendar_link, user_id);
    return rows.empty() ? std::nullopt : std::optional(db::get<base::time_point>(rows[0], "created_at"));
}

std::optional<authenticated_user> find_calendar_link_owner(db::transaction& tx, const std::string& token)
{
    const auto rows = tx.exec(select_calendar_owner, db::bytea_param(base::sha256(token)));
    return rows.empty() ? std::nullopt : std::optional(read_authenticated_user(rows[0]));
}

} // namespace coursegate::web_gateway

#include "storage/accounts/emails.hpp"

#include "coursegate/db/transaction.hpp"

namespace coursegate::web_gateway {
namespace {

constexpr db::statement insert_link{"accounts.remember_email_link",
    "insert into accounts.email_links (token_hash, user_id, email, expires_at)"
    " values ($1, $2, $3, now() + make_interval(mins => $4))"};

constexpr db::statement select_link{"accounts.email_of_link",
    "select email from accounts.email_links where token_hash = $1 and user_id = $2 and expires_at > now()"};

constexpr db::statement take_link{"accounts.take_email_link",
    "delete from accounts.email_links where token_hash = $1 and user_id = $2 and expires_at > now()"
    " returning email"};

constexpr db::statement delete_links{
    "accounts.delete_email_links", "delete from accounts.email_links where user_id = $1"};

constexpr db::statement purge_links{"accounts.purge_email_links",
    "delete from accounts.email_links where token_hash in"
    " (select token_hash from accounts.email_links where expires_at < now() limit $1)"};

std::optional<std::string> email_in(const pqxx::result& rows)
{
    return rows.empty() ? std::nullopt : std::optional(db::get<std::string>(rows[0], "email"));
}

} // namespace

void remember_email_link(
    db::transaction& tx, const base::uuid& user_id, const std::string& email, const std::string& token_hash)
{
    tx.exec(insert_link, db::bytes(token_hash), user_id, email, email_link_lasts.count());
}

std::optional<std::string> email_of_link(
    db::transaction& tx, const base::uuid& user_id, const std::string& token_hash)
{
    return email_in(tx.exec(select_link, db::bytes(token_hash), user_id));
}

std::optional<std::string> take_email_link(
    db::transaction& tx, const base::uuid& user_id, const std::string& token_hash)
{
    auto email = email_in(tx.exec(take_link, db::bytes(token_hash), user_id));
    if (email)
        tx.exec(delete_links, user_id);
    return email;
}

int purge_email_links(db::transaction& tx, int most)
{
    return static_cast<int>(tx.exec(purge_links, most).affected_rows());
}

} // namespace coursegate::web_gateway

#include "storage/sign_in/email_sign_ins.hpp"

#include "storage/sign_in/one_time_sign_in_tokens.hpp"

#include "coursegate/db/rows.hpp"

namespace coursegate::web_gateway {

BOOST_DESCRIBE_STRUCT(email_sign_in, (), (sign_in_id, email, next))

namespace {

constexpr db::statement insert_email_sign_in{"accounts.insert_email_sign_in", R"(
    insert into accounts.email_sign_ins (sign_in_id, email, next, link_hash, code_hmac, browser_hash, code_expires_at, expires_at)
    values ($1, $2, $3, $4, $5, $6, now() + make_interval(mins => $7), now() + make_interval(mins => $8)))"};

constexpr db::statement select_of_browser{"accounts.select_of_browser", R"(
    select sign_in_id, email, next from accounts.email_sign_ins
    where sign_in_id = $1 and browser_hash = $2 and used_at is null and expires_at > now())"};

constexpr db::statement select_of_link{"accounts.select_of_link", R"(
    select sign_in_id, email, next from accounts.email_sign_ins
    where link_hash = $1 and used_at is null and expires_at > now() for update)"};

constexpr db::statement select_next_of_link{
    "accounts.select_next_of_link", "select next from accounts.email_sign_ins where link_hash = $1"};

// The row locks make concurrent guesses count one after the other.
constexpr db::statement select_open_codes{"accounts.select_open_codes", R"(
    select sign_in_id, email, next, code_hmac = $3 as is_correct, failed_attempts from accounts.email_sign_ins
    where lower(email) = lower($1) and browser_hash = $2 and used_at is null and code_expires_at > now() and failed_attempts < $4
    order by sign_in_id for update)"};

constexpr db::statement count_wrong_code{"accounts.count_wrong_code",
    "update accounts.email_sign_ins set failed_attempts = failed_attempts + 1 where sign_in_id = $1"};

constexpr db::statement mark_email_used{
    "accounts.mark_email_used", "update accounts.email_sign_ins set used_at = now() where sign_in_id = $1"};

constexpr db::statement purge_expired_emails{"accounts.purge_expired_emails",
    "delete from accounts.email_sign_ins where sign_in_id in"
    " (select sign_in_id from accounts.email_sign_ins where expires_at < now() limit $1)"};

} // namespace

void save_email_sign_in(db::transaction& tx, const email_sign_in& attempt, const email_secrets& secrets)
{
    tx.exec(insert_email_sign_in, attempt.sign_in_id, attempt.email, attempt.next,
        db::bytea_param(secrets.link_hash), db::bytea_param(secrets.code_hmac),
        db::bytea_param(secrets.browser_hash), static_cast<int>(email_code_ttl.count()),
        static_cast<int>(mailed_link_ttl.count()));
}

std::optional<email_sign_in> find_email_sign_in_by_browser(
    db::transaction& tx, const base::uuid& sign_in_id, const std::string& browser_hash)
{
    return db::read_first<email_sign_in>(
        tx.exec(select_of_browser, sign_in_id, db::bytea_param(browser_hash)));
}

std::optional<email_sign_in> find_email_sign_in_by_link(db::transaction& tx, const std::string& link_hash)
{
    return db::read_first<email_sign_in>(tx.exec(select_of_link, db::bytea_param(link_hash)));
}

std::string email_link_return_path(db::transaction& tx, const std::string& link_hash)
{
    return db::get_first<std::string>(tx.exec(select_next_of_link, db::bytea_param(link_hash)), "next")
        .value_or("");
}

email_code_result verify_email_code(
    db::transaction& tx, const std::string& email, const email_secrets& entered)
{
    email_code_result out;
    const auto open = tx.exec(select_open_codes, email, db::bytea_param(entered.browser_hash),
        db::bytea_param(entered.code_hmac), max_email_code_attempts);
    for (const auto& r : open)
        if (db::get<bool>(r, "is_correct")) {
            out.matching = db::read<email_sign_in>(r);
            return out;
        }
    for (const auto& row : open) {
        tx.exec(count_wrong_code, db::get<base::uuid>(row, "sign_in_id"));
        out.may_try_again =
            out.may_try_again || db::get<int>(row, "failed_attempts") + 1 < max_email_code_attempts;
    }
    return out;
}

void consume_email_sign_in(db::transaction& tx, const base::uuid& sign_in_id)
{
    tx.exec(mark_email_used, sign_in_id);
}

int purge_email_sign_ins(db::transaction& tx, int limit)
{
    return static_cast<int>(tx.exec(purge_expired_emails, limit).affected_rows());
}

} // namespace coursegate::web_gateway

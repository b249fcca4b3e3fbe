#include "storage/sign_in/sign_in_failures.hpp"

#include "coursegate/db/transaction.hpp"

#include <cstring>

namespace coursegate::web_gateway {
namespace {

constexpr int account_locks = 0x63676163; // "cgac"

constexpr db::statement lock_account{
    "accounts.lock_account", "select pg_advisory_xact_lock($1::int, $2::int)"};

// Reads only the newest failures, up to the highest limit. The next attempt is allowed when the oldest of the newest $4
// expires. The outer join returns one row even for an unknown email.
constexpr db::statement select_sign_in_state{"accounts.select_sign_in_state", R"(
    with of_account as (select at, address_hmac from accounts.sign_in_failures where account_hmac = $1
        and at > statement_timestamp() - make_interval(hours => $3) order by at desc limit $6)
    select statement_timestamp() as now,
      (select count(*) from of_account) as of_account, (select count(*) from of_account where address_hmac = $7) as of_source,
      (select min(at) from (select at from of_account order by at desc limit $4) newest) as account_oldest,
      u.id, case when coalesce(u.initial_code_expires_at > now(), true) then u.initial_code_hmac end as first_code,
      u.google_sub is not null as by_google, u.stepik_verified_at is not null as by_stepik,
      u.telegram_id is not null and u.telegram_verified_at is not null as by_telegram
    from (select) one left join accounts.users u on lower(u.email) = lower($2) and ($5::uuid is null or u.id = $5)
    order by u.has_duplicate_email, u.id limit 1)"};

constexpr db::statement insert_failure{"accounts.insert_failure",
    "insert into accounts.sign_in_failures (account_hmac, address_hmac, at) values ($1, $2, statement_timestamp())"};

constexpr db::statement purge_failures{"accounts.purge_failures", R"(
    delete from accounts.sign_in_failures
    where failure_id in (select failure_id from accounts.sign_in_failures
      where at < now() - make_interval(hours => $2) limit $1))"};

// Two accounts that share their first 32 bits wait for each other needlessly, which costs a millisecond.
int advisory_lock_key(const std::string& hmac)
{
    std::int32_t out = 0;
    std::memcpy(&out, hmac.data(), sizeof out);
    return out;
}

} // namespace

sign_in_state load_sign_in_state(db::transaction& tx, const attempt_keys& keys, const std::string& email,
    const std::optional<base::uuid>& user_id)
{
    // Take the lock in its own statement, so that the read below sees what earlier lock holders committed.
    tx.exec(lock_account, account_locks, advisory_lock_key(keys.account));
    const auto row =
        tx.exec(select_sign_in_state, db::bytea_param(keys.account), email, failure_window.count(),
            max_failures_per_account, user_id, max_emails_per_account, db::bytea_param(keys.source))[0];
    sign_in_state out;
    out.now = db::get<base::time_point>(row, "now");
    out.failures.of_account = db::get<int>(row, "of_account");
    out.failures.account_blocked_by = db::get_optional<base::time_point>(row, "account_oldest");
    if (!keys.source.empty())
        out.failures.of_source = db::get<int>(row, "of_source");
    out.user_id = db::get_optional<base::uuid>(row, "id");
    if (!row["first_code"].is_null())
        out.access_code = db::get_bytes(row, "first_code");
    const auto add_if_linked = [&](identity_provider provider, const char* column) {
        if (db::get_optional<bool>(row, column).value_or(false))
            out.linked.insert(provider);
    };
    add_if_linked(identity_provider::google, "by_google");
    add_if_linked(identity_provider::stepik, "by_stepik");
    add_if_linked(identity_provider::telegram, "by_telegram");
    return out;
}

void record_sign_in_failure(db::transaction& tx, const attempt_keys& keys)
{
    tx.exec(insert_failure, db::bytea_param(keys.account), db::bytea_param(keys.source));
}

int purge_sign_in_failures(db::transaction& tx, int limit)
{
    return static_cast<int>(tx.exec(purge_failures, limit, failure_window.count()).affected_rows());
}

} // namespace coursegate::web_gateway

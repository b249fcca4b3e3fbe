#include "storage/accounts/second_factors.hpp"

#include "domain/sign_in/step_up_policy.hpp"
#include "storage/audit_log.hpp"

#include "coursegate/db/transaction.hpp"

#include <nlohmann/json.hpp>

#include <stdexcept>

namespace coursegate::web_gateway {
namespace {

constexpr db::statement select_factor{"accounts.select_factor", R"(
    select secret_ciphertext, confirmed_at, bot_unlocked_until, (select count(*) from accounts.recovery_codes c
      where c.user_id = f.user_id and c.used_at is null) as recovery_codes
    from accounts.second_factors f where f.user_id = $1 for update)"};

constexpr db::statement offer_factor{"accounts.offer_factor", R"(
    insert into accounts.second_factors as f (user_id, secret_ciphertext) values ($1, $2)
    on conflict (user_id) do update set secret_ciphertext = excluded.secret_ciphertext, made_at = now()
      where f.confirmed_at is null and f.made_at < now() - interval '1 hour')"};

constexpr db::statement confirm_factor{"accounts.confirm_factor",
    "update accounts.second_factors set confirmed_at = now(), last_totp_step = $2 where user_id = $1"};

constexpr db::statement delete_codes{
    "accounts.delete_codes", "delete from accounts.recovery_codes where user_id = $1"};

constexpr db::statement insert_codes{"accounts.insert_codes",
    "insert into accounts.recovery_codes (user_id, code_hmac) select $1, unnest($2::bytea[])"};

constexpr db::statement update_step{"accounts.update_step",
    "update accounts.second_factors set last_totp_step = $2 where user_id = $1 and last_totp_step < $2"};

constexpr db::statement use_code{"accounts.use_code",
    "update accounts.recovery_codes set used_at = now() where user_id = $1 and code_hmac = $2 and used_at is null"};

constexpr db::statement delete_factor{"accounts.delete_factor",
    "delete from accounts.second_factors where user_id = $1 returning confirmed_at is not null as was_on"};

constexpr db::statement update_factor_passed{"accounts.update_factor_passed",
    "update accounts.sessions set second_factor_verified_at = now() where session_id = $1"};

constexpr db::statement select_factor_just_passed{"accounts.select_factor_just_passed",
    "select 1 from accounts.sessions where session_id = $1 and second_factor_verified_at > now() - interval '1 minute'"};

// The time is stored with the second factor, so that removing the factor also locks the commands. Only for people
// without a factor is it stored with their roles.
constexpr db::statement unlock_bot{"accounts.unlock_bot", R"(
    with by_factor as (update accounts.second_factors set bot_unlocked_until = now() + make_interval(hours => $2)
        where user_id = $1 and confirmed_at is not null returning user_id)
    update accounts.user_roles set bot_unlocked_until = now() + make_interval(hours => $2)
    where user_id = $1 and not exists (select from by_factor))"};

base::encryption_context encryption_context(const std::string& row)
{
    return {"accounts.second_factors", "secret_ciphertext", row};
}

} // namespace

std::optional<second_factor> load_second_factor(
    db::transaction& tx, const base::keyring& keys, const base::uuid& user_id)
{
    const auto rows = tx.exec(select_factor, user_id);
    if (rows.empty())
        return std::nullopt;
    const auto row = base::to_string(user_id);
    const auto ciphertext = db::get_bytes(rows[0], "secret_ciphertext");
    auto secret = keys.decrypt(encryption_context(row), ciphertext);
    if (!secret.has_value() && !ciphertext.empty()) // coursegate-ctl discard-secrets leaves it empty
        throw std::runtime_error(
            "the two-factor secret of " + row + " could not be decrypted with SECRET_KEY");
    second_factor out;
    if (secret.has_value())
        out.secret = std::move(*secret);
    out.since = db::get_optional<base::time_point>(rows[0], "confirmed_at");
    out.bot_unlocked_until = db::get_optional<base::time_point>(rows[0], "bot_unlocked_until");
    out.recovery_codes = db::get<int>(rows[0], "recovery_codes");
    return out;
}

base::secret pending_totp_secret(
    db::transaction& tx, const base::keyring& keys, const base::uuid& user_id, const base::secret& fallback)
{
    const auto row = base::to_string(user_id);
    tx.exec(offer_factor, user_id, db::bytea_param(keys.encrypt(encryption_context(row), fallback)));
    return load_second_factor(tx, keys, user_id)->secret;
}

void enable_second_factor(db::transaction& tx, const actor& by, const base::uuid& user_id, std::int64_t step)
{
    tx.exec(confirm_factor, user_id, step);
    write_audit(tx, by, "second_factor.enable", audit_user_name(user_id), nullptr, nullptr);
}

void set_recovery_codes(
    db::transaction& tx, const actor& by, const base::uuid& user_id, const std::vector<std::string>& hmacs)
{
    tx.exec(delete_codes, user_id);
    tx.exec(insert_codes, user_id, db::bytea_array_param(hmacs));
    write_audit(tx, by, "second_factor.codes", audit_user_name(user_id), nullptr, nullptr);
}

bool consume_totp_step(db::transaction& tx, const base::uuid& user_id, std::int64_t step)
{
    return tx.exec(update_step, user_id, step).affected_rows() > 0;
}

bool consume_recovery_code(
    db::transaction& tx, const actor& by, const base::uuid& user_id, const std::string& hmac)
{
    if (tx.exec(use_code, user_id, db::bytea_param(hmac)).affected_rows() == 0)
        return false;
    write_audit(tx, by, "second_factor.recover", audit_user_name(user_id), nullptr, nullptr);
    return true;
}

bool remove_second_factor(
    db::transaction& tx, const actor& by, const base::uuid& user_id, std::string_view action)
{
    const auto gone = tx.exec(delete_factor, user_id);
    tx.exec(delete_codes, user_id);
    const bool was_on = !gone.empty() && db::get<bool>(gone[0], "was_on");
    if (was_on)
        write_audit(tx, by, action, audit_user_name(user_id), nullptr, nullptr);
    return was_on;
}

void record_second_factor_passed(db::transaction& tx, const base::uuid& session_id)
{
    tx.exec(update_factor_passed, session_id);
}

bool just_passed_second_factor(db::transaction& tx, const base::uuid& session_id)
{
    return !tx.exec(select_factor_just_passed, session_id).empty();
}

void unlock_bot_staff_commands(db::transaction& tx, const actor& by, const base::uuid& user_id)
{
    tx.exec(unlock_bot, user_id, second_factor_ttl.count());
    write_audit(tx, by, "second_factor.bot", audit_user_name(user_id), nullptr, nullptr);
}

} // namespace coursegate::web_gateway

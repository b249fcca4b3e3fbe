#include "storage/sellers/provider_accounts.hpp"

#include "storage/orders/order_sql_helpers.hpp"
#include "storage/sellers/provider_account_rows.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/db/rows.hpp"
#include "coursegate/log/log.hpp"
#include "coursegate/site/audit.hpp"
#include "coursegate/site/request_error.hpp"

#include <algorithm>

namespace coursegate::billing {

BOOST_DESCRIBE_STRUCT(provider_account, (), (account_id, seller_id, provider, webhook_token, checked_at))
BOOST_DESCRIBE_STRUCT(account_mode, (), (is_test, issues_receipts))
BOOST_DESCRIBE_STRUCT(seller_account, (), (account_id, provider, is_enabled, renewal, last_error, checked_at))

namespace {

constexpr db::statement select_accounts{"billing.select_accounts",
    "select * from billing.provider_accounts where seller_id = $1 order by created_at, account_id"};

constexpr db::statement select_account_of{"billing.select_account_of",
    "select * from billing.provider_accounts where seller_id = $1 and provider = $2"};

constexpr db::statement select_account_by_token{"billing.select_account_by_token",
    "select * from billing.provider_accounts where provider = $1 and webhook_token = $2"};

constexpr db::statement upsert_account{"billing.upsert_account", R"(
    insert into billing.provider_accounts
      (account_id, seller_id, provider, is_enabled, settings, currencies, payment_window, secret_ciphertext, webhook_token, webhook_secret_ciphertext,
        is_test, issues_receipts, renewal)
    values ($1, $2, $3, $4, $5::jsonb, $6, make_interval(mins => $7), $8, $9, $10, $11, $12, $13)
    on conflict (seller_id, provider) do update set is_enabled = excluded.is_enabled, settings = excluded.settings,
      currencies = excluded.currencies, payment_window = excluded.payment_window, secret_ciphertext = excluded.secret_ciphertext, checked_at = now(), last_error = '',
      webhook_secret_ciphertext = excluded.webhook_secret_ciphertext, is_test = excluded.is_test, issues_receipts = excluded.issues_receipts,
      renewal = excluded.renewal, secret_changed_at = case when $14 then now() else provider_accounts.secret_changed_at end)"};

// Makes the account's payments and refunds due now, because calls with the old key have backed off to an hour. Skips
// locked rows, which a worker is handling.
constexpr db::statement resume_polls{"billing.resume_polls", R"(
    with resumed as (update billing.payments set next_check_at = greatest(now(), claimed_until)
      where payment_id = any (array(select payment_id from billing.payments
        where next_check_at > now() and account_id = $1 and poll_count > 0 for no key update skip locked)))
    update billing.refunds set next_check_at = greatest(now(), claimed_until)
    where refund_id = any (array(select refund_id from billing.refunds r join billing.payments p using (payment_id)
      where r.next_check_at > now() and p.account_id = $1 for no key update of r skip locked)))"};

constexpr db::statement update_renewal_rejected{"billing.update_renewal_rejected",
    "update billing.provider_accounts set renewal = 'rejected' where account_id = $1 and renewal = 'on'"};

constexpr db::statement update_mode{"billing.update_mode",
    "update billing.provider_accounts set is_test = $3, issues_receipts = $4 where account_id = $1 and checked_at = $2"};

constexpr db::statement update_account_enabled{"billing.update_account_enabled",
    "update billing.provider_accounts set is_enabled = $2 where account_id = $1 returning seller_id, provider"};

constexpr db::statement update_last_error{"billing.update_last_error",
    "update billing.provider_accounts set last_error = $2 where account_id = $1 and last_error <> $2"};

constexpr db::statement select_course_of_seller{"billing.select_course_of_seller",
    "select coalesce(min(course_id), 0) as course_id from billing.v_seller_courses where seller_id = $1"};

// Binds the encrypted secret to values that never change. If two saves run at once, each can then decrypt
// what the other has encrypted.
std::string secret_row_key(const base::uuid& seller_id, provider_kind provider)
{
    return base::to_string(seller_id) + "/" + std::string(base::name_of(provider));
}

base::encryption_context encryption_context(const char* column, const std::string& row)
{
    return {"billing.provider_accounts", column, row};
}

// If a secret can't be decrypted, we go on without it: the provider rejects us, and the seller is asked to
// enter the key again. Other sellers' payments are not held up.
base::secret decrypt_secret(
    const pqxx::row& stored, const char* column, const std::string& row, const base::keyring& keys)
{
    if (stored[column].is_null())
        return {};
    if (auto secret = keys.decrypt(encryption_context(column, row), db::get_bytes(stored, column));
        secret.has_value())
        return std::move(*secret);
    log::error("could not decrypt the key of a payment account with SECRET_KEY", {{"account", row}});
    return {};
}

std::string account_audit_target(db::transaction& tx, const base::uuid& seller_id, provider_kind provider)
{
    return seller_audit_target(tx, seller_id, "account/" + std::string(base::name_of(provider)));
}

} // namespace

std::string seller_audit_target(db::transaction& tx, const base::uuid& seller_id, const std::string& suffix)
{
    const auto course_id = db::get<std::int64_t>(tx.exec(select_course_of_seller, seller_id)[0], "course_id");
    return "course/" + std::to_string(course_id) + "/" + suffix;
}

provider_account read_provider_account(const pqxx::row& stored, const base::keyring& keys)
{
    auto out = db::read<provider_account>(stored);
    out.mode = db::read<account_mode>(stored);
    out.settings = nlohmann::json::parse(db::get<std::string>(stored, "settings"));
    const auto row = secret_row_key(out.seller_id, out.provider);
    out.secret = decrypt_secret(stored, "secret_ciphertext", row, keys);
    out.webhook_secret = decrypt_secret(stored, "webhook_secret_ciphertext", row, keys);
    return out;
}

std::vector<seller_account> list_provider_accounts(db::transaction& tx, const base::uuid& seller_id)
{
    std::vector<seller_account> out;
    for (const auto& row : tx.exec(select_accounts, seller_id)) {
        auto account = db::read<seller_account>(row);
        account.mode = db::read<account_mode>(row);
        account.settings = nlohmann::json::parse(db::get<std::string>(row, "settings"));
        for (const auto& code : db::get<std::vector<std::string>>(row, "currencies"))
            account.currencies.push_back(parse_currency(code).value());
        account.has_secret = !row["secret_ciphertext"].is_null();
        account.has_webhook_secret = !row["webhook_secret_ciphertext"].is_null();
        account.webhook_path = "/billing/webhooks/" + std::string(base::name_of(account.provider)) + "/" +
                               db::get<std::string>(row, "webhook_token");
        account.compared_at = db::get_optional<base::time_point>(row, "reconciled_until");
        out.push_back(std::move(account));
    }
    return out;
}

bool is_self_employed(const std::vector<seller_account>& accounts)
{
    return std::ranges::any_of(accounts, [](const seller_account& account) {
        return account.settings.value("tax_system", "") == "self_employed" ||
               account.settings.value("receipts", "") == "self_employed";
    });
}

provider_account build_candidate_account(
    db::transaction& tx, const base::keyring& keys, const account_input& input)
{
    provider_account out;
    if (const auto found = tx.exec(select_account_of, input.seller_id, input.provider); !found.empty())
        out = read_provider_account(found[0], keys);
    else {
        out.account_id = base::new_uuid();
        out.seller_id = input.seller_id;
        out.provider = input.provider;
        out.webhook_token = base::to_hex(base::random_bytes(16));
    }
    out.settings = input.settings;
    if (!input.secret.empty())
        out.secret = input.secret;
    if (!input.webhook_secret.empty())
        out.webhook_secret = input.webhook_secret;
    return out;
}

void save_provider_account(
    db::transaction& tx, const base::keyring& keys, const site::actor& by, const verified_account& verified)
{
    const auto& account = verified.account;
    std::vector<std::string> currencies;
    for (const auto c : verified.currencies)
        currencies.emplace_back(to_string(c));
    const auto row = secret_row_key(account.seller_id, account.provider);
    const auto sealed = [&](const char* column, const base::secret& secret) {
        return secret.empty() ? db::param(nullptr)
                              : db::bytea_param(keys.encrypt(encryption_context(column, row), secret));
    };
    const auto stored = tx.exec(select_account_of, account.seller_id, account.provider);
    const bool is_secret_changed =
        !stored.empty() && read_provider_account(stored[0], keys).secret != account.secret;
    tx.exec(upsert_account, account.account_id, account.seller_id, account.provider, verified.is_enabled,
        account.settings.dump(), currencies, verified.payment_window.count(),
        sealed("secret_ciphertext", account.secret), account.webhook_token,
        sealed("webhook_secret_ciphertext", account.webhook_secret), account.mode.is_test,
        account.mode.issues_receipts, verified.offers_renewal ? renewal_setting::on : renewal_setting::off,
        is_secret_changed);
    if (is_secret_changed || (!stored.empty() && !db::get<std::string>(stored[0], "last_error").empty()))
        tx.exec(resume_polls, account.account_id);
    site::write_audit(tx, service, by, "payment_account.save",
        account_audit_target(tx, account.seller_id, account.provider), nullptr,
        {{"settings", account.settings}, {"currencies", currencies}, {"is_enabled", verified.is_enabled},
            {"offers_renewal", verified.offers_renewal}});
}

void set_account_enabled(
    db::transaction& tx, const site::actor& by, const base::uuid& account_id, bool is_enabled)
{
    const auto found = tx.exec(update_account_enabled, account_id, is_enabled);
    if (found.empty())
        throw site::not_found("Payment account not found.", "id");
    const auto target = account_audit_target(
        tx, db::get<base::uuid>(found[0], "seller_id"), db::get<provider_kind>(found[0], "provider"));
    site::write_audit(
        tx, service, by, "payment_account.switch", target, nullptr, {{"is_enabled", is_enabled}});
}

std::optional<provider_account> find_account_by_webhook(
    db::transaction& tx, const base::keyring& keys, std::string_view provider, std::string_view webhook_token)
{
    const auto found = tx.exec(select_account_by_token, provider, webhook_token);
    if (found.empty())
        return std::nullopt;
    return read_provider_account(found[0], keys);
}

void save_account_mode(db::transaction& tx, const provider_account& account, const account_mode& mode)
{
    if (mode != account.mode)
        tx.exec(update_mode, account.account_id, account.checked_at, mode.is_test, mode.issues_receipts);
}

void record_credentials_error(
    db::transaction& tx, const base::uuid& account_id, const std::string& last_error)
{
    tx.exec_deferred(update_last_error, account_id, last_error);
}

void record_renewal_rejected(db::transaction& tx, const base::uuid& account_id)
{
    tx.exec(update_renewal_rejected, account_id);
}

} // namespace coursegate::billing

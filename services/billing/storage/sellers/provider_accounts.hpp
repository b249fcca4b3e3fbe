// billing.provider_accounts: a seller's accounts at payment providers. Secrets are encrypted, and no page
// ever shows them again. handlers/payment_worker.hpp tests an account and saves it.
#pragma once

#include "clients/payment_provider.hpp"

#include "coursegate/base/keyring.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/site/actor.hpp"

#include <chrono>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace coursegate::billing {

// Each provider's settings, as forms and the API name them; all values are strings.
//
//   yookassa    shop_id, tax_system (1 to 6, or "self_employed"), vat_code (1 to 12); secret: the shop's secret key
//   stripe      receipts; secret: "sk_…"; webhook_secret: "whsec_…", without which webhooks are rejected
//   crypto_pay  receipts; secret: the app's token, "12345:AAbb…"
//   stars       receipts; no secret: the seller's own bot takes them
//   transfer    details: what buyers read, in lines; receipts; no secret
//
// `receipts` says who issues receipts: "seller" (by other means), "self_employed" (the seller, in the tax office's
// app), or "nobody" (none are required).
struct account_input
{
    base::uuid seller_id{};
    provider_kind provider{};
    nlohmann::json settings = nlohmann::json::object();
    base::secret secret{};              // empty: keep the stored secret
    base::secret webhook_secret{};      // the same
    std::vector<currency> currencies{}; // to accept; empty: all that the provider takes
    bool is_enabled = true;
    bool offers_renewal = false;
    std::int64_t subscriptions_affected = 0; // how many the seller accepts that these keys cannot charge
};

// Whether the seller offers automatic renewal. `rejected`: the provider does not allow it.
// Column: billing.provider_accounts.renewal.
BOOST_DEFINE_ENUM_CLASS(renewal_setting, off, on, rejected)

struct seller_account
{
    base::uuid account_id{};
    provider_kind provider{};
    nlohmann::json settings;
    std::vector<currency> currencies;
    bool has_secret = false;
    bool has_webhook_secret = false;
    bool is_enabled = true;
    renewal_setting renewal = renewal_setting::off;
    std::string webhook_path; // relative to the site's URL; the seller enters it at the provider
    std::string last_error;   // the provider's error; empty: none
    std::optional<base::time_point> checked_at{};  // when the account last passed the test
    std::optional<base::time_point> compared_at{}; // with the provider's own list; nothing: not yet
    account_mode mode{};
};
std::vector<seller_account> list_provider_accounts(db::transaction& tx, const base::uuid& seller_id);

// Whether the seller has said so in the settings of any payment method.
bool is_self_employed(const std::vector<seller_account>& accounts);

// The account as it would be with this input applied, for provider::verify_account(). Stores nothing.
provider_account build_candidate_account(
    db::transaction& tx, const base::keyring& keys, const account_input& input);

struct verified_account
{
    provider_account account;
    std::vector<currency> currencies;
    std::chrono::minutes payment_window{}; // how long an order stays open for the buyer's money
    bool is_enabled = true;
    bool offers_renewal = false;
};
void save_provider_account(
    db::transaction& tx, const base::keyring& keys, const site::actor& by, const verified_account& verified);

// Switches the account on or off without testing it. Payments in progress continue. Throws `request_error`
// (not_found).
void set_account_enabled(
    db::transaction& tx, const site::actor& by, const base::uuid& account_id, bool is_enabled);

// Finds the account by the provider and token in a webhook's URL.
std::optional<provider_account> find_account_by_webhook(db::transaction& tx, const base::keyring& keys,
    std::string_view provider, std::string_view webhook_token);

// Stores what the provider now reports about `account`, unless the seller has saved other keys since `account` was read.
void save_account_mode(db::transaction& tx, const provider_account& account, const account_mode& mode);

// Records that the provider rejects the account's keys; an empty `last_error` records that they work again.
void record_credentials_error(
    db::transaction& tx, const base::uuid& account_id, const std::string& last_error);

// Stops offering automatic renewal with this account, until the seller enables it again.
void record_renewal_rejected(db::transaction& tx, const base::uuid& account_id);

} // namespace coursegate::billing

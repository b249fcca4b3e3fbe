// billing.provider_accounts: where a seller's money arrives. Secrets are sealed, and no page ever shows them again.
// handlers/payment_worker.hpp tries an account and saves it.
#pragma once

#include "clients/provider.hpp"

#include "coursegate/base/keyring.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/site/principal.hpp"

#include <chrono>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace coursegate::billing {

// What the providers' settings are, as forms and the API have them; all are texts.
//
//   yookassa    shop_id, tax_system (1 to 6), vat_code (1 to 12): receipts by 54-FZ; secret: the shop's secret key
//   crypto_pay  receipts; secret: the app's token, "12345:AAbb…"
//   stars       receipts; no secret: the seller's own bot takes them
//   transfer    details: what buyers read, in lines; receipts; no secret
//
// `receipts`: who issues them: "seller", by other means, or "nobody" has to.
struct account_wish
{
    base::uuid seller_id{};
    std::string provider;
    nlohmann::json settings = nlohmann::json::object();
    base::secret secret{};              // empty: the one that is there
    std::vector<currency> currencies{}; // that it is offered for; empty: all that the provider takes
    bool is_on = true;
};

struct seller_account
{
    base::uuid account_id{};
    std::string provider;
    nlohmann::json settings;
    std::vector<currency> currencies;
    bool has_secret = false;
    bool is_on = true;
    std::string notice_path; // below the site's address: what the seller enters at the provider
    std::string trouble;     // in the provider's word; empty: none
    std::optional<base::time_point> checked_at{};  // it worked
    std::optional<base::time_point> compared_at{}; // with the provider's own list; nothing: not yet
};
std::vector<seller_account> accounts_of(db::transaction& tx, const base::uuid& seller_id);

// As it would be with this wish: for provider::check(). Throws `refused` naming "secret" where there is none.
provider_account account_to_try(db::transaction& tx, const base::keyring& keys, const account_wish& w);

struct tried_account
{
    provider_account account;
    std::vector<currency> currencies;
    std::chrono::minutes waits{}; // for the buyer's money
    bool is_on = true;
};
void save_account(
    db::transaction& tx, const base::keyring& keys, const site::actor& by, const tried_account& t);

// On or off, without trying it. What was begun goes on. Throws `refused` (not_found).
void switch_account(db::transaction& tx, const site::actor& by, const base::uuid& account_id, bool on);

// By the address that a notice came to.
std::optional<provider_account> find_account(
    db::transaction& tx, const base::keyring& keys, std::string_view provider, std::string_view notice_token);

// Keys that are refused, or (empty) work again.
void note_trouble(db::transaction& tx, const base::uuid& account_id, const std::string& trouble);

} // namespace coursegate::billing

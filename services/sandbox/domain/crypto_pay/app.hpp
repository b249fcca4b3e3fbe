// An in-memory model of Crypto Pay: apps, their invoices, transfers and coins. Knows no HTTP and no JSON. Lives on one
// executor; not thread safe.
//
// A rejected operation throws `api_error` with the API's error name and changes nothing.
#pragma once

#include "coursegate/base/clock.hpp"
#include "coursegate/base/enums.hpp"
#include "domain/simulation_settings.hpp"

#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <optional>
#include <span>
#include <stdexcept>
#include <string>
#include <string_view>
#include <vector>

namespace coursegate::sandbox::crypto_pay {

class api_error : public std::runtime_error
{
public:
    api_error(int error_code, const std::string& name) : std::runtime_error(name), code(error_code) {}
    int code; // also the HTTP status
};

struct rate
{
    std::string_view code;
    std::int64_t usd_cents; // the value of 100 units, in US cents
};
std::span<const rate> assets();
std::span<const rate> fiats();
std::optional<std::int64_t> usd_rate_of(std::span<const rate> rates, std::string_view code);

struct app
{
    std::int64_t id = 0;
    std::string token; // "42:…"
    std::string name;
    std::string webhook_url; // set in Crypto Pay's bot; empty: no webhooks
    bool may_transfer = true;
    std::map<std::string, std::int64_t, std::less<>> coins; // parts of 10^-9
};

struct invoice_params
{
    bool is_fiat = false;
    std::string currency;              // an asset or a fiat currency
    std::int64_t amount = 0;           // parts of 10^-9
    std::vector<std::string> accepted; // assets, of a fiat invoice
    std::string description, hidden_message, payload, button, button_url;
    bool allows_comments = true, allows_anonymous = true;
    std::int64_t expires_in = 0; // seconds; 0: never
    std::string pay_page;        // URL prefix; the invoice's hash is appended
};

BOOST_DEFINE_ENUM_CLASS(invoice_status, active, paid, expired)

struct invoice
{
    std::int64_t id = 0, app = 0;
    std::string hash;
    invoice_params params;
    invoice_status status = invoice_status::active;
    base::time_point created_at{};
    std::optional<base::time_point> expires_at, paid_at;
    std::string paid_asset;
    std::int64_t paid_amount = 0, fee = 0; // of paid_asset
    std::int64_t payer = 0;                // the payer's Telegram id
};

struct transfer
{
    std::int64_t id = 0, app = 0, user = 0;
    std::string asset, spend_id, comment;
    std::int64_t amount = 0;
    base::time_point completed_at{};
};

class crypto_pay_app
{
public:
    static constexpr auto first_token = "42:sandbox-crypto-pay-token-known-to-all";

    explicit crypto_pay_app(const base::clock& clock) : clock_(clock) {}
    void reset(); // leaves only the first app, with 1,000 of each asset

    app& add_app(std::string token, std::string name);
    std::map<std::int64_t, app> apps;
    app* find_app(std::string_view token);
    const std::deque<invoice>& invoices() const { return invoices_; } // the oldest first
    const std::deque<transfer>& transfers() const { return transfers_; }
    invoice* find_invoice(std::int64_t id);
    invoice* find_invoice(std::string_view hash);

    invoice& create_invoice(const app& app, invoice_params params);
    void delete_invoice(const app& app, std::int64_t id);
    const transfer& create_transfer(app& from, transfer transfer); // assigns the id and the time

    // False: the invoice is already paid or expired, and nothing changes.
    bool pay_invoice(invoice& invoice, std::int64_t payer);
    void expire_overdue_invoices();

    std::function<void(const invoice&)> on_paid;

private:
    const base::clock& clock_;
    std::deque<invoice> invoices_;
    std::deque<transfer> transfers_;
    std::int64_t last_id_ = 0;
};

} // namespace coursegate::sandbox::crypto_pay

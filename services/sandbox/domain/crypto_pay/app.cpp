#include "domain/crypto_pay/app.hpp"

#include "domain/payments/provider_formats.hpp"
#include "domain/string_helpers.hpp"

#include "coursegate/base/encoding.hpp"

#include <algorithm>
#include <array>

namespace coursegate::sandbox::crypto_pay {

namespace {

constexpr std::int64_t coin = 1'000'000'000;

constexpr std::array asset_rates{rate{"USDT", 10'000}, rate{"TON", 30'000}, rate{"BTC", 900'000'000},
    rate{"ETH", 30'000'000}, rate{"LTC", 1'000'000}, rate{"BNB", 6'000'000}, rate{"TRX", 3'000},
    rate{"USDC", 10'000}};
constexpr std::array fiat_rates{rate{"USD", 10'000}, rate{"EUR", 11'000}, rate{"RUB", 125}, rate{"UAH", 240},
    rate{"GBP", 13'000}, rate{"KZT", 20}, rate{"BYN", 3'000}, rate{"PLN", 2'700}};

} // namespace

std::span<const rate> assets()
{
    return asset_rates;
}

std::span<const rate> fiats()
{
    return fiat_rates;
}

std::optional<std::int64_t> usd_rate_of(std::span<const rate> rates, std::string_view code)
{
    const auto at = std::ranges::find(rates, code, &rate::code);
    return at == rates.end() ? std::nullopt : std::optional(at->usd_cents);
}

void crypto_pay_app::reset()
{
    apps.clear();
    invoices_.clear();
    transfers_.clear();
    last_id_ = 0;
    add_app(first_token, "Sandbox");
}

app& crypto_pay_app::add_app(std::string token, std::string name)
{
    app app;
    app.id = to_integer(std::string_view(token).substr(0, token.find(':'))).value_or(0);
    app.token = std::move(token);
    app.name = std::move(name);
    for (const auto& asset : asset_rates)
        app.coins[std::string(asset.code)] = 1'000 * coin;
    return apps[app.id] = std::move(app);
}

app* crypto_pay_app::find_app(std::string_view token)
{
    const auto at = std::ranges::find_if(apps, [&](const auto& a) { return a.second.token == token; });
    return at == apps.end() ? nullptr : &at->second;
}

invoice* crypto_pay_app::find_invoice(std::int64_t id)
{
    const auto at = std::ranges::lower_bound(invoices_, id, {}, &invoice::id);
    return at == invoices_.end() || at->id != id ? nullptr : &*at;
}

invoice* crypto_pay_app::find_invoice(std::string_view hash)
{
    const auto at = std::ranges::find(invoices_, hash, &invoice::hash);
    return at == invoices_.end() ? nullptr : &*at;
}

invoice& crypto_pay_app::create_invoice(const app& app, invoice_params params)
{
    invoice invoice;
    invoice.id = ++last_id_;
    invoice.app = app.id;
    invoice.hash = "IV" + base::to_hex(base::random_bytes(5));
    invoice.created_at = clock_.now();
    if (params.expires_in > 0)
        invoice.expires_at = invoice.created_at + std::chrono::seconds(params.expires_in);
    invoice.params = std::move(params);
    return invoices_.emplace_back(std::move(invoice));
}

void crypto_pay_app::delete_invoice(const app& app, std::int64_t id)
{
    const auto* const i = find_invoice(id);
    if (i == nullptr || i->app != app.id || i->status != invoice_status::active)
        throw api_error(400, "INVOICE_NOT_FOUND");
    invoices_.erase(invoices_.begin() + (std::ranges::find(invoices_, id, &invoice::id) - invoices_.begin()));
}

const transfer& crypto_pay_app::create_transfer(app& from, transfer transfer)
{
    constexpr std::int64_t min_value = 100, max_value = 2'500'000; // cents
    if (!from.may_transfer)
        throw api_error(403, "METHOD_DISABLED");
    for (const auto& existing : transfers_)
        if (existing.app == from.id && existing.spend_id == transfer.spend_id)
            throw api_error(400, "SPEND_ID_ALREADY_USED");
    const auto usd_rate = usd_rate_of(asset_rates, transfer.asset);
    if (!usd_rate)
        throw api_error(400, "ASSET_INVALID");
    const auto cents = multiply_divide(transfer.amount, *usd_rate / 100, coin);
    if (cents < min_value)
        throw api_error(400, "AMOUNT_TOO_SMALL");
    if (cents > max_value)
        throw api_error(400, "AMOUNT_TOO_BIG");
    auto& left = from.coins[transfer.asset];
    if (left < transfer.amount)
        throw api_error(400, "NOT_ENOUGH_COINS");
    left -= transfer.amount;
    transfer.id = ++last_id_;
    transfer.app = from.id;
    transfer.completed_at = clock_.now();
    return transfers_.emplace_back(std::move(transfer));
}

bool crypto_pay_app::pay_invoice(invoice& invoice, std::int64_t payer)
{
    if (invoice.status != invoice_status::active)
        return false;
    invoice.status = invoice_status::paid;
    invoice.paid_at = clock_.now();
    invoice.payer = payer;
    invoice.paid_asset = invoice.params.currency;
    invoice.paid_amount = invoice.params.amount;
    if (invoice.params.is_fiat) {
        invoice.paid_asset = invoice.params.accepted.front();
        invoice.paid_amount = multiply_divide(invoice.params.amount,
            *usd_rate_of(fiat_rates, invoice.params.currency), *usd_rate_of(asset_rates, invoice.paid_asset));
    }
    invoice.fee = invoice.paid_amount * 3 / 100;
    apps.at(invoice.app).coins[invoice.paid_asset] += invoice.paid_amount - invoice.fee;
    if (on_paid)
        on_paid(invoice);
    return true;
}

void crypto_pay_app::expire_overdue_invoices()
{
    const auto now = clock_.now();
    for (auto& i : invoices_)
        if (i.status == invoice_status::active && i.expires_at && *i.expires_at <= now)
            i.status = invoice_status::expired;
}

} // namespace coursegate::sandbox::crypto_pay

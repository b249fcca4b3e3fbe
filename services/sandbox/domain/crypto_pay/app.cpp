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

std::optional<std::int64_t> usd_rate_of(std::span<const rate> among, std::string_view code)
{
    const auto at = std::ranges::find(among, code, &rate::code);
    return at == among.end() ? std::nullopt : std::optional(at->usd_cents);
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
    app a;
    a.id = to_integer(std::string_view(token).substr(0, token.find(':'))).value_or(0);
    a.token = std::move(token);
    a.name = std::move(name);
    for (const auto& known : asset_rates)
        a.coins[std::string(known.code)] = 1'000 * coin;
    return apps[a.id] = std::move(a);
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

invoice& crypto_pay_app::create_invoice(const app& a, invoice_params params)
{
    invoice i;
    i.id = ++last_id_;
    i.app = a.id;
    i.hash = "IV" + base::to_hex(base::random_bytes(5));
    i.created_at = clock_.now();
    if (params.expires_in > 0)
        i.expires_at = i.created_at + std::chrono::seconds(params.expires_in);
    i.params = std::move(params);
    return invoices_.emplace_back(std::move(i));
}

void crypto_pay_app::delete_invoice(const app& a, std::int64_t id)
{
    const auto* const i = find_invoice(id);
    if (i == nullptr || i->app != a.id || i->status != invoice_status::active)
        throw api_error(400, "INVOICE_NOT_FOUND");
    invoices_.erase(invoices_.begin() + (std::ranges::find(invoices_, id, &invoice::id) - invoices_.begin()));
}

const transfer& crypto_pay_app::create_transfer(app& from, transfer t)
{
    constexpr std::int64_t min_value = 100, max_value = 2'500'000; // cents
    if (!from.may_transfer)
        throw api_error(403, "METHOD_DISABLED");
    for (const auto& known : transfers_)
        if (known.app == from.id && known.spend_id == t.spend_id)
            throw api_error(400, "SPEND_ID_ALREADY_USED");
    const auto worth = usd_rate_of(asset_rates, t.asset);
    if (!worth)
        throw api_error(400, "ASSET_INVALID");
    const auto cents = multiply_divide(t.amount, *worth / 100, coin);
    if (cents < min_value)
        throw api_error(400, "AMOUNT_TOO_SMALL");
    if (cents > max_value)
        throw api_error(400, "AMOUNT_TOO_BIG");
    auto& left = from.coins[t.asset];
    if (left < t.amount)
        throw api_error(400, "NOT_ENOUGH_COINS");
    left -= t.amount;
    t.id = ++last_id_;
    t.app = from.id;
    t.completed_at = clock_.now();
    return transfers_.emplace_back(std::move(t));
}

bool crypto_pay_app::pay_invoice(invoice& i, std::int64_t payer)
{
    if (i.status != invoice_status::active)
        return false;
    i.status = invoice_status::paid;
    i.paid_at = clock_.now();
    i.payer = payer;
    i.paid_asset = i.params.currency;
    i.paid_amount = i.params.amount;
    if (i.params.is_fiat) {
        i.paid_asset = i.params.accepted.front();
        i.paid_amount = multiply_divide(i.params.amount, *usd_rate_of(fiat_rates, i.params.currency),
            *usd_rate_of(asset_rates, i.paid_asset));
    }
    i.fee = i.paid_amount * 3 / 100;
    apps.at(i.app).coins[i.paid_asset] += i.paid_amount - i.fee;
    if (on_paid)
        on_paid(i);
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

#include "handlers/crypto_pay/objects.hpp"

#include "domain/payments/provider_formats.hpp"

namespace coursegate::sandbox {

using json = nlohmann::ordered_json;

namespace {

std::string coins(std::int64_t parts)
{
    return to_short_decimal(parts, coin_digits);
}

// The value of one unit of the asset, in dollars.
std::string dollars_for(const std::string& asset)
{
    return to_short_decimal(crypto_pay::worth_of(crypto_pay::assets(), asset).value_or(0), 4);
}

void add_payment(json& out, const crypto_pay::invoice& i)
{
    const auto rate = dollars_for(i.paid_asset);
    const auto cents = crypto_pay::worth_of(crypto_pay::assets(), i.paid_asset).value_or(0) / 100;
    out["paid_asset"] = i.paid_asset;
    out["paid_amount"] = coins(i.paid_amount);
    out["fee_asset"] = i.paid_asset;
    out["fee_amount"] = coins(i.fee);
    out["fee"] = coins(i.fee);
    out["fee_in_usd"] = to_short_decimal(in_proportion(i.fee, cents, 100), coin_digits);
    out["paid_usd_rate"] = rate;
    out["usd_rate"] = rate;
    out["paid_at"] = to_milliseconds(*i.paid_at);
    out["paid_anonymously"] = false;
}

} // namespace

json printed(const crypto_pay::invoice& i)
{
    const auto& wish = i.wish;
    const auto page = wish.pay_page + i.hash;
    json out{{"invoice_id", i.id}, {"hash", i.hash}, {"currency_type", wish.is_fiat ? "fiat" : "crypto"},
        {wish.is_fiat ? "fiat" : "asset", wish.currency}, {"amount", coins(wish.amount)}};
    if (wish.is_fiat)
        out["accepted_assets"] = wish.accepted;
    for (const auto* name : {"pay_url", "bot_invoice_url", "mini_app_invoice_url", "web_app_invoice_url"})
        out[name] = page;
    out["status"] = i.status;
    out["created_at"] = to_milliseconds(i.created_at);
    out["allow_comments"] = wish.allows_comments;
    out["allow_anonymous"] = wish.allows_anonymous;
    if (i.expires_at)
        out["expiration_date"] = to_milliseconds(*i.expires_at);
    if (i.paid_at)
        add_payment(out, i);
    const std::pair<const char*, const std::string&> texts[]{{"description", wish.description},
        {"hidden_message", wish.hidden_message}, {"payload", wish.payload}, {"paid_btn_name", wish.button},
        {"paid_btn_url", wish.button_url}};
    for (const auto& [name, text] : texts)
        if (!text.empty())
            out[name] = text;
    return out;
}

json printed(const crypto_pay::transfer& t)
{
    json out{{"transfer_id", t.id}, {"user_id", t.user}, {"asset", t.asset}, {"amount", coins(t.amount)},
        {"status", "completed"}, {"completed_at", to_milliseconds(t.completed_at)}};
    if (!t.comment.empty())
        out["comment"] = t.comment;
    return out;
}

} // namespace coursegate::sandbox

#include "handlers/crypto_pay/object_json.hpp"

#include "domain/payments/provider_formats.hpp"

namespace coursegate::sandbox {

using json = nlohmann::ordered_json;

namespace {

std::string format_coins(std::int64_t parts)
{
    return format_trimmed_decimal(parts, coin_digits);
}

// The value of one unit of the asset, in dollars.
std::string format_usd_rate(const std::string& asset)
{
    return format_trimmed_decimal(crypto_pay::usd_rate_of(crypto_pay::assets(), asset).value_or(0), 4);
}

void add_payment_fields(json& out, const crypto_pay::invoice& invoice)
{
    const auto rate = format_usd_rate(invoice.paid_asset);
    const auto cents = crypto_pay::usd_rate_of(crypto_pay::assets(), invoice.paid_asset).value_or(0) / 100;
    out["paid_asset"] = invoice.paid_asset;
    out["paid_amount"] = format_coins(invoice.paid_amount);
    out["fee_asset"] = invoice.paid_asset;
    out["fee_amount"] = format_coins(invoice.fee);
    out["fee"] = format_coins(invoice.fee);
    out["fee_in_usd"] = format_trimmed_decimal(multiply_divide(invoice.fee, cents, 100), coin_digits);
    out["paid_usd_rate"] = rate;
    out["usd_rate"] = rate;
    out["paid_at"] = to_iso8601_millis(*invoice.paid_at);
    out["paid_anonymously"] = false;
}

} // namespace

json json_of(const crypto_pay::invoice& invoice)
{
    const auto& params = invoice.params;
    const auto page = params.pay_page + invoice.hash;
    json out{{"invoice_id", invoice.id}, {"hash", invoice.hash},
        {"currency_type", params.is_fiat ? "fiat" : "crypto"},
        {params.is_fiat ? "fiat" : "asset", params.currency}, {"amount", format_coins(params.amount)}};
    if (params.is_fiat)
        out["accepted_assets"] = params.accepted;
    for (const auto* name : {"pay_url", "bot_invoice_url", "mini_app_invoice_url", "web_app_invoice_url"})
        out[name] = page;
    out["status"] = base::name_of(invoice.status);
    out["created_at"] = to_iso8601_millis(invoice.created_at);
    out["allow_comments"] = params.allows_comments;
    out["allow_anonymous"] = params.allows_anonymous;
    if (invoice.expires_at)
        out["expiration_date"] = to_iso8601_millis(*invoice.expires_at);
    if (invoice.paid_at)
        add_payment_fields(out, invoice);
    const std::pair<const char*, const std::string&> texts[]{{"description", params.description},
        {"hidden_message", params.hidden_message}, {"payload", params.payload},
        {"paid_btn_name", params.button}, {"paid_btn_url", params.button_url}};
    for (const auto& [name, text] : texts)
        if (!text.empty())
            out[name] = text;
    return out;
}

json json_of(const crypto_pay::transfer& transfer)
{
    json out{{"transfer_id", transfer.id}, {"user_id", transfer.user}, {"asset", transfer.asset},
        {"amount", format_coins(transfer.amount)}, {"status", "completed"},
        {"completed_at", to_iso8601_millis(transfer.completed_at)}};
    if (!transfer.comment.empty())
        out["comment"] = transfer.comment;
    return out;
}

} // namespace coursegate::sandbox

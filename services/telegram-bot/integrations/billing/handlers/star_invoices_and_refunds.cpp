#include "integrations/billing/handlers/star_invoices_and_refunds.hpp"

#include "clients/star_transactions.hpp"
#include "handlers/conversation/formatting.hpp"
#include "integrations/billing/storage/products_and_orders.hpp"
#include "integrations/billing/storage/star_invoices_and_refunds.hpp"
#include "storage/star_payments.hpp"

#include "coursegate/log/log.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <chrono>
#include <optional>
#include <vector>

namespace coursegate::telegram_bot {
namespace {

using nlohmann::json;

constexpr std::size_t max_invoice_title = 32, max_invoice_description = 255; // characters
constexpr std::chrono::seconds subscription_period = std::chrono::days(30);  // Telegram accepts no other

// Returns a verdict to retry if Telegram or the network failed, so that nothing was decided.
std::optional<events::verdict> retry_if_transient(const base::result<telegram_response>& api_result)
{
    if (!api_result)
        return events::verdict::postpone(std::chrono::seconds(2), api_result.error().detail);
    if (api_result->status == 429)
        return events::verdict::postpone(api_result->retry_after, api_result->description);
    if (api_result->status >= 500 || api_result->is_token_rejected())
        return events::verdict::postpone(std::chrono::seconds(10), api_result->description);
    return std::nullopt;
}

bool has_bot(const bot_context& ctx, const std::string& name)
{
    return std::ranges::find(ctx.bots, name, &bot::name) != ctx.bots.end();
}

// Telegram shows the description below the title, so it repeats only a title that had to be cut.
std::string invoice_description(
    const bot_context& ctx, const std::string& name, const std::optional<support_order>& order)
{
    if (!order)
        return truncate_text(name, max_invoice_description);
    const texts::localizer tr(ctx.texts, {order->language.empty() ? "en" : order->language, "UTC"});
    const auto facts =
        tr.text(texts::msg("Order #{number}"), {{"number", std::to_string(order->number)}}) + ". " +
        tr.text(texts::msg("Seller: {seller}"), {{"seller", truncate_text(order->seller, 80)}});
    return count_characters(name) > max_invoice_title ? truncate_text(name, 120) + ". " + facts : facts;
}

struct listed_transaction
{
    star_payment payment;
    bool is_returned = false;
};

// Returns nullopt for transactions that don't belong to a person's payment of our invoice.
std::optional<listed_transaction> parse_transaction(const std::string& bot, const json& entry)
{
    const bool is_returned = entry.contains("receiver");
    const auto partner = entry.value(is_returned ? "receiver" : "source", json::object());
    const auto payment_id = base::parse_uuid(partner.value("invoice_payload", ""));
    if (partner.value("type", "") != "user" || !payment_id)
        return std::nullopt;
    listed_transaction out;
    out.is_returned = is_returned;
    out.payment = {entry.at("id").get<std::string>(), bot, partner.at("user").at("id").get<std::int64_t>(),
        *payment_id, entry.at("amount").get<std::int64_t>(),
        base::time_point(std::chrono::seconds(entry.at("date").get<std::int64_t>()))};
    return out;
}

// False: there are no more pages, or another instance is reading them.
async::task<bool> reconcile_payments_page(bot_context& ctx, telegram_client& telegram, std::string bot)
{
    const auto from =
        co_await ctx.db.read_once([&](db::transaction& tx) { return load_payments_cursor(tx, bot); });
    if (!from)
        co_return false;
    const auto requested_at = base::now();
    const auto page = co_await fetch_star_transactions(telegram, bot, *from);
    if (!page) {
        log::warning("could not fetch bot payments", {{"bot", bot}, {"error", page.error().reason}});
        co_return false;
    }
    const auto& entries = *page;
    std::vector<listed_transaction> transactions;
    for (const auto& entry : entries)
        if (auto l = parse_transaction(bot, entry))
            transactions.push_back(std::move(*l));
    const auto count = static_cast<int>(entries.size());
    co_return co_await ctx.db.transact([&](db::transaction& tx) {
        if (count > 0 && !advance_payments_cursor(tx, bot, *from, *from + count))
            return false;
        if (count < transactions_per_page)
            record_payments_read(tx, bot, requested_at);
        for (const auto& transaction : transactions)
            if (transaction.is_returned)
                record_star_refund(tx, transaction.payment.charge_id);
            else
                add_star_payment(tx, transaction.payment);
        return count == transactions_per_page;
    });
}

} // namespace

async::task<events::verdict> on_stars_invoice_requested::operator()(
    const events::stars_invoice_requested& event, events::message_context&) const
{
    const bool invoice_exists =
        co_await ctx.db.read_once([&](db::transaction& tx) { return has_invoice(tx, event.payment_id); });
    if (invoice_exists)
        co_return events::verdict::ack();
    star_invoice out{event.payment_id, event.bot, "", ""};
    if (!has_bot(ctx, event.bot))
        out.refusal = "bot '" + event.bot + "' is no longer configured";
    else {
        const auto order = co_await ctx.db.read_once(
            [&](db::transaction& tx) { return order_of_payment(tx, event.payment_id); });
        json price{{"label", truncate_text(event.title, max_invoice_title)}, {"amount", event.stars}};
        json parameters{{"title", truncate_text(event.title, max_invoice_title)},
            {"description", invoice_description(ctx, event.title, order)},
            {"payload", base::to_string(event.payment_id)}, {"provider_token", ""}, {"currency", "XTR"},
            {"prices", json::array({std::move(price)})}};
        if (event.is_subscription.value_or(false))
            parameters["subscription_period"] = subscription_period.count();
        const auto api_result = co_await telegram.call(event.bot, "createInvoiceLink", parameters.dump());
        if (const auto retry = retry_if_transient(api_result))
            co_return *retry;
        if (api_result->ok)
            out.link = json::parse(api_result->body).at("result").get<std::string>();
        else
            out.refusal = api_result->description;
    }
    co_await ctx.db.transact([&](db::transaction& tx) { add_invoice(tx, out); });
    co_return events::verdict::ack();
}

async::task<events::verdict> on_stars_refund_requested::operator()(
    const events::stars_refund_requested& event, events::message_context&) const
{
    const auto stored_payment = co_await ctx.db.read_once(
        [&](db::transaction& tx) { return find_refundable_payment(tx, event.charge_id); });
    if (!stored_payment)
        co_return events::verdict::dead_letter("charge_id: no configured bot received this payment");
    if (stored_payment->is_returned || stored_payment->answered_request == event.request_id)
        co_return events::verdict::ack();
    std::string refusal;
    if (!has_bot(ctx, stored_payment->bot))
        refusal = "bot '" + stored_payment->bot + "' is no longer configured";
    else {
        const json parameters{
            {"user_id", stored_payment->telegram_id}, {"telegram_payment_charge_id", event.charge_id}};
        const auto api_result =
            co_await telegram.call(stored_payment->bot, "refundStarPayment", parameters.dump());
        if (const auto retry = retry_if_transient(api_result))
            co_return *retry;
        if (!api_result->ok && !api_result->description.contains("CHARGE_ALREADY_REFUNDED"))
            refusal = api_result->description;
    }
    co_await ctx.db.transact([&](db::transaction& tx) {
        if (refusal.empty())
            record_star_refund(tx, event.charge_id);
        else
            record_refund_rejected(tx, event.charge_id, event.request_id, refusal);
    });
    co_return events::verdict::ack();
}

// A rejection is final: the subscription has ended already, or cannot be ended by us. billing refunds any further
// charge.
async::task<events::verdict> on_stars_cancellation_requested::operator()(
    const events::stars_cancellation_requested& event, events::message_context&) const
{
    const auto stored_payment = co_await ctx.db.read_once(
        [&](db::transaction& tx) { return find_refundable_payment(tx, event.charge_id); });
    if (!stored_payment)
        co_return events::verdict::dead_letter("charge_id: no configured bot received this payment");
    if (stored_payment->is_renewal_stopped ||
        !has_bot(ctx, stored_payment->bot)) // billing asks again, and the bot may be back by then
        co_return events::verdict::ack();
    const json parameters{{"user_id", stored_payment->telegram_id},
        {"telegram_payment_charge_id", event.charge_id}, {"is_canceled", true}};
    const auto api_result =
        co_await telegram.call(stored_payment->bot, "editUserStarSubscription", parameters.dump());
    if (const auto retry = retry_if_transient(api_result))
        co_return *retry;
    if (!api_result->ok)
        log::warning("Telegram did not cancel a subscription",
            {{"bot", stored_payment->bot}, {"error", api_result->description}});
    co_await ctx.db.transact([&](db::transaction& tx) { record_renewal_stopped(tx, event.charge_id); });
    co_return events::verdict::ack();
}

async::task<void> reconcile_star_payments(bot_context& ctx, telegram_client& telegram)
{
    for (const auto& app : ctx.bots) {
        bool has_more = true;
        while (has_more)
            has_more = co_await reconcile_payments_page(ctx, telegram, app.name);
    }
}

} // namespace coursegate::telegram_bot

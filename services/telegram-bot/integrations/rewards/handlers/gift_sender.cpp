#include "integrations/rewards/handlers/gift_sender.hpp"

#include "integrations/rewards/clients/gift_api.hpp"
#include "integrations/rewards/handlers/gift_catalog_sync.hpp"
#include "integrations/rewards/storage/gift_purchases.hpp"

#include "coursegate/events/enums.hpp"
#include "coursegate/log/log.hpp"
#include "coursegate/metrics/metrics.hpp"

#include <algorithm>
#include <chrono>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

namespace coursegate::telegram_bot {
namespace {

constexpr auto max_gift_call_duration = gift_deadline + std::chrono::seconds(5);
constexpr std::chrono::seconds gift_time_budget{10}; // of one tick; the rest follows with the next

gift_outcome rejected_outcome(events::gift_reason reason, std::string detail = "")
{
    return {gift_outcome::kind::refused, reason, std::move(detail)};
}

gift_outcome postponed_outcome(const fetch_error& failure)
{
    return {gift_outcome::kind::later, std::nullopt, failure.reason, failure.pause};
}

std::vector<std::string> bot_names(const bot_context& ctx)
{
    std::vector<std::string> out;
    out.reserve(ctx.bots.size());
    for (const auto& b : ctx.bots)
        out.push_back(b.name);
    return out;
}

// Reads the bot's new transactions and settles the calls that they belong to. Returns the error, if any.
async::task<std::optional<fetch_error>> reconcile_gifts(const gift_context& ctx, std::string bot)
{
    const auto open_cursor = [&](db::transaction& tx) {
        return open_gift_cursor(tx, bot, ctx.telegram.bot_id(bot));
    };
    while (true) {
        const auto from = co_await ctx.bot_ctx.db.transact(open_cursor);
        if (!from)
            co_return fetch_error{"bot ID has not been fetched from Telegram yet"};
        const auto started_at = std::chrono::steady_clock::now();
        const auto page = co_await fetch_star_transactions(ctx.telegram, bot, from->transactions_offset);
        if (!page)
            co_return page.error();
        std::vector<paid_gift> paid;
        for (const auto& transaction : *page)
            if (auto p = parse_paid_gift(transaction))
                paid.push_back(std::move(*p));
        const auto count = static_cast<int>(page->size());
        const bool is_at_end = co_await ctx.bot_ctx.db.transact([&](db::transaction& tx) {
            if (!match_gift_transactions(tx, *from, count, paid) || count == transactions_per_page)
                return false;
            mark_missing_gifts_unpaid(tx, from->bot_id, started_at);
            return true;
        });
        if (is_at_end)
            co_return std::nullopt;
    }
}

async::task<void> reconcile_unconfirmed_gifts(const gift_context& ctx, std::chrono::seconds within)
{
    const auto unconfirmed_bots = co_await ctx.bot_ctx.db.read_once(
        [&](db::transaction& tx) { return bots_with_unconfirmed_gifts(tx, within); });
    for (const auto& bot : bot_names(ctx.bot_ctx)) {
        if (std::ranges::find(unconfirmed_bots, bot) == unconfirmed_bots.end())
            continue;
        const auto failure = co_await reconcile_gifts(ctx, bot);
        if (failure)
            log::warning("could not reconcile gift payments", {{"bot", bot}, {"error", failure->reason}});
    }
}

// Returns the receiver's chat if the gift can be bought now, else what holds it back. The price comes last, so
// that it is as fresh as it can be: Telegram charges a bot whatever the gift costs at the moment of the call.
async::task<std::variant<std::int64_t, gift_outcome>> check_gift_and_resolve_chat(
    const gift_context& ctx, const pending_gift& gift)
{
    using reason = events::gift_reason;
    auto chat_id = gift.telegram_id;
    if (gift.channel) {
        const auto channel_id = co_await resolve_channel_id(ctx.telegram, gift.bot, *gift.channel);
        if (!channel_id && channel_id.error().is_refused)
            co_return rejected_outcome(reason::not_in_channel, channel_id.error().reason);
        if (!channel_id)
            co_return postponed_outcome(channel_id.error());
        chat_id = *channel_id;
    }
    if (!chat_id)
        co_return rejected_outcome(reason::no_chat_with_bot);
    const auto failure = co_await reconcile_gifts(ctx, gift.bot);
    if (failure)
        co_return postponed_outcome(*failure);
    const auto gifts = co_await fetch_available_gifts(ctx.telegram, gift.bot);
    if (!gifts)
        co_return postponed_outcome(gifts.error());
    const auto listed = std::ranges::find(*gifts, gift.gift_id, &listed_gift::id);
    if (listed == gifts->end())
        co_return rejected_outcome(reason::gone);
    if (listed->stars != gift.stars)
        co_return rejected_outcome(reason::price_changed);
    co_return *chat_id;
}

// False: no gift of these bots may be sent now.
async::task<bool> send_next_gift(const gift_context& ctx, std::vector<std::string> bots)
{
    auto& pool = ctx.bot_ctx.db;
    const auto gift =
        co_await pool.read_once([&](db::transaction& tx) { return next_pending_gift(tx, bots); });
    if (!gift)
        co_return false;
    const auto prepared = co_await check_gift_and_resolve_chat(ctx, *gift);
    gift_outcome outcome;
    if (const auto* const chat_id = std::get_if<std::int64_t>(&prepared)) {
        const bool may_call = co_await pool.transact([&](db::transaction& tx) {
            return begin_gift_call(
                tx, *gift, ctx.telegram.bot_id(gift->bot), *chat_id, ctx.max_stars_per_day);
        });
        if (!may_call)
            co_return true;
        outcome = co_await send_gift(ctx.telegram, gift->bot, *chat_id, gift->gift_id, gift->message);
        co_await pool.transact(
            [&](db::transaction& tx) { record_gift_call_result(tx, gift->purchase_id, outcome); });
    }
    else {
        outcome = std::get<gift_outcome>(prepared);
        const bool is_held_back = co_await pool.transact(
            [&](db::transaction& tx) { return defer_or_reject_gift(tx, gift->purchase_id, outcome); });
        if (!is_held_back) // another instance has handled this gift
            co_return true;
    }
    if (outcome.status != gift_outcome::kind::done)
        log::warning("gift delivery failed or is unconfirmed",
            {{"purchase", base::to_string(gift->purchase_id)}, {"reason", outcome.reason_name()},
                {"error", outcome.detail}});
    if (outcome.status ==
        gift_outcome::kind::refused) // rewards may have planned with an outdated list or balance
        co_await refresh_gift_catalog(ctx.bot_ctx, ctx.telegram, gift->bot);
    co_return true;
}

} // namespace

async::task<events::verdict> on_gift_requested::operator()(
    const events::gift_requested& event, events::message_context&) const
{
    co_await ctx.bot_ctx.db.transact([&](db::transaction& tx) { enqueue_gift(tx, event); });
    auto bots = bot_names(ctx.bot_ctx); // another instance may have the bot that this one lacks
    std::erase_if(bots, [&](const std::string& name) { return name != event.bot; });
    co_await send_next_gift(ctx, bots);
    co_return events::verdict::ack();
}

async::task<void> process_pending_gifts(const gift_context& ctx)
{
    static auto& unknown =
        metrics::get_gauge("coursegate_gifts_unknown", "Gifts with unknown payment status");
    const auto deadline = std::chrono::steady_clock::now() + gift_time_budget;
    const auto count = co_await ctx.bot_ctx.db.transact(
        [](db::transaction& tx) { return expire_gift_calls(tx, max_gift_call_duration); });
    unknown.set(static_cast<double>(count));
    co_await reconcile_unconfirmed_gifts(ctx, std::chrono::minutes(1));
    const auto bots = bot_names(ctx.bot_ctx);
    bool has_more = true;
    while (has_more) {
        has_more = co_await send_next_gift(ctx, bots);
        has_more = has_more && std::chrono::steady_clock::now() < deadline;
    }
}

async::task<void> reconcile_late_gifts(const gift_context& ctx)
{
    return reconcile_unconfirmed_gifts(ctx, std::chrono::hours(24));
}

} // namespace coursegate::telegram_bot

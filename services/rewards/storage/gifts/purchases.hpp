// Purchases: the intent to buy a gift, and its outcome.
//
// A purchase and its event gift_requested are one transaction, which holds the bot's lock. A crash before COMMIT buys
// nothing. After COMMIT the purchase counts as spent until telegram.v_gift_calls says that it was not paid.
#pragma once

#include "domain/gifts/purchase_planner.hpp"
#include "storage/gifts/bot_spending_access.hpp"

#include "coursegate/base/enums.hpp"
#include "coursegate/site/actor.hpp"

#include <boost/describe/class.hpp>

#include <optional>
#include <string>
#include <vector>

namespace coursegate::rewards::gifts {

// Column: rewards.gift_purchases.state. API: GiftPurchase.state.
BOOST_DEFINE_ENUM_CLASS(purchase_state, requested, unknown, done, refused, not_completed, skipped)

constexpr std::string_view api_name(purchase_state state)
{
    switch (state) {
    case purchase_state::done:
        return "sent";
    case purchase_state::requested:
    case purchase_state::unknown:
    case purchase_state::refused:
    case purchase_state::not_completed:
    case purchase_state::skipped:
        break;
    }
    return base::name_of(state);
}

struct purchase
{
    base::uuid purchase_id{};
    std::optional<base::uuid> rule_id, user_id;
    std::string name; // the student's; empty for a new gift, or once the account was deleted
    std::optional<std::string> channel;
    std::string gift_id, emoji;
    std::int64_t stars = 0;
    purchase_state state = purchase_state::requested;
    std::optional<reason_code> reason;
    std::string detail; // Telegram's error message
    base::time_point requested_at{};
};
BOOST_DESCRIBE_STRUCT(purchase, (),
    (purchase_id, rule_id, user_id, name, channel, gift_id, emoji, stars, state, reason, detail,
        requested_at))

// The newest first. Purchases for courses that the bot no longer serves are excluded, unless `rights` cover all
// courses.
std::vector<purchase> list_purchases(db::transaction& tx, const site::staff_rights& rights, const bot& app,
    const std::optional<base::uuid>& before, int limit);

// Asks telegram-bot for a gift that plan_gifts() has decided on. Returns nullopt if another bot has just served the
// occasion.
std::optional<base::uuid> request_gift_purchase(
    db::transaction& tx, const bot& app, const rule& rule, const occasion& occasion, const gift& gift);

// What an author agrees to: for this occasion this gift, at the price that the author saw.
struct gift_selection
{
    std::string occasion_id, gift_id;
    std::int64_t stars = 0;
};

inline constexpr std::size_t max_selections = 200; // at once

struct approval
{
    std::optional<base::uuid> rule_id{}; // nullopt: manual gifts
    std::string text{};                  // for manual gifts; a rule has its own
    std::vector<gift_selection> selections{};
};

// Buys all selected gifts, or none. Occasions that are closed already are excluded, so a second press gives nothing
// more. Returns the purchases' ids. Throws request_error naming "gifts": outdated with the reason's sentence, or
// invalid_value; not_found naming "rule_id".
std::vector<base::uuid> send_gifts(db::transaction& tx, const site::actor& by, const bot& app,
    std::int64_t max_stars_per_day, const approval& approved);

// Closes the selected occasions without a gift. Returns how many were open. Throws as send_gifts() does, but no
// conflict.
std::int64_t skip_gifts(db::transaction& tx, const site::actor& by, const bot& app, const approval& approved);

// A purchase whose state has changed.
struct purchase_outcome
{
    std::optional<base::uuid> rule_id;
    purchase_state state = purchase_state::requested;
    std::optional<reason_code> reason;
    bool was_requested = false; // the previous state was `requested`, so this is the first outcome
};

// Takes the outcomes from telegram.v_gift_calls. The caller has locked the bot.
std::vector<purchase_outcome> record_purchase_outcomes(db::transaction& tx, const bot& app);

} // namespace coursegate::rewards::gifts

#include "domain/gifts/purchase_planner.hpp"

#include <algorithm>
#include <limits>
#include <numeric>
#include <set>
#include <tuple>
#include <utility>

namespace coursegate::rewards::gifts {
namespace {

constexpr auto unbounded = std::numeric_limits<std::int64_t>::max();

auto gift_sort_key(const gift& gift)
{
    return std::tuple<std::int64_t, std::int64_t, std::string_view>(
        gift.total.value_or(unbounded), -gift.stars, gift.gift_id);
}

bool matches_filters(const rule& rule, const gift& gift)
{
    if (gift.stars < rule.min_price_stars.value_or(0) ||
        gift.stars > rule.max_price_stars.value_or(unbounded))
        return false;
    if (!rule.min_supply && !rule.max_supply)
        return true;
    return gift.total && *gift.total >= rule.min_supply.value_or(0) &&
           *gift.total <= rule.max_supply.value_or(unbounded);
}

bool rule_applies_to(const rule& rule, const occasion& occasion)
{
    return rule.occasion == occasion.kind() &&
           (!rule.course_id || std::ranges::count(occasion.courses, *rule.course_id) > 0) &&
           std::ranges::count(occasion.closed_recipients, rule.channel.value_or("")) == 0;
}

expense make_expense(const rule& rule, const occasion& occasion, const gift& gift)
{
    const auto person = occasion.user_id ? base::to_string(*occasion.user_id) : std::string();
    return {rule.rule_id, person, rule.channel.value_or(person), gift.gift_id, gift.stars};
}

std::optional<reason> check_gift_available(
    const ledger& spent, const rule& rule, const occasion& occasion, const gift& gift)
{
    const auto approved_price = occasion.approved_gift ? std::optional(occasion.approved_gift->stars)
                                : rule.gift_id         ? rule.max_price_stars
                                                       : std::nullopt;
    if (approved_price && *approved_price != gift.stars)
        return reason{reason_code::price_changed, gift.stars, approved_price};
    if (!matches_filters(rule, gift) || rule.gift_id.value_or(gift.gift_id) != gift.gift_id ||
        (!occasion.user_id && occasion.id != gift.gift_id))
        return reason{reason_code::no_gift_fits};
    if (rule.channel && gift.total)
        return reason{reason_code::limited_for_channel};
    if (gift.remaining && *gift.remaining <= spent.count_pending_gifts(gift.gift_id))
        return reason{reason_code::sold_out};
    return std::nullopt;
}

std::optional<reason> check_budget(
    const bot_snapshot& snapshot, const ledger& spent, const rule& gift_rule, const expense& expense)
{
    if (const auto needed = spent.gifts_sent_by_rule(gift_rule.rule_id, expense.person) + 1;
        !expense.person.empty() && needed > gift_rule.max_gifts_per_person.value_or(unbounded))
        return reason{reason_code::over_person_limit, needed, gift_rule.max_gifts_per_person};
    if (const auto needed =
            spent.stars_spent_by_rule(gift_rule.rule_id, base::time_point::min()) + expense.stars;
        needed > gift_rule.max_total_stars.value_or(unbounded))
        return reason{reason_code::over_total_limit, needed, gift_rule.max_total_stars};
    if (const auto needed =
            spent.stars_spent_by_rule(gift_rule.rule_id, snapshot.now - one_day) + expense.stars;
        needed > gift_rule.max_stars_per_day.value_or(unbounded))
        return reason{reason_code::over_day_limit, needed, gift_rule.max_stars_per_day};
    if (const auto needed = spent.stars_spent_by_bot(snapshot.now - one_day) + expense.stars;
        needed > snapshot.max_stars_per_day)
        return reason{reason_code::over_limit, needed, snapshot.max_stars_per_day};
    const auto for_rule = spendable_stars(snapshot, spent, gift_rule);
    if (!for_rule)
        return reason{reason_code::balance_unknown};
    if (const auto for_manual_gifts = spendable_stars(snapshot, spent, rule{}).value_or(0);
        expense.stars > for_manual_gifts)
        return reason{reason_code::not_enough_stars, expense.stars, for_manual_gifts};
    if (expense.stars > *for_rule)
        return reason{reason_code::kept_for_refunds, expense.stars, for_rule};
    return std::nullopt;
}

std::optional<reason> check_occasion_eligible(
    const bot_snapshot& snapshot, const rule& rule, const occasion& occasion)
{
    if (rule.stop_reason)
        return reason{reason_code::rule_stopped};
    if (occasion.at < rule.since)
        return reason{reason_code::before_rule};
    if (!rule.requires_approval && occasion.failed_at && *occasion.failed_at > snapshot.now - one_day)
        return reason{reason_code::tried_recently};
    if (snapshot.catalog.empty())
        return reason{reason_code::catalog_unknown};
    return std::nullopt;
}

// `ranked` is the catalog in the order of gift_sort_key(). If no gift is allowed, the cheapest says why.
decision choose_gift(const bot_snapshot& snapshot, const std::vector<const gift*>& ranked,
    const ledger& spent, const rule& rule, const occasion& occasion)
{
    if (auto skip_reason = check_occasion_eligible(snapshot, rule, occasion))
        return {.skip_reason = std::move(skip_reason)};
    const auto named = occasion.approved_gift ? occasion.approved_gift->gift_id
                       : occasion.user_id     ? rule.gift_id
                                              : occasion.id;
    decision out{.skip_reason = reason{named ? reason_code::gone : reason_code::no_gift_fits}};
    const auto fits = [&](const gift& gift) {
        return named ? *named == gift.gift_id : matches_filters(rule, gift);
    };
    // A budget that is too small for the cheapest gift is too small for all: most of a long list ends here.
    const gift* cheapest = nullptr;
    for (const auto* g : ranked)
        if (fits(*g) && (!cheapest || g->stars <= cheapest->stars))
            cheapest = g;
    if (!cheapest)
        return out;
    if (const auto skip_reason = check_budget(snapshot, spent, rule, make_expense(rule, occasion, *cheapest)))
        return {.chosen_gift = *cheapest,
            .skip_reason = check_gift_available(spent, rule, occasion, *cheapest).value_or(*skip_reason)};
    for (const auto* gift : ranked) {
        if (!fits(*gift))
            continue;
        const auto expense = make_expense(rule, occasion, *gift);
        auto skip_reason = check_gift_available(spent, rule, occasion, *gift);
        if (!skip_reason)
            skip_reason = check_budget(snapshot, spent, rule, expense);
        // These two reasons are checked last, because their messages promise that nothing else prevents the gift.
        if (!skip_reason && spent.is_pending(expense.gift_id, expense.receiver))
            return {.chosen_gift = *gift, .skip_reason = reason{reason_code::earlier_unsettled}};
        if (!skip_reason && !rule.channel && !occasion.has_started_bot)
            return {.chosen_gift = *gift, .skip_reason = reason{reason_code::no_chat_with_bot}};
        if (!skip_reason)
            return {.chosen_gift = *gift};
        if (!out.chosen_gift || gift->stars <= out.chosen_gift->stars)
            out = {.chosen_gift = *gift, .skip_reason = std::move(skip_reason)};
    }
    return out;
}

std::vector<std::size_t> sort_occasions_by_priority(
    const std::vector<occasion>& occasions, const std::vector<const gift*>& ranked)
{
    const auto key_of = [&](std::size_t i) {
        const auto& occasion = occasions[i];
        const auto is_announced_gift = [&occasion](const gift* gift) { return gift->gift_id == occasion.id; };
        const auto rank = occasion.user_id ? 0
                                           : std::find_if(ranked.begin(), ranked.end(), is_announced_gift) -
                                                 ranked.begin() + 1;
        return std::tuple(rank, occasion.at, std::string_view(occasion.id));
    };
    std::vector<std::size_t> out(occasions.size());
    std::iota(out.begin(), out.end(), 0);
    std::sort(out.begin(), out.end(), [&](std::size_t a, std::size_t b) { return key_of(a) < key_of(b); });
    return out;
}

} // namespace

gift_plan plan_gifts(const bot_snapshot& snapshot, ledger spent, const std::vector<rule>& rules,
    const std::vector<occasion>& occasions)
{
    std::vector<const gift*> ranked;
    for (const auto& g : snapshot.catalog)
        ranked.push_back(&g);
    std::sort(ranked.begin(), ranked.end(),
        [](const gift* a, const gift* b) { return gift_sort_key(*a) < gift_sort_key(*b); });
    const auto order = sort_occasions_by_priority(occasions, ranked);

    gift_plan out{{}, std::move(spent)};
    std::set<std::pair<std::size_t, std::optional<std::string>>> served; // occasion and channel
    for (std::size_t ordinal = 0; ordinal < rules.size(); ++ordinal)
        for (const auto index : order) {
            const auto& rule = rules[ordinal];
            const auto& occasion = occasions[index];
            if (!rule_applies_to(rule, occasion) || served.contains({index, rule.channel}))
                continue;
            auto& decision =
                out.decisions.emplace_back(choose_gift(snapshot, ranked, out.spent, rule, occasion));
            decision.occasion = index;
            decision.rule = ordinal;
            if (decision.chosen_gift && !decision.skip_reason) {
                out.spent.add_expense(make_expense(rule, occasion, *decision.chosen_gift));
                served.emplace(index, rule.channel);
            }
        }
    return out;
}

std::optional<gift> cheapest_matching_gift(const rule& rule, const std::vector<gift>& catalogue)
{
    const auto key_of = [](const gift& gift) { return std::tuple(gift.stars, gift.total.has_value()); };
    std::optional<gift> out;
    for (const auto& gift : catalogue)
        if (rule.gift_id.value_or(gift.gift_id) == gift.gift_id && matches_filters(rule, gift) &&
            (!out || key_of(gift) < key_of(*out)))
            out = gift;
    return out;
}

std::optional<std::int64_t> spendable_stars(
    const bot_snapshot& snapshot, const ledger& spent, const rule& rule)
{
    if (!snapshot.balance)
        return std::nullopt;
    return std::max<std::int64_t>(
        0, *snapshot.balance - spent.pending_stars() - (rule.requires_approval ? 0 : snapshot.reserve));
}

} // namespace coursegate::rewards::gifts

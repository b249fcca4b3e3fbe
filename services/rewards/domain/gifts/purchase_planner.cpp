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

auto gift_sort_key(const gift& g)
{
    return std::tuple<std::int64_t, std::int64_t, std::string_view>(
        g.total.value_or(unbounded), -g.stars, g.gift_id);
}

bool matches_filters(const rule& r, const gift& g)
{
    if (g.stars < r.min_price_stars.value_or(0) || g.stars > r.max_price_stars.value_or(unbounded))
        return false;
    if (!r.min_supply && !r.max_supply)
        return true;
    return g.total && *g.total >= r.min_supply.value_or(0) && *g.total <= r.max_supply.value_or(unbounded);
}

bool rule_applies_to(const rule& r, const occasion& o)
{
    return r.occasion == o.kind() && (!r.course_id || std::ranges::count(o.courses, *r.course_id) > 0) &&
           std::ranges::count(o.closed_for, r.channel.value_or("")) == 0;
}

expense make_expense(const rule& r, const occasion& o, const gift& g)
{
    const auto person = o.user_id ? base::to_string(*o.user_id) : std::string();
    return {r.rule_id, person, r.channel.value_or(person), g.gift_id, g.stars};
}

std::optional<reason> check_gift_available(
    const ledger& spent, const rule& r, const occasion& o, const gift& g)
{
    const auto agreed = o.approved_gift ? std::optional(o.approved_gift->stars)
                        : r.gift_id     ? r.max_price_stars
                                        : std::nullopt;
    if (agreed && *agreed != g.stars)
        return reason{"price_changed", g.stars, agreed};
    if (!matches_filters(r, g) || r.gift_id.value_or(g.gift_id) != g.gift_id ||
        (!o.user_id && o.id != g.gift_id))
        return reason{"no_gift_fits"};
    if (r.channel && g.total)
        return reason{"limited_for_channel"};
    if (g.remaining && *g.remaining <= spent.count_pending_gifts(g.gift_id))
        return reason{"sold_out"};
    return std::nullopt;
}

std::optional<reason> check_budget(
    const bot_snapshot& w, const ledger& spent, const rule& r, const expense& s)
{
    if (const auto n = spent.gifts_sent_by_rule(r.rule_id, s.person) + 1;
        !s.person.empty() && n > r.max_gifts_per_person.value_or(unbounded))
        return reason{"over_person_limit", n, r.max_gifts_per_person};
    if (const auto n = spent.stars_spent_by_rule(r.rule_id, base::time_point::min()) + s.stars;
        n > r.max_total_stars.value_or(unbounded))
        return reason{"over_total_limit", n, r.max_total_stars};
    if (const auto n = spent.stars_spent_by_rule(r.rule_id, w.now - one_day) + s.stars;
        n > r.max_stars_per_day.value_or(unbounded))
        return reason{"over_day_limit", n, r.max_stars_per_day};
    if (const auto n = spent.stars_spent_by_bot(w.now - one_day) + s.stars; n > w.max_stars_per_day)
        return reason{"over_limit", n, w.max_stars_per_day};
    const auto for_rule = spendable_stars(w, spent, r);
    if (!for_rule)
        return reason{"balance_unknown"};
    if (const auto by_hand = spendable_stars(w, spent, rule{}).value_or(0); s.stars > by_hand)
        return reason{"not_enough_stars", s.stars, by_hand};
    if (s.stars > *for_rule)
        return reason{"kept_for_refunds", s.stars, for_rule};
    return std::nullopt;
}

std::optional<reason> check_occasion_eligible(const bot_snapshot& w, const rule& r, const occasion& o)
{
    if (r.stop_reason)
        return reason{"rule_stopped"};
    if (o.at < r.since)
        return reason{"before_rule"};
    if (!r.requires_approval && o.failed_at && *o.failed_at > w.now - one_day)
        return reason{"tried_recently"};
    if (w.catalog.empty())
        return reason{"catalog_unknown"};
    return std::nullopt;
}

// `ranked` is the catalog in the order of gift_sort_key(). If no gift is allowed, the cheapest says why.
decision choose_gift(const bot_snapshot& w, const std::vector<const gift*>& ranked, const ledger& spent,
    const rule& r, const occasion& o)
{
    if (auto why = check_occasion_eligible(w, r, o))
        return {.skip_reason = std::move(why)};
    const auto named = o.approved_gift ? o.approved_gift->gift_id : o.user_id ? r.gift_id : o.id;
    decision out{.skip_reason = reason{named ? "gone" : "no_gift_fits"}};
    const auto fits = [&](const gift& g) { return named ? *named == g.gift_id : matches_filters(r, g); };
    // A budget that is too small for the cheapest gift is too small for all: most of a long list ends here.
    const gift* cheapest = nullptr;
    for (const auto* g : ranked)
        if (fits(*g) && (!cheapest || g->stars <= cheapest->stars))
            cheapest = g;
    if (!cheapest)
        return out;
    if (const auto why = check_budget(w, spent, r, make_expense(r, o, *cheapest)))
        return {.chosen_gift = *cheapest,
            .skip_reason = check_gift_available(spent, r, o, *cheapest).value_or(*why)};
    for (const auto* g : ranked) {
        if (!fits(*g))
            continue;
        const auto s = make_expense(r, o, *g);
        auto why = check_gift_available(spent, r, o, *g);
        if (!why)
            why = check_budget(w, spent, r, s);
        // These two come last: they promise that the gift follows once they are over.
        if (!why && spent.is_pending(s.gift_id, s.receiver))
            return {.chosen_gift = *g, .skip_reason = reason{"earlier_unsettled"}};
        if (!why && !r.channel && !o.has_met)
            return {.chosen_gift = *g, .skip_reason = reason{"no_chat_with_bot"}};
        if (!why)
            return {.chosen_gift = *g};
        if (!out.chosen_gift || g->stars <= out.chosen_gift->stars)
            out = {.chosen_gift = *g, .skip_reason = std::move(why)};
    }
    return out;
}

std::vector<std::size_t> sort_occasions_by_priority(
    const std::vector<occasion>& occasions, const std::vector<const gift*>& ranked)
{
    const auto key_of = [&](std::size_t i) {
        const auto& o = occasions[i];
        const auto is_it = [&o](const gift* g) { return g->gift_id == o.id; };
        const auto rank =
            o.user_id ? 0 : std::find_if(ranked.begin(), ranked.end(), is_it) - ranked.begin() + 1;
        return std::tuple(rank, o.at, std::string_view(o.id));
    };
    std::vector<std::size_t> out(occasions.size());
    std::iota(out.begin(), out.end(), 0);
    std::sort(out.begin(), out.end(), [&](std::size_t a, std::size_t b) { return key_of(a) < key_of(b); });
    return out;
}

} // namespace

gift_plan plan_gifts(const bot_snapshot& w, ledger spent, const std::vector<rule>& rules,
    const std::vector<occasion>& occasions)
{
    std::vector<const gift*> ranked;
    for (const auto& g : w.catalog)
        ranked.push_back(&g);
    std::sort(ranked.begin(), ranked.end(),
        [](const gift* a, const gift* b) { return gift_sort_key(*a) < gift_sort_key(*b); });
    const auto order = sort_occasions_by_priority(occasions, ranked);

    gift_plan out{{}, std::move(spent)};
    std::set<std::pair<std::size_t, std::optional<std::string>>> served; // occasion and channel
    for (std::size_t ordinal = 0; ordinal < rules.size(); ++ordinal)
        for (const auto index : order) {
            const auto& r = rules[ordinal];
            const auto& o = occasions[index];
            if (!rule_applies_to(r, o) || served.contains({index, r.channel}))
                continue;
            auto& d = out.decisions.emplace_back(choose_gift(w, ranked, out.spent, r, o));
            d.occasion = index;
            d.rule = ordinal;
            if (d.chosen_gift && !d.skip_reason) {
                out.spent.add_expense(make_expense(r, o, *d.chosen_gift));
                served.emplace(index, r.channel);
            }
        }
    return out;
}

std::optional<gift> cheapest_matching_gift(const rule& r, const std::vector<gift>& catalogue)
{
    const auto key_of = [](const gift& g) { return std::tuple(g.stars, g.total.has_value()); };
    std::optional<gift> out;
    for (const auto& g : catalogue)
        if (r.gift_id.value_or(g.gift_id) == g.gift_id && matches_filters(r, g) &&
            (!out || key_of(g) < key_of(*out)))
            out = g;
    return out;
}

std::optional<std::int64_t> spendable_stars(const bot_snapshot& w, const ledger& spent, const rule& r)
{
    if (!w.balance)
        return std::nullopt;
    return std::max<std::int64_t>(
        0, *w.balance - spent.pending_stars() - (r.requires_approval ? 0 : w.reserve));
}

} // namespace coursegate::rewards::gifts

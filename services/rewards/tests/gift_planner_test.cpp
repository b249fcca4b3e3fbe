// The planner of gifts and its backtest, without a database.
#include "domain/gifts/purchase_planner.hpp"
#include "domain/gifts/rule_cost_backtest.hpp"

#include <catch2/catch.hpp>

#include <algorithm>
#include <random>
#include <set>

namespace coursegate::rewards::gifts {
namespace {

using namespace std::chrono_literals;

constexpr base::time_point noon{500'000h};
constexpr base::uuid make_test_id(int n)
{
    return {{1, static_cast<std::uint8_t>(n / 256), static_cast<std::uint8_t>(n % 256)}};
}

occasion completion_occasion(int n, base::time_point at = noon)
{
    return {std::to_string(n), at, make_test_id(n), "Anna", {5}};
}

struct planner_fixture
{
    bot_snapshot w{noon, {{"heart", "💝", 15}}, 100, 0, 500};
    rule r{.rule_id = make_test_id(1), .since = noon - 1h};
    occasion o = completion_occasion(7);
    ledger spent;

    // An earlier gift of 15 Stars to the same person; nullopt: its outcome is unknown.
    void add_past_gift(std::optional<base::time_point> at, int follows_unlock_rules = 1)
    {
        spent.add_expense({make_test_id(follows_unlock_rules), base::to_string(make_test_id(7)),
            base::to_string(make_test_id(7)), "heart", 15, at});
    }
};

TEST_CASE("the planner names each reason with the values that it compared, at the edges of its windows")
{
    struct row
    {
        void (*arrange)(planner_fixture&);
        reason expected; // without a code: the gift is bought
    };
    // clang-format off
    const row table[]{
        {[](planner_fixture& g) { g.r.stop_reason = "unknown"; }, {"rule_stopped"}},
        {[](planner_fixture& g) { g.o.at = g.r.since; }, {}},
        {[](planner_fixture& g) { g.o.at = g.r.since - 1us; }, {"before_rule"}},
        {[](planner_fixture& g) { g.r.requires_approval = false; g.o.failed_at = noon - 24h; }, {}},
        {[](planner_fixture& g) { g.r.requires_approval = false; g.o.failed_at = noon - 24h + 1us; }, {"tried_recently"}},
        {[](planner_fixture& g) { g.w.catalog.clear(); }, {"catalog_unknown"}},
        {[](planner_fixture& g) { g.r.gift_id = "bear"; }, {"gone"}},
        {[](planner_fixture& g) { g.r.min_price_stars = g.r.max_price_stars = 15; }, {}},
        {[](planner_fixture& g) { g.r.max_price_stars = 14; }, {"no_gift_fits"}},
        {[](planner_fixture& g) { g.r.max_supply = 1000; }, {"no_gift_fits"}},
        {[](planner_fixture& g) { g.r.gift_id = "heart"; g.r.max_price_stars = 20; }, {"price_changed", 15, 20}},
        {[](planner_fixture& g) { g.o.approved_gift = gift{"heart", "", 10}; }, {"price_changed", 15, 10}},
        {[](planner_fixture& g) { g.r.channel = "@school"; g.w.catalog[0].total = 9; }, {"limited_for_channel"}},
        {[](planner_fixture& g) { g.w.catalog[0].remaining = 1; g.add_past_gift({}); }, {"sold_out"}},
        {[](planner_fixture& g) { g.add_past_gift({}); }, {"earlier_unsettled"}},
        {[](planner_fixture& g) { g.r.max_gifts_per_person = 1; g.add_past_gift(noon - 999h); }, {"over_person_limit", 2, 1}},
        {[](planner_fixture& g) { g.r.max_total_stars = 30; g.add_past_gift(noon - 999h); }, {}},
        {[](planner_fixture& g) { g.r.max_total_stars = 29; g.add_past_gift(noon - 999h); }, {"over_total_limit", 30, 29}},
        {[](planner_fixture& g) { g.r.max_stars_per_day = 29; g.add_past_gift(noon - 24h); g.add_past_gift(noon, 2); }, {}},
        {[](planner_fixture& g) { g.r.max_stars_per_day = 29; g.add_past_gift(noon - 24h + 1us); }, {"over_day_limit", 30, 29}},
        {[](planner_fixture& g) { g.r.max_stars_per_day = 29; g.add_past_gift({}); }, {"over_day_limit", 30, 29}},
        {[](planner_fixture& g) { g.w.max_stars_per_day = 15; g.add_past_gift(noon - 24h, 2); }, {}},
        {[](planner_fixture& g) { g.w.max_stars_per_day = 15; g.add_past_gift(noon - 24h + 1us, 2); }, {"over_limit", 30, 15}},
        {[](planner_fixture& g) { g.w.balance.reset(); }, {"balance_unknown"}},
        {[](planner_fixture& g) { g.w.balance = 29; g.add_past_gift({}); }, {"not_enough_stars", 15, 14}},
        {[](planner_fixture& g) { g.w.balance = 15; g.w.reserve = 15; }, {}},
        {[](planner_fixture& g) { g.r.requires_approval = false; g.w.reserve = 86; }, {"kept_for_refunds", 15, 14}},
        {[](planner_fixture& g) { g.o.has_met = false; }, {"no_chat_with_bot"}},
    };
    // clang-format on
    for (const auto& [arrange, expected] : table) {
        planner_fixture g;
        arrange(g);
        const auto why =
            plan_gifts(g.w, g.spent, {g.r}, {g.o}).decisions.at(0).skip_reason.value_or(reason{});
        CAPTURE(expected.code, why.code);
        CHECK(why == expected);
        CHECK((why.code.empty() || std::ranges::count(reason_codes(), why.code) == 1));
        CHECK(texts::in_english(describe_skip_reason(why)).find('{') == std::string::npos);
        CHECK(describe_skip_reason(why).values.size() == (why.needed ? 2U : 0U));
    }

    planner_fixture g;
    g.w.catalog = {{"a", "", 15}, {"d", "", 20, 1, 100}, {"c", "", 20, 1, 100}, {"e", "", 25, 1, 100},
        {"f", "", 5, 1, 9}};
    std::string order;
    for (const auto& d : plan_gifts(g.w, {}, {g.r},
             {completion_occasion(1), completion_occasion(2), completion_occasion(3), completion_occasion(4),
                 completion_occasion(5)})
             .decisions)
        order += d.chosen_gift.value().gift_id;
    CHECK(order == "fecda"); // rarest, most expensive, by id
}

TEST_CASE("in 10,000 random scenarios no plan exceeds a limit, and the same input gives the same plan")
{
    std::mt19937 dice(34);
    const auto upto = [&dice](
                          int limit) { return static_cast<int>(dice() % static_cast<unsigned>(limit + 1)); };
    const auto maybe = [&](int limit) {
        return upto(2) ? std::optional<std::int64_t>(upto(limit)) : std::nullopt;
    };
    std::int64_t bought = 0, errors = 0;
    for (int ordinal = 0; ordinal < 10'000; ++ordinal) {
        bot_snapshot w{noon, {}, maybe(300), upto(60), upto(300)};
        for (const char* id : {"a", "b", "c"})
            w.catalog.push_back({id, "", 1 + upto(40), maybe(3)});
        std::vector<rule> rules;
        for (int n = 0; n < 2; ++n)
            rules.push_back({.rule_id = make_test_id(n),
                .max_price_stars = maybe(60),
                .max_stars_per_day = maybe(150),
                .max_gifts_per_person = maybe(3),
                .max_total_stars = maybe(200),
                .requires_approval = upto(1) == 0});
        std::vector<expense> all;
        ledger spent;
        for (int hours = 40; hours > 0; hours -= 1 + upto(23)) {
            const auto person = base::to_string(make_test_id(upto(3)));
            const auto at = upto(3) ? std::optional(noon - std::chrono::hours(hours)) : std::nullopt;
            spent.add_expense(
                all.emplace_back(expense{make_test_id(upto(1)), person, person, "z", 1 + upto(30), at}));
        }
        std::vector<occasion> occasions;
        for (int n = 0; n < 5; ++n)
            occasions.push_back(
                {std::to_string(n), noon - std::chrono::hours(upto(2)), make_test_id(upto(3))});

        // Each purchase is checked by sums over plain lists, without the ledger.
        const auto made = plan_gifts(w, spent, rules, occasions).decisions;
        std::set<std::size_t> served;
        for (const auto& d : made) {
            if (d.skip_reason)
                continue;
            const auto& r = rules[d.rule];
            const auto person = base::to_string(*occasions[d.occasion].user_id);
            all.push_back({r.rule_id, person, person, d.chosen_gift->gift_id, d.chosen_gift->stars});
            std::int64_t open = 0, today = 0, rule_today = 0, rule_all = 0, of_person = 0, of_gift = 0;
            for (const auto& s : all) {
                const bool is_today = !s.paid_at || *s.paid_at > noon - 24h, is_own = s.rule_id == r.rule_id;
                open += s.paid_at ? 0 : s.stars;
                today += is_today * s.stars;
                rule_today += is_own * is_today * s.stars;
                rule_all += is_own * s.stars;
                of_person += is_own && s.person == person;
                of_gift += s.gift_id == d.chosen_gift->gift_id;
            }
            ++bought;
            errors += !served.insert(d.occasion).second ||
                      open > w.balance.value_or(0) - (r.requires_approval ? 0 : w.reserve) ||
                      today > w.max_stars_per_day || rule_today > r.max_stars_per_day.value_or(999) ||
                      rule_all > r.max_total_stars.value_or(999) ||
                      of_person > r.max_gifts_per_person.value_or(999) ||
                      of_gift > d.chosen_gift->remaining.value_or(999) ||
                      d.chosen_gift->stars > r.max_price_stars.value_or(999);
        }
        std::reverse(w.catalog.begin(), w.catalog.end());
        std::reverse(occasions.begin(), occasions.end());
        auto again = plan_gifts(w, spent, rules, occasions).decisions;
        for (auto& d : again)
            d.occasion = occasions.size() - 1 - d.occasion;
        errors += again != made;
    }
    CHECK(errors == 0);
    CHECK(bought > 5'000);
}

TEST_CASE("a backtest uses historical prices, and catches up on gifts delayed by the daily limit")
{
    const std::vector<catalog_change> history{{{"bear", "", 5}, 0, noon - 480h},
        {{"heart", "", 15}, 1, noon - 480h}, {{"heart", "", 25}, 2, noon - 100h},
        {{"heart", "", 25}, 3, noon - 10h, false}};
    const std::vector occasions{completion_occasion(1, noon - 721h), completion_occasion(2, noon - 600h),
        completion_occasion(3, noon - 600h), completion_occasion(4, noon - 50h),
        completion_occasion(5, noon - 1h)};
    const auto past = run_backtest(
        {.gift_id = "heart", .max_stars_per_day = 25, .since = noon}, occasions, history, 500, noon);
    CHECK(std::vector{past.occasions, past.gifts, past.stars} == std::vector<std::int64_t>{4, 3, 55});
    CHECK(past.not_sent_gifts.at(0).why.code == "gone");
}

TEST_CASE("a day of history is back-tested within a second", "[.long]")
{
    std::vector<catalog_change> history; // 100 gifts, ten of which change each minute
    for (int n = 0; n < 14'500; ++n)
        history.push_back({{std::to_string(n < 100 ? n : n % 10), "", 15, 99'999 - n, 99'999}, n,
            noon - 24h + std::chrono::minutes(n < 100 ? 0 : n / 10 - 10)});
    std::vector<occasion> occasions;
    for (int n = 0; n < 10'000; ++n)
        occasions.push_back(completion_occasion(n, noon - std::chrono::seconds(8 * n)));
    const auto began = std::chrono::steady_clock::now();
    CHECK(run_backtest({.max_gifts_per_person = 1}, occasions, history, 1'000'000, noon).stars == 150'000);
    CHECK(run_backtest({}, occasions, history, 500, noon).stars == 495); // nearly all wait
    const std::chrono::duration<double> took = std::chrono::steady_clock::now() - began;
    WARN("10,000 finishers and 14,500 sightings: " << took.count() << " s");
    CHECK(took < 1s); // of an optimised build
}

} // namespace
} // namespace coursegate::rewards::gifts

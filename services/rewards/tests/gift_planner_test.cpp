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
constexpr base::uuid make_test_id(int number)
{
    return {{1, static_cast<std::uint8_t>(number / 256), static_cast<std::uint8_t>(number % 256)}};
}

occasion completion_occasion(int number, base::time_point at = noon)
{
    return {std::to_string(number), at, make_test_id(number), "Anna", {5}};
}

struct planner_fixture
{
    bot_snapshot snapshot{noon, {{"heart", "💝", 15}}, 100, 0, 500};
    rule gift_rule{.rule_id = make_test_id(1), .since = noon - 1h};
    occasion completion = completion_occasion(7);
    ledger spent;

    // An earlier gift of 15 Stars to the same person; nullopt: its outcome is unknown.
    void add_past_gift(std::optional<base::time_point> at, int rule_number = 1)
    {
        spent.add_expense({make_test_id(rule_number), base::to_string(make_test_id(7)),
            base::to_string(make_test_id(7)), "heart", 15, at});
    }
};

TEST_CASE("the planner names each reason with the values that it compared, at the edges of its windows")
{
    struct row
    {
        void (*arrange)(planner_fixture&);
        std::optional<reason> expected; // nullopt: the gift is bought
    };
    // clang-format off
    const row table[]{
        {[](planner_fixture& fixture) { fixture.gift_rule.stop_reason = reason_code::unknown; }, reason{reason_code::rule_stopped}},
        {[](planner_fixture& fixture) { fixture.completion.at = fixture.gift_rule.since; }, {}},
        {[](planner_fixture& fixture) { fixture.completion.at = fixture.gift_rule.since - 1us; }, reason{reason_code::before_rule}},
        {[](planner_fixture& fixture) { fixture.gift_rule.requires_approval = false; fixture.completion.failed_at = noon - 24h; }, {}},
        {[](planner_fixture& fixture) { fixture.gift_rule.requires_approval = false; fixture.completion.failed_at = noon - 24h + 1us; }, reason{reason_code::tried_recently}},
        {[](planner_fixture& fixture) { fixture.snapshot.catalog.clear(); }, reason{reason_code::catalog_unknown}},
        {[](planner_fixture& fixture) { fixture.gift_rule.gift_id = "bear"; }, reason{reason_code::gone}},
        {[](planner_fixture& fixture) { fixture.gift_rule.min_price_stars = fixture.gift_rule.max_price_stars = 15; }, {}},
        {[](planner_fixture& fixture) { fixture.gift_rule.max_price_stars = 14; }, reason{reason_code::no_gift_fits}},
        {[](planner_fixture& fixture) { fixture.gift_rule.max_supply = 1000; }, reason{reason_code::no_gift_fits}},
        {[](planner_fixture& fixture) { fixture.gift_rule.gift_id = "heart"; fixture.gift_rule.max_price_stars = 20; }, reason{reason_code::price_changed, 15, 20}},
        {[](planner_fixture& fixture) { fixture.completion.approved_gift = gift{"heart", "", 10}; }, reason{reason_code::price_changed, 15, 10}},
        {[](planner_fixture& fixture) { fixture.gift_rule.channel = "@school"; fixture.snapshot.catalog[0].total = 9; }, reason{reason_code::limited_for_channel}},
        {[](planner_fixture& fixture) { fixture.snapshot.catalog[0].remaining = 1; fixture.add_past_gift({}); }, reason{reason_code::sold_out}},
        {[](planner_fixture& fixture) { fixture.add_past_gift({}); }, reason{reason_code::earlier_unsettled}},
        {[](planner_fixture& fixture) { fixture.gift_rule.max_gifts_per_person = 1; fixture.add_past_gift(noon - 999h); }, reason{reason_code::over_person_limit, 2, 1}},
        {[](planner_fixture& fixture) { fixture.gift_rule.max_total_stars = 30; fixture.add_past_gift(noon - 999h); }, {}},
        {[](planner_fixture& fixture) { fixture.gift_rule.max_total_stars = 29; fixture.add_past_gift(noon - 999h); }, reason{reason_code::over_total_limit, 30, 29}},
        {[](planner_fixture& fixture) { fixture.gift_rule.max_stars_per_day = 29; fixture.add_past_gift(noon - 24h); fixture.add_past_gift(noon, 2); }, {}},
        {[](planner_fixture& fixture) { fixture.gift_rule.max_stars_per_day = 29; fixture.add_past_gift(noon - 24h + 1us); }, reason{reason_code::over_day_limit, 30, 29}},
        {[](planner_fixture& fixture) { fixture.gift_rule.max_stars_per_day = 29; fixture.add_past_gift({}); }, reason{reason_code::over_day_limit, 30, 29}},
        {[](planner_fixture& fixture) { fixture.snapshot.max_stars_per_day = 15; fixture.add_past_gift(noon - 24h, 2); }, {}},
        {[](planner_fixture& fixture) { fixture.snapshot.max_stars_per_day = 15; fixture.add_past_gift(noon - 24h + 1us, 2); }, reason{reason_code::over_limit, 30, 15}},
        {[](planner_fixture& fixture) { fixture.snapshot.balance.reset(); }, reason{reason_code::balance_unknown}},
        {[](planner_fixture& fixture) { fixture.snapshot.balance = 29; fixture.add_past_gift({}); }, reason{reason_code::not_enough_stars, 15, 14}},
        {[](planner_fixture& fixture) { fixture.snapshot.balance = 15; fixture.snapshot.reserve = 15; }, {}},
        {[](planner_fixture& fixture) { fixture.gift_rule.requires_approval = false; fixture.snapshot.reserve = 86; }, reason{reason_code::kept_for_refunds, 15, 14}},
        {[](planner_fixture& fixture) { fixture.completion.has_started_bot = false; }, reason{reason_code::no_chat_with_bot}},
    };
    // clang-format on
    for (const auto& [arrange, expected] : table) {
        planner_fixture fixture;
        arrange(fixture);
        const auto actual =
            plan_gifts(fixture.snapshot, fixture.spent, {fixture.gift_rule}, {fixture.completion})
                .decisions.at(0)
                .skip_reason;
        CAPTURE(expected ? base::name_of(expected->code) : "", actual ? base::name_of(actual->code) : "");
        CHECK((actual == expected));
        if (!actual)
            continue;
        CHECK(texts::in_english(describe_skip_reason(*actual)).find('{') == std::string::npos);
        CHECK(describe_skip_reason(*actual).values.size() == (actual->needed ? 2U : 0U));
    }

    planner_fixture fixture;
    fixture.snapshot.catalog = {{"a", "", 15}, {"d", "", 20, 1, 100}, {"c", "", 20, 1, 100},
        {"e", "", 25, 1, 100}, {"f", "", 5, 1, 9}};
    std::string order;
    for (const auto& decision : plan_gifts(fixture.snapshot, {}, {fixture.gift_rule},
             {completion_occasion(1), completion_occasion(2), completion_occasion(3), completion_occasion(4),
                 completion_occasion(5)})
             .decisions)
        order += decision.chosen_gift.value().gift_id;
    CHECK(order == "fecda"); // rarest, most expensive, by id
}

TEST_CASE("in 10,000 random scenarios no plan exceeds a limit, and the same input gives the same plan")
{
    std::mt19937 dice(34);
    const auto random_up_to = [&dice](int limit) {
        return static_cast<int>(dice() % static_cast<unsigned>(limit + 1));
    };
    const auto maybe = [&](int limit) {
        return random_up_to(2) ? std::optional<std::int64_t>(random_up_to(limit)) : std::nullopt;
    };
    std::int64_t bought = 0, errors = 0;
    for (int ordinal = 0; ordinal < 10'000; ++ordinal) {
        bot_snapshot snapshot{noon, {}, maybe(300), random_up_to(60), random_up_to(300)};
        for (const char* id : {"a", "b", "c"})
            snapshot.catalog.push_back({id, "", 1 + random_up_to(40), maybe(3)});
        std::vector<rule> rules;
        for (int n = 0; n < 2; ++n)
            rules.push_back({.rule_id = make_test_id(n),
                .max_price_stars = maybe(60),
                .max_stars_per_day = maybe(150),
                .max_gifts_per_person = maybe(3),
                .max_total_stars = maybe(200),
                .requires_approval = random_up_to(1) == 0});
        std::vector<expense> all;
        ledger spent;
        for (int hours = 40; hours > 0; hours -= 1 + random_up_to(23)) {
            const auto person = base::to_string(make_test_id(random_up_to(3)));
            const auto at = random_up_to(3) ? std::optional(noon - std::chrono::hours(hours)) : std::nullopt;
            spent.add_expense(all.emplace_back(
                expense{make_test_id(random_up_to(1)), person, person, "z", 1 + random_up_to(30), at}));
        }
        std::vector<occasion> occasions;
        for (int n = 0; n < 5; ++n)
            occasions.push_back({std::to_string(n), noon - std::chrono::hours(random_up_to(2)),
                make_test_id(random_up_to(3))});

        // Each purchase is checked by sums over plain lists, without the ledger.
        const auto decisions = plan_gifts(snapshot, spent, rules, occasions).decisions;
        std::set<std::size_t> served;
        for (const auto& decision : decisions) {
            if (decision.skip_reason)
                continue;
            const auto& gift_rule = rules[decision.rule];
            const auto person = base::to_string(*occasions[decision.occasion].user_id);
            all.push_back({gift_rule.rule_id, person, person, decision.chosen_gift->gift_id,
                decision.chosen_gift->stars});
            std::int64_t open = 0, today = 0, rule_today = 0, rule_all = 0, of_person = 0, of_gift = 0;
            for (const auto& purchase : all) {
                const bool is_today = !purchase.paid_at || *purchase.paid_at > noon - 24h,
                           is_of_rule = purchase.rule_id == gift_rule.rule_id;
                open += purchase.paid_at ? 0 : purchase.stars;
                today += is_today * purchase.stars;
                rule_today += is_of_rule * is_today * purchase.stars;
                rule_all += is_of_rule * purchase.stars;
                of_person += is_of_rule && purchase.person == person;
                of_gift += purchase.gift_id == decision.chosen_gift->gift_id;
            }
            ++bought;
            errors +=
                !served.insert(decision.occasion).second ||
                open > snapshot.balance.value_or(0) - (gift_rule.requires_approval ? 0 : snapshot.reserve) ||
                today > snapshot.max_stars_per_day ||
                rule_today > gift_rule.max_stars_per_day.value_or(999) ||
                rule_all > gift_rule.max_total_stars.value_or(999) ||
                of_person > gift_rule.max_gifts_per_person.value_or(999) ||
                of_gift > decision.chosen_gift->remaining.value_or(999) ||
                decision.chosen_gift->stars > gift_rule.max_price_stars.value_or(999);
        }
        std::reverse(snapshot.catalog.begin(), snapshot.catalog.end());
        std::reverse(occasions.begin(), occasions.end());
        auto again = plan_gifts(snapshot, spent, rules, occasions).decisions;
        for (auto& d : again)
            d.occasion = occasions.size() - 1 - d.occasion;
        errors += again != decisions;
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
    const auto result = run_backtest(
        {.gift_id = "heart", .max_stars_per_day = 25, .since = noon}, occasions, history, 500, noon);
    CHECK(std::vector{result.occasions, result.gifts, result.stars} == std::vector<std::int64_t>{4, 3, 55});
    CHECK(result.not_sent_gifts.at(0).last_reason.code == reason_code::gone);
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
    const std::chrono::duration<double> elapsed = std::chrono::steady_clock::now() - began;
    WARN("10,000 finishers and 14,500 catalog changes: " << elapsed.count() << " s");
    CHECK(elapsed < 1s); // of an optimised build
}

} // namespace
} // namespace coursegate::rewards::gifts

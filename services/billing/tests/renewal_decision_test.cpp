#include "domain/renewal_decision.hpp"

#include <catch2/catch.hpp>

using namespace coursegate;
using namespace coursegate::billing;
using namespace std::chrono_literals;

namespace {

const base::time_point renewal_day = std::chrono::sys_days(std::chrono::year(2027) / 3 / 10);

// A card subscription at `from_renewal`, whose reminder is sent once that is due.
renewal_state subscription_at(base::duration from_renewal)
{
    renewal_state state;
    state.now = renewal_day + from_renewal;
    state.renews_at = renewal_day;
    state.next_period_at = renewal_day + 1h;
    state.access_until = renewal_day + 240h;
    state.is_renewal_reminder_sent = from_renewal > -72h;
    return state;
}

} // namespace

TEST_CASE("a purchase can renew only where its provider can repeat the price")
{
    const money price{1500'00, currency::rub}, stars{10'000, currency::stars};
    CHECK(can_renew(provider_kind::yookassa, term::year, price, {1'00, currency::rub}));
    // A first price of 0 has no payment that would save the card.
    CHECK_FALSE(can_renew(provider_kind::yookassa, term::month, price, {0, currency::rub}));
    CHECK_FALSE(can_renew(provider_kind::yookassa, term::month, {800'000'00, currency::rub}, price));
    CHECK_FALSE(can_renew(provider_kind::yookassa, term::days, price, price));
    CHECK_FALSE(can_renew(provider_kind::transfer, term::month, price, price));
    CHECK(can_renew(provider_kind::stars, term::month, stars, stars));
    CHECK_FALSE(can_renew(provider_kind::stars, term::year, stars, stars));
    CHECK_FALSE(can_renew(provider_kind::stars, term::month, stars, {9'000, currency::stars}));
    CHECK_FALSE(
        can_renew(provider_kind::stars, term::month, {10'001, currency::stars}, {10'001, currency::stars}));
}

TEST_CASE("only a temporary decline is retried")
{
    CHECK(classify_decline("insufficient_funds") == charge_status::declined);
    CHECK(classify_decline("permission_revoked") == charge_status::revoked);
    for (const auto* reason :
        {"stolen_card", "card_expired", "authentication_required", "do_not_try_again", "new"})
        CHECK(classify_decline(reason) == charge_status::declined_permanently);
}

TEST_CASE("a reminder comes before every charge, a week ahead for a year")
{
    auto state = subscription_at(-100h);
    CHECK(decide_renewal(state).at == renewal_day - 72h);
    state.is_yearly = true;
    CHECK(decide_renewal(state).action == renewal_action::remind);
    state = subscription_at(100h);
    CHECK(decide_renewal(state).action == renewal_action::charge);
    state.is_renewal_reminder_sent = false;
    CHECK(decide_renewal(state).action == renewal_action::remind);
}

TEST_CASE("a period is usable as soon as any of its parts is")
{
    const period_part banned{.is_blocked = true}, owned{.is_replaced = true}, archived{.is_archived = true};
    CHECK_FALSE(evaluate_period({banned, owned, archived, {}}).hold);
    CHECK(evaluate_period({archived, banned}).hold == hold_reason::blocked);
    CHECK(evaluate_period({owned, owned}).is_replaced);
    CHECK_FALSE(evaluate_period({owned, banned}).is_replaced);
    CHECK(evaluate_period({{.covered_until = renewal_day + 1h}, {.covered_until = renewal_day}, banned})
              .usable_from == renewal_day);
}

TEST_CASE("only archiving ends a subscription whose period is unusable")
{
    using enum hold_reason;
    const auto cause = GENERATE(covered, blocked, unavailable, course_ending, archived);
    auto state = subscription_at(-72h);
    state.is_charged_by_provider = GENERATE(false, true);
    state.period.hold = cause;
    CHECK(decide_renewal(state).action == renewal_action::hold); // instead of the reminder
    CHECK_FALSE(is_charge_still_due(state));
    state.hold = cause;
    state.now += 9000h;
    state.access_until += 9000h;
    CHECK(
        decide_renewal(state).action == (cause == archived ? renewal_action::cancel : renewal_action::wait));
}

TEST_CASE("Stars are refunded for other access only if it lasts about the whole period")
{
    auto state = subscription_at(0h);
    state.is_charged_by_provider = true;
    state.period.usable_from = renewal_day + std::chrono::days(7);
    CHECK_FALSE(reason_to_postpone(state));
    state.period.usable_from = renewal_day + std::chrono::days(28);
    CHECK(reason_to_postpone(state) == hold_reason::covered);
}

TEST_CASE("a charge with an unknown outcome keeps access and uses no grace")
{
    auto state = subscription_at(300h);
    state.charge = charge_status::pending;
    state.is_past_due = true;
    REQUIRE(decide_renewal(state).action == renewal_action::compensate_outage);
    state.next_period_at = decide_renewal(state).at;
    CHECK(decide_renewal(state).action == renewal_action::extend_access);
    state.access_until = state.now + 72h;
    CHECK(decide_renewal(state).action == renewal_action::wait);
    state.charge = charge_status::declined;
    CHECK(decide_renewal(state).reason == cancel_reason::payment_failed);
}

TEST_CASE("a cancellation that a restore has undone comes before a due charge")
{
    auto s = subscription_at(1h);
    s.lost_cancellation = cancel_reason::seller;
    CHECK(decide_renewal(s).reason == cancel_reason::seller);
}

// The table in domain/plan/grant_state.hpp, row by row.
#include "domain/plan/grant_state.hpp"

#include <catch2/catch.hpp>

using namespace coursegate;
using namespace coursegate::boomstream_grant;

namespace {

const auto planned_at = base::parse_iso8601("2026-03-01T12:00:00Z").value();

const buyer live_buyer{.state = buyer_state::live};
const buyer waiting_buyer{.due_at = planned_at};
const buyer called_buyer{.state = buyer_state::requested, .request_deadline = planned_at};
const buyer rejected_buyer{.due_at = planned_at, .failures = 1, .reason = "No"};
const buyer unreached_buyer{.due_at = planned_at, .failures = 1, .unsent_count = 1};
const buyer unanswered_buyer{.due_at = planned_at, .unsent_count = 1, .is_uncertain = true};

grant grant_of_two_videos(grant_state state)
{
    return {.videos = {"A", "B"}, .scopes = {"A", "B"}, .state = state};
}

} // namespace

TEST_CASE("a wanted grant takes its state from its buyers")
{
    using enum grant_state;
    auto [before, first, second, after, attempts] =
        GENERATE(table<grant_state, buyer, buyer, grant_state, int>({
            {confirmed, rejected_buyer, called_buyer, confirmed, 0},
            {pending, live_buyer, live_buyer, confirmed, 0},
            {requested, live_buyer, live_buyer, confirmed, 1},
            {failed, rejected_buyer, called_buyer, requested, 0},
            {requested, waiting_buyer, rejected_buyer, failed, 1},
            {requested, live_buyer, waiting_buyer, pending, 0},
            {requested, live_buyer, unreached_buyer, pending, 0},
            {requested, live_buyer, unanswered_buyer, pending, 1},
        }));
    first.scope = "A";
    second.scope = "B";
    buyer_map buyers;
    add_buyer(buyers, first);
    add_buyer(buyers, second);

    const auto row = with_state_of_buyers(grant_of_two_videos(before), buyers, planned_at);
    CAPTURE(base::name_of(before), base::name_of(after), base::name_of(row.state));
    CHECK(row.state == after);
    CHECK(row.attempts == attempts);
    CHECK(row.provider_reason.has_value() == (after == failed));
    CHECK(row.playable_scopes.size() == (after == confirmed && before != confirmed ? 2U : 0U));
    CHECK(with_state_of_buyers(row, buyers, planned_at + std::chrono::hours(1)) == row);
}

TEST_CASE("an unwanted grant is revoked only once none of its codes may play")
{
    using enum grant_state;
    const revocation lock{.actor = "anna"};
    buyer_changes buyers;
    buyers.closing_scopes = {{"", "B"}};
    const auto unwanted = [&](grant_state state, const revocation* revoked) {
        return with_state_of_unwanted(grant_of_two_videos(state), revoked, buyers, planned_at);
    };
    CHECK(unwanted(requested, &lock) == grant_of_two_videos(requested));
    CHECK(unwanted(revoked, nullptr) == grant_of_two_videos(revoked));
    CHECK_FALSE(unwanted(confirmed, nullptr));
    CHECK(unwanted(pending, &lock).value().state == revoked);
    CHECK(unwanted(confirmed, &lock).value().closing);

    buyers.closing_scopes.clear();
    CHECK(unwanted(confirmed, &lock).value().state == revoked);
}

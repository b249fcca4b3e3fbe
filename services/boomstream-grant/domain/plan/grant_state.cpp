#include "domain/plan/grant_state.hpp"

#include <tuple>

namespace coursegate::boomstream_grant {
namespace {

// The buyers of one grant's scopes.
struct grant_buyers
{
    std::vector<std::string> live_scopes;
    const buyer* live = nullptr; // any live buyer, preferably the one that the grant names
    const buyer* in_flight = nullptr;
    const buyer* slowest = nullptr; // of those that wait for a call
};

grant_buyers buyers_of(const grant& row, const buyer_map& buyers)
{
    const auto delay = [](const buyer& waiting) {
        return std::tuple(waiting.was_rejected(), waiting.due_at.value_or(base::time_point::max()));
    };
    grant_buyers found;
    for (const auto& scope : row.scopes) {
        const auto& [live, incoming, closing] = value_or_empty(buyers, {row.subscription_code, scope});
        if (live)
            found.live_scopes.push_back(scope);
        if (live && (!found.live || live->buyer_id == row.buyer_id))
            found.live = &*live;
        if (incoming && incoming->is_in_flight())
            found.in_flight = &*incoming;
        else if (incoming && !live && (!found.slowest || delay(*incoming) > delay(*found.slowest)))
            found.slowest = &*incoming;
    }
    return found;
}

grant_state state_of_wanted(const grant& row, const grant_buyers& buyers)
{
    if (row.state == grant_state::confirmed || (buyers.live && buyers.live_scopes == row.scopes))
        return grant_state::confirmed;
    if (buyers.in_flight)
        return grant_state::requested;
    return buyers.slowest && buyers.slowest->was_rejected() ? grant_state::failed : grant_state::pending;
}

void enter_state(grant& row, grant_state state, base::time_point now)
{
    if (row.state == state)
        return;
    row.state = state;
    if (state == grant_state::requested)
        row.requested_at = now;
    else if (state == grant_state::confirmed)
        row.confirmed_at = now;
    else if (state == grant_state::failed)
        row.failed_at = now;
    else if (state == grant_state::revoked)
        row.revoked_at = now;
}

} // namespace

grant with_state_of_buyers(grant row, const buyer_map& buyers, base::time_point now)
{
    const auto found = buyers_of(row, buyers);
    const auto state = state_of_wanted(row, found);
    // A call that has never reached Boomstream is no attempt.
    const bool was_answered = state == grant_state::confirmed || state == grant_state::failed;
    const bool was_lost = state == grant_state::pending && found.slowest && found.slowest->is_uncertain;
    if (row.state == grant_state::requested && (was_answered || was_lost))
        ++row.attempts;
    enter_state(row, state, now);

    row.closing = false;
    row.revocation_kind = std::nullopt;
    row.revoked_by = row.revoke_reason = std::nullopt;
    row.playable_scopes = state == grant_state::confirmed ? found.live_scopes : std::vector<std::string>();
    row.request_deadline = state == grant_state::requested ? found.in_flight->request_deadline : std::nullopt;
    const auto* waiting = row.awaits_call() ? found.slowest : nullptr;
    row.next_attempt_at =
        waiting && waiting->failures + waiting->unsent_count > 0 ? waiting->due_at : std::nullopt;
    if (state != grant_state::requested) // during a retry, pages keep showing the last error
        row.provider_reason = waiting ? waiting->reason : std::nullopt;
    if (state == grant_state::confirmed && found.live) {
        row.buyer_id = found.live->buyer_id;
        row.end_date = found.live->end_date;
    }
    return row;
}

std::optional<grant> with_state_of_unwanted(
    grant row, const revocation* revoked, const buyer_changes& buyers, base::time_point now)
{
    if (row.state == grant_state::revoked || row.state == grant_state::requested)
        return row;
    if (!revoked)
        return std::nullopt;
    row.revocation_kind = revoked->kind;
    row.revoked_by = revoked->actor;
    row.revoke_reason = revoked->reason;
    row.playable_scopes.clear();
    row.closing = row.state == grant_state::confirmed && buyers.awaits_deletion(row);
    if (!row.closing) {
        enter_state(row, grant_state::revoked, now);
        row.next_attempt_at = std::nullopt;
        row.buyer_id = std::nullopt;
    }
    return row;
}

grant_map refresh_grants(grant_map grants, const buyer_map& buyers, base::time_point now)
{
    for (auto& [key, row] : grants)
        if (row.is_active())
            row = with_state_of_buyers(std::move(row), buyers, now);
    return grants;
}

} // namespace coursegate::boomstream_grant

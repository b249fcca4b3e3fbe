#include "domain/plan/diff_grants.hpp"

#include "domain/plan/grant_state.hpp"

namespace coursegate::boomstream_grant {
namespace {

// `stored` is null for a new grant.
bool needs_event(const grant* stored, const grant& row)
{
    const bool is_outcome = row.state != grant_state::pending && row.state != grant_state::requested;
    return is_outcome && (!stored || stored->state != row.state);
}

void save_row(const grant* stored, grant row, grant_changes& changes)
{
    if (!stored || *stored != row)
        changes.saved.push_back(row);
    auto key = row.key();
    changes.after.emplace(std::move(key), std::move(row));
}

// A grant loses the scopes whose buyers it may not use.
grant with_usable_scopes(const wanted_grant& wanted_grant, const wanted_buyer_map& buyers)
{
    auto row = wanted_grant.row;
    std::erase_if(row.scopes, [&](const std::string& scope) {
        return std::ranges::count(buyers.at({row.subscription_code, scope}).served_grants, &wanted_grant) ==
               0;
    });
    return row;
}

} // namespace

grant_changes diff_grants(const plan_facts& facts, const grant_targets& targets,
    const wanted_buyer_map& wanted_buyers, const buyer_changes& buyers, const id_source& new_id)
{
    grant_changes changes;
    for (const auto& wanted : targets.wanted) {
        auto row = with_state_of_buyers(with_usable_scopes(wanted, wanted_buyers), buyers.after, facts.now);
        const auto* stored = find_value(facts.student.grants, row.key());
        if (wanted.is_new()) {
            row.grant_id = new_id();
            if (stored)
                changes.deleted.push_back(stored->grant_id);
            stored = nullptr;
        }
        if (needs_event(stored, row))
            changes.events.push_back({row});
        save_row(stored, std::move(row), changes);
    }

    for (const auto& [key, stored] : facts.student.grants) {
        if (changes.after.contains(key))
            continue;
        const auto* revoked = find_value(targets.revocations, key);
        auto row = with_state_of_unwanted(facts.current_grants.at(key), revoked, buyers, facts.now);
        if (row && needs_event(&stored, *row))
            changes.events.push_back({*row, revoked ? revoked->message_to_student : std::nullopt});
        // An undone request leaves no trace, as if it had never been made.
        const bool is_undone =
            row && row->state == grant_state::revoked && revoked && revoked->kind == revocation_kind::undone;
        if (!row || is_undone)
            changes.deleted.push_back(stored.grant_id);
        else
            save_row(&stored, std::move(*row), changes);
    }
    return changes;
}

} // namespace coursegate::boomstream_grant

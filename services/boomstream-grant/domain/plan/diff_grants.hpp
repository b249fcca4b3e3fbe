// Gives each grant the state that its buyers will have after this plan, and compares the result with the stored rows.
// Events follow from the changes of state, and from nothing else.
#pragma once

#include "domain/plan/diff_buyers.hpp"

namespace coursegate::boomstream_grant {

// The grant has become confirmed, failed or revoked.
struct grant_event
{
    grant row;
    std::optional<std::string> message_to_student{}; // of the lock that has revoked it
};

struct grant_changes
{
    std::vector<base::uuid> deleted;
    std::vector<grant> saved; // new or changed
    std::vector<grant_event> events;

    grant_map after; // the student's grants once all this is stored
};

grant_changes diff_grants(const plan_facts& facts, const grant_targets& targets,
    const wanted_buyer_map& wanted_buyers, const buyer_changes& buyers, const id_source& new_id);

} // namespace coursegate::boomstream_grant

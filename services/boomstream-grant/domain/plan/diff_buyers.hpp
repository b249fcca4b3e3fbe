// Compares the wanted buyers with those that exist, one scope at a time. Each change makes a call to Boomstream due, or
// cancels one.
//
// A buyer that is being added is left alone, because the student is planned again with the response. When the student's
// code is replaced, the old buyer stays live until the response for the new one closes it (storage/calls/call_results.cpp).
#pragma once

#include "domain/plan/wanted_buyers.hpp"

#include <functional>

namespace coursegate::boomstream_grant {

using id_source = std::function<base::uuid()>;

struct new_buyer
{
    buyer row;
    call_rank rank = call_rank::normal;
};

// A change to the call of a buyer that has not been sent yet.
struct buyer_reschedule
{
    base::uuid buyer_id{};
    call_priority priority = call_priority::fresh;
    std::string boom_media;
    bool is_due_now = false;
};

// The maps are by buyer.
struct buyer_changes
{
    std::vector<new_buyer> added;               // in the order of their calls
    std::vector<base::uuid> dropped;            // Boomstream has never had them
    std::map<base::uuid, call_priority> closed; // Boomstream is to delete them
    std::vector<base::uuid> reopened;           // needed again before their deletion was sent
    std::vector<buyer_reschedule> rescheduled;
    std::map<base::uuid, std::int64_t> new_courses; // the course whose API key their calls use from now on
    std::map<base::uuid, base::time_point> new_expiries;

    buyer_map after;                    // the student's buyers once all this is stored
    std::set<scope_key> closing_scopes; // revoked, but Boomstream may not have deleted their buyers yet

    // Whether Boomstream may still have a buyer of the grant that is to be deleted.
    bool awaits_deletion(const grant& row) const
    {
        return std::ranges::any_of(row.scopes, [&](const std::string& scope) {
            return closing_scopes.contains({row.subscription_code, scope});
        });
    }
};

buyer_changes diff_buyers(
    const plan_facts& facts, const wanted_buyer_map& wanted_buyers, const id_source& new_id);

} // namespace coursegate::boomstream_grant

// Tells staff what has become of their manual grants, locks and resets. A request is done only when Boomstream has
// confirmed its result.
#pragma once

#include "domain/plan/diff_buyers.hpp"

namespace coursegate::boomstream_grant {

struct request_response
{
    request_state state = request_state::pending; // never `running`
    std::string detail{};                         // in English
    base::uuid request_id{};
};

std::vector<request_response> respond_to_requests(const plan_facts& facts, const lesson_decisions& lessons,
    const grant_map& grants_after, const buyer_changes& buyers);

} // namespace coursegate::boomstream_grant

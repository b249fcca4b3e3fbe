// Reads the facts that domain/certificates/requirements.hpp judges. The design need not be saved or on.
#pragma once

#include "domain/certificates/next_step.hpp"
#include "domain/certificates/requirements.hpp"

#include "coursegate/db/pool.hpp"

#include <optional>
#include <string>
#include <vector>

namespace coursegate::rewards {

// "Why have I none yet?" is missing_for(d, candidate_of(tx, d, user_id)).
candidate candidate_of(db::transaction& tx, const design& d, const base::uuid& user_id);

// The students who have passed the design's last lesson, with or without an account, or have earned it.
std::vector<candidate> candidates_of(db::transaction& tx, const design& d);

// The same with the rows of rewards.certificates, for these accounts (ended ones are left out) or for all of them.
std::vector<certificate_case> certificate_cases(
    db::transaction& tx, const design& d, const std::optional<std::vector<base::uuid>>& user_ids);

// "Who would get one?"
forecast who_would_get(db::transaction& tx, const design& d);

// The paper that the design gives to `name` today, without a code, and with the pass mark as the exam's result.
paper paper_of(db::transaction& tx, const design& d, const std::string& name);

// The name under which the school issues.
std::string school_on_papers(db::transaction& tx);

} // namespace coursegate::rewards

// Reads the facts that domain/certificates/requirements.hpp judges. The design need not be saved or on.
#pragma once

#include "domain/certificates/requirements.hpp"

#include "coursegate/db/pool.hpp"

#include <vector>

namespace coursegate::rewards {

// "Why have I none yet?" is missing_for(d, candidate_of(tx, d, user_id)).
candidate candidate_of(db::transaction& tx, const design& d, const base::uuid& user_id);

// Everybody who is enrolled in a course of the design, with or without an account, or has earned it.
std::vector<candidate> candidates_of(db::transaction& tx, const design& d);

// "Who would get one?"
forecast who_would_get(db::transaction& tx, const design& d);

// The paper that the design gives to `name` today, without a code and an exam's result: a preview.
paper paper_of(db::transaction& tx, const design& d, const std::string& name);

} // namespace coursegate::rewards

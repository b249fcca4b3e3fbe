// Loads the data that domain/certificates/requirements.hpp evaluates. The template need not be saved or enabled.
//
// One Stepik account earns one certificate per template, whichever accounts link it. If the wrong account got it,
// staff revoke it, and the next sweep issues it to the right one.
#pragma once

#include "domain/certificates/issuance_decision.hpp"
#include "domain/certificates/requirements.hpp"

#include "coursegate/db/pool.hpp"

#include <optional>
#include <string>
#include <vector>

namespace coursegate::rewards {

// A student's checklist is missing_requirements(definition, load_candidate(tx, definition, user_id)).
candidate load_candidate(
    db::transaction& tx, const certificate_template& definition, const base::uuid& user_id);

// The students who have passed the template's last lesson, with or without an account, or have earned it.
std::vector<candidate> list_candidates(db::transaction& tx, const certificate_template& definition);

// The same with the rows of rewards.certificates, for these accounts (deleted ones are excluded) or for all of them.
std::vector<issuance_state> load_issuance_states(db::transaction& tx, const certificate_template& definition,
    const std::optional<std::vector<base::uuid>>& user_ids);

// Counts who would receive a certificate.
issuance_forecast forecast_issuance(db::transaction& tx, const certificate_template& definition);

// The document that the template gives to `name` today, without a code, and with the passing score as the exam's
// result.
certificate_document build_certificate_document(
    db::transaction& tx, const certificate_template& definition, const std::string& name);

// The name under which the school issues.
// Without a name of its own, the school goes by the name of the seller of `courses`.
std::string issuer_school_name(db::transaction& tx, const std::vector<std::int64_t>& courses);

} // namespace coursegate::rewards

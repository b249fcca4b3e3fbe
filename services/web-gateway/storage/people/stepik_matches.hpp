// Links accounts to the students that stepik-sync found on Stepik by email.
//
// The state of an account: if users.stepik_user_id is set, it is linked. Otherwise stepik_matches says why a match was
// not linked. Otherwise learning.v_email_lookups says when the email was last looked up, and that it matched nobody,
// several people, or not exactly. An account in neither has not been looked up yet.
#pragma once

#include "coursegate/base/enums.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/events/stepik_account_found.hpp"

namespace coursegate::web_gateway {

// The first three are stored in stepik_matches.outcome. With the others nothing is stored.
enum class stepik_match_outcome
{
    linked,
    linked_to_other_user,
    unclear, // another account's email contains this one: Stepik may have found that person
    // The account is already linked, belongs to staff, was unlinked from this Stepik ID before, or was changed or
    // deleted since its email was read.
    obsolete,
    unwritten, // learning.v_email_lookups has no such match: an event alone links nobody
};
BOOST_DESCRIBE_ENUM(stepik_match_outcome, linked, linked_to_other_user, unclear, obsolete, unwritten)

// Links the account to the student who was found, with an audit row and an event, or stores why not. An existing link
// is never changed, on either side. Idempotent.
stepik_match_outcome apply_stepik_match(db::transaction& tx, const events::stepik_account_found& found);

} // namespace coursegate::web_gateway

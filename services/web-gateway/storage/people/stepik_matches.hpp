// Accounts whose people stepik-sync has found on Stepik by their e-mail.
//
// Where an account stands: users.stepik_user_id is set, then it is linked. Else stepik_finds says why somebody who was
// found was not linked; else learning.v_email_lookups says when the e-mail was looked up last, and that nobody has it
// or several do. An account in neither has not been looked up yet.
#pragma once

#include "coursegate/db/pool.hpp"
#include "coursegate/events/stepik_account_found.hpp"

#include <string>

namespace coursegate::web_gateway {

// Links the account to the learner who was found, as one change with its audit row and event, or notes why not.
// What is linked already is never changed, on either side. Returns stepik_finds.outcome; empty where the account has
// changed or gone since its e-mail was read, or is linked: then nothing is noted. Again the same: no change.
// "unwritten", and nothing else, where learning.v_email_lookups knows of no such find: an event alone links nobody.
std::string take_find(db::transaction& tx, const events::stepik_account_found& found);

} // namespace coursegate::web_gateway

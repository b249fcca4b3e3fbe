// The code that a new account is handed out with: 9 digits, typed with the e-mail. Boomstream never hears of it, and
// it ends when its owner has another way in. Codes from before this was so, and those that stand in authors' tables, may be
// known to others: they end on a day, too.
//
// Staff and whoever may read Boomstream know codes. So a code alone opens no account with a role, and none that shows courses
// of several authors: there it counts together with a letter or with Stepik's word.
#pragma once

#include "coursegate/base/keyring.hpp"
#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"

#include <chrono>
#include <string>

namespace coursegate::web_gateway {

inline constexpr std::chrono::days known_codes_last{180};

// As users.first_code_hmac has it: the same code of two people looks different.
std::string first_code_hmac(const base::keyring& keys, const base::uuid& user_id, const base::secret& code);

// `kept`: as it stands there; empty: there is none. The work is the same whatever comes of it.
bool fits_first_code(
    const base::keyring& keys, const base::uuid& user_id, const base::secret& typed, const std::string& kept);

// True while `kept` is the user's. Until the end of the transaction nobody changes it: a code that ends at this moment
// either is gone here already, or its end finds (and ends) the session that begins here.
bool still_has_first_code(db::transaction& tx, const base::uuid& user_id, const std::string& kept);

// Somebody who knows the code would see more by it than they may: the user has a role, courses of several authors, or others
// than those of the author who made the account.
bool needs_more_than_code(db::transaction& tx, const base::uuid& user_id);

// They have another way in, or were never given a code.
void end_first_code(db::transaction& tx, const base::uuid& user_id);

// Whether the user has set or proved another way in.
bool has_lasting_way(db::transaction& tx, const base::uuid& user_id);

} // namespace coursegate::web_gateway

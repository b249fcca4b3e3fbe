// Finds people by a part of their name or e-mail, with the index users_by_words.
#pragma once

#include "coursegate/db/pool.hpp"

#include <string>

namespace coursegate::web_gateway {

// The searchable text of the accounts.users row `u`: e-mail, name (either order) and Telegram name, each
// after a blank. The index is on the same expression.
#define PERSON_WORDS(u)                                                                                      \
    " (' ' || " u ".email || E' \\n ' || " u ".first_name || ' ' || " u ".last_name || ' ' || " u            \
    ".first_name || E' \\n ' || " u ".telegram_username) "

// The `ilike` pattern that matches `words` anywhere. One or two letters match only at the start of a word:
// the trigram index needs three characters, and the start of a word counts as two.
std::string pattern_of_person(const std::string& words);

// Sets a statement timeout. A search without a match costs the most, and it must not hold up other searches.
void limit_search(db::transaction& tx);

} // namespace coursegate::web_gateway

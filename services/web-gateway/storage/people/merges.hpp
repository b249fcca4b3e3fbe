// Two accounts of one person become one. What belongs to the person moves to the one that stays; where both have
// it, that one's stays. The other is left as empty as that of somebody who has left.
//
// This slice changes what is its own in one transaction, and asks boomstream-grant to open and close lessons, so
// that the person keeps what was open in either. Whatever else is kept about the person goes by the Stepik and
// Telegram numbers, and follows these.
#pragma once

#include "domain/user.hpp"

#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/site/principal.hpp"

#include <cstdint>
#include <string>
#include <utility>
#include <vector>

namespace coursegate::web_gateway {

using lesson_place = std::pair<std::int64_t, std::int64_t>; // course, lesson

struct merge_plan
{
    user stays;
    user leaves;
    std::vector<std::string> moves;   // "email", "stepik", "telegram", "google", "phone", "password"
    std::vector<std::string> ends;    // the same words: both have one, or it opens nothing any more
    std::vector<lesson_place> opens;  // open in the other one only
    std::vector<lesson_place> closes; // that staff has closed there
    int sessions = 0;                 // of the other one, which end
};

// Throws `refused`: user_not_found, invalid_value (the same account), forbidden (the one that leaves has a role),
// all naming "from". Unless `by_admin` also forbidden: an account that an author has made takes in one that
// its student uses.
merge_plan plan_merge(db::transaction& tx, const base::uuid& stays, const base::uuid& leaves, bool by_admin);

// Returns what was done. `by.why` says why.
merge_plan merge_accounts(
    db::transaction& tx, const actor& by, const base::uuid& stays, const base::uuid& leaves, bool by_admin);

} // namespace coursegate::web_gateway

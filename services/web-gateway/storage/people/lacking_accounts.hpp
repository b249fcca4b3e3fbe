// Accounts that a table of students names again, and what it has for them that they lack. What is there is never
// changed.
#pragma once

#include "domain/staff.hpp"
#include "domain/user.hpp"

#include "coursegate/db/pool.hpp"

#include <map>
#include <string>
#include <vector>

namespace coursegate::web_gateway {

struct lacking_account
{
    user who;
    // Whoever brings the table may change them (staff_member).
    bool takes_names = false;
    bool takes_ways_in = false; // phone and Stepik id
};

// By their e-mails in small letters.
std::map<std::string, lacking_account> accounts_with(
    db::transaction& tx, const staff_member& by, const std::vector<std::string>& emails);

user_changes gaps_filled(const lacking_account& a, const new_user& wish);
std::vector<std::string> fields_of(const user_changes& changes);

// Who brought a table, with the rights of this moment. Counts as a key: ways into accounts of staff stay as they are.
staff_member importer_of(db::transaction& tx, const base::uuid& user_id);

} // namespace coursegate::web_gateway

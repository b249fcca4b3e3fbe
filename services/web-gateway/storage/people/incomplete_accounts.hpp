// Existing accounts that a table of students names, and the empty fields that the table can fill in. A stored
// value is never changed.
#pragma once

#include "domain/staff_permissions.hpp"
#include "domain/user.hpp"

#include "coursegate/db/pool.hpp"

#include <map>
#include <string>
#include <vector>

namespace coursegate::web_gateway {

struct incomplete_account
{
    web_gateway::user user;
    // Whether the importer may change these fields (staff_member).
    bool can_edit_names = false;
    bool can_edit_sign_in = false; // phone and Stepik ID
};

// By lower-case email; only accounts that `by` sees. `with_all_created`: also those that `by` has created, and
// no longer sees because their owners have verified them.
std::map<std::string, incomplete_account> find_accounts_by_emails(db::transaction& tx, const staff_member& by,
    const std::vector<std::string>& emails, bool with_all_created);

user_changes missing_field_updates(const incomplete_account& account, const new_user& params);
std::vector<std::string> changed_field_names(const user_changes& changes);

// The importer, with current permissions. Counts as an API key, so the sign-in methods of staff accounts stay
// unchanged.
staff_member load_importer(db::transaction& tx, const base::uuid& user_id);

} // namespace coursegate::web_gateway

#include "storage/accounts/missing_names.hpp"

#include "storage/accounts/profile.hpp"
#include "storage/accounts/users.hpp"

namespace coursegate::web_gateway {

void set_missing_name(
    db::transaction& tx, const actor& by, const base::uuid& user_id, const std::string& full_name)
{
    lock_user_row(tx, user_id);
    const auto profile = load_profile(tx, user_id);
    if (!profile || !profile->first_name.empty() || !profile->last_name.empty())
        return;
    const auto space = full_name.find(' ');
    user_changes changes;
    changes.first_name = full_name.substr(0, space);
    changes.last_name = space == std::string::npos ? "" : full_name.substr(space + 1);
    apply_user_changes(tx, by, user_id, changes);
}

} // namespace coursegate::web_gateway

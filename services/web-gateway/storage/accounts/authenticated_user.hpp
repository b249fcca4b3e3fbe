// An authenticated person, with all that a page or a response needs. The one statement that begins every
// request reads it.
#pragma once

#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/site/staff_rights.hpp"

#include <cstdint>
#include <optional>
#include <set>
#include <string>

namespace coursegate::web_gateway {

struct authenticated_user
{
    base::uuid user_id{};
    std::string email;
    std::string first_name;
    std::string last_name;
    std::string locale;
    std::string time_zone;
    std::set<std::string> roles;       // as given
    std::set<std::int64_t> authors_of; // courses
    site::team_rights teams{};
    bool has_factor = false;   // has a second factor
    bool has_telegram = false; // has linked a Telegram account; only find_authenticated_user() sets it

    site::staff_rights permissions(site::right required_right) const
    {
        return site::rights_of(roles, authors_of, teams, required_right);
    }
    void clear_permissions()
    {
        roles.clear();
        authors_of.clear();
        teams.clear();
    }
};

// Loads a person that a daemon acts for, with the permissions that the daemon may use. Staff who have not unlocked the
// bot's staff commands in the last twelve hours (accounts.v_locked_staff) get no roles. One statement. Returns nothing
// for a deleted account.
std::optional<authenticated_user> find_authenticated_user(db::transaction& tx, const base::uuid& user_id);

} // namespace coursegate::web_gateway

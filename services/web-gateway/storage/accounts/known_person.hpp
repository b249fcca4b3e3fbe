// Somebody who has shown who they are, with all that a page or a response wants to know: read in the one
// statement that every request begins with.
#pragma once

#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"

#include <cstdint>
#include <optional>
#include <set>
#include <string>

namespace coursegate::web_gateway {

struct known_person
{
    base::uuid user_id{};
    std::string email;
    std::string first_name;
    std::string last_name;
    std::string locale;
    std::string time_zone;
    std::set<std::string> roles;       // as given
    std::set<std::int64_t> authors_of; // courses
    bool has_factor = false;           // a second one beside any way in
};

// By the id, where a daemon vouches for it: what that may do in their name. Who must show a second factor for their
// rights, and has not lately (accounts.v_locked_staff), has none here. One statement. Nothing for who has left.
std::optional<known_person> find_person(db::transaction& tx, const base::uuid& user_id);

} // namespace coursegate::web_gateway

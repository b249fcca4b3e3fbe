// Lists a person's sign-in methods and API keys, with when each was added and last used. Also removes those
// that the person does not keep when signing out everywhere or setting a new password: an intruder who had
// the account for a minute may have added some.
#pragma once

#include "domain/site_namespace.hpp"

#include "coursegate/base/clock.hpp"
#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/site/actor.hpp"

#include <optional>
#include <set>
#include <string>
#include <vector>

namespace coursegate::web_gateway {

struct sign_in_method
{
    std::string name;         // "password", "google", "key-<id>"
    std::string title;        // "Google", the name of the key; empty: the password
    std::string display_name; // the external account, or the key's hint
    std::optional<base::time_point> since{};
    std::optional<base::time_point> last_used{};
    bool is_new = false; // added within the last day

    bool is_api_key() const { return name.starts_with("key-"); }
};
std::vector<sign_in_method> list_sign_in_methods(db::transaction& tx, const base::uuid& user_id);

// Removes all methods except `kept_methods`, each with its audit row and the usual notification. Results of a Stepik ID still
// count: only signing in with that ID ends.
void remove_methods_except(db::transaction& tx, const actor& by, const base::uuid& user_id,
    const std::set<std::string>& kept_methods);

} // namespace coursegate::web_gateway

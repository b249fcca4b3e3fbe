// Everything that lets somebody in, or a program of theirs: which, since when, last used. And the end of what they don't
// keep, when they sign out everywhere or set a new password: whoever had the account for a minute may have left some of it.
#pragma once

#include "domain/names.hpp"

#include "coursegate/base/clock.hpp"
#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/site/principal.hpp"

#include <optional>
#include <set>
#include <string>
#include <vector>

namespace coursegate::web_gateway {

struct sign_in_method
{
    std::string name;  // "password", "google", "key-<id>"
    std::string title; // "Google", the name of the key; empty: the password
    std::string shown; // the account there, the beginning of the key
    std::optional<base::time_point> since{};
    std::optional<base::time_point> last_used{};
    bool is_new = false; // of the last day

    bool is_key() const { return name.starts_with("key-"); }
};
std::vector<sign_in_method> sign_in_methods(db::transaction& tx, const base::uuid& user_id);

// Each with its audit row, told like every change. What Stepik said about a number's results still counts: only
// signing in by it ends.
void end_ways_but(
    db::transaction& tx, const actor& by, const base::uuid& user_id, const std::set<std::string>& kept);

} // namespace coursegate::web_gateway

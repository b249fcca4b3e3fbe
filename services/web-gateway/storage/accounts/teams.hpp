// accounts.team_members and accounts.seller_permissions: who works in a course with its author. Every change leaves
// its audit row in the caller's transaction, and counts from the next request on.
#pragma once

#include "domain/people/team_permissions.hpp"

#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/site/actor.hpp"

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace coursegate::web_gateway {

struct team_member
{
    base::uuid user_id{};
    std::string name;
    std::string email;
    std::set<right> permissions{};          // all that hold in the course
    std::set<right> editable_permissions{}; // without what other authors of the course have given as sellers
    bool has_joined = false; // false: the person has only `sales` here, from the team of another course
};

// The seller on whose behalf `manager` grants the `sales` permission: the manager, if an author of the course, and
// otherwise the course's first author. Nullopt: the course has no author.
std::optional<base::uuid> find_team_seller(
    db::transaction& tx, std::int64_t course_id, const std::optional<base::uuid>& manager);

// By name.
std::vector<team_member> list_team_members(
    db::transaction& tx, std::int64_t course_id, const std::optional<base::uuid>& seller);

bool is_in_any_team(db::transaction& tx, const base::uuid& user_id);
// Whether the person is an author of the course, or has joined its team.
bool is_course_staff(db::transaction& tx, std::int64_t course_id, const base::uuid& user_id);

// Serializes the changes of one course's team until the transaction ends. Throws `request_error` (not_found) if the
// course is not connected.
void lock_team(db::transaction& tx, std::int64_t course_id);

enum class non_member_policy
{
    add,   // a person who is not in the team yet
    reject // not_found
};

// Replaces the person's permissions in the course, and those that `manager` gives as a seller. Throws `request_error`:
// not_found for an unknown person, limit_reached, and invalid for `sales` in a course without an author.
void set_member_permissions(db::transaction& tx, const actor& by, const std::optional<base::uuid>& manager,
    std::int64_t course_id, const base::uuid& user_id, const std::set<right>& rights,
    non_member_policy policy);

// Also removes the permissions from sellers in whose teams the person no longer is, and revokes the API keys with a
// scope that the person may no longer have. False: the person was not in the team.
bool remove_team_member(
    db::transaction& tx, const actor& by, std::int64_t course_id, const base::uuid& user_id);

// For an account that ends: its memberships and invitations, and what it gave as a seller.
void delete_user_team_data(db::transaction& tx, const base::uuid& user_id);

// A text[] of names as permissions.
std::set<right> permissions_from_names(const std::vector<std::string>& names);

} // namespace coursegate::web_gateway

// guests.links and guests.link_guests: invitation links, and the guests who joined through them. Anyone with a link
// can accept it until it is used up, expires or is disabled.
//
// Each change is one transaction together with entitlement_changed and its audit row. A crash before COMMIT leaves
// nothing; after COMMIT the outbox has the events.
#pragma once

#include "coursegate/base/clock.hpp"
#include "coursegate/base/enums.hpp"
#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/site/actor.hpp"
#include "coursegate/site/staff_rights.hpp"

#include <boost/describe/class.hpp>

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace coursegate::guest_list {

inline constexpr int max_uses = 1000;         // so that the list of a link's guests needs no pagination
inline constexpr int max_links_per_day = 200; // of one course, in 24 hours: links are never deleted
inline constexpr int max_name_length = 100;   // characters

// As guests.state_of() computes it.
// API: GuestLink.state.
BOOST_DEFINE_ENUM_CLASS(link_state, open, used_up, expired, closed)

constexpr std::string_view api_name(link_state state)
{
    return state == link_state::closed ? "disabled" : base::name_of(state);
}

struct guest_link
{
    base::uuid link_id{};
    std::int64_t course_id = 0;
    std::string name;                             // for the staff alone; may be empty
    int usage_limit = 1;                          // maximum number of guests
    int use_count = 0;                            // includes guests who have left
    std::optional<base::time_point> expires_at{}; // when the link expires
    std::optional<base::time_point> until{};      // when its guests' access ends
    link_state state = link_state::open;
    base::time_point created_at{};
};
// Its columns, and members of the API response.
BOOST_DESCRIBE_STRUCT(
    guest_link, (), (link_id, course_id, name, usage_limit, use_count, expires_at, until, state, created_at))

// Column: guests.link_guests.state.
BOOST_DEFINE_ENUM_CLASS(link_guest_state, in, declined, removed)

constexpr std::string_view api_name(link_guest_state state)
{
    return state == link_guest_state::in ? "joined" : base::name_of(state);
}

struct link_guest
{
    base::uuid guest_id{};
    std::string name;                   // may be empty
    std::optional<std::string> email{}; // nullopt: the account has none
    link_guest_state state = link_guest_state::in;
    base::time_point arrived_at{};
    base::uuid user_id{}; // not in the API
};
// Its columns, and members of the API response.
BOOST_DESCRIBE_STRUCT(link_guest, (), (guest_id, name, email, state, arrived_at))

// ---- For the staff. A link of a course that the staff member does not see is `request_error` (not_found). ----

// The newest first.
std::vector<guest_link> list_links(db::transaction& tx, const site::staff_rights& permissions);
guest_link require_visible_link(
    db::transaction& tx, const site::staff_rights& permissions, const base::uuid& link_id);
// The newest first. The caller has asked require_visible_link().
std::vector<link_guest> list_link_guests(db::transaction& tx, const base::uuid& link_id);

// Takes course_id, name, usage_limit, expires_at and until from `params`. `creator_id` is nil for a program. Throws
// `request_error` naming "course": course_not_found, or invalid_value after max_links_per_day.
guest_link create_link(
    db::transaction& tx, const site::actor& by, const base::uuid& creator_id, const guest_link& params);

// Both are idempotent, and throw `request_error` (forbidden) if the staff member has read-only access. The link's
// guests stay.
void disable_link(db::transaction& tx, const site::actor& by, const site::staff_rights& permissions,
    const base::uuid& link_id);
// The removed guest cannot use the link again.
void remove_link_guest(db::transaction& tx, const site::actor& by, const site::staff_rights& permissions,
    const base::uuid& link_id, const base::uuid& guest_id);

// ---- For guests ----

// Makes the user a guest if the link is open; else, and for a guest of this link, changes nothing. It locks the
// link's row, so two people never get the last use. A guest who declined comes back without a further use.
void redeem_link(
    db::transaction& tx, const site::actor& by, const base::uuid& user_id, const base::uuid& link_id);

// False if the ID is not one of this user's link invitations.
bool decline_link_access(
    db::transaction& tx, const site::actor& by, const base::uuid& user_id, const base::uuid& guest_id);

// Two accounts were merged. If both came by one link, one row stays: a removed one first, then one that is in.
void reassign_invite_links(db::transaction& tx, const base::uuid& from, const base::uuid& to);
// Called when the account is deleted. Its links keep working, without the inviter's name.
void erase_user_from_links(db::transaction& tx, const base::uuid& user_id);
// Forgets the removed guests whose accounts were deleted a year ago.
void purge_retained_removals(db::transaction& tx);

} // namespace coursegate::guest_list

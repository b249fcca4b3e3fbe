// guests.guests: the guests of each course. An author invites an email address. A person whom the author sees anyway
// is a guest at once. For anyone else, registered or not, the invitation is pending until its owner verifies the
// address or accepts, so the author does not learn who has an account. A guest sees the course's videos until the end
// that the author set.
//
// Each change is one transaction together with its effects: entitlement_changed for boomstream-grant, one notification
// to the guest (notification_requested), and the audit row. A crash before COMMIT leaves nothing; after COMMIT the outbox has
// the events.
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
#include <vector>

namespace coursegate::guest_list {

struct guest
{
    base::uuid guest_id{};
    std::int64_t course_id = 0;
    std::string email;
    bool has_account = false;                // the invitation has taken effect
    std::optional<base::time_point> until{}; // nullopt: no end date
    base::time_point invited_at{};
    std::optional<base::uuid> user_id{}; // with `has_account`; not in the API
    bool is_closed = false; // the course is closed for this guest; only in list_guests(), and not in the API
};
// Its columns, and members of the API response.
BOOST_DESCRIBE_STRUCT(guest, (), (guest_id, course_id, email, has_account, until, invited_at))

// The guests of the courses that the staff member sees, the newest first.
std::vector<guest> list_guests(db::transaction& tx, const site::staff_rights& permissions);

// Throws `request_error` (not_found), also for a guest of a course that the staff member may not see.
guest require_visible_guest(
    db::transaction& tx, const site::staff_rights& permissions, const base::uuid& guest_id);
// "Anna Ivanova, anna@example.org": the account for which the invitation has taken effect. Empty while it waits.
std::string guest_account_label(db::transaction& tx, const base::uuid& guest_id);

// The status of the invitation email, which web-gateway sends.
BOOST_DEFINE_ENUM_CLASS(email_status, unasked, waits, sent)
email_status invitation_email_status(db::transaction& tx, const base::uuid& guest_id);

struct invitation
{
    std::int64_t course_id = 0;
    std::string email;
    std::optional<base::time_point> until{};
};
// If the address is already invited, updates the end. Throws `request_error` (course_not_found) naming "course".
guest invite_guest(db::transaction& tx, const site::actor& by, const invitation& invitation);

// Throws `request_error`: not_found, also for a guest of a course that the staff member may not see; forbidden if the
// staff member has read-only access.
void remove_guest(db::transaction& tx, const site::actor& by, const site::staff_rights& permissions,
    const base::uuid& guest_id);

struct own_invitation
{
    base::uuid guest_id{};
    std::string course; // its title
    std::optional<base::time_point> until{};
    bool is_pending = false; // for the user to accept
};
// The user's invitations that have not ended, also those by a link (links.hpp).
std::vector<own_invitation> list_user_invitations(db::transaction& tx, const base::uuid& user_id);

// Both throw `request_error` (not_found) if the invitation is not this user's. Accepting twice changes nothing.
void accept_invitation(
    db::transaction& tx, const site::actor& by, const base::uuid& user_id, const base::uuid& guest_id);
void decline_invitation(
    db::transaction& tx, const site::actor& by, const base::uuid& user_id, const base::uuid& guest_id);

// The user has the invitation's own link, and needs no proof of the address. Changes nothing if the invitation has
// ended, is gone, or has taken effect for anybody.
void accept_by_link(
    db::transaction& tx, const site::actor& by, const base::uuid& user_id, const base::uuid& guest_id);

// Links the account to the invitations of its email address; call it when an account or its address is new. An address
// that an author entered for the account counts only for invitations by the same author. A person whose invitation
// stays pending is notified. Idempotent.
void match_user_invitations(db::transaction& tx, const base::uuid& user_id);
// The same for all accounts. A timer calls it: if `invite_guest` notified a user hidden from the author, its response
// time would reveal the account.
void match_invitations_to_accounts(db::transaction& tx);

// Two accounts were merged: moves the invitations of `from` to `to`.
void transfer_invitations(db::transaction& tx, const base::uuid& from, const base::uuid& to);

// Called when the account is deleted.
void delete_user_invitations(db::transaction& tx, const base::uuid& user_id);

} // namespace coursegate::guest_list

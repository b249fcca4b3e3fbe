// guests.guests: who is a guest of which course. An author writes an e-mail down; whoever has it here, now or later, sees the
// course's videos until the end that the author set.
//
// Each change is one transaction with what it leads to: boomstream-grant is told to look (entitlement_changed), the guest hears
// of it once (notice_wanted), and the audit log has who did it. A crash before COMMIT leaves nothing of it; after it the outbox
// has the events.
#pragma once

#include "coursegate/base/clock.hpp"
#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/site/principal.hpp"
#include "coursegate/site/staff.hpp"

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
    bool has_account = false;
    std::optional<base::time_point> until{}; // nothing: without end
    base::time_point invited_at{};
};

// A guest's access ends at `until`, which is midnight where the author has named a day.
inline base::time_point last_day(base::time_point until)
{
    return until - std::chrono::seconds(1);
}

// Of the courses that they see; the newest first.
std::vector<guest> guests(db::transaction& tx, const site::staff_rights& may);

struct invitation
{
    std::int64_t course_id = 0;
    std::string email;
    std::optional<base::time_point> until{};
};
// Who is there already gets the new end. Throws `refused` (course_not_found) naming "course".
guest invite(db::transaction& tx, const site::actor& by, const invitation& i);

// Throws `refused`: not_found for a guest of a course out of sight, too; forbidden for one that may only be looked at.
void remove_guest(
    db::transaction& tx, const site::actor& by, const site::staff_rights& may, const base::uuid& guest_id);

struct own_invitation
{
    base::uuid guest_id{};
    std::string course; // its title
    std::optional<base::time_point> until{};
};
// Those that have not ended.
std::vector<own_invitation> invitations_of(db::transaction& tx, const base::uuid& user_id);

// The guest wants to be none. Throws `refused` (not_found) where the invitation is somebody else's.
void decline(
    db::transaction& tx, const site::actor& by, const base::uuid& user_id, const base::uuid& guest_id);

// Somebody has an account, or another e-mail: are they a guest? Not by an e-mail that an author of other courses wrote down. Doing
// it again changes nothing. True: they have become one.
bool recognise(db::transaction& tx, const base::uuid& user_id);

// Two accounts are one: what the first was invited to is the other's.
void follow_account(db::transaction& tx, const base::uuid& from, const base::uuid& to);

// Guests whose account is gone: this one, or all.
void forget_who_left(db::transaction& tx, const std::optional<base::uuid>& only = {});

} // namespace coursegate::guest_list

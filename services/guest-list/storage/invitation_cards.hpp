// The data of an invitation page: the inviter, the course, and whether the invitation is usable.
#pragma once

#include "coursegate/base/clock.hpp"
#include "coursegate/base/enums.hpp"
#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"

#include <boost/describe/class.hpp>

#include <optional>
#include <string>

namespace coursegate::guest_list {

// Identifies an invitation that has a URL: a multi-use link, or one email invitation.
struct invitation_ref
{
    bool is_personal = false;
    base::uuid id{}; // a guest_id of guests.guests if personal, else a link_id
};

// The state of an invitation for the person who opens it.
enum class invitation_state
{
    open,
    in, // the reader has accepted it and is a guest
    used_up,
    over, // it has expired or is closed, or the reader was removed
};
BOOST_DESCRIBE_ENUM(invitation_state, open, in, used_up, over)

struct invitation_card
{
    std::string course;                   // its title
    std::optional<base::uuid> cover_id{}; // of /covers/<id>
    std::string host;                     // the inviter's name; may be empty
    std::optional<base::time_point> until{};
    invitation_state state = invitation_state::open;
};
BOOST_DESCRIBE_STRUCT(invitation_card, (), (course, cover_id, host, until, state))

// `reader` is nil for an anonymous visitor. Nullopt: the invitation is gone. It names no invited address.
std::optional<invitation_card> load_invitation_card(
    db::transaction& tx, const invitation_ref& invitation, const base::uuid& reader);

} // namespace coursegate::guest_list

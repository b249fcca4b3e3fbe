// The states that several daemons read. Each has a fallback for a word of a later version (base/enums.hpp).
#pragma once

#include "coursegate/base/enums.hpp"

namespace coursegate::courses {

// pending → requested → confirmed → revoked; requested → failed → pending. boomstream-grant's grant_state.hpp
// computes it.
// Column: access.grants.state. API: GrantState.
enum class grant_state
{
    pending,   // planned, and not sent to Boomstream yet
    requested, // committed before the call; the outcome is unknown until the response is read
    confirmed, // Boomstream's response was read and checked
    failed,    // Boomstream has rejected it; retried at next_attempt_at, or else waits for a person
    revoked,   // closed; only a new manual grant or entitlement reopens it
};
BOOST_DESCRIBE_ENUM(grant_state, pending, requested, confirmed, failed, revoked)

constexpr grant_state fallback_of(grant_state)
{
    return grant_state::pending;
}

// Why a grant is revoked: a lock, the undoing of a manual grant, the end of its entitlement, or anything else that
// leaves its lesson without a basis, such as a reset.
// Column: access.grants.revocation_kind.
BOOST_DEFINE_ENUM_CLASS(revocation_kind, manual, undone, entitlement_ended, no_rule)

constexpr revocation_kind fallback_of(revocation_kind)
{
    return revocation_kind::no_rule;
}

// Column: catalog.courses.state. API: Course.state.
BOOST_DEFINE_ENUM_CLASS(course_state, connected, paused)

constexpr course_state fallback_of(course_state)
{
    return course_state::paused;
}

// Of work that one daemon has asked of another.
// API: Request.state.
BOOST_DEFINE_ENUM_CLASS(request_state, pending, running, done, refused)

constexpr request_state fallback_of(request_state)
{
    return request_state::pending;
}

constexpr bool is_finished(request_state state)
{
    switch (state) {
    case request_state::pending:
    case request_state::running:
        return false;
    case request_state::done:
    case request_state::refused:
        break;
    }
    return true;
}

// A lesson's video, as the student sees it.
// API: OwnLesson.state.
enum class display_state
{
    open,
    unlocking, // nothing to do but wait
    locked,
};
BOOST_DESCRIBE_ENUM(display_state, open, unlocking, locked)

constexpr display_state fallback_of(display_state)
{
    return display_state::locked;
}

// Of a course's certificate, as in accounts.v_awards.
enum class award_state
{
    offered, // the course ends with a certificate, and the student has not earned it yet
    earned,
    issued,
    withdrawn,
};
BOOST_DESCRIBE_ENUM(award_state, offered, earned, issued, withdrawn)

constexpr award_state fallback_of(award_state)
{
    return award_state::offered;
}

constexpr std::string_view api_name(award_state state)
{
    return state == award_state::withdrawn ? "revoked" : base::name_of(state);
}

} // namespace coursegate::courses

// A call to Boomstream is a state of its buyer's row. It goes through these steps:
//
//   due      A plan sets buyers.due_at (due_calls.hpp).
//   claimed  buyers.request_deadline is committed before the call is sent. Until that time nobody else calls for the
//            same student, subscription and scope; an index enforces that (claim_calls.hpp).
//   settled  One transaction stores the response in the buyer's row (call_results.hpp), and plans the student again.
//
// After a crash before the claim's commit, nothing has happened. After a crash between that and the settling commit,
// request_deadline passes and the call is repeated (unconfirmed_calls.hpp). Settling twice changes nothing, because it
// matches the call's number.
#pragma once

#include "clients/video_provider.hpp"
#include "domain/course_limiter.hpp"
#include "domain/facts/grant.hpp"

#include <optional>
#include <string>

namespace coursegate::boomstream_grant {

BOOST_DEFINE_ENUM_CLASS(call_kind, grant, extend, revoke)

struct call
{
    base::uuid buyer_id{};
    int call_number = 0;
    call_kind kind = call_kind::grant;
    base::uuid user_id{};
    std::int64_t course_id = 0;
    call_priority priority = call_priority::fresh;
    std::string scope = whole_group;
    // The lesson is unlocked already, and this call replaces its code, restores a lost buyer or adds a video.
    bool is_replacement = false;
    bool is_repeat = false; // an `extend` that is sent as addbuyer: see stalled_players.hpp
    access request;         // a revoke uses only its key, subscription and hash
    course_slot slot{};
    std::string
        unproven_key{}; // the API key's digest if this key has not seen the subscription yet, else empty
};

struct call_outcome
{
    boomstream_grant::call call;
    std::optional<call_error> error;         // nullopt: it succeeded
    std::optional<base::time_point> ends_at; // as returned by Boomstream
    std::optional<int> activations_left{};   // as returned by Boomstream
    bool is_final = false;                   // rejected, and no retry can help
};

} // namespace coursegate::boomstream_grant

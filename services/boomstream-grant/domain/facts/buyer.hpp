// A buyer is an access code at Boomstream. Several grants may share one, and one grant may need several.
#pragma once

#include "domain/facts/grant.hpp"

namespace coursegate::boomstream_grant {

struct scope_key
{
    std::string subscription;
    std::string scope; // see whole_group
    auto operator<=>(const scope_key&) const = default;
};

// The columns of access.buyers that a plan depends on.
struct buyer
{
    base::uuid buyer_id{};
    std::int64_t course_id = 0; // whose API key its calls use
    std::string subscription_code{};
    std::string scope = whole_group;
    std::string boom_media{}; // the video that its calls name
    buyer_state state = buyer_state::pending;
    int boom_code_version = 0;  // the student's version when it was created; 0: replace the code
    base::time_point ends_at{}; // the expiry that we have asked for, or will ask for
    std::optional<base::time_point> end_date{}; // the expiry that Boomstream has confirmed

    // Its next call, or the one in flight.
    call_priority priority = call_priority::fresh;
    std::optional<base::time_point> due_at{}; // empty: none is needed, or a person has to act first
    std::optional<base::time_point> request_deadline{};
    int failures = 0;     // rejections since the last success
    int unsent_count = 0; // calls without a response since the last one with a response
    std::optional<std::string> reason{};
    bool is_uncertain = false; // a call of unknown outcome may have added or deleted it already

    bool is_in_flight() const { return request_deadline.has_value(); }
    bool was_rejected() const { return failures > 0 && unsent_count == 0; }
};

// A student's buyers for one scope. There are two or three while the student's code is being replaced.
struct scope_buyers
{
    std::optional<buyer> live{};
    std::optional<buyer> incoming{}; // pending or requested
    std::vector<buyer> closing{};
};
using buyer_map = std::map<scope_key, scope_buyers>;

// Ignores a buyer that is gone.
inline void add_buyer(buyer_map& buyers, buyer added)
{
    if (added.state == buyer_state::gone)
        return;
    auto& same_scope = buyers[{added.subscription_code, added.scope}];
    if (added.state == buyer_state::closing)
        same_scope.closing.push_back(std::move(added));
    else
        (added.state == buyer_state::live ? same_scope.live : same_scope.incoming) = std::move(added);
}

} // namespace coursegate::boomstream_grant

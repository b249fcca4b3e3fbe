// A grant tracks one student's access to one lesson's videos in one Boomstream subscription.
#pragma once

#include "domain/grant_enums.hpp"

#include <algorithm>
#include <map>
#include <ranges>
#include <vector>

namespace coursegate::boomstream_grant {

// The source of an entitlement that only tests whether videos unlock. Its grants have this as `entitled_by`.
inline constexpr const char* canary_source = "canary";

// A buyer's scope is what its code plays. In a subscription of type single, that is one video, and the scope is the
// video's code. In a group it is every video, and the scope is this constant.
inline constexpr const char* whole_group = "*";

struct lesson_key
{
    std::int64_t course_id = 0;
    std::int64_t lesson_id = 0;
    auto operator<=>(const lesson_key&) const = default;
};

struct grant_key
{
    lesson_key lesson;
    std::string subscription;
    auto operator<=>(const grant_key&) const = default;
};

// A row of access.grants.
struct grant
{
    base::uuid grant_id{};
    base::uuid user_id{};
    std::optional<std::int64_t> stepik_user_id{};
    std::int64_t course_id = 0;
    std::int64_t lesson_id = 0;
    std::string subscription_code{};

    // What the student is to get, and why.
    std::string boom_media{};          // the lesson's first video in this subscription
    std::vector<std::string> videos{}; // all of them
    std::vector<std::string> scopes{}; // each needs a buyer; empty while the course is closed for the student
    grant_cause cause = grant_cause::on_pass;
    std::optional<std::string> entitled_by{}; // set if it ends with an entitlement: the slice that gave it
    std::optional<base::time_point> adopted_at{}; // when it stopped depending on an entitlement
    call_priority priority = call_priority::fresh;
    std::optional<base::time_point> earliest_passed_at{}; // these three come from its `pass` (student.hpp)
    std::optional<base::time_point> latest_passed_at{};
    std::optional<base::time_point> seen_at{};
    base::time_point queued_at{};

    // The progress at Boomstream. All of this follows from the buyers (plan/grant_state.hpp).
    grant_state state = grant_state::pending;
    std::vector<std::string> playable_scopes{}; // those with a live buyer, once the grant is confirmed
    int attempts = 0;
    std::optional<std::string> provider_reason{};
    std::optional<base::time_point> next_attempt_at{};
    std::optional<base::time_point> requested_at{};
    std::optional<base::time_point> request_deadline{};
    std::optional<base::time_point> failed_at{};
    std::optional<base::time_point> confirmed_at{};
    std::optional<base::uuid> buyer_id{};
    std::optional<base::time_point> end_date{};

    // Set while the grant is closing or revoked.
    bool closing = false; // still confirmed, because Boomstream has not deleted its buyers yet
    std::optional<boomstream_grant::revocation_kind> revocation_kind{};
    std::optional<std::string> revoked_by{};
    std::optional<std::string> revoke_reason{};
    std::optional<base::time_point> revoked_at{};

    bool operator==(const grant&) const = default;

    grant_key key() const { return {{course_id, lesson_id}, subscription_code}; }
    bool is_active() const { return state != grant_state::revoked && !closing; }
    bool is_confirmed() const { return state == grant_state::confirmed && !closing; } // and not being revoked
    bool awaits_call() const { return state == grant_state::pending || state == grant_state::failed; }

    // A grant *has* what the student is to get, and *plays* the part of it that Boomstream has confirmed.
    bool has_video(const std::string& video) const { return std::ranges::count(videos, video) > 0; }
    bool has_scope(const std::string& scope) const { return std::ranges::count(scopes, scope) > 0; }
    bool plays_scope(const std::string& scope) const
    {
        return std::ranges::count(playable_scopes, scope) > 0;
    }
    bool plays_video(const std::string& video) const
    {
        return plays_scope(video) || (plays_scope(whole_group) && has_video(video));
    }
};

using grant_map = std::map<grant_key, grant>;

inline auto grants_of(const grant_map& grants, const lesson_key& lesson)
{
    return std::ranges::subrange(grants.lower_bound({lesson, ""}),
               grants.lower_bound({{lesson.course_id, lesson.lesson_id + 1}, ""})) |
           std::views::values;
}

} // namespace coursegate::boomstream_grant

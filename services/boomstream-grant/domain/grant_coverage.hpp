// Which buyers a grant needs. A buyer's scope is what its code unlocks at Boomstream: one video in a subscription of
// type single, and every video in a subscription of type group.
#pragma once

#include <algorithm>
#include <string>
#include <vector>

namespace coursegate::boomstream_grant {

enum class subscription_type
{
    group,
    single,
    unknown, // the author must specify the type
};

// The scope of a buyer in a group. Every other scope is the code of a video.
inline constexpr const char* whole_group = "*";

// The columns of the same names in access.grants.
struct coverage
{
    std::vector<std::string> videos{};            // the lesson's videos in the grant's subscription
    std::vector<std::string> scopes{whole_group}; // each needs a buyer
    std::vector<std::string> playable_scopes{}; // those with a live buyer; empty until the grant is confirmed

    bool operator==(const coverage&) const = default;

    // While its course is closed for the student, a confirmed grant remembers its videos and has no buyers. So does
    // a grant that may not use another course's buyer (shared_buyers.cpp).
    bool is_suspended() const { return scopes.empty() && !videos.empty(); }
    bool has_video(const std::string& video) const { return std::ranges::count(videos, video) > 0; }
    bool needs_scope(const std::string& scope) const { return std::ranges::count(scopes, scope) > 0; }
    bool is_scope_open(const std::string& scope) const
    {
        return std::ranges::count(playable_scopes, scope) > 0;
    }
};

} // namespace coursegate::boomstream_grant

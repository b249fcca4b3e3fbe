// The files of videos/. Every simulated video plays one of them, and reports its length.
#pragma once

#include <array>
#include <string_view>

namespace coursegate::sandbox {

struct sample_video
{
    std::string_view name; // videos/<name>.mp4
    int seconds = 0;
};

inline constexpr std::array sample_videos{
    sample_video{"loops", 180}, sample_video{"lists", 150}, sample_video{"queries", 150}};

} // namespace coursegate::sandbox

#include "domain/recording/recording_format.hpp"

#include <algorithm>
#include <cmath>
#include <sstream>

namespace coursegate::stage {
namespace {

bool is_playable_pixel_format(std::string_view name)
{
    return name == "yuv420p" || name == "yuvj420p";
}

} // namespace

bool is_playable_h264(std::string_view profile, std::string_view pixel_format)
{
    return (profile.ends_with("Baseline") || profile == "Main" || profile == "High") &&
           is_playable_pixel_format(pixel_format);
}

frame_size size_for_encoding(frame_size source)
{
    const auto [shorter, longer] = std::minmax(source.width, source.height);
    const double scale = std::min(1080.0 / std::max(shorter, 1080), 1920.0 / std::max(longer, 1920));
    const auto even = [&](int side) {
        return std::max(16, static_cast<int>(std::lround(side * scale / 2)) * 2);
    };
    return {even(source.width), even(source.height)};
}

bool are_keyframes_uniform(const std::string& listing, frame_size size)
{
    std::istringstream lines(listing);
    bool has_keyframe = false;
    for (std::string line; std::getline(lines, line).good();) {
        const auto value = line.substr(line.find('=') + 1);
        if ((line.starts_with("width=") && value != std::to_string(size.width)) ||
            (line.starts_with("height=") && value != std::to_string(size.height)) ||
            (line.starts_with("pix_fmt=") && !is_playable_pixel_format(value)))
            return false;
        has_keyframe = has_keyframe || line.starts_with("width=");
    }
    return has_keyframe;
}

} // namespace coursegate::stage

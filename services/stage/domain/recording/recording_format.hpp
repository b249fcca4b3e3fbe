// The one format of a whole recording, and the check that the joined file has it.
#pragma once

#include <string>
#include <string_view>

namespace coursegate::stage {

struct frame_size
{
    int width = 0;
    int height = 0;

    bool operator==(const frame_size&) const = default;
};

// Whether all browsers play this H.264 video. The names are ffprobe's.
bool is_playable_h264(std::string_view profile, std::string_view pixel_format);

// At most 1080p, upright or not, which bounds the encoder's memory. Both sides are even.
frame_size size_for_encoding(frame_size source);

// `listing` has the lines "width=…", "height=…" and "pix_fmt=…" for each keyframe, and may be cut off. True if there
// are keyframes, and all have this size and a pixel format that browsers play.
bool are_keyframes_uniform(const std::string& listing, frame_size size);

} // namespace coursegate::stage

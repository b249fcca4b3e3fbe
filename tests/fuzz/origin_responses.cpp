#include "target.hpp"

#include "domain/studio/origin_responses.hpp"

using namespace coursegate::stage;

// The origin's statistics carry what encoders claim; playlists and ffmpeg's output follow from what they send.
void fuzz(std::string_view bytes)
{
    for (const auto& one : parse_publishers(bytes).value_or(std::vector<rtmp_publisher>())) {
        must(one.width >= 0 && one.width <= 16'384 && one.height >= 0 && one.height <= 16'384,
            "a picture has a possible size");
        must(one.bytes >= 0, "no encoder has sent less than nothing");
    }
    for (const auto& one : parse_segments(bytes, 1000))
        must(one.began_ms >= 1000, "no segment of an earlier encoder");
    parse_peak_volume(bytes);
}

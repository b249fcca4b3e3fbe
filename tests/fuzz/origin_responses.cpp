#include "target.hpp"

#include "domain/studio/origin_responses.hpp"

using namespace coursegate::stage;

// The origin's statistics carry what encoders claim; playlists and ffmpeg's output follow from what they send.
void fuzz(std::string_view bytes)
{
    for (const auto& publisher : parse_publishers(bytes).value_or(std::vector<rtmp_publisher>())) {
        must(publisher.width >= 0 && publisher.width <= 16'384 && publisher.height >= 0 &&
                 publisher.height <= 16'384,
            "a picture has a possible size");
        must(publisher.bytes >= 0, "no encoder has sent less than nothing");
    }
    for (const auto& segment : parse_segments(bytes, 1000))
        must(segment.began_ms >= 1000, "no segment of an earlier encoder");
    parse_peak_volume(bytes);
}

// Parses origin and ffmpeg output: nginx-rtmp's /stat, a playlist, and the audio level. Nothing here throws: a value
// that is missing or malformed reads as 0 or empty.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace coursegate::stage {

// A connection that sends a stream.
struct rtmp_publisher
{
    std::string name;
    std::int64_t client_id = 0; // unique until the origin restarts
    int width = 0;
    int height = 0;
    int frame_rate = 0;
    std::string video_codec{};           // "H264"
    std::string audio_codec{};           // "AAC"
    bool has_rare_video_profile = false; // H.264 with 4:2:2, 4:4:4, 10 bits or lossless coding
    bool has_rare_audio_format = false;  // surround sound, or an AAC profile other than LC and HE
    int kbit_per_second = 0;
    std::int64_t bytes = 0; // since the connection began to send
};

// nullopt: `xml` is not a /stat response.
std::optional<std::vector<rtmp_publisher>> parse_publishers(std::string_view xml);

struct origin_worker
{
    std::int64_t pid = 0;
    std::int64_t uptime_seconds = 0; // of nginx's master process, so a new worker does not reset it
};
origin_worker parse_origin_worker(std::string_view xml);

struct playlist_segment
{
    std::int64_t began_ms = 0;  // since 1970; the file is "<began_ms>.ts"
    double seconds = 0;         // a segment begins at a keyframe, and lasts at least a second
    bool follows_break = false; // the video does not continue the segment before
};

// The segments that began at `since_ms` or later, oldest first. Earlier ones are another encoder's.
std::vector<playlist_segment> parse_segments(std::string_view playlist, std::int64_t since_ms);

// The peak in dB that ffmpeg's filter volumedetect has printed.
std::optional<double> parse_peak_volume(std::string_view ffmpeg_errors);

} // namespace coursegate::stage

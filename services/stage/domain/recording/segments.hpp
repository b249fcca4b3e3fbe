// The files that nginx writes while it records, one for each connection of an encoder, and which of their seconds
// belong to the recording.
#pragma once

#include "coursegate/base/uuid.hpp"

#include <algorithm>
#include <cstdint>
#include <filesystem>
#include <vector>

namespace coursegate::stage {

// In seconds: since 1970 for wall-clock times, or from the start of a file.
struct time_span
{
    double begins = 0;
    double ends = 0;
};

inline constexpr time_span whole_file{0, 1e6}; // longer than any recording

struct recorded_segment
{
    std::filesystem::path file;
    base::uuid show_id{};
    time_span written; // from the whole second in the file's name to the last write
    std::uintmax_t bytes = 0;
    bool is_being_written = false; // when the folder was listed
};

// A wall-clock time that belongs to the recording.
struct aired_span
{
    double begins = 0;
    double ends = 0;
    bool follows_preview = false; // it begins with "Go live"
};

// Whether the segment began in the private preview, and went on after "Go live". The origin should close such a
// segment: a cut by time is only as exact as the encoder's clock.
inline bool crosses_go_live(const recorded_segment& segment, const aired_span& span)
{
    return span.follows_preview && segment.written.begins + 1 <= span.begins &&
           span.begins <= segment.written.ends;
}

// The parts of the segment that lie in `aired_spans` (ascending), in seconds from the segment's start. The time in the
// file's name is up to a second earlier than the first frame, so a part of less than a second is dropped, and a part
// that begins within two seconds begins with the segment, unless those seconds are the preview. A segment of the
// preview that was closed in time has no part.
inline std::vector<time_span> spans_to_keep(
    const recorded_segment& segment, const std::vector<aired_span>& aired_spans)
{
    std::vector<time_span> out;
    for (const auto& span : aired_spans) {
        const time_span part{span.begins - segment.written.begins, span.ends - segment.written.begins};
        const bool has_preview = crosses_go_live(segment, span);
        if (has_preview && segment.written.ends < span.begins + 2)
            continue;
        if (part.ends >= 1 && span.begins <= std::max(segment.written.ends, segment.written.begins + 1))
            out.push_back({part.begins < 2 && out.empty() && !has_preview ? 0 : part.begins, part.ends});
    }
    return out;
}

} // namespace coursegate::stage

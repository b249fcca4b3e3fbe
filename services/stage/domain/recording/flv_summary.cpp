#include "domain/recording/flv_summary.hpp"

#include <optional>
#include <string>
#include <string_view>

namespace coursegate::stage {
namespace {

constexpr int flv_file_header_bytes = 9;
constexpr unsigned flv_audio = 8;
constexpr unsigned flv_video = 9;
constexpr unsigned flv_h264 = 7;
constexpr unsigned flv_aac = 10;

unsigned flv_number(std::string_view bytes, std::size_t offset, std::size_t size = 1)
{
    unsigned out = 0;
    for (const char byte : bytes.substr(offset, size))
        out = out << 8 | static_cast<unsigned char>(byte);
    return out;
}

struct flv_tag
{
    unsigned type = 0;
    double seconds = 0;
    std::string data;

    // False at the end, and where the file is damaged.
    bool read(std::istream& flv)
    {
        std::string header(11, '\0');
        flv.ignore(4).read(header.data(), std::ssize(header)); // after the size of the previous tag
        type = flv_number(header, 0);
        seconds = (flv_number(header, 7) << 24 | flv_number(header, 4, 3)) / 1000.0;
        data.resize(flv_number(header, 1, 3));
        const auto stream_id = flv_number(header, 8, 3);
        return stream_id == 0 && flv.read(data.data(), std::ssize(data));
    }

    bool is_media() const { return (type == flv_audio || type == flv_video) && data.size() > 2; }
    bool is_keyframe() const { return flv_number(data, 0) >> 4 == 1; }
    bool is_configuration() const
    {
        const auto flags = flv_number(data, 0);
        return (type == flv_video ? (flags & 15) == flv_h264 : flags >> 4 == flv_aac) && data[1] == 0;
    }
};

struct codec_configuration
{
    std::string last;
    bool has_changed = false;

    void set(const std::string& next)
    {
        has_changed = has_changed || (!last.empty() && last != next);
        last = next;
    }
};

} // namespace

flv_summary summarize_flv(std::istream& flv, time_span part)
{
    // The first second of a cut part is left out, because ffmpeg may start at a slightly later frame.
    const double begins = part.begins == 0 ? 0 : part.begins + 1;
    codec_configuration video;
    codec_configuration audio;
    std::optional<double> start;
    std::optional<double> last_frame;
    double seconds = 0;
    flv.ignore(flv_file_header_bytes);
    for (flv_tag tag; tag.read(flv);) {
        if (!tag.is_media())
            continue;
        if (tag.is_configuration()) {
            (tag.type == flv_video ? video : audio).set(tag.data);
            continue;
        }
        start = start.value_or(tag.seconds);
        const double elapsed = tag.seconds - *start;
        if (tag.type != flv_video || elapsed < begins || elapsed >= part.ends ||
            !(last_frame || tag.is_keyframe()))
            continue;
        // A small step back is a reordered frame, and cancels out. A large one is a clock that has started again.
        if (const double step = elapsed - last_frame.value_or(elapsed); step > -1)
            seconds += std::min(step, 1.0);
        last_frame = elapsed;
    }
    return {video.has_changed, audio.has_changed, seconds};
}

} // namespace coursegate::stage

#include "domain/studio/origin_responses.hpp"

#include <algorithm>
#include <charconv>
#include <cmath>

namespace coursegate::stage {
namespace {

// Moves `text` behind the next `mark`. False, and an empty `text`, if there is none.
bool skip_past(std::string_view& text, std::string_view mark)
{
    const auto offset = text.find(mark);
    text = offset == std::string_view::npos ? std::string_view() : text.substr(offset + mark.size());
    return offset != std::string_view::npos;
}

// The content of the first element `name`. The origin escapes what encoders say, so no text looks like a tag.
std::string_view xml_element_content(std::string_view xml, const std::string& name)
{
    skip_past(xml, "<" + name + ">");
    return xml.substr(0, xml.find("</" + name + ">"));
}

template <class Number>
Number parse_leading_number(std::string_view text)
{
    Number out = 0;
    std::from_chars(text.data(), text.data() + text.size(), out);
    return out;
}

// The element is missing until the encoder has sent its configuration, and empty if the origin has no name for it.
bool has_profile_other_than(std::string_view track, std::initializer_list<std::string_view> common)
{
    return track.contains("<profile>") &&
           std::ranges::count(common, xml_element_content(track, "profile")) == 0;
}

rtmp_publisher parse_publisher(std::string_view stream, std::string_view client)
{
    const auto number = [&](const char* name) {
        return parse_leading_number<std::int64_t>(xml_element_content(stream, name));
    };
    const auto read_clamped = [&](const char* name, int max_value) { // an encoder may claim any number
        const auto n = number(name);
        return n > 0 && n <= max_value ? static_cast<int>(n) : 0;
    };
    rtmp_publisher out{std::string(xml_element_content(stream, "name")),
        parse_leading_number<std::int64_t>(xml_element_content(client, "id"))};
    out.width = read_clamped("width", 16'384);
    out.height = read_clamped("height", 16'384);
    out.frame_rate = read_clamped("frame_rate", 240);
    const auto video = xml_element_content(stream, "video");
    const auto audio = xml_element_content(stream, "audio");
    out.video_codec = xml_element_content(video, "codec");
    out.audio_codec = xml_element_content(audio, "codec");
    out.has_rare_video_profile = has_profile_other_than(video, {"Baseline", "Main", "High"});
    out.has_rare_audio_format =
        has_profile_other_than(audio, {"LC", "HE", "HEv2", "SBR"}) || number("channels") > 2;
    out.bytes = std::clamp<std::int64_t>(number("bytes_in"), 0, std::int64_t{1} << 59); // times 8 still fits
    // bw_in, in bit/s, is 0 for the first ten seconds.
    const auto recent = number("bw_in") / 1000;
    out.kbit_per_second =
        static_cast<int>(recent > 0 ? recent : out.bytes * 8 / std::max<std::int64_t>(number("time"), 1000));
    return out;
}

} // namespace

std::optional<std::vector<rtmp_publisher>> parse_publishers(std::string_view xml)
{
    if (!xml.contains("</rtmp>"))
        return std::nullopt;
    std::vector<rtmp_publisher> out;
    while (skip_past(xml, "<stream>")) {
        const auto stream = xml.substr(0, xml.find("</stream>"));
        for (auto rest = stream; skip_past(rest, "<client>");) {
            const auto client = rest.substr(0, rest.find("</client>"));
            if (client.contains("<publishing/>"))
                out.push_back(parse_publisher(stream, client));
        }
    }
    return out;
}

origin_worker parse_origin_worker(std::string_view xml)
{
    return {parse_leading_number<std::int64_t>(xml_element_content(xml, "pid")),
        parse_leading_number<std::int64_t>(xml_element_content(xml, "uptime"))};
}

std::vector<playlist_segment> parse_segments(std::string_view playlist, std::int64_t since_ms)
{
    std::vector<playlist_segment> out;
    for (auto before = playlist; skip_past(playlist, "#EXTINF:"); before = playlist) {
        before.remove_suffix(playlist.size());
        const bool follows_break = before.contains("#EXT-X-DISCONTINUITY");
        const auto seconds = parse_leading_number<double>(playlist);
        skip_past(playlist, "\n");
        const auto began_ms = parse_leading_number<std::int64_t>(playlist);
        if (began_ms >= since_ms && std::isfinite(seconds))
            out.push_back({began_ms, seconds, follows_break});
    }
    return out;
}

std::optional<double> parse_peak_volume(std::string_view ffmpeg_errors)
{
    if (!skip_past(ffmpeg_errors, "max_volume: "))
        return std::nullopt;
    return parse_leading_number<double>(ffmpeg_errors);
}

} // namespace coursegate::stage

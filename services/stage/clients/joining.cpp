#include "clients/joining.hpp"

#include "clients/child.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <cmath>
#include <csignal>
#include <cstdlib>
#include <fstream>
#include <optional>
#include <sstream>

namespace coursegate::stage {
namespace {

constexpr int joining_niceness = 5; // live streams go first, but a busy machine must not starve the joining
constexpr std::chrono::hours longest_joining_step(12);

// A command line. Words are split at spaces, and a path is one argument.
struct ffmpeg_line
{
    std::vector<std::string> arguments;

    ffmpeg_line& words(const std::string& text)
    {
        std::istringstream in(text);
        for (std::string word; in >> word;)
            arguments.push_back(word);
        return *this;
    }
    ffmpeg_line& file(const std::filesystem::path& path)
    {
        arguments.push_back(std::filesystem::absolute(path));
        return *this;
    }
    // The bytes come from strangers, so they choose neither the demuxer, nor a protocol, nor a rare decoder.
    ffmpeg_line& input(const std::filesystem::path& path)
    {
        return words("-protocol_whitelist file -codec_whitelist h264,aac,mp3float,flv -max_pixels 16777216")
            .words("-fflags +discardcorrupt") // the last frame of a piece may be cut off
            .words(path.extension() == ".mp4" ? "-f mp4 -i" : "-f flv -i")
            .file(path);
    }
};

struct probed_input : joining_input
{
    int width = 0;
    int height = 0;
    bool is_h264 = false;
    std::string sound_codec; // empty: no sound
    int sample_rate = 48'000;
    int channels = 2;
};

double decimal_in(const nlohmann::json& object, const char* name)
{
    return std::strtod(object.value(name, "0").c_str(), nullptr);
}

// Moves the part's start to its first keyframe. nullopt: the part has none.
std::optional<probed_input> read_probe(const joining_input& input, const std::string& output)
{
    auto told = nlohmann::json::parse(output, nullptr, false);
    if (!told.is_object() || !told["format"].is_object())
        return std::nullopt;
    probed_input out;
    static_cast<joining_input&>(out) = input;
    for (const auto& s : told["streams"])
        if (s.value("codec_type", "") == "video" && out.width == 0) {
            out.width = s.value("width", 0);
            out.height = s.value("height", 0);
            out.is_h264 = s.value("codec_name", "") == "h264";
        }
        else if (s.value("codec_type", "") == "audio" && s.value("channels", 0) > 0) {
            out.sound_codec = s.value("codec_name", "");
            out.sample_rate = static_cast<int>(decimal_in(s, "sample_rate"));
            out.channels = s.value("channels", 0);
        }
    for (const auto& p : told["packets"]) {
        const double at = decimal_in(p, "dts_time") - decimal_in(told["format"], "start_time");
        if (out.width > 0 && p.value("codec_type", "") == "video" && p.value("flags", "").starts_with('K') &&
            (input.part.begins == 0 || at >= input.part.begins) && at < input.part.ends)
        {
            out.part.begins = input.part.begins == 0 ? 0 : at - 0.002; // the times are rounded
            return out;
        }
    }
    return std::nullopt;
}

ffmpeg_line probing_line(const joining_input& input)
{
    ffmpeg_line line;
    return line.words("ffprobe -v error -of json=c=1 -read_intervals")
        .words(input.part.begins == 0 ? "%+#3000" : fmt::format("{:.3f}%+#3000", input.part.begins))
        .words("-show_entries format=start_time:packet=codec_type,dts_time,flags:"
               "stream=codec_type,codec_name,width,height,sample_rate,channels")
        .input(input.file);
}

// The format of the whole recording: that of the largest input, as far as browsers play it.
probed_input leading_format(const std::vector<probed_input>& all)
{
    auto out = *std::ranges::max_element(all, {}, &probed_input::bytes);
    if (!out.is_h264) {
        out.width = 1280;
        out.height = 720;
    }
    if (out.sound_codec != "aac") {
        out.sample_rate = 48'000;
        out.channels = 2;
    }
    return out;
}

bool fits_picture(const probed_input& input, const probed_input& lead)
{
    return input.is_h264 && input.width == lead.width && input.height == lead.height;
}

// Each input becomes MPEG-TS first: ffmpeg's concat matches streams by their order, which differs between pieces,
// and believes a length that a cut-off piece does not have.
ffmpeg_line levelling_line(
    const probed_input& input, const probed_input& lead, const std::filesystem::path& to)
{
    ffmpeg_line line;
    line.words("ffmpeg -nostdin -v error -y").input(input.file);
    line.words(input.sound_codec.empty() ? "-f lavfi -i anullsrc -map 0:v:0 -map 1:a -shortest"
                                         : "-map 0:v:0 -map 0:a:0");
    if (input.part.begins > 0)
        line.words(fmt::format("-ss {:.3f}", input.part.begins));
    line.words(fmt::format("-to {:.3f}", input.part.ends));
    line.words(
        fits_picture(input, lead)
            ? "-c:v copy"
            : fmt::format("-vf scale={0}:{1}:force_original_aspect_ratio=decrease:force_divisible_by=2,"
                          "pad={0}:{1}:-1:-1,setsar=1,fps=30 -c:v libx264 -preset veryfast -pix_fmt yuv420p "
                          "-bf 0 -g 60 -threads 2",
                  lead.width, lead.height));
    const bool fits_sound = input.sound_codec == "aac" && input.sample_rate == lead.sample_rate &&
                            input.channels == lead.channels;
    line.words(
        fits_sound ? "-c:a copy" : fmt::format("-c:a aac -ar {} -ac {}", lead.sample_rate, lead.channels));
    return line.words("-map_metadata -1 -f mpegts").file(to);
}

ffmpeg_line concat_line(const std::filesystem::path& list, const std::string& stem)
{
    ffmpeg_line line;
    return line.words("ffmpeg -nostdin -v error -y -protocol_whitelist file -format_whitelist concat,mpegts")
        .words("-f concat -i")
        .file(list)
        .words(
            "-c copy -bsf:a aac_adtstoasc -f hls -hls_time 6 -hls_playlist_type vod -hls_segment_type fmp4")
        .words("-hls_flags single_file -hls_segment_filename")
        .file(stem + ".mp4")
        .file(stem + ".m3u8");
}

// 0 unless the playlist is whole.
int seconds_of_playlist(const std::string& playlist)
{
    std::ifstream in(playlist);
    double sum = 0;
    for (std::string line; std::getline(in, line);)
        if (line.starts_with("#EXTINF:"))
            sum += std::strtod(line.c_str() + line.find(':') + 1, nullptr);
        else if (line == "#EXT-X-ENDLIST")
            return std::max(1, static_cast<int>(std::lround(sum)));
    return 0;
}

// ffmpeg may report a full disk and still end with 0.
bool ran_out_of_room(const child_result& run)
{
    return run.errors.find("No space left") != std::string::npos;
}

// For lack of memory, say. That is no fault of the piece, and a piece that is skipped gets deleted.
bool was_killed(const child_result& run)
{
    return run.status == 128 + SIGKILL && !run.is_timed_out;
}

joining_outcome failed_joining(const child_result& run)
{
    return {
        ran_out_of_room(run) ? "no_room" : "broken", fmt::format("exit code {}: {}", run.status, run.errors)};
}

async::task<child_result> run_line(ffmpeg_line line)
{
    return run_child(std::move(line.arguments), longest_joining_step, joining_niceness);
}

} // namespace

async::task<joining_outcome> join_pieces(
    std::vector<joining_input> inputs, std::filesystem::path stem, bool skips_failures)
{
    joining_outcome out;
    std::vector<probed_input> readable;
    for (const auto& input : inputs) {
        const auto run = co_await run_line(probing_line(input));
        const auto probed = run.is_ok() ? read_probe(input, run.output) : std::nullopt;
        if (probed)
            readable.push_back(*probed);
        else if (run.status > 1 || input.file.extension() == ".mp4") // killed, not installed, or no piece
            co_return failed_joining(run);
        else if (input.part.begins == 0)
            ++out.skipped;
    }
    const auto list = stem.parent_path() / "list.txt";
    std::string listed;
    for (const auto& input : readable) {
        const auto lead = leading_format(readable);
        const auto name = fmt::format("part{}.ts", &input - readable.data());
        const auto run = co_await run_line(levelling_line(input, lead, stem.parent_path() / name));
        if (run.is_ok() && !ran_out_of_room(run)) {
            listed += "file " + name + "\n";
            out.encoded += fits_picture(input, lead) ? 0 : 1;
        }
        else if (skips_failures && !was_killed(run) && !ran_out_of_room(run) &&
                 input.file.extension() != ".mp4")
            ++out.skipped;
        else
            co_return failed_joining(run);
    }
    if (listed.empty()) {
        out.problem = "nothing";
        co_return out;
    }
    if (!(std::ofstream(list) << listed << std::flush)) {
        out.problem = "no_room";
        co_return out;
    }
    const auto run = co_await run_line(concat_line(list, stem.string()));
    out.seconds = seconds_of_playlist(stem.string() + ".m3u8");
    if (!run.is_ok() || ran_out_of_room(run) || out.seconds == 0)
        co_return failed_joining(run);
    co_return out;
}

} // namespace coursegate::stage

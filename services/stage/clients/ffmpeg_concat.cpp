#include "clients/ffmpeg_concat.hpp"

#include "clients/child_process.hpp"
#include "domain/recording/recording_format.hpp"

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

// Live streams have priority, but a busy machine must not starve the concatenation.
constexpr int concat_niceness = 5;
constexpr std::chrono::hours concat_step_timeout(12);
constexpr std::size_t concat_memory_bytes = 512 << 20;
constexpr std::uintmax_t bytes_per_processor_second = 4'000; // less than a second of still slides with sound
constexpr double max_lost_seconds_per_part = 2;

// A command line. Words are split at spaces, and a path is one argument.
struct ffmpeg_command
{
    std::vector<std::string> arguments;

    ffmpeg_command& add_options(const std::string& text)
    {
        std::istringstream in(text);
        for (std::string word; in >> word;)
            arguments.push_back(word);
        return *this;
    }
    ffmpeg_command& add_path(const std::filesystem::path& path)
    {
        arguments.push_back(std::filesystem::absolute(path));
        return *this;
    }
    // The input is untrusted, so the demuxer, protocols and decoders are restricted.
    ffmpeg_command& add_input(const std::filesystem::path& path)
    {
        return add_options(
            "-protocol_whitelist file -codec_whitelist h264,aac,mp3float,flv -max_pixels 16777216")
            .add_options("-threads 1")              // each thread would hold its own frames
            .add_options("-fflags +discardcorrupt") // the last frame of a segment may be cut off
            .add_options(path.extension() == ".mp4" ? "-f mp4 -i" : "-f flv -i")
            .add_path(path);
    }
};

struct probed_input : concat_input
{
    frame_size size;
    bool can_copy_video = false;
    bool has_audio = false;
    bool can_copy_audio = false;
    int sample_rate = 48'000;
    int channels = 2;
};

double parse_decimal_field(const nlohmann::json& object, const char* name)
{
    return std::strtod(object.value(name, "0").c_str(), nullptr);
}

// Moves the part's start to its first keyframe. nullopt: the part has none.
std::optional<probed_input> parse_ffprobe_output(const concat_input& input, const std::string& output)
{
    auto probe = nlohmann::json::parse(output, nullptr, false);
    if (!probe.is_object() || !probe["format"].is_object())
        return std::nullopt;
    probed_input out;
    static_cast<concat_input&>(out) = input;
    for (const auto& track : probe["streams"])
        if (track.value("codec_type", "") == "video" && out.size.width == 0) {
            out.size = {track.value("width", 0), track.value("height", 0)};
            out.can_copy_video = track.value("codec_name", "") == "h264" && !input.summary.video_changes &&
                                 is_playable_h264(track.value("profile", ""), track.value("pix_fmt", ""));
            if (input.file.extension() == ".mp4")
                out.summary.video_seconds =
                    parse_decimal_field(track, "duration") - parse_decimal_field(track, "start_time");
        }
        else if (track.value("codec_type", "") == "audio" && track.value("channels", 0) > 0) {
            out.has_audio = true;
            out.sample_rate = static_cast<int>(parse_decimal_field(track, "sample_rate"));
            out.channels = track.value("channels", 0);
            out.can_copy_audio = track.value("codec_name", "") == "aac" &&
                                 track.value("profile", "") == "LC" && out.channels <= 2 &&
                                 !input.summary.audio_changes;
        }
    for (const auto& packet : probe["packets"]) {
        const double seconds =
            parse_decimal_field(packet, "dts_time") - parse_decimal_field(probe["format"], "start_time");
        if (out.size.width > 0 && packet.value("codec_type", "") == "video" &&
            packet.value("flags", "").starts_with('K') &&
            (input.part.begins == 0 || seconds >= input.part.begins) && seconds < input.part.ends)
        {
            out.part.begins = input.part.begins == 0 ? 0 : seconds - 0.002; // the times are rounded
            return out;
        }
    }
    return std::nullopt;
}

ffmpeg_command ffprobe_command(const concat_input& input)
{
    ffmpeg_command line;
    return line.add_options("ffprobe -v error -of json=c=1 -read_intervals")
        .add_options(input.part.begins == 0 ? "%+#3000" : fmt::format("{:.3f}%+#3000", input.part.begins))
        .add_options(
            "-show_entries format=start_time:packet=codec_type,dts_time,flags:"
            "stream=codec_type,codec_name,profile,pix_fmt,start_time,duration,width,height,sample_rate,channels")
        .add_input(input.file);
}

bool matches_video_format(const probed_input& input, const probed_input& reference)
{
    return input.can_copy_video && input.size == reference.size;
}

// The format of the whole recording: that of the largest input, as far as browsers play it.
probed_input choose_output_format(const std::vector<probed_input>& all)
{
    auto out = *std::ranges::max_element(all, {}, &probed_input::bytes);
    if (!std::ranges::all_of(all, [&](const auto& input) { return matches_video_format(input, out); }))
        out.size = size_for_encoding(out.size);
    if (!out.can_copy_audio) {
        out.sample_rate = 48'000;
        out.channels = 2;
    }
    return out;
}

// Each input becomes MPEG-TS first: ffmpeg's concat matches streams by their order, which differs between segments,
// and trusts the declared length of a truncated segment.
ffmpeg_command normalize_command(
    const probed_input& input, const probed_input& reference, const std::filesystem::path& destination)
{
    ffmpeg_command line;
    line.add_options("ffmpeg -nostdin -v error -y -filter_threads 1").add_input(input.file);
    line.add_options(
        !input.has_audio ? "-f lavfi -i anullsrc -map 0:v:0 -map 1:a -shortest" : "-map 0:v:0 -map 0:a:0");
    if (input.part.begins > 0)
        line.add_options(fmt::format("-ss {:.3f}", input.part.begins));
    line.add_options(fmt::format("-to {:.3f}", input.part.ends));
    line.add_options(
        matches_video_format(input, reference)
            ? "-c:v copy"
            : fmt::format("-vf scale={0}:{1}:force_original_aspect_ratio=decrease:force_divisible_by=2,"
                          "pad={0}:{1}:-1:-1,setsar=1,fps=30 -c:v libx264 -preset veryfast -pix_fmt yuv420p "
                          "-bf 0 -g 60 -threads 2",
                  reference.size.width, reference.size.height));
    const bool is_audio_compatible = input.can_copy_audio && input.sample_rate == reference.sample_rate &&
                                     input.channels == reference.channels;
    line.add_options(is_audio_compatible
                         ? "-c:a copy"
                         : fmt::format("-c:a aac -ar {} -ac {}", reference.sample_rate, reference.channels));
    return line.add_options("-map_metadata -1 -f mpegts").add_path(destination);
}

ffmpeg_command concat_command(const std::filesystem::path& list, const std::string& stem)
{
    ffmpeg_command line;
    return line
        .add_options("ffmpeg -nostdin -v error -y -protocol_whitelist file -format_whitelist concat,mpegts")
        .add_options("-f concat -i")
        .add_path(list)
        .add_options(
            "-c copy -bsf:a aac_adtstoasc -f hls -hls_time 6 -hls_playlist_type vod -hls_segment_type fmp4")
        .add_options("-hls_flags single_file -hls_segment_filename")
        .add_path(stem + ".mp4")
        .add_path(stem + ".m3u8");
}

// 0 unless the playlist is complete.
int playlist_seconds(const std::string& playlist)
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
bool ran_out_of_disk(const process_result& run)
{
    return run.errors.contains("No space left");
}

// Such a failure must not skip the segment, because skipped segments are deleted. A decoder without memory drops
// frames, and ffmpeg may still end with 0.
bool ran_out_of_resources(const process_result& run)
{
    const auto errors_contain = [&](const char* text) { return run.errors.contains(text); };
    return run.status == 128 + SIGKILL || ran_out_of_disk(run) || errors_contain("Cannot allocate memory") ||
           errors_contain("get_buffer() failed") || errors_contain("malloc of size");
}

concat_result concat_failure(const process_result& run)
{
    return {ran_out_of_disk(run) ? recording_problem::storage_full : recording_problem::broken,
        fmt::format("exit code {}: {}", run.status, run.errors)};
}

// The CPU limit depends on the input's size, because a few bytes can claim to be hours of video.
async::task<process_result> run_ffmpeg_command(ffmpeg_command line, std::uintmax_t input_bytes)
{
    const std::chrono::seconds processor_time(60 + input_bytes / bytes_per_processor_second);
    return run_process(std::move(line.arguments),
        {concat_step_timeout, processor_time, concat_memory_bytes, concat_niceness});
}

// Only keyframes are decoded: the format can change only there, and decoding every frame would take many minutes per
// hour of video.
ffmpeg_command list_keyframes_command(const std::string& stem)
{
    ffmpeg_command line;
    return line.add_options("ffprobe -v error -select_streams v -skip_frame nokey -of default=nw=1")
        .add_options("-show_entries frame=width,height,pix_fmt")
        .add_input(stem + ".mp4");
}

struct join_attempt
{
    concat_result result;
    bool has_failed_check = false;
};

async::task<join_attempt> check_recording(
    concat_result result, std::string stem, frame_size size, double min_seconds)
{
    const concat_input joined{stem + ".mp4", whole_file, std::filesystem::file_size(stem + ".mp4")};
    // The playlist's length proves nothing: it also counts frames that ffmpeg has squeezed into one instant.
    const auto probe = co_await run_ffmpeg_command(ffprobe_command(joined), joined.bytes);
    const auto probed = parse_ffprobe_output(joined, probe.output);
    const double seconds = probed ? std::max(0.0, probed->summary.video_seconds) : 0;
    const auto run = co_await run_ffmpeg_command(list_keyframes_command(stem), joined.bytes);
    if (seconds < min_seconds)
        result.detail =
            fmt::format("the recording has {:.0f} s instead of at least {:.0f} s", seconds, min_seconds);
    else if (!run.is_ok() || !run.errors.empty() || !are_keyframes_uniform(run.output, size))
        result.detail = "the recording does not decode in one format: " + run.errors;
    else
        co_return join_attempt{result};
    result.problem = recording_problem::broken;
    co_return join_attempt{.result = result, .has_failed_check = true};
}

async::task<join_attempt> join_and_check(
    const std::vector<probed_input>& inputs, std::filesystem::path stem, bool skips_failures)
{
    concat_result out;
    std::string listed;
    std::uintmax_t bytes = 0;
    double min_seconds = 0;
    const auto reference = choose_output_format(inputs);
    for (const auto& input : inputs) {
        const auto name = fmt::format("part{}.ts", &input - inputs.data());
        const auto run = co_await run_ffmpeg_command(
            normalize_command(input, reference, stem.parent_path() / name), input.bytes);
        const bool may_skip = skips_failures && input.file.extension() != ".mp4";
        if (ran_out_of_resources(run) || !(run.is_ok() || may_skip))
            co_return join_attempt{concat_failure(run)};
        if (!run.is_ok()) {
            ++out.skipped_segment_count;
            continue;
        }
        listed += "file " + name + "\n";
        bytes += input.bytes;
        min_seconds += std::max(0.0, input.summary.video_seconds - max_lost_seconds_per_part);
        out.reencoded_segment_count += matches_video_format(input, reference) ? 0 : 1;
    }
    const auto list = stem.parent_path() / "list.txt";
    if (listed.empty() || !(std::ofstream(list) << listed << std::flush)) {
        out.problem = listed.empty() ? recording_problem::nothing : recording_problem::storage_full;
        co_return join_attempt{out};
    }
    const auto run = co_await run_ffmpeg_command(concat_command(list, stem.string()), bytes);
    out.seconds = playlist_seconds(stem.string() + ".m3u8");
    if (!run.is_ok() || ran_out_of_resources(run) || out.seconds == 0)
        co_return join_attempt{concat_failure(run)};
    co_return co_await check_recording(out, stem.string(), reference.size, min_seconds);
}

} // namespace

async::task<concat_result> concat_segments(
    std::vector<concat_input> inputs, std::filesystem::path stem, bool skips_failures)
{
    int unreadable = 0;
    std::vector<probed_input> readable;
    for (const auto& input : inputs) {
        const auto run = co_await run_ffmpeg_command(ffprobe_command(input), input.bytes);
        const auto probed = run.is_ok() ? parse_ffprobe_output(input, run.output) : std::nullopt;
        if (probed)
            readable.push_back(*probed);
        else if (run.status > 1 || ran_out_of_resources(run) || input.file.extension() == ".mp4")
            co_return concat_failure(run); // no segment is at fault
        else if (input.part.begins == 0)
            ++unreadable;
    }
    if (readable.empty())
        co_return concat_result{
            .problem = recording_problem::nothing, .detail = "", .skipped_segment_count = unreadable};
    auto attempt = co_await join_and_check(readable, stem, skips_failures);
    if (attempt.has_failed_check &&
        attempt.result.reencoded_segment_count + attempt.result.skipped_segment_count < std::ssize(readable))
    {
        for (auto& input : readable)
            input.can_copy_video = false;
        attempt = co_await join_and_check(readable, stem, skips_failures);
    }
    attempt.result.skipped_segment_count += unreadable;
    co_return attempt.result;
}

} // namespace coursegate::stage

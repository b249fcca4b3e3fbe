#include "domain/browser_stream/relay_command.hpp"

#include <algorithm>

namespace coursegate::stage {
namespace {

// `input` and `video` are options with spaces between them.
std::vector<std::string> relay_command(
    const std::string& input, std::string_view video, const std::string& target)
{
    const auto line = "ffmpeg -nostdin -loglevel error -codec_whitelist h264,vp8,vp9,opus,aac "
                      "-max_pixels 9000000 -threads 1 -filter_threads 1 " +
                      input + " -map 0:v:0 -map 0:a:0? " + std::string(video) +
                      " -c:a aac -b:a 128k -ar 48000 -ac 2 -af aresample=async=1 -max_interleave_delta 500000"
                      " -flush_packets 1 -flvflags no_duration_filesize -rw_timeout 15000000"
                      " -protocol_whitelist rtmp,tcp -f flv";
    std::vector<std::string> args;
    for (std::size_t begin = 0; begin < line.size();) {
        const auto end = std::min(line.find(' ', begin), line.size());
        args.push_back(line.substr(begin, end - begin));
        begin = end + 1;
    }
    args.push_back(target);
    return args;
}

} // namespace

std::vector<std::string> browser_relay_command(
    const std::string& container, bool is_h264, const std::string& target)
{
    // The origin cuts segments at keyframes, so there is one each second.
    constexpr std::string_view encoded =
        "-vf scale='min(1280,iw)':'min(1280,ih)':force_original_aspect_ratio=decrease:force_divisible_by=2 "
        "-r 25 -c:v libx264 -preset ultrafast -tune zerolatency -threads 2 -pix_fmt yuv420p -g 25 -sc_threshold 0 "
        "-crf 25 -maxrate 2500k -bufsize 2500k";
    return relay_command(
        "-protocol_whitelist pipe -probesize 200000 -analyzeduration 500000 -f " + container + " -i pipe:0",
        is_h264 ? "-c:v copy" : encoded, target);
}

std::string redact_stream_key(std::string errors, std::string_view target)
{
    const auto secret = target.substr(target.rfind('=') + 1);
    for (auto offset = errors.find(secret); offset != std::string::npos;
        offset = errors.find(secret, offset + 1))
        errors.replace(offset, secret.size(), "***");
    return errors;
}

} // namespace coursegate::stage

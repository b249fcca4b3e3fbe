#include "codecs.hpp"
#include "color_profile.hpp"
#include "orientation.hpp"

#include <webp/decode.h>
#include <webp/demux.h>

namespace coursegate::images {
namespace {

// A part of `file`; empty if it has no such chunk.
std::string_view find_webp_chunk(const WebPData& file, const char* name)
{
    const std::unique_ptr<WebPDemuxer, decltype(&WebPDemuxDelete)> chunks(WebPDemux(&file), WebPDemuxDelete);
    WebPChunkIterator found{};
    if (!chunks || !WebPDemuxGetChunk(chunks.get(), name, 1, &found))
        return {};
    const std::string_view out(reinterpret_cast<const char*>(found.chunk.bytes), found.chunk.size);
    WebPDemuxReleaseChunkIterator(&found);
    return out;
}

} // namespace

bitmap decode_webp(std::string_view file, const limits& wanted)
{
    const WebPData data{reinterpret_cast<const std::uint8_t*>(file.data()), file.size()};
    WebPDecoderConfig config;
    if (!WebPInitDecoderConfig(&config) ||
        WebPGetFeatures(data.bytes, data.size, &config.input) != VP8_STATUS_OK)
        throw refusal{errc::broken};
    if (config.input.has_animation)
        throw refusal{errc::unknown_kind};
    const dimensions stored{config.input.width, config.input.height};
    const auto admission = admit_pixels(stored.width, stored.height);
    const orientation turn(find_webp_chunk(data, "EXIF"));
    auto out = blank_bitmap(turn.scaled_size(stored, wanted));
    config.options.use_scaling = out.width != stored.width || out.height != stored.height;
    config.options.scaled_width = out.width;
    config.options.scaled_height = out.height;
    config.output.colorspace = MODE_RGBA;
    config.output.is_external_memory = 1;
    config.output.u.RGBA = {out.rgba.data(), out.width * channels, out.rgba.size()};
    if (WebPDecode(data.bytes, data.size, &config) != VP8_STATUS_OK)
        throw refusal{errc::broken};
    return turn.make_upright(to_srgb(std::move(out), find_webp_chunk(data, "ICCP")));
}

} // namespace coursegate::images

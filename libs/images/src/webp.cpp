#include "admission.hpp"
#include "codecs.hpp"
#include "color_profile.hpp"
#include "orientation.hpp"

#include <webp/decode.h>
#include <webp/demux.h>

#include <cstdlib>

namespace coursegate::images {
namespace {

// The header does not tell what a WebP needs: one megapixel can bring 400 MB of Huffman tables. So libwebp's
// allocations on this thread are counted while this object lives.
struct webp_memory_budget
{
    static inline thread_local webp_memory_budget* current = nullptr;

    webp_memory_budget() { current = this; }
    ~webp_memory_budget() { current = nullptr; }
    webp_memory_budget(const webp_memory_budget&) = delete;

    static void* allocate(std::uint64_t count, std::size_t size)
    {
        if (current != nullptr)
            current->used += static_cast<double>(count) * static_cast<double>(size);
        return current != nullptr && current->is_exceeded() ? nullptr : std::calloc(count, size);
    }
    bool is_exceeded() const { return used > static_cast<double>(max_decoder_bytes); }

    double used = 0; // in bytes; it cannot overflow
};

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

// libwebp has no setting for an allocator, but it exports these two, and the dynamic linker prefers ours.
// NOLINTBEGIN(readability-identifier-naming): the names are libwebp's.
extern "C" [[gnu::used, gnu::visibility("default")]] void* WebPSafeMalloc(
    std::uint64_t count, std::size_t size)
{
    return webp_memory_budget::allocate(count, size);
}

extern "C" [[gnu::used, gnu::visibility("default")]] void* WebPSafeCalloc(
    std::uint64_t count, std::size_t size)
{
    return webp_memory_budget::allocate(count, size);
}
// NOLINTEND(readability-identifier-naming)

bitmap decode_webp(std::string_view file, const limits& bounds)
{
    const WebPData data{reinterpret_cast<const std::uint8_t*>(file.data()), file.size()};
    WebPDecoderConfig config;
    if (!WebPInitDecoderConfig(&config) ||
        WebPGetFeatures(data.bytes, data.size, &config.input) != VP8_STATUS_OK)
        throw refusal{errc::broken};
    if (config.input.has_animation)
        throw refusal{errc::unknown_kind};
    const dimensions stored{config.input.width, config.input.height};
    const auto admission = admit_image(stored, {}, max_decoder_bytes);
    webp_memory_budget memory;
    const orientation rotation(find_webp_chunk(data, "EXIF"));
    auto out = blank_bitmap(rotation.scaled_size(stored, bounds));
    config.options.use_scaling = out.width != stored.width || out.height != stored.height;
    config.options.scaled_width = out.width;
    config.options.scaled_height = out.height;
    config.output.colorspace = MODE_RGBA;
    config.output.is_external_memory = 1;
    config.output.u.RGBA = {out.rgba.data(), out.width * channels, out.rgba.size()};
    if (WebPDecode(data.bytes, data.size, &config) != VP8_STATUS_OK)
        throw refusal{memory.is_exceeded() ? errc::needs_too_much_memory : errc::broken};
    return rotation.make_upright(to_srgb(std::move(out), find_webp_chunk(data, "ICCP")));
}

} // namespace coursegate::images

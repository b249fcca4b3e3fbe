#include "admission.hpp"
#include "codecs.hpp"
#include "color_profile.hpp"
#include "orientation.hpp"

#include <algorithm>
#include <cstdio>
#include <cstdlib>
#include <stdexcept>

// This needs <cstdio> first.
#include <jpeglib.h>
// The error codes depend on the configuration that jpeglib.h includes.
#include <jerror.h>

namespace coursegate::images {
namespace {

constexpr int jpeg_app1 = 0xE1;
constexpr int jpeg_app2 = 0xE2;
constexpr int jpeg_start_of_scan = 0xDA;

struct jpeg_metadata
{
    std::string_view exif;
    std::string profile;
};

// jpeg_save_markers() would keep each of a million tiny segments in a list.
jpeg_metadata read_jpeg_metadata(std::string_view file)
{
    constexpr std::size_t profile_header_bytes = 14; // the name, the chunk's number and the count of chunks
    const auto byte = [&](std::size_t pos) -> std::size_t { return static_cast<unsigned char>(file[pos]); };
    jpeg_metadata out;
    for (std::size_t pos = 2;
        pos + 4 <= file.size() && byte(pos) == 0xFF && byte(pos + 1) != jpeg_start_of_scan;)
    {
        const auto marker = byte(pos + 1);
        const auto length = std::max<std::size_t>(2, byte(pos + 2) << 8 | byte(pos + 3));
        const auto content = file.substr(pos + 4, length - 2);
        if (marker == jpeg_app1 && out.exif.empty() && content.starts_with(exif_prefix))
            out.exif = content;
        if (marker == jpeg_app2 && content.size() > profile_header_bytes &&
            content.starts_with("ICC_PROFILE") && out.profile.size() <= max_profile_bytes)
            out.profile += content.substr(profile_header_bytes);
        pos += marker == 0xFF ? 1 : 2 + length; // 0xFF is padding
    }
    return out;
}

[[noreturn]] void refuse_jpeg(j_common_ptr reader)
{
    const int code = reader->err->msg_code;
    if (code == JERR_IMAGE_TOO_BIG)
        throw refusal{errc::too_large};
    throw refusal{
        code == JERR_BAD_PRECISION || code == JERR_SOF_UNSUPPORTED ? errc::unusual_jpeg : errc::broken};
}

// Cameras cause harmless warnings. This one means that pixels are missing, and would be grey.
void check_jpeg_warning(j_common_ptr reader, int /*level*/)
{
    if (reader->err->msg_code == JWRN_HIT_MARKER)
        throw refusal{errc::broken};
}

// A scan of a few bytes can visit each block of 8 × 8 samples again. Encoders visit a block about six times.
struct scan_budget : jpeg_progress_mgr
{
    static constexpr int max_scans = 100;
    static constexpr std::int64_t visits_per_block = 12;
    static constexpr std::int64_t min_visits = 1'000'000;

    explicit scan_budget(const jpeg_decompress_struct& reader) : jpeg_progress_mgr{}
    {
        progress_monitor = charge;
        for (const auto& component :
            std::span(reader.comp_info, static_cast<std::size_t>(reader.num_components)))
            visits_left += visits_per_block * component.width_in_blocks * component.height_in_blocks;
        visits_left = std::max(visits_left, min_visits);
    }

    static void charge(j_common_ptr common)
    {
        const auto& reader = *reinterpret_cast<j_decompress_ptr>(common);
        auto& self = *static_cast<scan_budget*>(reader.progress);
        if (self.scan == reader.input_scan_number)
            return;
        self.scan = reader.input_scan_number;
        self.visits_left -=
            std::int64_t{reader.blocks_in_MCU} * reader.MCUs_per_row * reader.MCU_rows_in_scan;
        if (self.visits_left < 0 || self.scan > max_scans)
            throw refusal{errc::unusual_jpeg};
    }

    int scan = 0;
    std::int64_t visits_left = 0;
};

// libjpeg keeps all coefficients of a progressive file, and of one that has a scan for each color.
std::int64_t coefficient_bytes(jpeg_decompress_struct& reader)
{
    std::int64_t blocks = 0;
    for (const auto& component : std::span(reader.comp_info, static_cast<std::size_t>(reader.num_components)))
        blocks += std::int64_t{component.width_in_blocks} * component.height_in_blocks;
    return jpeg_has_multiple_scans(&reader) ? blocks * std::int64_t{sizeof(JBLOCK)} : 0;
}

// libjpeg scales to a half, a quarter or an eighth at no cost, and the scaler does the rest.
bitmap read_jpeg_pixels(jpeg_decompress_struct& reader, dimensions size, std::string_view profile)
{
    while (reader.scale_denom < 8 &&
           static_cast<int>(reader.image_width / reader.scale_denom / 2) >= size.width &&
           static_cast<int>(reader.image_height / reader.scale_denom / 2) >= size.height)
        reader.scale_denom *= 2;
    const bool is_cmyk = reader.out_color_space == JCS_CMYK;
    if (!is_cmyk)
        reader.out_color_space = JCS_EXT_RGBA;
    jpeg_start_decompress(&reader);
    const cmyk_converter inks(is_cmyk ? profile : "");
    scaler small({static_cast<int>(reader.output_width), static_cast<int>(reader.output_height)}, size);
    std::vector<std::uint8_t> row(std::size_t{reader.output_width} * channels);
    for (std::size_t row_index = 0; row_index < reader.output_height; ++row_index) {
        auto* pixels = row.data();
        jpeg_read_scanlines(&reader, &pixels, 1);
        if (is_cmyk)
            inks.to_rgba(row);
        small.add_row(pixels, row_index);
    }
    return to_srgb(small.result(), is_cmyk ? "" : profile);
}

} // namespace

bitmap decode_jpeg(std::string_view file, const limits& bounds)
{
    std::shared_ptr<void> admission;
    jpeg_error_mgr errors{};
    jpeg_decompress_struct reader{};
    reader.err = jpeg_std_error(&errors);
    errors.error_exit = refuse_jpeg;
    errors.emit_message = check_jpeg_warning;
    const std::shared_ptr<void> guard(&reader, jpeg_destroy_decompress);
    jpeg_create_decompress(&reader);
    jpeg_mem_src(&reader, reinterpret_cast<const unsigned char*>(file.data()), file.size());
    jpeg_read_header(&reader, TRUE);
    // Arithmetic coding is slow even without data, and browsers don't show it.
    if (reader.arith_code || reader.out_color_space == JCS_UNKNOWN)
        throw refusal{errc::unusual_jpeg};
    const dimensions stored{static_cast<int>(reader.image_width), static_cast<int>(reader.image_height)};
    scan_budget budget(reader);
    reader.progress = &budget;
    const auto metadata = read_jpeg_metadata(file);
    const orientation rotation(metadata.exif);
    const auto size = rotation.scaled_size(stored, bounds);
    admission = admit_image(stored, size, coefficient_bytes(reader));
    return rotation.make_upright(read_jpeg_pixels(reader, size, metadata.profile));
}

std::string compress_jpeg(const bitmap& image, int quality)
{
    jpeg_error_mgr errors{};
    jpeg_compress_struct writer{};
    writer.err = jpeg_std_error(&errors);
    errors.error_exit = [](j_common_ptr) { throw std::runtime_error("could not encode JPEG"); };
    const std::shared_ptr<void> guard(&writer, jpeg_destroy_compress);
    jpeg_create_compress(&writer);
    unsigned char* bytes = nullptr;
    unsigned long size = 0;
    jpeg_mem_dest(&writer, &bytes, &size);
    writer.image_width = static_cast<JDIMENSION>(image.width);
    writer.image_height = static_cast<JDIMENSION>(image.height);
    writer.input_components = channels;
    writer.in_color_space = JCS_EXT_RGBA;
    jpeg_set_defaults(&writer);
    jpeg_set_quality(&writer, quality, TRUE);
    jpeg_simple_progression(&writer);
    jpeg_start_compress(&writer, TRUE);
    for (std::size_t y = 0; y < writer.image_height; ++y) {
        auto* row = const_cast<std::uint8_t*>(image.rgba.data()) + y * writer.image_width * channels;
        jpeg_write_scanlines(&writer, &row, 1);
    }
    jpeg_finish_compress(&writer);
    const std::shared_ptr<void> buffer(bytes, std::free); // libjpeg moves it until here
    return {reinterpret_cast<const char*>(bytes), size};
}

} // namespace coursegate::images

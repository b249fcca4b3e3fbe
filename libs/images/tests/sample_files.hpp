// Image files as cameras and editors write them.
#pragma once

#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <functional>
#include <string>
#include <vector>

#include <jpeglib.h>
#include <lcms2.h>
#include <png.h>
#include <webp/encode.h>
#include <zlib.h>

namespace samples {

using namespace std::string_literals;
using bytes = std::vector<unsigned char>;

inline constexpr unsigned width = 67; // no multiple of a block or an interlacing step
inline constexpr unsigned height = 35;

// The pixels of the four quarters, in reading order.
inline const std::vector<bytes> red_green_blue_white{{255, 0, 0}, {0, 255, 0}, {0, 0, 255}, {255, 255, 255}};

inline bytes quarters(const std::vector<bytes>& pixels)
{
    bytes out;
    for (unsigned i = 0; i < width * height; ++i) {
        const auto& pixel = pixels[(i / width * 2 / height * 2 + i % width * 2 / width) % pixels.size()];
        out.insert(out.end(), pixel.begin(), pixel.end());
    }
    return out;
}

inline std::string little_endian(std::size_t number, int size)
{
    std::string out;
    for (; size > 0; --size, number >>= 8)
        out += static_cast<char>(number);
    return out;
}

inline std::string big_endian(std::size_t number, int size)
{
    const auto out = little_endian(number, size);
    return {out.rbegin(), out.rend()};
}

inline std::string exif(std::size_t orientation, bool is_big_endian)
{
    const auto n = is_big_endian ? big_endian : little_endian;
    return (is_big_endian ? "MM" : "II") + n(42, 2) + n(8, 4) + n(1, 2) + n(0x112, 2) + n(3, 2) + n(1, 4) +
           n(orientation, 2) + n(0, 6) + "home address";
}

inline std::string save_profile(cmsHPROFILE profile)
{
    cmsUInt32Number size = 0;
    cmsSaveProfileToMem(profile, nullptr, &size);
    std::string out(size, '\0');
    cmsSaveProfileToMem(profile, out.data(), &size);
    cmsCloseProfile(profile);
    return out;
}

// sRGB, with the primaries in the order green, blue, red.
inline std::string rotated_profile()
{
    const cmsCIExyY white{0.3127, 0.329, 1};
    const cmsCIExyYTRIPLE primaries{{0.3, 0.6, 1}, {0.15, 0.06, 1}, {0.64, 0.33, 1}};
    auto* const curve = cmsBuildGamma(nullptr, 2.2);
    cmsToneCurve* const curves[]{curve, curve, curve};
    auto* const profile = cmsCreateRGBProfile(&white, &primaries, curves);
    cmsFreeToneCurve(curve);
    return save_profile(profile);
}

// A press where any ink prints black.
inline std::string black_ink_profile()
{
    auto* const profile = cmsCreateProfilePlaceholder(nullptr);
    cmsSetProfileVersion(profile, 2.1);
    cmsSetDeviceClass(profile, cmsSigOutputClass);
    cmsSetColorSpace(profile, cmsSigCmykData);
    cmsSetPCS(profile, cmsSigLabData);
    std::vector<cmsUInt16Number> lab{0xFF00, 0x8000, 0x8000};
    for (int corner = 1; corner < 16; ++corner)
        lab.insert(lab.end(), {0, 0x8000, 0x8000});
    auto* const table = cmsPipelineAlloc(nullptr, 4, 3);
    cmsPipelineInsertStage(table, cmsAT_END, cmsStageAllocCLut16bit(nullptr, 2, 4, 3, lab.data()));
    cmsWriteTag(profile, cmsSigAToB0Tag, table);
    cmsPipelineFree(table);
    return save_profile(profile);
}

inline std::string jpeg(const std::vector<bytes>& colors = red_green_blue_white,
    J_COLOR_SPACE space = JCS_RGB, const std::function<void(j_compress_ptr)>& configure = {})
{
    jpeg_error_mgr errors{};
    jpeg_compress_struct writer{};
    writer.err = jpeg_std_error(&errors);
    jpeg_create_compress(&writer);
    std::string out(100'000, '\0');
    auto* buffer = reinterpret_cast<unsigned char*>(out.data());
    unsigned long size = out.size();
    jpeg_mem_dest(&writer, &buffer, &size);
    writer.image_width = width;
    writer.image_height = height;
    writer.input_components = static_cast<int>(colors[0].size());
    writer.in_color_space = space;
    jpeg_set_defaults(&writer);
    if (configure)
        configure(&writer);
    jpeg_start_compress(&writer, TRUE);
    auto pixels = quarters(colors);
    for (auto* row = pixels.data(); writer.next_scanline < height; row += pixels.size() / height)
        jpeg_write_scanlines(&writer, &row, 1);
    jpeg_finish_compress(&writer);
    jpeg_destroy_compress(&writer);
    return out.substr(0, size);
}

inline std::string with_segment(std::string file, char marker, const std::string& content)
{
    return file.insert(2, "\xFF"s + marker + big_endian(content.size() + 2, 2) + content);
}

inline std::string with_profile(const std::string& file, const std::string& profile) // in two segments
{
    const auto second = with_segment(file, '\xE2', "ICC_PROFILE\0\2\2"s + profile.substr(100));
    return with_segment(second, '\xE2', "ICC_PROFILE\0\1\2"s + profile.substr(0, 100));
}

inline std::string png(const std::vector<bytes>& colors = red_green_blue_white, int type = PNG_COLOR_TYPE_RGB,
    int bits = 8, int interlace = PNG_INTERLACE_NONE)
{
    std::string out;
    auto* writer = png_create_write_struct(PNG_LIBPNG_VER_STRING, nullptr, nullptr, nullptr);
    auto* info = png_create_info_struct(writer);
    const auto append = [](png_structp from, png_bytep data, std::size_t size) {
        static_cast<std::string*>(png_get_io_ptr(from))->append(data, data + size);
    };
    png_set_write_fn(writer, &out, append, [](png_structp) {});
    png_set_IHDR(writer, info, width, height, bits, type, interlace, 0, 0);
    const png_color palette[]{{255, 0, 0}, {0, 255, 0}, {0, 0, 255}, {0, 0, 0}};
    const png_byte opacities[]{255, 255, 255, 0};
    if (type == PNG_COLOR_TYPE_PALETTE) {
        png_set_PLTE(writer, info, palette, 4);
        png_set_tRNS(writer, info, opacities, 4, nullptr);
    }
    auto pixels = quarters(colors);
    std::vector<png_bytep> rows;
    for (std::size_t pos = 0; pos < pixels.size(); pos += pixels.size() / height)
        rows.push_back(&pixels[pos]);
    png_set_rows(writer, info, rows.data());
    png_write_png(writer, info, PNG_TRANSFORM_PACKING, nullptr);
    png_destroy_write_struct(&writer, &info);
    return out;
}

inline std::string zlib_stream(const std::string& content)
{
    auto size = compressBound(content.size());
    bytes out(size);
    compress2(out.data(), &size, reinterpret_cast<const Bytef*>(content.data()), content.size(), 0);
    return {out.data(), out.data() + size};
}

inline std::string png_with_chunk(
    const std::string& name, const std::string& content) // right after the header
{
    const auto chunk = name + content;
    const auto checksum = crc32_z(0, reinterpret_cast<const Bytef*>(chunk.data()), chunk.size());
    return png().insert(33, big_endian(content.size(), 4) + chunk + big_endian(checksum, 4));
}

inline std::string webp(bool is_lossless)
{
    const auto pixels = quarters(red_green_blue_white);
    std::uint8_t* file = nullptr;
    const auto size = is_lossless ? WebPEncodeLosslessRGB(pixels.data(), width, height, width * 3, &file)
                                  : WebPEncodeRGB(pixels.data(), width, height, width * 3, 90, &file);
    std::string out(file, file + size);
    WebPFree(file);
    return out;
}

inline std::string webp_with_chunk(std::size_t flag, const std::string& name, const std::string& content)
{
    const auto chunk = [](const std::string& id, const std::string& data) {
        return id + little_endian(data.size(), 4) + data + std::string(data.size() % 2, '\0');
    };
    const auto header = little_endian(flag, 4) + little_endian(width - 1, 3) + little_endian(height - 1, 3);
    return chunk("RIFF",
        "WEBP" + chunk("VP8X", header) + chunk(name, content) + webp(/*is_lossless=*/true).substr(12));
}

} // namespace samples

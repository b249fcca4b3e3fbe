#include "coursegate/images/image_reencoding.hpp"
#include "sample_files.hpp"

#include <catch2/catch.hpp>

#include <map>

using namespace coursegate::images;
using namespace std::string_literals;

namespace {

constexpr limits thumbnail{30, 20, 10'000};

// A letter for each corner, in reading order: K is black, M is middle grey, and "-" is transparent.
std::string corners_of(const std::string& file)
{
    const std::map<char, std::vector<int>> colors{{'R', {255, 0, 0, 255}}, {'G', {0, 255, 0, 255}},
        {'B', {0, 0, 255, 255}}, {'W', {255, 255, 255, 255}}, {'K', {0, 0, 0, 255}},
        {'M', {128, 128, 128, 255}}, {'-', {0, 0, 0, 0}}};
    const auto is_near = [](int a, int b) { return std::abs(a - b) < 16; };
    const auto image = decode(file, thumbnail).value();
    std::string out;
    for (const std::ptrdiff_t y : {0, image.height - 1})
        for (const int x : {0, image.width - 1})
            for (const auto& [letter, color] : colors)
                if (std::equal(
                        color.begin(), color.end(), image.rgba.begin() + (y * image.width + x) * 4, is_near))
                    out += letter;
    return out;
}

std::error_code refusal_of(const std::string& file)
{
    const auto image = decode(file, thumbnail);
    return image.has_value() ? std::error_code() : image.error().code;
}

const std::vector<samples::bytes> inverted_inks{
    {255, 0, 0, 255}, {0, 255, 0, 255}, {255, 255, 255, 0}, {255, 255, 255, 255}};

} // namespace

TEST_CASE("each orientation comes out upright in each format, and without metadata")
{
    const char* upright[]{"RGBW", "RGBW", "GRWB", "WBGR", "BWRG", "RBGW", "BRWG", "WGBR", "GWRB", "RGBW"};
    const auto code = GENERATE(range<std::size_t>(0, 10)); // 0 and 9 are invalid
    const auto exif = samples::exif(code, GENERATE(true, false));
    for (const auto& file : {samples::with_segment(samples::jpeg(), '\xE1', "Exif\0\0"s + exif),
             samples::png_with_chunk("eXIf", exif), samples::webp_with_chunk(8, "EXIF", exif)})
    {
        CAPTURE(code, file.substr(1, 3));
        CHECK(corners_of(file) == upright[code]);
        const auto image = decode(file, thumbnail).value();
        CHECK(std::pair(image.width, image.height) ==
              (code >= 5 && code <= 8 ? std::pair(10, 20) : std::pair(30, 16)));
        CHECK(reencode_as_jpeg(file, poster_limits).value().find("home address") == std::string::npos);
    }
}

TEST_CASE("the variants of each format keep their colors")
{
    using namespace samples;
    CHECK(corners_of(jpeg(red_green_blue_white, JCS_RGB, jpeg_simple_progression)) == "RGBW");
    CHECK(corners_of(jpeg() + "the video of a motion photo") == "RGBW");
    CHECK(corners_of(jpeg({{0}, {128}}, JCS_GRAYSCALE)) == "KMKM");
    CHECK(corners_of(jpeg(inverted_inks, JCS_CMYK)) == "RGKW");
    CHECK(corners_of(jpeg(inverted_inks, JCS_CMYK, [](auto* w) { jpeg_set_colorspace(w, JCS_YCCK); })) ==
          "RGKW");
    CHECK(corners_of(png(red_green_blue_white, PNG_COLOR_TYPE_RGB, 8, PNG_INTERLACE_ADAM7)) == "RGBW");
    CHECK(corners_of(png({{128, 0, 128, 0, 128, 0}}, PNG_COLOR_TYPE_RGB, 16)) == "MMMM");
    CHECK(corners_of(png({{128, 255}, {255, 0}}, PNG_COLOR_TYPE_GRAY_ALPHA)) == "M-M-");
    CHECK(corners_of(png({{0}, {1}}, PNG_COLOR_TYPE_GRAY, 1)) == "KWKW");
    CHECK(corners_of(png({{0}, {1}, {2}, {3}}, PNG_COLOR_TYPE_PALETTE, 2)) == "RGB-");
    CHECK(corners_of(webp(/*is_lossless=*/false)) == "RGBW");
}

TEST_CASE("a color profile is applied, unless it is damaged or for other colors")
{
    using namespace samples;
    CHECK(corners_of(with_profile(jpeg(), rotated_profile())) == "GBRW");
    CHECK(corners_of(png_with_chunk("iCCP", "name\0\0"s + zlib_stream(rotated_profile()))) == "GBRW");
    CHECK(corners_of(webp_with_chunk(32, "ICCP", rotated_profile())) == "GBRW");
    CHECK(corners_of(with_profile(jpeg(inverted_inks, JCS_CMYK), black_ink_profile())) == "KKKW");
    CHECK(corners_of(with_profile(jpeg(), black_ink_profile())) == "RGBW");
    CHECK(corners_of(with_profile(jpeg(), rotated_profile().substr(0, 200))) == "RGBW");
}

TEST_CASE("incomplete and needlessly expensive files are refused")
{
    using namespace samples;
    for (const auto& file : {jpeg(), png(), webp(/*is_lossless=*/false)})
        CHECK(refusal_of(file.substr(0, file.size() - 60)) == errc::broken);
    CHECK(refusal_of(jpeg(red_green_blue_white, JCS_RGB, [](auto* w) { w->arith_code = TRUE; })) ==
          errc::unusual_jpeg);
    CHECK(refusal_of(png_with_chunk("IDAT", zlib_stream(std::string(200'000, '\0')))) == errc::broken);
}

TEST_CASE("other image formats are refused by name")
{
    const std::pair<std::string, std::string> files[]{{"\0\0\0\30ftypheic\0\0\0\0mif1heic"s, "HEIC"},
        {"\0\0\0\30ftypavif\0\0\0\0mif1avif"s, "AVIF"}, {"\0\0\0\20ftypisom\0\0\0\0"s, ""}, {"GIF89a", "GIF"},
        {"<?xml version='1.0'?>\n<svg>", "SVG"}, {"II*\0"s, "TIFF"}, {"%PDF-1.7", "PDF"}, {"", ""},
        {samples::webp_with_chunk(2, "ANIM", std::string(6, '\0')), "Animated WebP"}};
    for (const auto& [file, name] : files) {
        CHECK(refusal_of(file) == errc::unknown_kind);
        CHECK(std::string(unsupported_format_of(file)) == name);
    }
}

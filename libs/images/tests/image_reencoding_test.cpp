#include "coursegate/images/image_reencoding.hpp"

#include <catch2/catch.hpp>

using namespace coursegate::images;

namespace {

constexpr limits no_limits{10'000, 10'000, 100'000'000};

// Noise is what compresses worst.
bitmap noise_bitmap(int width, int height, std::uint8_t opaque = 255)
{
    bitmap out;
    out.width = width;
    out.height = height;
    std::uint32_t state = 1;
    for (int i = 0; i < width * height; ++i) {
        for (int c = 0; c < 3; ++c) {
            state = state * 1664525 + 1013904223;
            out.rgba.push_back(static_cast<std::uint8_t>(state >> 24));
        }
        out.rgba.push_back(opaque);
    }
    return out;
}

bitmap solid_bitmap(int width, int height, std::vector<std::uint8_t> colour)
{
    bitmap out;
    out.width = width;
    out.height = height;
    for (int i = 0; i < width * height; ++i)
        out.rgba.insert(out.rgba.end(), colour.begin(), colour.end());
    return out;
}

} // namespace

TEST_CASE("a poster is small for any input image", "[slow]")
{
    for (const auto& [width, height] : {std::pair{1920, 1080}, {360, 2400}, {3, 2}}) {
        const auto p = noise_bitmap(width, height);
        for (const auto& file : {encode_jpeg(p, no_limits), encode_png(p, no_limits)}) {
            const auto encoded = reencode_as_jpeg(file, poster_limits);
            REQUIRE(encoded.has_value());
            CHECK(encoded->size() <= poster_limits.bytes);
            const auto decoded = decode(*encoded, no_limits);
            REQUIRE(decoded.has_value());
            CHECK((decoded->width <= 640 && decoded->height <= 360));
            CHECK(decoded->width == std::min(width, decoded->width));
        }
    }
}

TEST_CASE("colours and proportions are kept, and transparency becomes white in a JPEG")
{
    const auto encoded = encode_jpeg(solid_bitmap(1280, 720, {200, 40, 40, 255}), poster_limits);
    const auto decoded = *decode(encoded, no_limits);
    CHECK((decoded.width == 640 && decoded.height == 360));
    CHECK(std::abs(decoded.rgba[0] - 200) < 4);
    CHECK(std::abs(decoded.rgba[1] - 40) < 4);
    CHECK(decode(encode_jpeg(solid_bitmap(8, 8, {0, 0, 0, 0}), poster_limits), no_limits)->rgba[0] > 250);

    const auto mark =
        decode(encode_png(solid_bitmap(512, 512, {10, 20, 30, 128}), {256, 256, 100'000}), no_limits);
    CHECK(mark->width == 256);
    CHECK(std::vector(mark->rgba.begin(), mark->rgba.begin() + 4) ==
          std::vector<std::uint8_t>{10, 20, 30, 128});
}

TEST_CASE("non-images, corrupt images and decompression bombs are rejected with a reason")
{
    CHECK(decode("<svg onload=alert(1)>", poster_limits).error().code == errc::unknown_kind);
    CHECK(decode("", poster_limits).error().code == errc::unknown_kind);
    CHECK(decode("\xFF\xD8\xFF", poster_limits).error().code == errc::broken);
    auto png = encode_png(noise_bitmap(40, 40), no_limits);
    CHECK(decode(std::string_view(png).substr(0, 60), poster_limits).error().code == errc::broken);
    // 60,000 × 60,000 pixels, says the header
    png.replace(16, 8, std::string("\0\0\xEA\x60\0\0\xEA\x60", 8));
    CHECK_FALSE(decode(png, poster_limits).has_value());

    auto jpeg = encode_jpeg(noise_bitmap(40, 40), no_limits);
    const auto frame = jpeg.find("\xFF\xC2");
    REQUIRE(frame != std::string::npos);
    jpeg.replace(frame + 5, 4, "\xEA\x60\xEA\x60");
    CHECK(decode(jpeg, poster_limits).error().code == errc::too_large);
}

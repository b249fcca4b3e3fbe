#include "sample_files.hpp"

#include "coursegate/images/image_reencoding.hpp"

#include <catch2/catch.hpp>

#include <fcntl.h>
#include <sys/file.h>
#include <unistd.h>

#include <filesystem>
#include <future>

using namespace coursegate::images;

namespace {

// The file's data ends early, so one that is admitted turns out to be broken.
bool is_admitted_at(std::string jpeg, std::size_t width, std::size_t height)
{
    const auto frame = std::min(jpeg.find("\xFF\xC0"), jpeg.find("\xFF\xC2"));
    jpeg.replace(frame + 5, 4, samples::big_endian(height, 2) + samples::big_endian(width, 2));
    const auto reason = decode(jpeg, poster_limits).error().code;
    REQUIRE((reason == errc::broken || reason == errc::needs_too_much_memory));
    return reason == errc::broken;
}

// A lossless square of one color. With `has_groups`, each block of 4 × 4 pixels has its own Huffman tables.
std::string lossless_webp(unsigned side, bool has_groups)
{
    std::string data;
    std::size_t pos = 0;
    const auto put = [&](unsigned value, unsigned bits) {
        for (unsigned i = 0; i < bits; ++i, ++pos) {
            data.resize(pos / 8 + 1);
            data.back() = static_cast<char>(data.back() | static_cast<int>((value >> i & 1) << pos % 8));
        }
    };
    constexpr unsigned one_symbol_codes = 0x11111; // four bits for each
    const unsigned blocks = side * side / 16;
    put(0x2F, 8);
    put((side - 1) << 14 | (side - 1), 32);
    put(has_groups ? 4 : 0, 3); // no transform and no color cache
    if (has_groups) {
        put(0, 4);
        for (int color = 0; color < 2; ++color) { // green and red get 256 codes of eight bits
            put(8 << 1, 5);
            for (int length = 0; length < 12; ++length)
                put(length == 11 ? 1 : 0, 3);
            put(254 << 4 | 3 << 1 | 1, 12);
        }
        put(one_symbol_codes, 12);
        for (unsigned i = 0; i < blocks; ++i)
            put(i, 16);
    }
    for (unsigned i = 0; i < (has_groups ? 65'536U : 1U); ++i)
        put(one_symbol_codes, 20);
    data.resize(data.size() / 2 * 2 + 8);
    return "RIFF" + samples::little_endian(data.size() + 12, 4) + "WEBPVP8L" +
           samples::little_endian(data.size(), 4) + data;
}

} // namespace

TEST_CASE("a JPEG is admitted by the memory that its encoding needs")
{
    using namespace samples;
    const auto progressive = jpeg(red_green_blue_white, JCS_RGB, jpeg_simple_progression);
    const auto not_subsampled = jpeg(red_green_blue_white, JCS_RGB, [](auto* writer) {
        jpeg_set_colorspace(writer, JCS_RGB);
        jpeg_simple_progression(writer);
    });
    const jpeg_scan_info scans[]{{1, {0}, 0, 63, 0, 0}, {1, {1}, 0, 63, 0, 0}, {1, {2}, 0, 63, 0, 0}};
    const auto scan_per_color = jpeg(red_green_blue_white, JCS_RGB, [&](auto* writer) {
        writer->scan_info = scans;
        writer->num_scans = 3;
    });
    CHECK(is_admitted_at(jpeg(), 8192, 6144));
    CHECK(is_admitted_at(jpeg({{0, 0, 0, 0}}, JCS_CMYK), 8192, 6144));
    CHECK(is_admitted_at(progressive, 5712, 4284));
    CHECK(is_admitted_at(not_subsampled, 4032, 3024));
    CHECK_FALSE(is_admitted_at(progressive, 8192, 6144));
    CHECK_FALSE(is_admitted_at(not_subsampled, 5712, 4284));
    CHECK_FALSE(is_admitted_at(scan_per_color, 8192, 6144));
    CHECK_FALSE(is_admitted_at(jpeg({{0, 0, 0, 0}}, JCS_CMYK, jpeg_simple_progression), 4032, 3024));
}

TEST_CASE("a WebP is refused when its pixels or its Huffman tables need too much memory")
{
    CHECK(decode(lossless_webp(4000, /*has_groups=*/false), poster_limits).has_value());
    CHECK(decode(lossless_webp(64, /*has_groups=*/true), poster_limits).has_value());
    for (const auto& file :
        {lossless_webp(7000, /*has_groups=*/false), lossless_webp(1024, /*has_groups=*/true)})
    {
        const auto image = decode(file, poster_limits);
        REQUIRE_FALSE(image.has_value());
        CHECK(image.error().code == errc::needs_too_much_memory);
    }
}

TEST_CASE("a large image waits while another daemon decodes one, and a small image does not")
{
    const auto folder = std::filesystem::read_symlink("/proc/self/exe").parent_path();
    const int other_daemon = ::open(folder.c_str(), O_RDONLY | O_CLOEXEC);
    REQUIRE(::flock(other_daemon, LOCK_EX) == 0);
    auto large = std::async(std::launch::async,
        [] { return decode(lossless_webp(1500, /*has_groups=*/false), poster_limits).has_value(); });
    CHECK(decode(samples::jpeg(), poster_limits).has_value());
    CHECK(large.wait_for(std::chrono::milliseconds(300)) == std::future_status::timeout);
    ::close(other_daemon);
    CHECK(large.get());
}

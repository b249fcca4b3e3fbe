#include "coursegate/images/image_reencoding.hpp"

namespace coursegate::images {

std::string_view unsupported_format_of(std::string_view file)
{
    using namespace std::string_view_literals;
    constexpr std::pair<std::string_view, std::string_view> signatures[]{{"GIF8", "GIF"}, {"BM", "BMP"},
        {"II*\0"sv, "TIFF"}, {"MM\0*"sv, "TIFF"}, {"%PDF", "PDF"}, {"8BPS", "PSD"}, {"\0\0\1\0"sv, "ICO"},
        {"\xFF\x0A", "JPEG XL"}, {"\0\0\0\x0CJXL "sv, "JPEG XL"}, {"\0\0\0\x0CjP  "sv, "JPEG 2000"}};
    for (const auto& [signature, name] : signatures)
        if (file.starts_with(signature))
            return name;
    const auto has = [&](std::string_view text, std::size_t within) {
        return file.substr(0, within).contains(text);
    };
    if (has("ftyp", 8) && (has("avif", 48) || has("avis", 48)))
        return "AVIF";
    if (has("ftyp", 8) && (has("hei", 48) || has("mif1", 48)))
        return "HEIC";
    constexpr std::size_t webp_flags_at = 20;
    constexpr int webp_animation_flag = 2;
    if (has("WEBPVP8X", 16) && file.size() > webp_flags_at &&
        (file[webp_flags_at] & webp_animation_flag) != 0)
        return "Animated WebP";
    return has("<svg", 4096) ? "SVG" : "";
}

} // namespace coursegate::images

#include "coursegate/images/qr_code.hpp"

#include <png.h>
#include <qrencode.h>

#include <cstdint>
#include <memory>
#include <stdexcept>

namespace coursegate::images {

qr_code make_qr_code(const std::string& text)
{
    constexpr int border = 4;
    const std::unique_ptr<QRcode, decltype(&QRcode_free)> code(
        QRcode_encodeString(text.c_str(), 0, QR_ECLEVEL_M, QR_MODE_8, 1), QRcode_free);
    if (!code)
        throw std::runtime_error("libqrencode could not generate a QR code");
    qr_code out;
    out.side = code->width + 2 * border;
    const auto is_inside = [&](int coordinate) { return coordinate >= 0 && coordinate < code->width; };
    for (int y = -border; y < code->width + border; ++y)
        for (int x = -border; x < code->width + border; ++x)
            out.is_black.push_back(
                is_inside(x) && is_inside(y) && (code->data[y * code->width + x] & 1) != 0);
    return out;
}

std::string svg_path_of(const qr_code& code)
{
    const auto side = static_cast<std::size_t>(code.side);
    std::string out;
    for (std::size_t index = 0; index < code.is_black.size(); ++index) {
        const auto from = index;
        while (code.is_black[index]) // the border ends every run
            ++index;
        if (index == from)
            continue;
        const auto wide = std::to_string(index - from);
        out += "M" + std::to_string(from % side) + " " + std::to_string(from / side) + "h" + wide + "v1h-" +
               wide + "z";
    }
    return out;
}

std::string encode_png(const qr_code& code)
{
    constexpr std::size_t square = 10; // pixels
    const auto side = static_cast<std::size_t>(code.side);
    std::vector<std::uint8_t> grey(side * square * side * square);
    for (std::size_t y = 0; y < side * square; ++y)
        for (std::size_t x = 0; x < side * square; ++x)
            grey[y * side * square + x] = code.is_black[y / square * side + x / square] ? 0 : 255;
    png_image image{};
    image.version = PNG_IMAGE_VERSION;
    image.width = image.height = static_cast<png_uint_32>(side * square);
    image.format = PNG_FORMAT_GRAY;
    std::string out(PNG_IMAGE_PNG_SIZE_MAX(image), '\0');
    png_alloc_size_t size = out.size();
    if (png_image_write_to_memory(&image, out.data(), &size, 0, grey.data(), 0, nullptr) == 0)
        throw std::runtime_error("could not encode PNG");
    out.resize(size);
    return out;
}

} // namespace coursegate::images

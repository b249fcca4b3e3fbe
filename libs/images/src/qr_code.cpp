#include "coursegate/images/qr_code.hpp"

#include <qrencode.h>

#include <memory>
#include <stdexcept>

namespace coursegate::images {

qr_code qr_code_of(const std::string& text)
{
    constexpr int border = 4;
    const std::unique_ptr<QRcode, decltype(&QRcode_free)> code(
        QRcode_encodeString8bit(text.c_str(), 0, QR_ECLEVEL_M), QRcode_free);
    if (!code)
        throw std::runtime_error("libqrencode draws no picture");
    qr_code out;
    out.side = code->width + 2 * border;
    const auto is_inside = [&](int at) { return at >= 0 && at < code->width; };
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
    for (std::size_t at = 0; at < code.is_black.size(); ++at) {
        const auto from = at;
        while (code.is_black[at]) // the border ends every run
            ++at;
        if (at == from)
            continue;
        const auto wide = std::to_string(at - from);
        out += "M" + std::to_string(from % side) + " " + std::to_string(from / side) + "h" + wide + "v1h-" +
               wide + "z";
    }
    return out;
}

} // namespace coursegate::images

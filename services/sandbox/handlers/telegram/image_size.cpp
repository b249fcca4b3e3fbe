#include "handlers/telegram/image_size.hpp"

#include <cstddef>

namespace coursegate::sandbox {

std::optional<image_size> read_image_size(std::string_view bytes)
{
    const auto number = [&](std::size_t offset, std::size_t length) {
        int out = 0;
        for (std::size_t i = 0; i < length; ++i)
            out = out << 8 | static_cast<unsigned char>(bytes[offset + i]);
        return out;
    };
    if (bytes.size() >= 24 && bytes.starts_with("\x89PNG\r\n\x1A\n"))
        return image_size{number(16, 4), number(20, 4)};

    // JPEG: marker, length, content; the size is in the "start of frame" marker, C0 to CF but C4, C8, CC.
    for (std::size_t offset = 2;
        bytes.starts_with("\xFF\xD8") && offset + 9 < bytes.size() && bytes[offset] == '\xFF';)
    {
        const auto marker = number(offset + 1, 1);
        const bool is_frame =
            marker >= 0xC0 && marker <= 0xCF && marker != 0xC4 && marker != 0xC8 && marker != 0xCC;
        if (is_frame)
            return image_size{number(offset + 7, 2), number(offset + 5, 2)};
        offset += 2 + static_cast<std::size_t>(number(offset + 2, 2));
    }
    return std::nullopt;
}

} // namespace coursegate::sandbox

#include "coursegate/site/json_writer.hpp"

namespace coursegate::site {

void json_writer::value(std::string_view text)
{
    constexpr char digits[] = "0123456789abcdef";
    begin('"');
    std::size_t written = 0;
    for (std::size_t i = 0; i < text.size(); ++i) {
        const auto byte = static_cast<unsigned char>(text[i]);
        if (byte >= 0x20 && byte != '"' && byte != '\\')
            continue;
        out_ += text.substr(written, i - written);
        written = i + 1;
        if (byte >= 0x20)
            (out_ += '\\') += text[i];
        else
            ((out_ += "\\u00") += digits[byte >> 4]) += digits[byte & 15];
    }
    out_ += text.substr(written);
    out_ += '"';
}

} // namespace coursegate::site

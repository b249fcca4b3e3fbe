#include "json_escape.hpp"

#include <cstdint>

namespace coursegate::log {

namespace {

// Length of the well-formed UTF-8 sequence at the front (Unicode table 3-7), 0 when there is none.
std::size_t utf8_sequence_length(std::string_view text)
{
    const auto byte = [&](std::size_t i) {
        return i < text.size() ? static_cast<unsigned char>(text[i]) : 0U;
    };
    const auto tail = [&](std::size_t i) { return byte(i) >= 0x80 && byte(i) <= 0xbf; };
    const auto b0 = byte(0);
    const auto b1 = byte(1);
    if (b0 < 0x80)
        return 1;
    if (b0 >= 0xc2 && b0 <= 0xdf)
        return tail(1) ? 2 : 0;
    if (b0 >= 0xe0 && b0 <= 0xef) {
        const unsigned min_value = b0 == 0xe0 ? 0xa0 : 0x80;
        const unsigned limit = b0 == 0xed ? 0x9f : 0xbf;
        return b1 >= min_value && b1 <= limit && tail(2) ? 3 : 0;
    }
    if (b0 >= 0xf0 && b0 <= 0xf4) {
        const unsigned min_value = b0 == 0xf0 ? 0x90 : 0x80;
        const unsigned limit = b0 == 0xf4 ? 0x8f : 0xbf;
        return b1 >= min_value && b1 <= limit && tail(2) && tail(3) ? 4 : 0;
    }
    return 0;
}

void append_unicode_escape(std::string& out, unsigned code)
{
    constexpr char digits[] = "0123456789abcdef";
    out += "\\u";
    for (const int shift : {12, 8, 4, 0})
        out += digits[code >> shift & 15];
}

} // namespace

void append_escaped(std::string& out, std::string_view text)
{
    while (!text.empty()) {
        const auto length = utf8_sequence_length(text);
        if (length == 0) {
            out += "\xef\xbf\xbd";
            text.remove_prefix(1);
            continue;
        }
        const auto byte = static_cast<unsigned char>(text.front());
        if (length > 1) {
            const auto sequence = text.substr(0, length);
            if (sequence == "\xe2\x80\xa8")
                append_unicode_escape(out, 0x2028);
            else if (sequence == "\xe2\x80\xa9")
                append_unicode_escape(out, 0x2029);
            else if (byte == 0xc2 &&
                     static_cast<unsigned char>(sequence[1]) < 0xa0) // C1 controls steer terminals
                append_unicode_escape(out, static_cast<unsigned char>(sequence[1]));
            else
                out += sequence;
        }
        else if (byte == '"')
            out += "\\\"";
        else if (byte == '\\')
            out += "\\\\";
        else if (byte == '\n')
            out += "\\n";
        else if (byte == '\r')
            out += "\\r";
        else if (byte == '\t')
            out += "\\t";
        else if (byte == '\b')
            out += "\\b";
        else if (byte == '\f')
            out += "\\f";
        else if (byte < 0x20 || byte == 0x7f)
            append_unicode_escape(out, byte);
        else
            out += static_cast<char>(byte);
        text.remove_prefix(length);
    }
}

} // namespace coursegate::log

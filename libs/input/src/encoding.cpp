#include "coursegate/input/encoding.hpp"

#include <iconv.h>
#include <utf8proc.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstdint>
#include <memory>
#include <stdexcept>
#include <utility>

namespace coursegate::input {
namespace {

constexpr std::string_view replacement_utf8 = "\xEF\xBF\xBD"; // U+FFFD
constexpr std::size_t sample = 20'000; // how many bytes are examined to detect the encoding

// The legacy encodings of our authors' systems, by iconv's names. The first wins a tie.
constexpr std::array<std::pair<const char*, const char*>, 4> legacy_encodings{{
    {"CP1251", "windows-1251"},
    {"CP866", "DOS (866)"},
    {"MAC-CYRILLIC", "Mac (Cyrillic)"},
    {"CP1252", "windows-1252"},
}};

// The character at `pos` and its size; size 0: there is none.
std::pair<utf8proc_int32_t, std::size_t> decode_utf8_at(std::string_view text, std::size_t pos)
{
    utf8proc_int32_t point = 0;
    const auto size = utf8proc_iterate(reinterpret_cast<const utf8proc_uint8_t*>(text.data() + pos),
        static_cast<utf8proc_ssize_t>(text.size() - pos), &point);
    return {point, size > 0 ? static_cast<std::size_t>(size) : 0};
}

std::string convert_to_utf8(std::string_view bytes, const char* from)
{
    const auto opened = iconv_open("UTF-8", from);
    if (opened == reinterpret_cast<iconv_t>(std::intptr_t{-1}))
        throw std::runtime_error(std::string("iconv does not support ") + from);
    const std::unique_ptr<void, decltype(&iconv_close)> converter(opened, &iconv_close);
    const std::size_t unit = std::string_view(from).starts_with("UTF-16") ? 2 : 1;
    std::string out;
    std::array<char, 4096> chunk{};
    auto* in = const_cast<char*>(bytes.data());
    auto left = bytes.size();
    while (left > 0) {
        auto* output = chunk.data();
        auto capacity = chunk.size();
        const bool is_done =
            iconv(converter.get(), &in, &left, &output, &capacity) != static_cast<std::size_t>(-1);
        const auto error = errno;
        out.append(chunk.data(), chunk.size() - capacity);
        if (is_done || error == E2BIG)
            continue;
        out += replacement_utf8;
        const auto skipped = std::min(unit, left);
        in += skipped;
        left -= skipped;
    }
    return out;
}

// True if the bytes are mostly valid UTF-8; `text` gets them with invalid bytes replaced. A file in a legacy
// encoding with many letters has hardly any valid multi-byte sequences.
bool is_mostly_utf8(std::string_view bytes, std::string& text)
{
    std::size_t valid_sequences = 0;
    std::size_t invalid_bytes = 0;
    text.reserve(bytes.size());
    for (std::size_t pos = 0; pos < bytes.size();) {
        const auto size = decode_utf8_at(bytes, pos).second;
        valid_sequences += size > 1;
        invalid_bytes += size == 0;
        text += size == 0 ? replacement_utf8 : bytes.substr(pos, size);
        pos += std::max<std::size_t>(size, 1);
    }
    return invalid_bytes <= valid_sequences;
}

// In UTF-16, every second byte of ASCII is zero.
const char* detect_bomless_utf16(std::string_view bytes)
{
    std::array<std::size_t, 2> zeros{};
    const auto prefix = bytes.substr(0, sample);
    for (std::size_t pos = 0; pos < prefix.size(); ++pos)
        zeros[pos % 2] += prefix[pos] == '\0';
    const auto threshold = prefix.size() / 8; // emails, separators and digits are ASCII everywhere
    if (zeros[1] > threshold && zeros[0] == 0)
        return "UTF-16LE";
    return zeros[0] > threshold && zeros[1] == 0 ? "UTF-16BE" : nullptr;
}

bool is_ascii_letter(utf8proc_int32_t code_point)
{
    return (code_point >= 'a' && code_point <= 'z') || (code_point >= 'A' && code_point <= 'Z');
}

bool is_lower_cyrillic(utf8proc_int32_t code_point)
{
    return (code_point >= 0x430 && code_point <= 0x44F) || code_point == 0x451 || code_point == 0x454 ||
           code_point == 0x456 || code_point == 0x457 || code_point == 0x45E || code_point == 0x491;
}

bool is_upper_cyrillic(utf8proc_int32_t code_point)
{
    return (code_point >= 0x410 && code_point <= 0x42F) || code_point == 0x401 || code_point == 0x404 ||
           code_point == 0x406 || code_point == 0x407 || code_point == 0x40E || code_point == 0x490;
}

// Scores how much the text looks like Russian, Ukrainian or a western language.
int language_score(std::string_view text)
{
    constexpr std::u32string_view frequent = U"оеаинтсрвл";
    constexpr std::u32string_view signs = U"\u00A0«»“”„‘’–—…№°";
    int out = 0;
    utf8proc_int32_t before = 0;
    for (std::size_t pos = 0; pos < text.size();) {
        const auto [code_point, size] = decode_utf8_at(text, pos);
        pos += std::max<std::size_t>(size, 1);
        const auto letter = static_cast<char32_t>(code_point);
        if (is_lower_cyrillic(code_point))
            out += is_ascii_letter(before) ? -2 : frequent.find(letter) != frequent.npos ? 2 : 1;
        else if (is_upper_cyrillic(code_point))
            out += is_ascii_letter(before) || is_lower_cyrillic(before) ? -2 : 1;
        else if (code_point >= 0xC0 && code_point < 0x180) // é, ü, ł: among plain letters
            out += is_ascii_letter(before) ? 1 : -1;
        else if (code_point >= 0x80 && signs.find(letter) == signs.npos)
            out -= 2;
        before = code_point;
    }
    return out;
}

decoded decode_legacy(std::string_view bytes)
{
    const auto* best_encoding = legacy_encodings.data();
    auto best_score = language_score(convert_to_utf8(bytes.substr(0, sample), best_encoding->first));
    for (const auto& other : legacy_encodings)
        if (const auto found = language_score(convert_to_utf8(bytes.substr(0, sample), other.first));
            found > best_score)
        {
            best_encoding = &other;
            best_score = found;
        }
    return {convert_to_utf8(bytes, best_encoding->first), best_encoding->second};
}

} // namespace

decoded decode_to_utf8(std::string_view bytes)
{
    constexpr std::string_view mark = "\xEF\xBB\xBF";
    if (bytes.starts_with("\xFF\xFE"))
        return {convert_to_utf8(bytes.substr(2), "UTF-16LE"), "UTF-16"};
    if (bytes.starts_with("\xFE\xFF"))
        return {convert_to_utf8(bytes.substr(2), "UTF-16BE"), "UTF-16"};
    if (const auto* name = detect_bomless_utf16(bytes))
        return {convert_to_utf8(bytes, name), "UTF-16"};
    const bool is_marked = bytes.starts_with(mark);
    decoded out;
    out.encoding = "UTF-8";
    if (is_mostly_utf8(bytes.substr(is_marked ? mark.size() : 0), out.text) || is_marked)
        return out;
    return decode_legacy(bytes);
}

} // namespace coursegate::input

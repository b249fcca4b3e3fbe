#include "coursegate/input/safe_link.hpp"

#include "coursegate/base/text.hpp"
#include "coursegate/base/url.hpp"

#include <utf8proc.h>

#include <algorithm>
#include <optional>
#include <string>

namespace coursegate::input {
namespace {

// Nothing if the text is not UTF-8.
std::optional<std::u32string> decode_utf8(std::string_view text)
{
    std::u32string out;
    while (!text.empty()) {
        utf8proc_int32_t code_point = 0;
        const auto length = utf8proc_iterate(reinterpret_cast<const utf8proc_uint8_t*>(text.data()),
            static_cast<utf8proc_ssize_t>(text.size()), &code_point);
        if (length <= 0)
            return std::nullopt;
        out.push_back(static_cast<char32_t>(code_point));
        text.remove_prefix(static_cast<std::size_t>(length));
    }
    return out;
}

utf8proc_category_t category_of(char32_t c)
{
    return utf8proc_category(static_cast<utf8proc_int32_t>(c));
}

// Browsers read a backslash as a slash, and skip tabs. Direction marks reorder what the reader sees.
bool is_deceptive_char(char32_t c)
{
    const auto kind = category_of(c);
    return c == U'\\' || kind == UTF8PROC_CATEGORY_CC || kind == UTF8PROC_CATEGORY_CF ||
           kind == UTF8PROC_CATEGORY_ZS || kind == UTF8PROC_CATEGORY_ZL || kind == UTF8PROC_CATEGORY_ZP;
}

// Letters with upper and lower case only: the other categories have look-alikes of the slash and the dot.
bool is_cased_letter(char32_t c)
{
    return category_of(c) == UTF8PROC_CATEGORY_LL || category_of(c) == UTF8PROC_CATEGORY_LU;
}

bool is_port(std::string_view text)
{
    if (text.empty() || text.size() > 5 || text.find_first_not_of("0123456789") != text.npos)
        return false;
    const int number = std::stoi(std::string(text));
    return number >= 1 && number <= 65'535;
}

// "школа.рф" and "школа.com.ua" pass. "аpple.com" with a Cyrillic "а" does not, nor does a name that consists
// of look-alikes below ".com".
bool is_host_name(const std::u32string& host)
{
    constexpr char32_t after_latin = 0x250;
    bool has_latin = false, has_other = false; // in the current label
    bool any_other = false;
    std::size_t length = 0;
    for (const auto code_point : host) {
        if (code_point == U'.') {
            if (length == 0)
                return false;
            has_latin = has_other = false;
            length = 0;
            continue;
        }
        ++length;
        if (is_cased_letter(code_point))
            (code_point < after_latin ? has_latin : has_other) = true;
        else if (code_point != U'-' && code_point != U'_' && (code_point < U'0' || code_point > U'9'))
            return false;
        if (has_latin && has_other)
            return false;
        any_other = any_other || has_other;
    }
    return !host.empty() && (!any_other || has_other || length == 2);
}

bool is_host_and_port(std::string_view text)
{
    const auto bracket = text.rfind(']'); // an IPv6 address has colons of its own
    if (const auto colon = text.find(':', bracket == text.npos ? 0 : bracket); colon != text.npos) {
        if (!is_port(text.substr(colon + 1)))
            return false;
        text = text.substr(0, colon);
    }
    if (text.size() > 2 && text.starts_with('[') && text.ends_with(']'))
        return text.find_first_not_of("0123456789abcdefABCDEF:.", 1) == text.size() - 1;
    return is_host_name(decode_utf8(text).value_or(std::u32string()));
}

} // namespace

bool is_safe_link(std::string_view link)
{
    const auto url = base::split_url(link);
    if (const auto scheme = base::to_lower(url.scheme); scheme != "https" && scheme != "http")
        return false;
    const auto characters = decode_utf8(link);
    if (!characters || std::ranges::any_of(*characters, is_deceptive_char))
        return false;
    return is_host_and_port(url.authority);
}

} // namespace coursegate::input

#include "coursegate/input/email.hpp"

#include "coursegate/base/text.hpp"
#include "coursegate/input/text_cleanup.hpp"
#include "coursegate/texts/catalogue.hpp"

#include <idn2.h>
#include <utf8proc.h>

#include <algorithm>
#include <memory>

namespace coursegate::input {
namespace {

using texts::msg;

constexpr std::size_t max_email_length = 254;
constexpr std::size_t max_local_length = 64;
constexpr std::size_t max_label_length = 63;

bool is_alnum(char c)
{
    return (c >= '0' && c <= '9') || (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z');
}

bool is_local_part_char(char c)
{
    return is_alnum(c) || std::string_view("!#$%&'*+/=?^_`{|}~-.").contains(c);
}

bool is_domain_char(char c)
{
    return is_alnum(c) || c == '-' || c == '.';
}

// Strips the name, brackets and mailto: that mail programs put around an address.
std::string_view extract_address(std::string_view text)
{
    const auto open = text.rfind('<');
    const auto close = text.find('>', std::min(open, text.size()));
    if (close != text.npos) {
        const auto name = base::trimmed(text.substr(0, open), " \"'");
        const auto address = text.substr(open + 1, close - open - 1);
        const bool is_one = name.find('@') == name.npos || base::to_lower(name) == base::to_lower(address);
        if (is_one && address.find('@') != address.npos) // two different addresses are ambiguous
            text = address;
    }
    constexpr std::string_view scheme = "mailto:";
    if (base::to_lower(text.substr(0, scheme.size())) == scheme) {
        text.remove_prefix(scheme.size());
        text = text.substr(0, text.find('?'));
    }
    text = base::trimmed(text, " ,;\"()[]");
    while (text.ends_with('.'))
        text.remove_suffix(1);
    for (const auto& [left, right] :
        {std::pair<std::string_view, std::string_view>{"«", "»"}, {"“", "”"}, {"'", "'"}})
        if (text.size() > left.size() + right.size() && text.starts_with(left) && text.ends_with(right))
            return text.substr(left.size(), text.size() - left.size() - right.size());
    return text;
}

// The error sentence for the invalid character at `pos`.
error_message invalid_character_error(std::string_view email, std::size_t pos)
{
    utf8proc_int32_t point = 0;
    const auto size = utf8proc_iterate(reinterpret_cast<const utf8proc_uint8_t*>(email.data() + pos),
        static_cast<utf8proc_ssize_t>(email.size() - pos), &point);
    error_message out;
    if (email[pos] == ' ') {
        out.text = msg("The email address cannot contain spaces.");
        return out;
    }
    if (size <= 0) {
        out.text = msg("Enter a valid email address, such as name@example.org.");
        return out;
    }
    out.values = {{"letter", std::string(email.substr(pos, static_cast<std::size_t>(size)))}};
    const bool is_cyrillic = point >= 0x400 && point < 0x530;
    if (!is_cyrillic)
        out.text = msg("The email address cannot contain “{letter}”.");
    else if (pos == 0)
        out.text =
            msg("The email address starts with a Cyrillic “{letter}”. Retype it using an English keyboard "
                "layout.");
    else {
        out.text =
            msg("The email address has a Cyrillic “{letter}” after “{before}”. Retype it using an English "
                "keyboard layout.");
        out.values.emplace_back("before", email.substr(0, pos));
    }
    return out;
}

bool has_extra_dot(std::string_view text)
{
    return text.starts_with('.') || text.ends_with('.') || text.find("..") != text.npos;
}

bool is_domain(std::string_view domain)
{
    while (!domain.empty()) {
        const auto label = domain.substr(0, domain.find('.'));
        if (label.empty() || label.size() > max_label_length || label.front() == '-' || label.back() == '-')
            return false;
        domain.remove_prefix(std::min(label.size() + 1, domain.size()));
    }
    return true;
}

error_message validate_email(std::string_view email)
{
    error_message out;
    const auto at_sign = email.find('@');
    if (const auto blank = email.find(' '); blank < at_sign && at_sign != email.npos)
        return invalid_character_error(email, blank);
    if (at_sign == email.npos) {
        out.text = msg("The email address must contain an @, as in name@example.org.");
        return out;
    }
    if (email.find('@', at_sign + 1) != email.npos) {
        out.text = msg("There is more than one @. Enter a single email address, such as name@example.org.");
        return out;
    }
    const auto local = email.substr(0, at_sign);
    const auto domain = email.substr(at_sign + 1);
    const auto invalid_in_local = std::find_if_not(local.begin(), local.end(), is_local_part_char);
    if (invalid_in_local != local.end())
        return invalid_character_error(email, static_cast<std::size_t>(invalid_in_local - local.begin()));
    const auto invalid_in_domain = std::find_if_not(domain.begin(), domain.end(), is_domain_char);
    if (invalid_in_domain != domain.end())
        return invalid_character_error(
            email, at_sign + 1 + static_cast<std::size_t>(invalid_in_domain - domain.begin()));
    if (local.empty())
        out.text = msg("The email address is missing the part before the @.");
    else if (domain.empty())
        out.text = msg("The email address is missing a domain after the @, such as example.org.");
    else if (has_extra_dot(local) || has_extra_dot(domain))
        out.text = msg("The email address has an extra dot.");
    else if (domain.find('.') == domain.npos) {
        out.text = msg("The domain “{domain}” is incomplete. Add an ending such as .com or .org.");
        out.values = {{"domain", std::string(domain)}};
    }
    else if (email.size() > max_email_length || local.size() > max_local_length || !is_domain(domain))
        out.text = msg("Enter a valid email address, such as name@example.org.");
    return out;
}

// Whether the last two labels mix Latin and Cyrillic letters, as "exаmple.org" and "gmail.сом" do after a
// slip of the keyboard's layout. A Cyrillic name before a Latin ending is a real domain: "школа.com".
bool mixes_latin_and_cyrillic(std::string_view domain)
{
    const auto has_latin = [](std::string_view text) {
        return std::ranges::any_of(text, [](char c) { return is_alnum(c) && c > '9'; });
    };
    const auto has_cyrillic = [](std::string_view text) {
        return text.find_first_of("\xD0\xD1\xD2\xD3") != text.npos; // the first bytes of U+0400 to U+04FF
    };
    const auto dot = std::min(domain.rfind('.'), domain.size());
    const auto before = domain.substr(0, dot);
    const auto name = before.substr(before.rfind('.') + 1);
    const auto ending = domain.substr(dot);
    return (has_latin(name) && has_cyrillic(name)) ||
           (has_cyrillic(ending) && (has_latin(ending) || has_latin(name)));
}

// Leaves the address as it is where its domain has no ASCII form: validate_email() then names the letter.
std::string with_ascii_domain(std::string_view email)
{
    const auto at_sign = email.find('@');
    const std::string domain(at_sign == email.npos ? std::string_view() : email.substr(at_sign + 1));
    const bool is_ascii = std::ranges::all_of(domain, [](unsigned char c) { return c < 0x80; });
    if (is_ascii || domain.size() > 4 * max_email_length || mixes_latin_and_cyrillic(domain))
        return std::string(email);
    char* ascii_domain = nullptr;
    const int outcome =
        idn2_to_ascii_8z(domain.c_str(), &ascii_domain, IDN2_NFC_INPUT | IDN2_NONTRANSITIONAL);
    const std::unique_ptr<char, decltype(&idn2_free)> owner(ascii_domain, &idn2_free);
    return outcome == IDN2_OK ? std::string(email.substr(0, at_sign + 1)) + ascii_domain : std::string(email);
}

} // namespace

parse_result<std::string> parse_email(std::string_view text)
{
    const auto normalized = normalize_ascii(text);
    const auto email = with_ascii_domain(extract_address(normalized));
    parse_result<std::string> out;
    out.error = validate_email(email);
    if (out.error.empty())
        out.value = email;
    return out;
}

} // namespace coursegate::input

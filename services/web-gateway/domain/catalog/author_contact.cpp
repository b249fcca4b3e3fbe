#include "domain/catalog/author_contact.hpp"

#include "domain/errors.hpp"

#include "coursegate/base/text.hpp"
#include "coursegate/input/safe_link.hpp"
#include "coursegate/site/text_validation.hpp"
#include "coursegate/site/validation.hpp"
#include "coursegate/texts/catalogue.hpp"

#include <algorithm>

namespace coursegate::web_gateway {
namespace {

constexpr std::size_t max_contact_length = 300;

// Removes `prefix`, in any letter case; false if the text does not start with it.
bool consume_prefix(std::string_view& text, std::string_view prefix)
{
    if (base::to_lower(text.substr(0, prefix.size())) != prefix)
        return false;
    text.remove_prefix(prefix.size());
    return true;
}

bool is_telegram_name(std::string_view text)
{
    const auto is_letter = [](char c) { return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z'); };
    return text.size() >= 4 && text.size() <= 32 && is_letter(text.front()) &&
           std::all_of(text.begin(), text.end(),
               [&](char c) { return is_letter(c) || (c >= '0' && c <= '9') || c == '_'; });
}

bool is_contact_url(std::string_view text) // without its scheme
{
    const auto host = text.substr(0, text.find_first_of("/?#"));
    const auto dot = host.find('.');
    return dot != host.npos && dot + 1 < host.size() && host.find_first_of(":_") == host.npos &&
           input::is_safe_link("https://" + std::string(text)) &&
           text.find_first_of(" \"<>\\^`{|}") == text.npos;
}

} // namespace

std::string validate_contact(std::string_view text, const std::string& field)
{
    const auto invalid_contact = [&] {
        return site::validation_error(field,
            texts::msg("Enter an email address, a Telegram username such as @anna_ivanova, or a URL starting "
                       "with https://."));
    };
    const auto line = validate_line(text, field, max_contact_length);
    std::string_view rest = line;
    if (rest.empty())
        return {};
    if (consume_prefix(rest, "mailto:"))
        return validate_email(rest, field);
    const bool is_http = consume_prefix(rest, "http://");
    const bool has_scheme = is_http || consume_prefix(rest, "https://");
    auto at_telegram = rest;
    if (consume_prefix(at_telegram, "t.me/") || consume_prefix(at_telegram, "telegram.me/")) {
        if (at_telegram.ends_with('/'))
            at_telegram.remove_suffix(1);
        if (is_telegram_name(at_telegram))
            return "@" + std::string(at_telegram);
        if (at_telegram.empty() || !is_contact_url(rest))
            throw invalid_contact();
        return "https://t.me/" + std::string(at_telegram);
    }
    if (has_scheme || (rest.find('@') == rest.npos && is_contact_url(rest))) {
        if (!is_contact_url(rest))
            throw invalid_contact();
        return (is_http ? "http://" : "https://") + std::string(rest);
    }
    if (rest.front() == '@' && is_telegram_name(rest.substr(1))) // a bare word may be a stranger's username
        return std::string(rest);
    if (rest.find('@') == rest.npos || rest.front() == '@')
        throw invalid_contact();
    return validate_email(rest, field);
}

} // namespace coursegate::web_gateway

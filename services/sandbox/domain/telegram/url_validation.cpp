#include "domain/telegram/url_validation.hpp"

#include "domain/string_helpers.hpp"
#include "domain/telegram/api_error.hpp"

#include "coursegate/base/text.hpp"

#include <algorithm>
#include <array>
#include <cctype>

namespace coursegate::sandbox::telegram {

namespace {

api_error invalid_url_error(std::string_view label, const std::string& url, const std::string& reason)
{
    return bad_request(std::string(label) + " '" + url + "' is invalid: " + reason);
}

} // namespace

link validate_link(std::string_view label, const std::string& url, bool allow_local)
{
    link out;
    std::string_view rest = url;
    const auto colon = rest.find("://");
    out.scheme = colon == std::string_view::npos ? "http" : base::to_lower(rest.substr(0, colon));
    if (colon != std::string_view::npos)
        rest.remove_prefix(colon + 3);
    static constexpr std::array schemes{"http", "https", "tg", "ton"};
    if (std::ranges::find(schemes, out.scheme) == schemes.end())
        throw invalid_url_error(label, url, "Unsupported URL protocol");

    auto authority = rest.substr(0, rest.find_first_of("/?#"));
    authority.remove_prefix(authority.rfind('@') + 1); // npos + 1 is 0
    const auto port = authority.find(':', authority.starts_with('[') ? authority.find(']') : 0);
    out.host = base::to_lower(authority.substr(0, port));
    if (out.host.empty())
        throw invalid_url_error(label, url, "URL host is empty");
    out.port = out.scheme == "https" ? 443 : 80;
    if (port != std::string_view::npos) {
        const auto number = to_integer(authority.substr(port + 1));
        if (!number || *number < 1 || *number > 65535)
            throw invalid_url_error(label, url, "Wrong HTTP URL");
        out.port = static_cast<int>(*number);
    }
    constexpr std::string_view others = "-._[]:";
    const bool is_host = std::ranges::all_of(out.host, [&](char c) {
        return std::isalnum(static_cast<unsigned char>(c)) != 0 || (c & 0x80) != 0 || others.contains(c);
    });
    const bool is_word = out.host.find_first_of(".:") == std::string::npos;
    const bool is_local = allow_local && colon != std::string_view::npos;
    if (!is_host || (is_word && out.scheme.starts_with("http") && !is_local))
        throw invalid_url_error(label, url, "Wrong HTTP URL");
    return out;
}

void validate_web_app_url(std::string_view label, const std::string& url, bool allow_local)
{
    const bool has_scheme = url.contains("://");
    const auto scheme = has_scheme ? validate_link(label, url, allow_local).scheme : "";
    if (scheme != "https" && !(allow_local && scheme == "http"))
        throw invalid_url_error(label, url, "Only HTTPS links are allowed");
}

} // namespace coursegate::sandbox::telegram

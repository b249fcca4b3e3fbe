#include "coursegate/mail/smtp_url.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/base/url.hpp"

#include <curl/curl.h>

#include <memory>
#include <stdexcept>

namespace coursegate::mail {
namespace {

// Percent-decodes a user name or password. Text with a character that encoding would have escaped is taken literally.
std::string decode_credential(std::string_view text)
{
    const bool is_literal = text.find_first_of("@/?#[] ") != text.npos;
    return is_literal ? std::string(text) : base::percent_decode(text).value_or(std::string(text));
}

// An IP address is written in brackets (RFC 5321, section 4.1.3).
std::string ehlo_name_of(std::string_view site_url)
{
    const std::string host(base::split_url(site_url).host);
    if (host.starts_with('['))
        return "[IPv6:" + host.substr(1);
    return !host.empty() && host.find_first_not_of("0123456789.") == host.npos ? "[" + host + "]" : host;
}

bool is_accepted_by_curl(const std::string& url)
{
    const std::unique_ptr<CURLU, decltype(&curl_url_cleanup)> parsed(curl_url(), &curl_url_cleanup);
    return curl_url_set(parsed.get(), CURLUPART_URL, url.c_str(), 0) == CURLUE_OK;
}

} // namespace

smtp_server parse_smtp_url(std::string_view url, std::string_view site_url)
{
    const bool has_implicit_tls = url.starts_with("smtps://");
    if (!has_implicit_tls && !url.starts_with("smtp://"))
        throw std::invalid_argument(
            "must begin with smtps:// (port 465) or smtp:// (port 587), without quotes");
    const std::string scheme = has_implicit_tls ? "smtps://" : "smtp://";
    auto rest = url.substr(scheme.size());

    smtp_server out;
    if (const auto at = rest.rfind('@'); at != rest.npos) {
        const auto colon = rest.find(':');
        if (colon == 0 || colon >= at - 1 || at == 0)
            throw std::invalid_argument(
                "write the login, the password and the server as login:password@host");
        out.login = decode_credential(rest.substr(0, colon));
        const auto password = rest.substr(colon + 1, at - colon - 1);
        out.password = base::secret(decode_credential(password));
        if (rest.find('@') < colon && out.password.expose() != password)
            throw std::invalid_argument(
                "the password looks percent-encoded, but the login is not: encode both, with %40 for @ and %25 for %");
        rest.remove_prefix(at + 1);
    }

    const auto server_url = scheme + std::string(rest);
    const auto server = base::split_url(server_url);
    if (server.host.empty() || server.rest != server.path || !is_accepted_by_curl(server_url))
        throw std::invalid_argument(
            "must end with the server's name and an optional port, such as smtp.example.org:587");
    // Amazon SES also listens on 2465 and 2587.
    if (has_implicit_tls && (server.port == "25" || server.port == "587" || server.port == "2587"))
        throw std::invalid_argument("use smtp:// with port " + std::string(server.port));
    if (!has_implicit_tls && (server.port == "465" || server.port == "2465"))
        throw std::invalid_argument("use smtps:// with port " + std::string(server.port));
    out.url = server.path.size() > 1
                  ? server_url
                  : std::string(server.root) + "/" + base::percent_encode(ehlo_name_of(site_url));
    return out;
}

} // namespace coursegate::mail

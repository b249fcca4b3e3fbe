// Moves a sign-in that begins on a second host name, such as www., to the host of APP_URL. Cookies belong to one host,
// and identity providers and emailed links return to that of APP_URL.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace coursegate::web_gateway {

enum class sign_in_start
{
    form,     // works on any host, so it stays on an IP address, which is a proxy's or an operator's
    provider, // fails on any other host
};

struct sign_in_request
{
    sign_in_start start = sign_in_start::form;
    std::string target{}; // the path and the query
    std::string host{};   // the header Host; empty if it is missing
    // X-Forwarded-Host. It can only spare its sender the redirect, so it needs no trust.
    std::string forwarded_host{};
};

// The URL to redirect to, or nullopt to serve the request here. A proxy may rewrite or omit Host, so the URL has a mark
// that prevents a second redirect.
std::optional<std::string> sign_in_redirect_url(std::string_view site_url, const sign_in_request& request);

} // namespace coursegate::web_gateway

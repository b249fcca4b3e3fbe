// Checks which URLs Telegram accepts in buttons, menus and webhooks.
#pragma once

#include <string>
#include <string_view>

namespace coursegate::sandbox::telegram {

struct link
{
    std::string scheme, host; // lower case; "http" if the URL has no scheme
    int port = 0;             // the scheme's default if the URL has no port
};

// Both throw api_error. `label` begins the error message: "inline keyboard button URL". `allow_local`, which the real
// Telegram lacks, allows addresses on this machine or network, whose hosts have no dot and no certificate.
link validate_link(std::string_view label, const std::string& url, bool allow_local);
// Validates the URL of a Mini App, which opens in an iframe.
void validate_web_app_url(std::string_view label, const std::string& url, bool allow_local);

} // namespace coursegate::sandbox::telegram

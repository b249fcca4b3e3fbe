// Translates between the "__Host-" cookies of handlers and those of the browser: see server_settings::plain_cookies.
#pragma once

#include <string>
#include <string_view>

namespace coursegate::http {

// A Set-Cookie value without the prefix and without Secure.
std::string to_plain_cookie(std::string_view set_cookie);

// A Cookie header that also has each plain cookie under its prefixed name. It replaces a prefixed cookie of that name,
// which the browser may have kept from another site on this host.
std::string with_prefixed_cookies(std::string_view header);

} // namespace coursegate::http

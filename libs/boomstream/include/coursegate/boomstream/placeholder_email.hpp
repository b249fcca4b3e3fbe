// Boomstream needs an email address for each buyer, also where we have none to give. It may refuse a reserved top-level
// domain such as .invalid; made-up addresses on a real one are known to work.
#pragma once

#include <string>
#include <string_view>

namespace coursegate::boomstream {

// It has a real top-level domain, and accepts no mail (RFC 2606).
inline constexpr const char* default_placeholder_domain = "example.com";

// The site's host name, because only its operator could receive mail there. The default domain if the site has no
// public name.
std::string placeholder_email_domain(std::string_view site_url);

} // namespace coursegate::boomstream

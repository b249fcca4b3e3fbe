// The Content-Security-Policy of responses. Every page begins with the default, and names only what it needs beyond it.
#pragma once

#include "coursegate/http/server.hpp"

#include <string>
#include <string_view>

namespace coursegate::http {

inline constexpr std::string_view default_content_security_policy =
    "default-src 'self'; object-src 'none'; base-uri 'none'; frame-ancestors 'none'";

// Adds or replaces one directive: set_csp_directive(out, "frame-src", "'self' https://play.example").
void set_csp_directive(response& out, const std::string& name, const std::string& sources);

} // namespace coursegate::http

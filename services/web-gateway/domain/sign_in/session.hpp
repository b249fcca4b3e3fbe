// How long a session lasts, what the cookies hold, and where a sign-in may redirect to.
#pragma once

#include "coursegate/base/clock.hpp"

#include <chrono>
#include <optional>
#include <string>
#include <string_view>

namespace coursegate::web_gateway {

// ---- Sessions ----

inline constexpr std::chrono::hours session_ttl{30 * 24}; // since it was last seen
// Short, because each launch of the Mini App starts a new session.
inline constexpr std::chrono::hours app_session_ttl{12};
inline constexpr std::chrono::hours max_session_lifetime{90 * 24}; // however much it is used
inline constexpr std::chrono::hours session_touch_interval{1};     // a use is stored at most this often

// True when the use of a session at `now` is worth a write.
bool should_touch_session(base::time_point last_seen, base::time_point now);

// A token: 32 random bytes as 64 hexadecimal digits. Anything else needs no look-up.
bool is_well_formed_token(std::string_view text);

// The first characters of a User-Agent header, for the list of one's own sessions: printable ASCII, at most
// 200.
std::string truncate_user_agent(std::string_view header);
// "Firefox, Linux", for display. A user agent that is not a known browser is returned unchanged.
std::string browser_display_name(std::string_view user_agent);

// ---- Redirects ----

inline constexpr std::string_view default_redirect_path = "/dashboard";

// Returns `next` if it is an unambiguous path on this site, else `default_redirect_path`. Such a path begins with one '/', and
// has no backslash, no further "//" before the query, only printable ASCII, and at most 1000 characters.
std::string safe_redirect_path(std::string_view next);

// ---- Cookies ----

// Both cookies are bound to this host and path "/". Browsers refuse them without https, so a site on
// loopback http translates them (http::server_settings::plain_cookies).
inline constexpr std::string_view session_cookie = "__Host-session";
// Ties the sign-in form to the browser it was shown to.
inline constexpr std::string_view login_cookie = "__Host-login";

// The value of a cookie in a Cookie header; nothing when it is not there, or there twice with two values.
std::optional<std::string> find_cookie(std::string_view header, std::string_view name);

// The value for Set-Cookie. Scripts can't read the cookie, and forms of other sites don't send it.
std::string format_set_cookie(std::string_view name, std::string_view value, std::chrono::seconds max_age);
std::string format_expired_cookie(std::string_view name);

} // namespace coursegate::web_gateway

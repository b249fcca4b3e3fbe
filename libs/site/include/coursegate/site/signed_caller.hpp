// The identity behind a request that web-gateway passes on to a daemon. The gateway signs it in a header that
// it never accepts from outside. The key is derived from the daemon's GATEWAY_TOKEN, which only the gateway
// and that daemon know. The derived key gives no access to web-gateway's API, and the token gives access only to the
// `calls` of the daemon's slice.json.
#pragma once

#include "coursegate/base/clock.hpp"
#include "coursegate/base/secret.hpp"
#include "coursegate/http/message.hpp"
#include "coursegate/site/visitor.hpp"

#include <chrono>
#include <optional>
#include <string>
#include <string_view>

namespace coursegate::site {

inline constexpr std::string_view caller_header = "Coursegate-Caller";
inline constexpr std::chrono::seconds signature_ttl{60}; // also the allowed clock skew

struct caller
{
    visitor viewer;               // for an anonymous visitor only language and time zone
    std::string address;          // the person's IP address; empty if a daemon acts for the person
    std::string request_id;       // identifies the request in logs, events and the audit log
    base::time_point signed_at{}; // set by read_caller()
};

// What the signature covers besides the caller, so that it is invalid for any other request.
struct signed_request
{
    std::string_view method; // "POST"
    std::string_view target; // as it is sent to the daemon: "/admin/webhooks?page=2"
    std::string_view body;
    std::string headers{};        // signed_headers() of the request
    std::string_view body_hash{}; // base::sha256(body), if another thread has computed it already
};

// The headers that change what a request does (Content-Type, Idempotency-Key, If-Match) as one text; empty if
// the request has none of them.
std::string signed_headers(const http::headers& all);

// The header's value: <base64url(json)>.<base64url(HMAC-SHA256)>.
std::string sign_caller(const base::secret& token, const signed_request& request, const caller& sender,
    base::time_point now = base::now());

// Returns nullopt for a header that was not signed with this token for this request, or is older than
// signature_ttl. Within that time replay_guard refuses a second arrival.
std::optional<caller> read_caller(const base::secret& token, const signed_request& request,
    std::string_view header, base::time_point now = base::now());

} // namespace coursegate::site

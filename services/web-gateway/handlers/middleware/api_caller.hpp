// Identifies the caller of the JSON API: the holder of the admin token, a program with a personal API key, or
// one of our daemons on behalf of a person. All routes share this code, and the rate limit of keys.
#pragma once

#include "domain/errors.hpp"
#include "domain/middleware/rate_limiter.hpp"
#include "handlers/middleware/gateway_context.hpp"
#include "storage/accounts/api_keys.hpp"

#include "coursegate/http/server.hpp"

#include <functional>
#include <optional>
#include <string>

namespace coursegate::web_gateway {

// The token in "Authorization: Bearer …"; nothing without that header.
std::optional<std::string> bearer_token(const http::request& request);

// A program with a personal API key, or a daemon. A daemon needs no scope: its slice.json names its routes
// (daemon_caller.hpp).
struct key_caller
{
    api_key_owner owner;
    std::string key_hash{};      // to check later that the key is still valid; empty for a daemon
    std::string daemon{};        // "telegram-bot"; empty for a key
    bool acts_as_itself = false; // a daemon that names no person; `owner` is then unset
    std::optional<rate_limit_status> quota{}; // nothing: there is no limit

    bool has_scope(std::string_view name) const { return !daemon.empty() || owner.scopes.contains(name); }
};

// Identifies the caller by the bearer token of `request`. Returns nothing for an unknown or no longer valid token or
// key. A key's last use is stored at most every five minutes; a crash before that loses only this timestamp. Throws
// `request_error` as find_daemon_caller() does.
async::task<std::optional<key_caller>> find_key_caller(gateway& app, const http::request& request);
// The same, but records no use and takes nothing from the key's rate limit.
async::task<std::optional<key_caller>> identify_key_caller(gateway& app, const http::request& request);

// 429 with Retry-After.
http::response too_many_requests(const rate_limit_status& quota);

// Runs `work` and turns its outcome into a response: 4xx for `request_error`, 503 while the database is down. After a
// 503 nothing has changed, unless the connection broke during COMMIT: then the outcome is unknown, and the client
// retries with its Idempotency-Key. Reads get an ETag, and 304 if the client has that version; no other response may be
// cached. If `work` sets `quota`, every response carries RateLimit-Limit, -Remaining and -Reset (seconds), as in the
// drafts of the IETF's httpapi group.
using api_work = std::function<async::task<http::response>(std::optional<rate_limit_status>& quota)>;
async::task<http::response> run_api_call(http::request& request, api_work work);

} // namespace coursegate::web_gateway

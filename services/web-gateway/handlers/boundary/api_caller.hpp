// Who calls the JSON API: the holder of the admin token, a person's program by its key, or one of our daemons
// for a person. Told apart once, for all routes, with how often a key may call.
#pragma once

#include "domain/boundary/rate_limiter.hpp"
#include "domain/refused.hpp"
#include "handlers/boundary/gateway.hpp"
#include "storage/accounts/api_keys.hpp"

#include "coursegate/http/server.hpp"

#include <functional>
#include <optional>
#include <string>

namespace coursegate::web_gateway {

// What stands in "Authorization: Bearer …"; nothing without one.
std::optional<std::string> bearer_of(const http::request& request);

// Somebody's program, by a key; or a daemon, which speaks for a person as far as a key of theirs with all
// scopes would reach.
struct key_caller
{
    api_key_owner owner;
    std::string key_hash{};          // to look again whether it is still good; empty: it is a daemon
    std::string daemon{};            // "telegram-bot"; empty: it is a key
    bool is_for_itself = false;      // a daemon that names nobody: then there is no owner
    std::optional<allowance> left{}; // nothing: there is no limit

    bool has_scope(std::string_view name) const { return !daemon.empty() || owner.scopes.contains(name); }
};

// By what `request` brings. Nothing for what is no token or key of ours, or none any more. Using a key is
// written down at most every five minutes; a crash before that loses the note and nothing else. Throws
// `refused` (unauthorized) where a daemon names somebody who is not here.
async::task<std::optional<key_caller>> find_key_caller(gateway& g, const http::request& request);

// 429 with Retry-After.
http::response too_many_requests(const allowance& left);

// Answers one call, whatever comes of `work`: 4xx for `refused`, 503 while the database is away (nothing was
// changed, or, when the connection broke during COMMIT, nobody knows: the client repeats with its
// Idempotency-Key). What is read has a tag and is answered 304 to whoever has it already; all else is never
// stored by caches. What `work` says of the key's limit goes with any answer, as RateLimit-Limit, -Remaining
// and -Reset (seconds), which the drafts of the IETF's httpapi group name.
using api_work = std::function<async::task<http::response>(std::optional<allowance>& left)>;
async::task<http::response> answer_call(http::request& request, api_work work);

} // namespace coursegate::web_gateway

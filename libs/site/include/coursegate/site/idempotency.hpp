// Idempotency-Key: a write that is sent twice under one key happens once, and both callers get the same response.
//
// The key's row, the change and the stored response are one transaction. Of two concurrent requests, the second waits
// on the key's row until the first has committed (and then gets its response) or rolled back (and then does the work
// itself). A crash before COMMIT leaves nothing; after COMMIT, the repeated request finds the response.
#pragma once

#include "coursegate/base/keyring.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/http/server.hpp"
#include "coursegate/site/actor.hpp"

#include <nlohmann/json_fwd.hpp>

#include <chrono>
#include <functional>
#include <optional>
#include <string>

namespace coursegate::site {

struct idempotent_call
{
    std::string principal;    // keys are scoped to one caller
    std::string key;          // as sent
    std::string route;        // "POST /v1/grants"
    std::string request_hash; // SHA-256 of target and body, stored in the column body_hash
};

// The response to a write: a status and JSON text (empty with 204).
struct stored_response
{
    int status = 200;
    std::string body;
    bool replayed = false; // the stored response of an earlier request
};

inline constexpr std::chrono::hours idempotency_ttl{24};

// Runs `work` unless the call was answered before. A response of 400 and above is not stored: `work` has then changed
// nothing, and the client may correct the request. Throws `request_error` (idempotency_key_reused) when the key was
// used for another route or body.
stored_response run_idempotent(db::transaction& tx, const base::keyring& keys,
    const std::optional<idempotent_call>& call, const std::function<stored_response()>& work);

// Describes a request with an Idempotency-Key; nullopt without the key, or for a read. Throws `request_error`
// (invalid_value) naming the header.
std::optional<idempotent_call> idempotent_call_of(const http::request& request, const actor& by);

stored_response json_response(int status, const nlohmann::json& body);
http::response to_response(const stored_response& stored);

// Runs `work` in one transaction and responds with what it returns; with an Idempotency-Key it is done once. `work`
// may run more than once and leaves nothing behind when it throws `request_error`. All arguments must outlive the
// task.
async::task<http::response> idempotent_write(db::pool& db, const base::keyring& keys,
    const http::request& request, const actor& by, std::function<stored_response(db::transaction&)> work);

// Deletes up to `limit` keys that are older than idempotency_ttl; returns how many.
int purge_idempotency_keys(db::transaction& tx, int limit);

} // namespace coursegate::site

// The author's actions on a stream, and its status for the studio.
//
// OBS reconnects by itself, so cutting off an encoder changes the key. The key is an HMAC of a salt, so a database
// dump does not contain it.
#pragma once

#include "domain/streams/stream.hpp"

#include "coursegate/db/pool.hpp"
#include "coursegate/site/actor.hpp"

#include <nlohmann/json_fwd.hpp>

#include <string_view>

namespace coursegate::stage {

// The stream has begun, or its start has passed.
bool may_end_stream(const stream& stream, base::time_point now);
// It is over, not cancelled, and within stream::grace_period.
bool may_reopen_stream(const stream& stream, base::time_point now);

// The actions. `stream` is locked (lock_stream_for_staff). Each writes an audit row, and throws `request_error`
// (conflict, "stream_state") if the state does not allow the action. An action whose result holds already does nothing.
using stream_action = void(db::transaction& tx, const site::actor& by, const stream& stream);
stream_action start_stream;     // the private preview becomes live
stream_action end_stream;       // the key ends, and the encoder is dropped
stream_action reopen_stream;    // the stream waits for an encoder again
stream_action reset_stream_key; // also drops the encoder, which would otherwise reconnect

// Writes the audit row of an action: `action` is "stream.end".
void audit_stream_action(
    db::transaction& tx, const site::actor& by, const stream& stream, std::string_view action);

// The schema `Stream` of openapi.yaml.
nlohmann::json stream_status_json(db::transaction& tx, const stream& stream);

} // namespace coursegate::stage

// Encoder reports from the origin, and the resulting stream states. The rules are in 010_streams.sql. Every function
// is idempotent and safe to run in several instances.
//
// Callbacks get lost, and a killed nginx sends none. So stage compares its state with the origin's /stat every two
// seconds, and drops connections that it has not admitted.
#pragma once

#include "domain/streams/stream.hpp"
#include "domain/studio/encoder_timing.hpp"
#include "domain/studio/origin_responses.hpp"

#include "coursegate/base/clock.hpp"
#include "coursegate/base/keyring.hpp"
#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace coursegate::stage {

// The topic of commits after which the origin has to be polled soon.
inline constexpr auto encoders_changed = "stage.encoders";

// False: the show is unknown, the secret is wrong, or the stream takes no encoder now.
bool is_stream_key_valid(
    db::transaction& tx, const base::keyring& keys, const base::uuid& show_id, const std::string& secret);
// Makes the connection `client_id` the stream's only encoder. False, and nothing changed: the key is not valid.
bool authorize_encoder(db::transaction& tx, const base::keyring& keys, const base::uuid& show_id,
    const std::string& secret, std::int64_t client_id);
// A connection has closed. Changes nothing unless the connection is the stream's present encoder.
void record_encoder_disconnect(db::transaction& tx, const base::uuid& show_id, std::int64_t client_id);

struct known_encoder
{
    base::time_point encoder_connected_at{};  // the origin may have an encoder since then
    std::optional<std::int64_t> encoder_id{}; // the connection that `timing` describes
    encoder_timing timing{};
};

struct streams_snapshot
{
    base::time_point now{};                                 // by the database's clock
    std::map<stream_state, std::int64_t> counts_by_state{}; // how many streams run or begin soon, by state
    std::map<std::string, known_encoder> encoders{};        // by stream name
};

// Applies transitions caused by time and by changes to shows, and notifies staff of a long signal loss.
streams_snapshot advance_stream_states(db::transaction& tx);

// `requested_at` is a time before /stat was asked, and `timings` are by stream name. Returns the connections that may
// not send.
std::vector<rtmp_publisher> reconcile_with_origin(db::transaction& tx,
    const std::vector<rtmp_publisher>& publishers, std::map<std::string, encoder_timing> timings,
    base::time_point requested_at);
void record_origin_outage(db::transaction& tx);
// Records a crash if the worker was replaced. Call it before reconcile_with_origin().
void record_origin_worker(db::transaction& tx, const origin_worker& worker, base::time_point requested_at);
// An encoder can crash nginx before nginx reports it, so its show counts as connected from here on.
void record_key_accepted(db::transaction& tx, const base::uuid& show_id);

// The names of up to four streams whose sound is due to be measured. No other instance gets them meanwhile.
std::vector<std::string> claim_audio_checks(db::transaction& tx);
void save_audio_level(db::transaction& tx, const std::string& name, double peak_db);

void purge_stream_states(db::transaction& tx); // those older than 400 days, and crashes after a day

} // namespace coursegate::stage

// accounts.mini_app_sign_ins: the recent launches of the Mini App that Telegram signed (about the last hour),
// and the session that each started.
#pragma once

#include "storage/accounts/sessions.hpp"

#include <optional>
#include <string>

namespace coursegate::web_gateway {

enum class app_session_outcome
{
    started, // a new session
    resumed, // this launch already started a session, which is alive
    ended,   // that session has ended, or was another person's: none starts
};

// `proof_hash` identifies the launch, 32 raw bytes; `session` has its user set. Concurrent calls for one launch
// start only one session, because the caller holds the person's lock (find_user_by_telegram_id in
// storage/accounts/identities).
app_session_outcome start_app_session(
    db::transaction& tx, const actor& by, const new_session& session, const std::string& proof_hash);

bool is_launch_known(db::transaction& tx, const std::string& proof_hash);

// The device on which a launch started its session, found by the hash of the session's token.
struct app_device
{
    std::string user_agent;
    std::string address;
    std::string language; // the account's
};
std::optional<app_device> find_session_device(db::transaction& tx, const std::string& token_hash);

// Deletes up to `limit` launches that are too old to be replayed; returns how many.
int purge_app_sign_ins(db::transaction& tx, int limit);

} // namespace coursegate::web_gateway

// Replaces legacy codes that several Boomstream projects share: the student gets a separate code in each project.
//
// It is unknown whether Boomstream gives one email a second code. So one buyer tries it first, and each one is looked
// for in Boomstream's list before its code is used. A response with a different code stops the migration and reports a
// problem (`codes_shared` in access.v_audit_findings); it begins again, with one buyer, after an operator has paused and
// resumed writes.
//
//   pending    a second buyer is planned, in the backfill queue; it gets no call while new passes wait
//   requested  after a success the list decides; until then pages use the old code
//   live       the old buyer is closing. It stays until the student has watched with the new code, or for 30 days.
//
// Crash before a commit: nothing has happened, and the next step finds the same buyers. Crash after a call, before its
// response is stored: request_deadline passes and the call is retried, like all calls. Crash after the switch: the old
// buyer's row holds the due time of its deletion.
#pragma once

#include "storage/call_settlement.hpp"

#include <chrono>
#include <cstdint>
#include <string>

namespace coursegate::boomstream_grant {

// Column: access.code_migrations.state.
enum class code_migration_state
{
    trying, // one buyer at a time, until Boomstream's list has one
    going,
    stopped,
};
BOOST_DESCRIBE_ENUM(code_migration_state, trying, going, stopped)

// The reason stored for a successful call whose outcome still counts as unknown.
inline constexpr const char* awaiting_verification = "answered, and looked for in the list";

// Finds students whose code several projects know. False: there are no more.
bool find_shared_codes(db::transaction& tx, const base::keyring& keys);

// Schedules the deletion of old buyers whose students have watched with the new code. Then starts moves until
// up to `limit` are in progress. Starts no moves while writes are paused.
void advance_code_migration(db::transaction& tx, const base::keyring& keys, int limit);

// --- Outcomes of migration calls ---

void record_code_migrated(db::transaction& tx); // Boomstream lists the new code
// Boomstream uses a different code from the one sent: stops all migrations.
void stop_code_migration(db::transaction& tx, const call_attempts& f, const std::string& why);
// Postpones these buyers' moves by a day (their subscription is gone). The other moves go on.
void postpone_code_migrations(db::transaction& tx, const call_attempts& f);

} // namespace coursegate::boomstream_grant

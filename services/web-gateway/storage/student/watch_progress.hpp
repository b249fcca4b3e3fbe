// accounts.playback_positions: how far each student has watched the parts of a lesson.
#pragma once

#include "domain/student/watch_history.hpp"

#include "coursegate/base/keyring.hpp"
#include "coursegate/db/pool.hpp"

#include <string>
#include <vector>

namespace coursegate::web_gateway {

struct heartbeat_report
{
    std::string id_hash; // of the play link that opened the player
    player_heartbeat beat{};
    bool is_known = false; // result: the link exists and was used
    int resume_at = 0;     // result: where to resume, in seconds; 0: at the beginning
};

// Stores the reports of many players at once. A player's first played second is evidence that the video works, and
// reaching the end marks the video as watched, so those two reports count only if the lesson is unlocked. The frequent
// reports between them only move the position, and skip that costly check.
void record_heartbeats(
    db::transaction& tx, const base::keyring& keys, const std::vector<heartbeat_report*>& all);

} // namespace coursegate::web_gateway

// catalog.player_statuses: whether Boomstream's player sends playback reports to our pages. The status is shared within
// a project. A Boomstream project is all the courses that have the same API key.
#pragma once

#include "coursegate/base/keyring.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/faults/player_status.hpp"

#include <cstdint>

namespace coursegate::web_gateway {

using faults::player_status;

player_status load_player_status(db::transaction& tx, std::int64_t course_id);

// A student's player has reported playback. That holds for the whole project, unless the author has said that its players
// are silent: a student can forge a report.
void record_report_of_student(db::transaction& tx, const base::keyring& keys, std::int64_t course_id);

// The player of the author's preview has reported playback. That also overrides the status `silent`.
void record_report_of_preview(db::transaction& tx, const base::keyring& keys, std::int64_t course_id);

// The author has seen a video play, and its player reported nothing. So the attempts of the project's students prove
// nothing, and are deleted.
void record_silent_player(db::transaction& tx, const base::keyring& keys, std::int64_t course_id);

// Call it when the course gets a new Boomstream key. The course takes the status of that key's project.
void inherit_player_status(db::transaction& tx, const base::keyring& keys, std::int64_t course_id);

} // namespace coursegate::web_gateway

// accounts.watching: how far each student has watched the parts of a lesson.
#pragma once

#include "domain/student/watch_history.hpp"

#include "coursegate/db/pool.hpp"

#include <string>
#include <vector>

namespace coursegate::web_gateway {

struct reported_beat
{
    std::string id_hash; // of the play link that opened the player
    heart_beat beat{};
    bool is_known = false; // result: the link exists and was used
    int go_on_at = 0;      // result: where to resume, in seconds; 0: at the beginning
};

// Many players' reports at once.
void note_beats(db::transaction& tx, const std::vector<reported_beat*>& all);

} // namespace coursegate::web_gateway

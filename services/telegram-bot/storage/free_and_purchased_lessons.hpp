// Lessons that unlock without a pass: free ones, and purchased ones.
#pragma once

#include "coursegate/db/pool.hpp"
#include "coursegate/events/grant_issued.hpp"

#include <cstdint>
#include <vector>

namespace coursegate::telegram_bot {

struct free_lesson
{
    std::int64_t course_id = 0;
    std::int64_t lesson_id = 0;
};
std::vector<free_lesson> read_free_lessons(db::transaction& tx);

// Whether a purchase of the last ten minutes has unlocked the lesson, so that billing's message about the purchase is
// enough. A lesson that is passed after the purchase, or that gets its video later, gets its own notification.
bool is_unlocked_by_purchase(db::transaction& tx, const events::grant_issued& event);

} // namespace coursegate::telegram_bot

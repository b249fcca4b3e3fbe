// What the storage does to access.unlocks, for tests that carry plans out in memory.
#pragma once

#include "domain/plan/plan_student.hpp"

namespace coursegate::boomstream_grant {

inline void store_unlocks(courses::unlock_history& history, const plan& planned)
{
    static std::int64_t last_id = 0;
    std::erase_if(history.unlocks, [&](const courses::unlock& stored) {
        return std::ranges::count(planned.unlocks.withdrawn, stored.id) > 0;
    });
    for (auto& stored : history.unlocks)
        stored.is_sent |= std::ranges::count(planned.unlocks.sent, stored.id) > 0;
    for (const auto& added : planned.unlocks.added)
        history.unlocks.emplace_back(added.unlock).id = ++last_id;
}

// As the claim of the lesson's call does.
inline void send_unlocks(courses::unlock_history& history, std::int64_t lesson_id)
{
    for (auto& stored : history.unlocks)
        stored.is_sent |= stored.lesson_id == lesson_id;
}

} // namespace coursegate::boomstream_grant

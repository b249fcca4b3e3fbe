// How far the author of a new course is: with its videos, its students and the bot.
#pragma once

#include "domain/names.hpp"

#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/site/principal.hpp"

#include <cstdint>
#include <vector>

namespace coursegate::web_gateway {

inline constexpr int most_students_counted = 1000; // how many more there are makes no difference here

struct first_steps
{
    std::int64_t course_id = 0;
    int lessons = 0;           // 0: Stepik was not read yet
    int with_video = 0;        // of them
    int students = 0;          // on Stepik
    int with_account = 0;      // of them, here
    bool has_telegram = false; // who looks has linked the bot
};

// Of those of `courses` whose steps were not put away.
std::vector<first_steps> first_steps_in(
    db::transaction& tx, const std::vector<std::int64_t>& courses, const base::uuid& who_looks);

// For good. A second time it changes nothing.
void put_first_steps_away(db::transaction& tx, const actor& by, std::int64_t course_id);

} // namespace coursegate::web_gateway

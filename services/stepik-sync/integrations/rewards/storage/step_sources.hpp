// learning.step_readings and learning.step_sources: steps with their right answers, as last read for an exam.
#pragma once

#include "coursegate/base/enums.hpp"
#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"
#include "storage/course_row.hpp"

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace coursegate::stepik_sync {

// Column: learning.step_readings.outcome.
BOOST_DEFINE_ENUM_CLASS(step_reading_outcome, read, refused, failed)

struct steps_to_read
{
    course_row course;
    // The course's first 1,000 steps of the kinds choice, string and number.
    std::vector<std::int64_t> step_ids;
};

// Nullopt if this request or a later one was answered.
std::optional<steps_to_read> find_steps_to_read(
    db::transaction& tx, std::int64_t course_id, const base::uuid& request_id);

// Replaces the course's stored steps, unless this request or a later one was answered. `blocks` has each step's source
// by its id, and "" for a step that Stepik did not return.
void save_step_sources(db::transaction& tx, std::int64_t course_id, const base::uuid& request_id,
    step_reading_outcome outcome, const std::map<std::int64_t, std::string>& blocks);

} // namespace coursegate::stepik_sync

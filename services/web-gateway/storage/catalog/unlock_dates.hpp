// Stores a course's calendar. Students and boomstream-grant get the dates with load_course_lessons() of libs/courses.
#pragma once

#include "domain/catalog/course_calendar.hpp"

#include "coursegate/db/pool.hpp"
#include "coursegate/site/actor.hpp"

namespace coursegate::web_gateway {

course_calendar load_unlock_dates(db::transaction& tx, std::int64_t course_id);

// Replaces all dates, with an audit row and access_rule_changed unless nothing changes. The caller holds the lock of
// the course.
void put_unlock_dates(
    db::transaction& tx, const actor& by, std::int64_t course_id, const course_calendar& dates);

} // namespace coursegate::web_gateway

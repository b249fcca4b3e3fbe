// The progress of a new course's setup: its videos, its students and the bot.
#pragma once

#include "domain/site_namespace.hpp"
#include "storage/catalog/connection_tests.hpp"
#include "storage/catalog/subscriptions.hpp"

#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/site/actor.hpp"

#include <cstdint>
#include <vector>

namespace coursegate::web_gateway {

inline constexpr int max_students_counted = 1000; // a higher count makes no difference here

struct setup_checklist
{
    std::int64_t course_id = 0;
    int lessons = 0;                // 0: Stepik was not read yet
    int with_video = 0;             // lessons that have a video
    int students = 0;               // on Stepik
    int with_account = 0;           // students who have an account here
    bool has_telegram = false;      // the viewer has linked the bot
    bool has_used_link = false;     // a student has come by a link in a Stepik lesson
    bool lacks_school_name = false; // and the viewer may set it
    subscription_status subscription{};
    probe_status last_probe{};
};

// Covers only those of `courses` whose checklist was not hidden.
std::vector<setup_checklist> load_setup_checklists(
    db::transaction& tx, const std::vector<std::int64_t>& courses, const base::uuid& viewer_id);

// Only the first call for a course writes.
void record_lesson_link_use(db::transaction& tx, std::int64_t course_id);

// Hides the checklist permanently. Idempotent.
void dismiss_setup_checklist(db::transaction& tx, const actor& by, std::int64_t course_id);

} // namespace coursegate::web_gateway

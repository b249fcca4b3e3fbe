// The checklist that leads the author of a new course from its keys to the first student who watches. Each line links
// to its page and is checked off automatically. The list disappears when all lines are checked off, or when the author
// hides it.
#pragma once

#include "domain/course.hpp"
#include "handlers/middleware/page_auth.hpp"
#include "storage/catalog/setup_checklist.hpp"
#include "storage/stepik_progress.hpp"

#include "coursegate/site/page_translator.hpp"

#include <nlohmann/json_fwd.hpp>

#include <optional>

namespace coursegate::web_gateway {

// For templates/setup_checklist.part.html; null when nothing is left to do.
nlohmann::json setup_checklist_json(const page_translator& tr, const gateway& app, const course& course,
    const setup_checklist& steps, const std::optional<course_health>& sync_health);

// POST /admin/courses/{course_id}/setup-checklist: hides the list.
async::task<http::response> dismiss_checklist_form(
    gateway& app, http::request& request, const visitor& viewer);

} // namespace coursegate::web_gateway

// /admin/courses/{course_id}/rules: edits access rules, and previews who would get access.
//
// Saving a rule can reset every lesson that only the former rule unlocked, up to 20,000 pairs of student and
// lesson, in the same transaction. Like a reset of one lesson, this needs the `students` permission and
// cannot be undone.
#pragma once

#include "handlers/middleware/api_auth.hpp"

#include "coursegate/courses/rule_kind.hpp"
#include "coursegate/site/page_translator.hpp"

#include <optional>

namespace coursegate::web_gateway {

// GET /admin/courses/{course_id}/rules?place=lesson:501: the form for one lesson, one module or, by default, the course
async::task<http::response> rules_page(gateway& app, http::request& request, const visitor& viewer);
// POST /admin/courses/{course_id}/rules: step=look shows who would gain, step=save saves
async::task<http::response> rule_form(gateway& app, http::request& request, const visitor& viewer);

// A short label for a rule: "when the lesson is passed".
std::string rule_label(const page_translator& tr, courses::rule_kind rule, const std::optional<int>& days);

// ---- For API clients ----

// GET /v1/courses/{course_id}/rule-preview
async::task<http::response> rule_impact_route(gateway& app, api_call& call);

} // namespace coursegate::web_gateway

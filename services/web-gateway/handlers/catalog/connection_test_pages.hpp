// The pages of the connection test (libs/probe).
#pragma once

#include "handlers/middleware/page_auth.hpp"
#include "storage/catalog/connection_tests.hpp"

#include "coursegate/site/page_translator.hpp"

namespace coursegate::web_gateway {

// One line about the last result, for the checklist and the course's page.
std::string probe_status_text(const page_translator& tr, const probe_status& status);

// GET /admin/courses/{course_id}/probe; with ?format=json, the report as a file.
async::task<http::response> probe_page(gateway& app, http::request& request, const visitor& viewer);
// POST /admin/courses/{course_id}/probe: starts the test. By submitting, the author consents to its temporary
// subscriptions in Boomstream.
async::task<http::response> probe_form(gateway& app, http::request& request, const visitor& viewer);

} // namespace coursegate::web_gateway

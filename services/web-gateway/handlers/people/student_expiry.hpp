// Per-student access expiry: the section of the student page, and the API routes.
#pragma once

#include "handlers/middleware/api_auth.hpp"
#include "handlers/middleware/page_auth.hpp"

#include "coursegate/courses/student_facts.hpp"
#include "coursegate/site/page_translator.hpp"

#include <nlohmann/json_fwd.hpp>

#include <string>

namespace coursegate::web_gateway {

// The form of templates/student_expiry.part.html, as it was sent.
struct student_expiry_input
{
    std::int64_t course_id = 0; // 0: no form was sent
    std::string last_day;       // "2027-01-31"; empty: no end
    std::string reason;
};

// The data of that template. The form of the rejected submission's course is expanded and refilled.
nlohmann::json student_expiry_json(const site::page_translator& tr,
    const courses::student_course& enrolled_course, const student_expiry_input& refused);

// Reads the form into `sent`, and carries it out in one transaction. Throws `request_error`.
async::task<void> submit_student_expiry(
    gateway& app, http::request& request, const visitor& viewer, student_expiry_input& sent);

// GET, PUT and DELETE /v1/users/{id}/courses/{course_id}/access-expiry
async::task<http::response> student_expiry_route(gateway& app, api_call& call);
async::task<http::response> update_student_expiry_route(gateway& app, api_call& call);

} // namespace coursegate::web_gateway

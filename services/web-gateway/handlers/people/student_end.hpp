// A student's own end of access: its part of the student's page, and its routes in the API.
#pragma once

#include "handlers/boundary/boundary.hpp"
#include "handlers/boundary/visitor.hpp"

#include "coursegate/courses/facts.hpp"
#include "coursegate/site/page_words.hpp"

#include <nlohmann/json_fwd.hpp>

#include <string>

namespace coursegate::web_gateway {

// The form of templates/student_end.part.html, as it was sent.
struct sent_end
{
    std::int64_t course_id = 0; // 0: no form was sent
    std::string last_day;       // "2027-01-31"; empty: no end
    std::string reason;
};

// The data of that template. The form of `refused`'s course is unfolded and filled in as it was sent.
nlohmann::json student_end_json(
    const site::page_words& words, const courses::student_course& c, const sent_end& refused);

// Reads the form into `sent`, and carries it out in one transaction. Throws `refused`.
async::task<void> save_student_end(gateway& g, http::request& request, const visitor& who, sent_end& sent);

// GET, PUT and DELETE /v1/users/{id}/courses/{course_id}/end
async::task<http::response> student_end_route(gateway& g, call& c);
async::task<http::response> change_student_end_route(gateway& g, call& c);

} // namespace coursegate::web_gateway

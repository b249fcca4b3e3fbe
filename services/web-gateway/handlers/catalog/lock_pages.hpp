// A lock for each video, and free lessons: the author's pages and the API.
#pragma once

#include "handlers/boundary/boundary.hpp"
#include "handlers/boundary/visitor.hpp"
#include "storage/catalog/locks.hpp"

#include "coursegate/site/page_words.hpp"

namespace coursegate::web_gateway {

// GET, POST /admin/courses/{course_id}/locks
async::task<http::response> locks_page(gateway& g, http::request& request, const visitor& who);
async::task<http::response> locks_form(gateway& g, http::request& request, const visitor& who);
// GET, POST /admin/courses/{course_id}/free-lessons
async::task<http::response> free_lessons_page(gateway& g, http::request& request, const visitor& who);
async::task<http::response> free_lessons_form(gateway& g, http::request& request, const visitor& who);
// GET, POST /v1/courses/{course_id}/locks
async::task<http::response> locks_route(gateway& g, call& c);
async::task<http::response> ask_for_locks_route(gateway& g, call& c);
// PUT /v1/courses/{course_id}/free-lessons
async::task<http::response> put_free_lessons_route(gateway& g, call& c);

// "Locks: one code opens 51 videos"
std::string sentence_of_locks(const page_words& words, const course_locks& locks);

} // namespace coursegate::web_gateway

// The support inbox: staff read and answer questions.
#pragma once

#include "handlers/middleware/page_auth.hpp"

namespace coursegate::web_gateway {

// GET /admin/questions?answered=<id>
async::task<http::response> questions_page(gateway& app, http::request& request, const visitor& viewer);

// GET, POST /admin/questions/{id}. The button "close" lets the question stop waiting without an answer.
async::task<http::response> question_page(gateway& app, http::request& request, const visitor& viewer);
async::task<http::response> answer_form(gateway& app, http::request& request, const visitor& viewer);

// POST /admin/questions/{id}/faq: adds the first message and the first answer to the FAQ.
async::task<http::response> question_to_faq_form(gateway& app, http::request& request, const visitor& viewer);

} // namespace coursegate::web_gateway

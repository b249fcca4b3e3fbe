// The help pages for students and buyers: the FAQ and support conversations. The same handlers serve the site and,
// below /app, the Mini App.
#pragma once

#include "handlers/middleware/page_auth.hpp"

namespace coursegate::web_gateway {

// GET /help?course=: open to anybody.
async::task<http::response> help_page(gateway& app, http::request& request, const visitor& viewer);

// GET, POST /help/ask?course=. An anonymous visitor signs in before the form, so no typed text can get lost on the
// way.
async::task<http::response> ask_page(gateway& app, http::request& request, const visitor& viewer);
async::task<http::response> ask_form(gateway& app, http::request& request, const visitor& viewer);

// GET, POST /help/questions/{id}: the conversation, and a further message.
async::task<http::response> own_question_page(gateway& app, http::request& request, const visitor& viewer);
async::task<http::response> follow_up_form(gateway& app, http::request& request, const visitor& viewer);

} // namespace coursegate::web_gateway

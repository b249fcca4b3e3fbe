// The API for the FAQ and support questions. Each write is one transaction, and happens once under one
// Idempotency-Key.
#pragma once

#include "handlers/middleware/api_auth.hpp"

namespace coursegate::web_gateway {

async::task<http::response> faq_route(gateway& app, api_call& call);
async::task<http::response> add_faq_route(gateway& app, api_call& call);
async::task<http::response> change_faq_route(gateway& app, api_call& call);
async::task<http::response> remove_faq_route(gateway& app, api_call& call);

async::task<http::response> questions_route(gateway& app, api_call& call);
async::task<http::response> question_route(gateway& app, api_call& call);
async::task<http::response> answer_question_route(gateway& app, api_call& call);
async::task<http::response> close_question_route(gateway& app, api_call& call);

async::task<http::response> own_questions_route(gateway& app, http::request& request, const visitor& viewer);
async::task<http::response> ask_question_route(gateway& app, http::request& request, const visitor& viewer);

// For the bot. A person without an account gets the provisional one that a launch of the Mini App would make.
async::task<http::response> ask_in_chat_route(gateway& app, api_call& call);

} // namespace coursegate::web_gateway

// The data of the templates faq.part.html and conversation.part.html.
#pragma once

#include "handlers/middleware/gateway_context.hpp"
#include "storage/help/questions.hpp"

#include "coursegate/async/task.hpp"
#include "coursegate/site/page_translator.hpp"

#include <nlohmann/json_fwd.hpp>

namespace coursegate::web_gateway {

// `faq` with at most `limit` entries for these courses.
nlohmann::json faq_data(db::transaction& tx, const std::vector<question_course>& courses, int limit);

// The members of `question`, with its `messages`, their number as `seen`, and `beginning`: its first words.
nlohmann::json conversation_data(const page_translator& tr, const question_thread& question);

// The text as one line of at most `limit` characters; it ends in "…" if it was cut.
std::string excerpt_of(const std::string& text, std::size_t limit);

} // namespace coursegate::web_gateway

// Shared parts of support messages.
#pragma once

#include "clients/gateway_client.hpp"
#include "handlers/conversation/update_context.hpp"

#include <string>
#include <string_view>

namespace coursegate::telegram_bot {

// The button "Contact support". With a `course_id` of 0, the bot determines the course or asks for it.
button contact_support_button(const texts::localizer& localizer, std::int64_t course_id = 0);

// Escapes what staff wrote. Links stay tappable, except those that input::is_safe_link rejects.
std::string support_reply_html(std::string_view text);
// The same for an answer of the FAQ, which is Markdown.
std::string faq_answer_html(std::string_view markdown);

// Why the gateway rejected a message, and what to do.
message support_error_message(const texts::localizer& localizer, const gateway_response& rejection);

} // namespace coursegate::telegram_bot

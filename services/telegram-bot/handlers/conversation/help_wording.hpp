// The pieces that messages about questions to a person share.
#pragma once

#include "clients/gateway_client.hpp"
#include "handlers/conversation/turn.hpp"

#include <string>
#include <string_view>

namespace coursegate::telegram_bot {

// "Write to a person", about this course; 0: the bot finds the course out.
button to_person(const texts::voice& v, std::int64_t course_id = 0);

// Escapes what staff wrote. Links stay tappable, except those that input::is_honest_link refuses.
std::string answer_html(std::string_view text);

// Why the gateway has not taken a message, and what to do.
message message_refused(const texts::voice& v, const gateway_answer& no);

} // namespace coursegate::telegram_bot

// The messages of a broadcast: for its recipients and for its author.
#pragma once

#include "domain/message.hpp"
#include "storage/broadcasts.hpp"

#include "coursegate/texts/voice.hpp"

#include <string>

namespace coursegate::telegram_bot {

// What the recipients see.
message as_sent(const std::string& course_title, const std::string& text);
// The broadcast's progress, with the buttons that apply.
message progress_of(const texts::voice& say_it, const broadcast& b);

} // namespace coursegate::telegram_bot

// The screens in which an author composes and controls a broadcast to many students.
#pragma once

#include "handlers/conversation/turn.hpp"

namespace coursegate::telegram_bot {

async::task<response> steer_broadcast(tools& with, const turn& t);  // buttons "cast_…"
async::task<response> answer_broadcast(tools& with, const turn& t); // questions "cast.…"

} // namespace coursegate::telegram_bot

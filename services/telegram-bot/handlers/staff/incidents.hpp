// Tells those who run a course when something in it breaks: one message for each incident, which changes with
// it, and an answer to it when it is over.
#pragma once

#include "handlers/conversation/turn.hpp"
#include "storage/incidents.hpp"

#include <string>
#include <vector>

namespace coursegate::telegram_bot {

// To be run every 15 seconds, on every instance: one at a time does it. What is found, noted and said is one
// transaction; a crash before its commit leaves everything to the next run.
async::task<void> watch_incidents(tools& with);

// A line of HTML for each of the first faults. Refused videos are left out: the screens list those by cause.
std::string fault_lines(const texts::voice& say_it, std::vector<faults::fault> all);

} // namespace coursegate::telegram_bot

// Notifies a course's staff about its problems. Each incident has one message, which is edited when the problem
// changes. A reply to that message says when the incident is over.
#pragma once

#include "handlers/conversation/update_context.hpp"
#include "storage/incidents.hpp"

#include <string>
#include <vector>

namespace coursegate::telegram_bot {

// Run this every 15 seconds on every instance; a lease lets only one instance work. Reading the problems, storing the
// incidents and queueing the messages is one transaction. After a crash before the commit, the next run does all of
// it.
async::task<void> watch_incidents(bot_context& ctx);

// A line of HTML for each of the first problems. Rejected videos are left out: the screens list them by cause.
std::string format_problem_list(const texts::localizer& tr, std::vector<faults::fault> problems);

} // namespace coursegate::telegram_bot

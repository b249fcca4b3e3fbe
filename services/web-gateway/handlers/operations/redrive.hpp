// Redrive of dead letters: the preview, the redrive itself, and the result for each message. Pages and API share this
// code.
#pragma once

#include "handlers/middleware/gateway_context.hpp"
#include "handlers/operations/dead_letters.hpp"
#include "storage/student_scope.hpp"

#include "coursegate/site/actor.hpp"

#include <set>
#include <string>
#include <vector>

namespace coursegate::web_gateway {

// As dead_letters::search(), and marks the messages whose effect is already there. A redrive drops those and does not
// send them.
async::task<dead_letter_matches> search_dead_letters(
    gateway& app, std::string queue, dead_letter_filter filter);

// For dead_letter_filter::people: the ids of the people in `scope` that match `text` (email, name, Stepik id).
async::task<std::set<std::string>> find_matching_people(gateway& app, student_scope scope, std::string text);

// The two steps of sending `found` back: record_redrive stores the redrive in a transaction, and execute_redrive runs
// after the commit. A crash between them, or before the queue's reader begins, leaves row and messages unchanged;
// carrying it out again sends back the messages that are still there. A crash of the reader in the middle leaves some
// messages in both queues; the reader continues after its restart and handles no message twice.
base::uuid record_redrive(db::transaction& tx, const actor& by, const std::string& queue,
    const dead_letter_filter& filter, const dead_letter_matches& found);
async::task<void> execute_redrive(gateway& app, base::uuid id);

// Drops the messages permanently, after writing the audit row.
async::task<void> discard_dead_letters(
    gateway& app, const actor& by, std::string queue, dead_letter_filter filter, dead_letter_matches found);

struct redrive_result
{
    redrive requested;
    std::vector<std::string> done;
    std::vector<failed_message> failed_again;
    // Back in their queue: waiting for a retry, or for a daemon that is down.
    std::vector<std::string> pending;
};
async::task<redrive_result> load_redrive_result(gateway& app, redrive job);

} // namespace coursegate::web_gateway

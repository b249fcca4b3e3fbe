// Redrive of dead letters: the preview, the redrive itself, and the result for each letter. Pages and API
// share this code.
#pragma once

#include "handlers/boundary/gateway.hpp"
#include "handlers/operations/dead_letters.hpp"
#include "storage/student_scope.hpp"

#include "coursegate/site/principal.hpp"

#include <set>
#include <string>
#include <vector>

namespace coursegate::web_gateway {

// As dead_letters::search(), and marks the letters whose effect is already there. A redrive drops those and
// does not send them.
async::task<found_letters> look_for_letters(gateway& g, std::string queue, letter_filter which);

// For letter_filter::people: the ids of the people in `scope` that match `words` (e-mail, name, Stepik id).
async::task<std::set<std::string>> people_named(gateway& g, student_scope scope, std::string words);

// The two steps of sending `found` back: note_redrive stores the redrive in a transaction, and
// carry_out_redrive runs after the commit. A crash between them, or before the queue's reader begins, leaves
// row and letters unchanged; carrying it out again sends back the letters that are still there. A crash of
// the reader in the middle leaves some letters in both queues; the reader continues after its restart and
// handles no letter twice.
base::uuid note_redrive(db::transaction& tx, const actor& by, const std::string& queue,
    const letter_filter& which, const found_letters& found);
async::task<void> carry_out_redrive(gateway& g, base::uuid id);

// Drops the letters permanently, after writing the audit row.
async::task<void> forget_letters(
    gateway& g, const actor& by, std::string queue, letter_filter which, found_letters found);

struct redrive_result
{
    redrive asked;
    std::vector<std::string> done;
    std::vector<parked_letter> failed_again;
    std::vector<std::string>
        on_the_way; // back in their queue: waiting for a retry, or for a daemon that is down
};
async::task<redrive_result> result_of(gateway& g, redrive r);

} // namespace coursegate::web_gateway

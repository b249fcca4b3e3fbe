// Sending dead letters back: what would happen, doing it, and what became of each. Pages and API do the same by it.
#pragma once

#include "handlers/boundary/gateway.hpp"
#include "handlers/operations/dead_letters.hpp"
#include "storage/student_scope.hpp"

#include "coursegate/site/principal.hpp"

#include <set>
#include <string>
#include <vector>

namespace coursegate::web_gateway {

// As dead_letters::search(), with those marked whose effect is there already: a redrive leaves them out and takes them away.
async::task<found_letters> look_for_letters(gateway& g, std::string queue, letter_filter which);

// For letter_filter::people: whom `words` find among those that staff sees (e-mail, name, Stepik id).
async::task<std::set<std::string>> people_named(gateway& g, student_scope scope, std::string words);

// The two halves of sending `found` back: in the transaction that writes it down, and after it. A crash between them, or before the
// queue's reader begins, leaves row and letters as they are: carried out again, what is still there goes back. A crash of the reader
// in the middle leaves some in both queues: it goes on when it is back, and handles none of them twice.
base::uuid note_redrive(db::transaction& tx, const actor& by, const std::string& queue,
    const letter_filter& which, const found_letters& found);
async::task<void> carry_out_redrive(gateway& g, base::uuid id);

// Forgets them for good; written down first.
async::task<void> forget_letters(
    gateway& g, const actor& by, std::string queue, letter_filter which, found_letters found);

struct redrive_result
{
    redrive asked;
    std::vector<std::string> done;
    std::vector<parked_letter> failed_again;
    std::vector<std::string>
        on_the_way; // back in their queue: for the next try, or for a daemon that is down
};
async::task<redrive_result> result_of(gateway& g, redrive r);

} // namespace coursegate::web_gateway

// Invitations by e-mail: the button on a guest's page, and the timer that writes the letters. An import's button
// is in imports.hpp.
#pragma once

#include "handlers/boundary/visitor.hpp"

namespace coursegate::web_gateway {

// POST /admin/guest-letters/{id}, from guest-list's page of that guest
async::task<http::response> guest_letter_form(gateway& g, http::request& request, const visitor& who);

// Queues the due invitations. Every gateway runs it on a timer. One transaction marks and queues a letter, so
// a crash neither loses nor doubles it.
async::task<void> mail_invitations(gateway& g);

} // namespace coursegate::web_gateway

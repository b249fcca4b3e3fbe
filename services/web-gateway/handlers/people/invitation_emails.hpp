// Invitations by email: the timer that queues them. An import's button is in student_import_routes.hpp.
#pragma once

#include "handlers/middleware/page_auth.hpp"

namespace coursegate::web_gateway {

// Queues the due invitations. Every gateway runs it on a timer. One transaction marks and queues an email, so a crash
// neither loses nor doubles it.
async::task<void> queue_invitation_emails(gateway& app);

} // namespace coursegate::web_gateway

// Renders account emails and sends security alerts about changed sign-in methods.
#pragma once

#include "handlers/middleware/gateway_context.hpp"

#include "coursegate/async/task.hpp"
#include "coursegate/mail/queue.hpp"

namespace coursegate::web_gateway {

// The hooks for the mail queue. `app` must outlive the queue.
mail::queue_hooks account_email_hooks(const gateway& app);

// Sends the due notifications of storage/accounts/security_alerts. Every gateway runs it on a timer.
async::task<void> send_security_alerts(gateway& app);

} // namespace coursegate::web_gateway

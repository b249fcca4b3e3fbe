// The texts of letters about accounts, and the notices of changed sign-in methods.
#pragma once

#include "handlers/boundary/gateway.hpp"

#include "coursegate/async/task.hpp"
#include "coursegate/mail/queue.hpp"

namespace coursegate::web_gateway {

// The hooks for the mail queue. `g` must outlive the queue.
mail::queue_hooks letters_of(const gateway& g);

// Sends the due notices of storage/accounts/way_in_notices. Every gateway runs it on a timer.
async::task<void> tell_ways_in(gateway& g);

} // namespace coursegate::web_gateway

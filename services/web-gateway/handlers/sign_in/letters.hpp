// What letters about accounts say, and who hears of changed ways in.
#pragma once

#include "handlers/boundary/gateway.hpp"

#include "coursegate/async/task.hpp"
#include "coursegate/mail/queue.hpp"

namespace coursegate::web_gateway {

// For the queue that hands them over. `g` outlives it.
mail::queue_hooks letters_of(const gateway& g);

// Hands over what is due of storage/accounts/way_in_notices; the tick of every gateway.
async::task<void> tell_ways_in(gateway& g);

} // namespace coursegate::web_gateway

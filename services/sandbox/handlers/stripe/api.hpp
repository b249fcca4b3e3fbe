// Stripe's API, below /stripe/v1: Checkout Sessions, refunds, disputes.
#pragma once

#include "coursegate/http/server.hpp"
#include "domain/simulation/world.hpp"

namespace coursegate::sandbox {

http::response handle_stripe_request(world& state, const http::request& request);

} // namespace coursegate::sandbox

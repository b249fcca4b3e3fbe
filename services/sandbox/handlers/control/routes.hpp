// The control API under /control/: what a test, the demo or the page does to the simulated world. JSON in and out;
// invalid input is 400 {"error","message","field"}, an unknown course, user, lesson or code 404.
#pragma once

#include "domain/simulation/world.hpp"
#include "handlers/middleware/wait_registry.hpp"
#include "handlers/payments/payment_webhooks.hpp"

#include "coursegate/http/server.hpp"

#include <vector>

namespace coursegate::sandbox {

// The arguments must outlive the routes. Each file in this folder provides its own routes.
std::vector<http::route> course_routes(world& state);
std::vector<http::route> student_routes(world& state);
std::vector<http::route> pass_routes(world& state);
std::vector<http::route> fault_routes(world& state);
std::vector<http::route> game_day_routes(world& state);
std::vector<http::route> settings_routes(world& state);
std::vector<http::route> call_log_routes(world& state);
std::vector<http::route> subscription_routes(world& state);
std::vector<http::route> telegram_routes(world& state);
std::vector<http::route> chat_routes(world& state);
std::vector<http::route> star_routes(world& state);
std::vector<http::route> gift_routes(world& state);
std::vector<http::route> model_routes(world& state);
// Sets state.messenger.on_change.
std::vector<http::route> phone_routes(world& state, wait_registry& waiting);
std::vector<http::route> payment_routes(world& state, payment_webhooks& webhooks);
std::vector<http::route> page_routes(); // the page at /, /phone, and the payment pages

} // namespace coursegate::sandbox

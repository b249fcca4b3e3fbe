// From "Buy" to the provider's page.
#pragma once

#include "handlers/context.hpp"

namespace coursegate::billing {

async::task<http::response> order_form(const context& d, http::request& request, const visitor& who);
// A telephone that brings a tab back loads the form's answer again, without the form.
async::task<http::response> lead_back_to_product(
    const context& d, http::request& request, const visitor& who);
// What an order still lacks, by the same way or another one.
async::task<http::response> pay_form(const context& d, http::request& request, const visitor& who);

// POST /v1/me/purchases: the same for somebody's program, or for the bot that speaks for them. openapi.yaml describes it.
async::task<http::response> buy_route(const context& d, http::request& request, const visitor& who);

} // namespace coursegate::billing

// The product offer below the video, tips, and their revenue.
#pragma once

#include "domain/streams/stream.hpp"
#include "handlers/wiring.hpp"

#include <nlohmann/json_fwd.hpp>

#include <string>
#include <vector>

namespace coursegate::stage {

void wire_sales(wiring& wiring);

// Sets data["offer_card"] for live_offer.part.html: the card, and the tip form. Only for someone who may watch.
void add_offer_data(db::transaction& tx, const context& ctx, const stream& stream, const visitor& viewer,
    nlohmann::json& data, std::vector<std::string>& scripts);

// Sets data["sales"] for live_sales.part.html: the studio's buttons, orders and totals. Only for staff with `sales`.
void add_sales_data(db::transaction& tx, const context& ctx, const stream& stream, const visitor& viewer,
    nlohmann::json& data, std::vector<std::string>& scripts);

// The parts of wire_sales().
std::vector<site::inner_route> viewer_sales_routes(const context& ctx);
std::vector<site::inner_route> staff_sales_routes(const context& ctx);

// load_current_offer() as `viewer` reads it: the prices in one currency, and the deadline.
nlohmann::json offer_card_data(
    const context& ctx, const stream& stream, const nlohmann::json& offer, const visitor& viewer);
// load_current_offer() for the API, with the prices as decimals.
nlohmann::json offer_json(db::transaction& tx, const base::uuid& show_id);

} // namespace coursegate::stage

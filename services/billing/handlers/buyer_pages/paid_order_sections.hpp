// The sections of a paid order's page: the first video, the seller's terms and the refund request form.
#pragma once

#include "handlers/context.hpp"
#include "storage/catalog/landing_page_content.hpp"
#include "storage/refunds/refund_requests.hpp"
#include "storage/sellers/seller_terms.hpp"
#include "storage/sellers/sellers.hpp"

#include "coursegate/site/page_translator.hpp"

#include <nlohmann/json_fwd.hpp>

#include <optional>

namespace coursegate::billing {

struct paid_order_view
{
    std::optional<first_video> video;
    bool is_fresh = false; // paid minutes ago: the video starts automatically
    refund_request_status refund;
    std::optional<seller> sold_by;
    std::optional<seller_terms> terms;
};
paid_order_view load_paid_order_view(db::transaction& tx, const order& order);
// Adds "first_video", "refund_status", "consequences" and "legal_details" to the data of purchase.html.
void add_paid_order_data(nlohmann::json& data, const site::page_translator& tr, const paid_order_view& view);

async::task<http::response> handle_refund_request(
    const context& ctx, http::request& request, const visitor& viewer);

} // namespace coursegate::billing

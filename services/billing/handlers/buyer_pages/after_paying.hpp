// What the page of a paid order offers: the first video, the seller's terms, and asking for the money back.
#pragma once

#include "handlers/context.hpp"
#include "storage/product_pages.hpp"
#include "storage/refund_requests.hpp"
#include "storage/seller_terms.hpp"
#include "storage/sellers.hpp"

#include "coursegate/site/page_words.hpp"

#include <nlohmann/json_fwd.hpp>

#include <optional>

namespace coursegate::billing {

struct after_paying
{
    std::optional<first_video> video;
    bool is_fresh = false; // paid minutes ago: the video starts by itself
    refund_standing refund;
    std::optional<seller> sold_by;
    std::optional<seller_terms> terms;
};
after_paying read_after_paying(db::transaction& tx, const order& o);
// Adds "first_video", "money_back_request", "consequences" and "law" to the data of purchase.html.
void add_after_paying(nlohmann::json& data, const site::page_words& words, const after_paying& a);

async::task<http::response> refund_request_form(const context& d, http::request& request, const visitor& who);

} // namespace coursegate::billing

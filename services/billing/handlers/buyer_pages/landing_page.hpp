// The landing page and legal details of a product: the data of product_details.part.html, seller_info.part.html and
// legal_links.part.html, and the pages that they link to.
#pragma once

#include "handlers/context.hpp"
#include "storage/catalog/landing_page_content.hpp"
#include "storage/sellers/seller_terms.hpp"
#include "storage/sellers/sellers.hpp"

#include "coursegate/site/page_translator.hpp"

#include <nlohmann/json_fwd.hpp>

#include <optional>
#include <string>

namespace coursegate::billing {

std::string path_of_shop(const base::uuid& seller_id);

// "Sole proprietor"; `kind` as in seller_terms.
std::string business_type_label(const site::page_translator& tr, business_type kind);

// `course_cover`: the path of the image to show if the seller has uploaded none; may be empty.
nlohmann::json landing_page_json(
    const site::page_translator& tr, const landing_content& landing, const std::string& course_cover);
nlohmann::json legal_details_json(
    const site::page_translator& tr, const seller& shop, const std::optional<seller_terms>& terms);

// The seller's legal details, terms of sale, refund policy and privacy policy.
async::task<http::response> seller_terms_page(
    const context& ctx, http::request& request, const visitor& viewer);
async::task<http::response> serve_product_image(
    const context& ctx, http::request& request, const visitor& viewer);

} // namespace coursegate::billing

// Shop setup for a new seller, and the overview that follows it.
#pragma once

#include "handlers/context.hpp"
#include "storage/sellers/sellers.hpp"

#include "coursegate/site/page_form.hpp"

#include <optional>
#include <string>

namespace coursegate::billing {

// The page for staff who sell nothing yet. `form_values` fills the form in again, and its validation error is shown.
// `item`: the goods that the author came to sell; the form then leads on to their product.
async::task<http::response> render_shop_setup(const context& ctx, const visitor& viewer,
    std::optional<seller_input> form_values, site::form_error error, std::optional<base::uuid> item);

// The overview of the shop that `seller_param` names, or of the first shop. `currency_code`: the currency of the
// figures ("RUB"); empty:
// the most frequent currency. The validation error belongs to the form with the seller's details.
async::task<http::response> render_overview(const context& ctx, const visitor& viewer,
    std::optional<std::string> seller_param, std::string currency_code, int days, site::form_error error);

} // namespace coursegate::billing

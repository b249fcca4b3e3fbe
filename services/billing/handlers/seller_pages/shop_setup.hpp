// Shop setup for a new seller, and the overview that follows it.
#pragma once

#include "handlers/context.hpp"
#include "storage/sellers/sellers.hpp"

#include "coursegate/site/page_form.hpp"

#include <optional>
#include <string>

namespace coursegate::billing {

// The page for staff who sell nothing yet. `entered` fills the form in again, and its validation error is shown.
// `item`: the goods that the author came to sell; the form then leads on to their product.
async::task<http::response> render_shop_setup(const context& ctx, const visitor& who,
    std::optional<seller_input> entered, site::form_error error, std::optional<base::uuid> item);

// The overview of the shop that `requested` names, or of the first shop. `in`: the currency of the figures ("RUB"); empty:
// the most frequent currency. The validation error belongs to the form with the seller's details.
async::task<http::response> render_overview(const context& ctx, const visitor& who,
    std::optional<std::string> asked, std::string in, int days, site::form_error error);

} // namespace coursegate::billing

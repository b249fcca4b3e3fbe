// The data of sale_status.part.html, which shows staff whether a certificate or an extra attempt is on sale.
#pragma once

#include "storage/sales/product_offer_lookup.hpp"

#include "coursegate/site/visitor.hpp"
#include "coursegate/slices/enabled_modules.hpp"

#include <nlohmann/json.hpp>

#include <cstdint>
#include <string>

namespace coursegate::rewards {

// The value of `sale`; null for an item that is not for sale. `course_id` is the course that sells the item.
// `is_required`: students get no certificate without the purchase, so a sale that does not work is an error.
inline nlohmann::json sale_status_data(
    const item_offer& offer, const site::visitor& viewer, std::int64_t course_id, bool is_required)
{
    const bool has_shop = slices::is_enabled("billing");
    if (!offer.is_sellable || (!has_shop && !is_required))
        return nullptr;
    const auto* section = !offer.product_id    ? "lacks_product"
                          : !offer.is_on_sale  ? "is_off_sale"
                          : !offer.can_be_paid ? "lacks_payment_method"
                          : offer.is_paused    ? "is_paused"
                                               : "is_selling";
    const auto path = !offer.product_id ? "/admin/sales/new-product?item=" + base::to_string(offer.item_id)
                                        : "/admin/sales/products/" + base::to_string(*offer.product_id);
    const bool may_sell = has_shop && site::rights_of(viewer, site::right::sales).can_edit(course_id);
    return {{section, true}, {"is_required", is_required}, {"is_stuck", is_required && !offer.can_be_paid},
        {"sale_path", may_sell ? path : std::string()}};
}

} // namespace coursegate::rewards

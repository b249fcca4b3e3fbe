// The product of billing that sells a certificate (the item is a template_id) or another attempt (an exam_id).
#pragma once

#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"

#include <optional>
#include <string>

namespace coursegate::rewards {

struct item_offer
{
    base::uuid item_id{};
    bool is_sellable = false; // a template that is sold, or an exam that a template requires
    std::optional<base::uuid> product_id{};
    bool is_on_sale = false;
    bool can_be_paid = false; // the seller takes one of the product's currencies
    bool is_paused = false;   // the template is disabled

    // Where a student buys the item: "/shop/<product>". Empty: nobody can buy it now.
    std::string shop_path() const;
};

// Of several products the best for a buyer: on sale and payable, then with nothing else in it, then the newest.
item_offer find_best_product_for_item(db::transaction& tx, const base::uuid& item_id);

} // namespace coursegate::rewards

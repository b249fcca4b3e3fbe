#include "storage/sales/product_offer_lookup.hpp"

#include "coursegate/db/rows.hpp"
#include "coursegate/db/transaction.hpp"

namespace coursegate::rewards {

BOOST_DESCRIBE_STRUCT(item_offer, (), (item_id, is_sellable, product_id, is_on_sale, can_be_paid, is_paused))

namespace {

constexpr db::statement select_item_offer{"sales.select_item_offer", R"(
    select item_id, true as is_sellable, t.is_paused, o.product_id, coalesce(o.state = 'on_sale', false) as is_on_sale,
      coalesce(o.can_be_paid, false) as can_be_paid
    from rewards.v_goods_terms t left join catalog.v_item_offers o using (item_id)
    where item_id = $1 and exists (select from rewards.v_goods where item_id = $1)
    order by can_be_paid desc, is_on_sale desc, o.is_alone desc, o.created_at desc limit 1)"};

} // namespace

std::string item_offer::shop_path() const
{
    return can_be_paid && !is_paused ? "/shop/" + base::to_string(product_id.value()) : std::string();
}

item_offer find_best_product_for_item(db::transaction& tx, const base::uuid& item_id)
{
    return db::read_first<item_offer>(tx.exec(select_item_offer, item_id)).value_or(item_offer{item_id});
}

} // namespace coursegate::rewards

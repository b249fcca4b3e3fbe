#include "handlers/buyer_pages/other_ways.hpp"

#include "storage/payments.hpp"

#include <map>

namespace coursegate::billing {

std::vector<other_way> other_ways(db::transaction& tx, const order& o, const site::visitor& who)
{
    if (o.state != order_state::open || lacking(tx, o) != o.total)
        return {};
    const auto sold = find_product(tx, o.product_id).value_or(product{});
    if (sold.opens != o.opens) // a new order would not be what the buyer has read
        return {};
    std::map<currency, order_wish> wishes;
    std::vector<money> prices;
    for (const auto& price : sold.prices) {
        if (price.currency == o.total.currency)
            continue;
        order_wish w;
        w.product_id = o.product_id;
        w.user_id = o.user_id;
        w.email = o.email.empty() ? who.email : o.email;
        w.currency = price.currency;
        w.code = o.code;
        w.quantity = o.quantity;
        w.came_by = o.came_by;
        auto q = quoted(tx, w);
        if (q.refusal && !w.code.empty()) {
            w.code.clear();
            q = quoted(tx, w);
        }
        if (q.refusal || q.total.parts == 0)
            continue;
        w.expected = q.total;
        wishes.emplace(price.currency, std::move(w));
        prices.push_back(q.total);
    }
    std::vector<other_way> out;
    for (const auto& way : offered_ways(tx, o.seller_id, prices, who, o.holds_places)) {
        auto wish = wishes.at(way.price.currency);
        wish.way = way.provider;
        if (!wish.email.empty() || !needs_email(way.provider))
            out.push_back({way, std::move(wish)});
    }
    return out;
}

} // namespace coursegate::billing

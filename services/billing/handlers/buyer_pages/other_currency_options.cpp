#include "handlers/buyer_pages/other_currency_options.hpp"

#include "storage/payments.hpp"

#include <map>

namespace coursegate::billing {

std::vector<currency_option> other_currency_options(
    db::transaction& tx, const order& o, const site::visitor& who)
{
    if (o.state != order_state::open || amount_due(tx, o) != o.total)
        return {};
    const auto sold = find_product(tx, o.product_id).value_or(product{});
    // A new order must be what the buyer has read.
    if (sold.opens != o.opens || load_terms_version(tx, o.product_id) != o.terms_version)
        return {};
    std::map<currency, order_input> inputs;
    std::vector<money> prices;
    for (const auto& price : sold.prices) {
        if (price.currency == o.total.currency)
            continue;
        order_input w;
        w.product_id = o.product_id;
        w.user_id = o.user_id;
        w.email = o.has_separate_email ? o.email : who.email;
        w.terms_version = o.terms_version;
        w.currency = price.currency;
        w.code = o.code;
        w.quantity = o.quantity;
        w.tracking_tag = o.tracking_tag;
        auto q = quote_order(tx, w);
        if (q.refusal && !w.code.empty()) {
            w.code.clear();
            q = quote_order(tx, w);
        }
        if (q.refusal || q.total.parts == 0)
            continue;
        w.expected = q.total;
        inputs.emplace(price.currency, std::move(w));
        prices.push_back(q.total);
    }
    std::vector<currency_option> out;
    for (const auto& option : list_payment_options(tx, o.seller_id, prices, who, o.holds_seats)) {
        auto params = inputs.at(option.price.currency);
        params.payment_method = option.provider;
        if (!params.email.empty() || !provider_needs_email(option.provider))
            out.push_back({option, std::move(params)});
    }
    return out;
}

} // namespace coursegate::billing

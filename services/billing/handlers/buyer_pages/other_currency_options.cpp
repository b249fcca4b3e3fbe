#include "handlers/buyer_pages/other_currency_options.hpp"

#include "storage/payments.hpp"

#include <map>

namespace coursegate::billing {

std::vector<currency_option> other_currency_options(
    db::transaction& tx, const order& order, const site::visitor& viewer)
{
    if (order.state != order_state::open || amount_due(tx, order) != order.total)
        return {};
    const auto sold_product = find_product(tx, order.product_id).value_or(product{});
    // The replacement must have the terms that the buyer agreed to.
    if (sold_product.unlock_mode != order.unlock_mode ||
        load_terms_version(tx, order.product_id) != order.terms_version)
        return {};
    std::map<currency, order_input> inputs;
    std::vector<money> prices;
    for (const auto& price : sold_product.prices) {
        if (price.currency == order.total.currency)
            continue;
        order_input input;
        input.product_id = order.product_id;
        input.user_id = order.user_id;
        input.email = order.has_separate_email ? order.email : viewer.email;
        input.terms_version = order.terms_version;
        input.currency = price.currency;
        input.code = order.code;
        input.quantity = order.quantity;
        input.tracking_tag = order.tracking_tag;
        auto quoted = quote_order(tx, input);
        if (quoted.refusal && !input.code.empty()) {
            input.code.clear();
            quoted = quote_order(tx, input);
        }
        if (quoted.refusal || quoted.total.parts == 0)
            continue;
        input.expected = quoted.total;
        inputs.emplace(price.currency, std::move(input));
        prices.push_back(quoted.total);
    }
    std::vector<currency_option> out;
    for (const auto& option : list_payment_options(tx, order.seller_id, prices, viewer, order.holds_seats)) {
        auto params = inputs.at(option.price.currency);
        params.payment_method = option.provider;
        if (!params.email.empty() || !provider_needs_email(option.provider))
            out.push_back({option, std::move(params)});
    }
    return out;
}

} // namespace coursegate::billing

// Changes of a seller that affect many subscriptions, and so need a confirmation that counts them.
#pragma once

#include "storage/products.hpp"

#include "coursegate/db/pool.hpp"
#include "coursegate/site/actor.hpp"

#include <string>
#include <vector>

namespace coursegate::billing {

struct subscribed_product
{
    base::uuid product_id{};
    std::string title;
    std::int64_t subscriptions = 0;
};
std::vector<subscribed_product> list_subscribed_products(db::transaction& tx, const base::uuid& seller_id);

// Nothing more is charged from the commit on, and the worker cancels the subscriptions one by one. Throws
// `request_error` if there are more than `confirmed`.
void end_product_subscriptions(
    db::transaction& tx, const site::actor& by, const product& product, std::int64_t confirmed);

struct subscriber_card
{
    base::uuid user_id{};
    std::string email;
    std::string title;
    std::string token;
    std::string provider_object_id; // of the payment that saved it
};
// The real cards that running subscriptions charge through the account, the oldest first.
std::vector<subscriber_card> list_subscriber_cards(db::transaction& tx, const base::uuid& account_id);

} // namespace coursegate::billing

// How a subscription is described to the seller.
#pragma once

#include "handlers/seller_pages/page_helpers.hpp"
#include "storage/subscriptions.hpp"

namespace coursegate::billing {

// "Renews on 5 January 2027", "Cancelled on 5 January 2027: by the buyer"
std::string subscription_label(const shop_translator& tr, const subscription& subscription);

} // namespace coursegate::billing

// billing.sale_notification_settings: which of a seller's staff are notified of paid orders, and how often.
#pragma once

#include "coursegate/base/enums.hpp"
#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/events/envelope.hpp"

#include <string>

namespace coursegate::billing {

BOOST_DEFINE_ENUM_CLASS(notification_frequency, each, daily, none) // `none` is stored as no row

notification_frequency load_notification_frequency(
    db::transaction& tx, const base::uuid& seller_id, const base::uuid& user_id);
void set_notification_frequency(db::transaction& tx, const base::uuid& seller_id, const base::uuid& user_id,
    notification_frequency frequency);

// Notifies the staff who chose `each` of a paid order, if they still run the shop. Idempotent: nobody is
// notified twice. A free order waits for the digest.
void notify_staff_of_order(db::transaction& tx, const base::uuid& order_id, const events::cause& cause);

// Sends daily subscribers a digest of the orders paid since the previous day, in their local evening, and all
// subscribers one of the free orders. Removes the subscriptions of people who have left.
void send_daily_sales_digests(db::transaction& tx);

// The shop's staff who have the permission, such as "refunds".
std::vector<base::uuid> list_staff_to_notify(
    db::transaction& tx, const base::uuid& seller_id, const std::string& permission);

} // namespace coursegate::billing

// tickets.deliveries: tickets whose recipient has not been notified yet.
//
// A row is written in the transaction that issues or transfers the tickets, and deleted in the one that publishes the
// notification. A crash between them only repeats the drawing of the PDFs.
#pragma once

#include "domain/tickets/ticket_delivery.hpp"

#include "coursegate/db/pool.hpp"
#include "coursegate/events/notification_requested.hpp"

#include <optional>
#include <string>
#include <vector>

namespace coursegate::box_office {

inline constexpr const char* deliveries_topic = "tickets.deliveries"; // for pool::on_commit

void queue_delivery(db::transaction& tx, const std::string& deduplication_key, delivery_occasion occasion,
    const std::vector<ticket>& tickets);

// Returns the deduplication key of the oldest delivery, and requeues it last, so that a failing one blocks no other.
std::optional<std::string> take_next_delivery(db::transaction& tx);

// Nullopt if it is done, or its recipient has been erased.
std::optional<ticket_delivery> find_delivery(db::transaction& tx, const std::string& deduplication_key);

// Publishes the notification, if any, unless another instance has finished the delivery first.
// Returns whether this call queued the notification.
bool finish_delivery(db::transaction& tx, const std::string& deduplication_key,
    const std::optional<events::notification_requested>& notification);

} // namespace coursegate::box_office

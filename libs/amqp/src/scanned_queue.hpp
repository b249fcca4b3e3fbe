// Declares the queues that are scanned (queue_scan.hpp) and have no dead-letter route: `.dead` and `unrouted`.
// Each scan counts as a delivery, and RabbitMQ 4 drops a message after 20 unless its queue has another limit.
#pragma once

#include "connection.hpp"

#include <string>

namespace coursegate::amqp {

struct scanned_queue
{
    std::string name{};                    // with the prefix
    std::string exchange{}, binding_key{}; // how messages reach it; the exchange must exist
    arguments other_arguments{};           // besides the type and the delivery limit
};

// Declares a quorum queue whose delivery limit is out of reach. The caller binds it.
//
// A queue's arguments cannot change, and a policy needs rights that a hosted broker may withhold. So a queue that
// exists without this limit is replaced, while `<name>.holding` keeps its messages and takes the new ones. After a
// crash at any point each message is in one of the two queues or in both, and the next call finishes the work.
// Concurrent calls take turns.
//
// Throws base::dependency_down, refused_by_broker and copy_rejected. Drop the connection then: it may hold a lock.
void declare_scanned_queue(connection& broker, const settings& options, const scanned_queue& scanned);

} // namespace coursegate::amqp

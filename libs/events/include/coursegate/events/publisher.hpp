// The interface through which libs/outbox publishes to the broker. libs/amqp implements it.
#pragma once

#include "coursegate/async/task.hpp"

#include <string>
#include <vector>

namespace coursegate::events {

struct outgoing
{
    std::string message_id;
    std::string type;
    std::string routing_key; // "lesson_passed.v1"
    std::string correlation_id;
    std::string traceparent;
    std::string body;
};

enum class delivery
{
    confirmed, // accepted by every subscribed queue, or by `unrouted` if no queue subscribes yet
    refused,   // nacked, or no queue at all: publish again later under the same id
    unknown,   // no confirm before the deadline or the connection broke: publish again under the same id
};

class publisher
{
public:
    virtual ~publisher() = default;

    // Publishes all messages with their confirms in flight together, and returns one outcome per message, in
    // the same order. Never throws for a lost broker: the outcomes are then `unknown`. A crash anywhere here
    // leaves outbox rows whose claim expires; they are published again under the same message_id, and the
    // consumer's inbox drops the duplicate.
    virtual async::task<std::vector<delivery>> publish(std::vector<outgoing> messages) = 0;
};

} // namespace coursegate::events

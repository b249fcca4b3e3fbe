// Publishes with confirms. One thread owns one connection; messages are submitted and outcomes come back on
// the awaiting coroutine's executor.
#pragma once

#include "coursegate/amqp/settings.hpp"
#include "coursegate/amqp/topology.hpp"
#include "coursegate/async/component.hpp"
#include "coursegate/events/publisher.hpp"

#include <map>
#include <memory>
#include <optional>
#include <string>

namespace coursegate::amqp {

// A copy made by a consumer or by coursegate-ctl (retry, dead letter, redrive): sent through the copies
// exchange of that queue's service, with the queue's name as routing key, so that only that queue sees it.
struct copy
{
    std::string queue; // full name with prefix
    std::string body;
    std::string message_id, type, content_type, correlation_id;
    std::map<std::string, std::string> headers; // strings; numbers as text
};

class publisher final : public events::publisher, public async::component
{
public:
    // `topology`: the queues that copies go to.
    publisher(async::executor ex, settings options, topology topology);
    ~publisher() override;

    std::string_view name() const override { return "rabbitmq-publisher"; }
    // Waits for the first connection; throws dependency_down if none comes in time.
    async::task<void> start() override;
    async::task<void> stop() override;    // waits for confirms in flight, at most their deadline
    async::health check() const override; // not ok: not connected, or connection.blocked (says which alarm)

    async::task<std::vector<events::delivery>> publish(std::vector<events::outgoing> messages) override;
    async::task<events::delivery> publish_copy(copy outgoing);

private:
    struct impl;
    std::shared_ptr<impl> impl_;
};

} // namespace coursegate::amqp

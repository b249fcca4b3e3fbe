// Fresh exchange and queue names per test. TEST_AMQP_URL names a private broker; without it the test exits
// with 77.
#pragma once

#include "coursegate/amqp/settings.hpp"
#include "coursegate/amqp/topology.hpp"

#include <memory>
#include <string>

namespace coursegate::testkit {

class broker
{
public:
    // Declares `topology` under a new prefix. With `settle`, also waits the few seconds that new quorum queues need.
    explicit broker(const amqp::topology& topology, bool settle = false);
    ~broker(); // removes the queues and exchanges
    broker(const broker&) = delete;

    amqp::settings settings() const; // prefix set, short deadlines
    const std::string& prefix() const;
    std::string url() const;

private:
    struct impl;
    std::unique_ptr<impl> impl_;
};

} // namespace coursegate::testkit

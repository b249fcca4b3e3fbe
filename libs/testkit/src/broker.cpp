#include "coursegate/testkit/broker.hpp"

#include "coursegate/base/encoding.hpp"
#include "servers.hpp"

#include <cstdio>
#include <thread>

namespace coursegate::testkit {

namespace {

// A quorum queue killed within about a second of its declaration loses confirmed messages: tests that kill
// the broker wait this long first.
constexpr auto quorum_settle_time = std::chrono::seconds(3);

} // namespace

struct broker::impl
{
    std::string url;
    amqp::settings options;
    amqp::topology topology;
};

broker::broker(const amqp::topology& topology, bool settle) : impl_(std::make_unique<impl>())
{
    impl_->url = require_env("TEST_AMQP_URL");
    impl_->topology = topology;
    auto& options = impl_->options;
    options.addresses = amqp::parse_addresses(base::secret(impl_->url));
    options.prefix = "test_" + base::to_hex(base::random_bytes(6));
    options.connection_name = "testkit";
    // Long enough for a busy disk, and shorter than the outbox's claim on a message.
    options.confirm_deadline = std::chrono::milliseconds(20'000);
    // Beside other tests a login has taken over 3 s.
    options.connect_timeout = std::chrono::milliseconds(30'000);
    options.probe_interval = std::chrono::seconds(2);
    amqp::declare_topology(options, topology);
    if (settle)
        std::this_thread::sleep_for(quorum_settle_time);
}

broker::~broker()
{
    try {
        amqp::delete_topology(impl_->options, impl_->topology);
    }
    catch (const std::exception& error) {
        std::fprintf(stderr, "testkit: queues with prefix %s stay behind: %s\n",
            impl_->options.prefix.c_str(), error.what());
    }
}

amqp::settings broker::settings() const
{
    return impl_->options;
}

const std::string& broker::prefix() const
{
    return impl_->options.prefix;
}

std::string broker::url() const
{
    return impl_->url;
}

} // namespace coursegate::testkit

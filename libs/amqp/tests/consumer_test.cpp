#include "coursegate/amqp/consumer.hpp"
#include "coursegate/events/lesson_passed.hpp"

#include <boost/asio/io_context.hpp>
#include <catch2/catch.hpp>

using namespace coursegate;

namespace {

async::task<events::verdict> ack_handler(const events::lesson_passed&, events::message_context&)
{
    co_return events::verdict::ack();
}

amqp::queue some_queue(const std::string& name)
{
    amqp::queue q;
    q.name = name;
    return q;
}

} // namespace

TEST_CASE("a subscribed queue that is not in the topology, or has no dead-letter route, is rejected at start")
{
    boost::asio::io_context loop;
    amqp::settings settings;
    amqp::topology topology;
    topology.queues.push_back(some_queue("there"));
    topology.queues.push_back(some_queue("lossy"));
    topology.queues.back().dead_letter_route = false;
    amqp::publisher copies{loop.get_executor(), settings, amqp::topology{}};

    events::subscriptions elsewhere;
    elsewhere.on<events::lesson_passed>("missing", "test.on_lesson_passed", ack_handler);
    CHECK_THROWS_WITH(amqp::consumer(loop.get_executor(), settings, topology, elsewhere, copies),
        "queue missing has handlers but is not in the topology");

    events::subscriptions unsafe;
    unsafe.on<events::lesson_passed>("lossy", "test.on_lesson_passed", ack_handler);
    CHECK_THROWS_WITH(amqp::consumer(loop.get_executor(), settings, topology, unsafe, copies),
        "queue lossy has no dead-letter route");
}

TEST_CASE("a topology without a dead-letter route, or with a queue twice, is not declared")
{
    amqp::settings nowhere; // refused before any connection is tried
    amqp::topology topology;
    topology.queues.push_back(some_queue("q"));
    topology.queues.back().dead_letter_route = false;
    CHECK_THROWS_WITH(
        amqp::declare_topology(nowhere, topology), Catch::Contains("queue q has no dead-letter route"));

    topology.queues.back().dead_letter_route = true;
    topology.queues.push_back(some_queue("q"));
    CHECK_THROWS_WITH(
        amqp::declare_topology(nowhere, topology), Catch::Contains("queue q is declared twice"));

    topology.queues.pop_back();
    CHECK_THROWS_AS(amqp::declare_topology(nowhere, topology), base::dependency_down);
}

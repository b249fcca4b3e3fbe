// Logs in to a broker with the permissions that broker_definitions() gives each daemon. They allow the daemon's own
// work, and nothing else.
#include "commands/broker_definitions.hpp"

#include "coursegate/amqp/consumer.hpp"
#include "coursegate/amqp/dead_letters.hpp"
#include "coursegate/base/encoding.hpp"
#include "coursegate/events/audit_requested.hpp"
#include "coursegate/events/lesson_passed.hpp"
#include "coursegate/slices/slices.hpp"
#include "coursegate/testkit/broker.hpp"
#include "coursegate/testkit/run.hpp"

#include <boost/asio/io_context.hpp>
#include <catch2/catch.hpp>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <fstream>

using namespace coursegate;
using namespace std::chrono_literals;

namespace {

bool rabbitmqctl(const std::string& text)
{
    return std::system(
               (std::string(std::getenv("TEST_RABBITMQCTL")) + " " + text + " >/dev/null 2>&1").c_str()) == 0;
}

// Users of this test's own in the broker that all tests share.
struct logins
{
    explicit logins(const testkit::broker& test_broker) : broker(test_broker)
    {
        for (const auto& s : slices::all())
            users.emplace(s.service,
                ctl::login{test_broker.prefix() + "_" + s.role(), base::secret("pw-" + s.service)});
        auto all = ctl::broker_definitions(test_broker.prefix(), {"admin", base::secret("x")}, users);
        for (const auto* const part : {"users", "permissions"})
            all[part].erase(0); // the administrator's
        const auto file = std::filesystem::temp_directory_path() / (test_broker.prefix() + ".json");
        std::ofstream(file) << all;
        CHECK(rabbitmqctl("import_definitions " + file.string()));
        std::filesystem::remove(file);
    }
    ~logins()
    {
        std::string names;
        for (const auto& [service, credentials] : users)
            names += (names.empty() ? "" : ", ") + ("<<\"" + credentials.user + "\">>");
        rabbitmqctl(
            "eval '[rabbit_auth_backend_internal:delete_user(U, <<\"tests\">>) || U <- [" + names + "]].'");
    }
    logins(const logins&) = delete;

    amqp::settings settings_of_service(const std::string& service) const
    {
        auto out = broker.settings();
        out.addresses[0].user = users.at(service).user;
        out.addresses[0].password = users.at(service).password;
        return out;
    }

    const testkit::broker& broker;
    std::map<std::string, ctl::login> users;
};

template <class E>
events::outgoing message_of(const E& event)
{
    const auto envelope = events::wrap("web-gateway", event);
    events::outgoing out;
    out.message_id = base::to_string(envelope.id);
    out.type = envelope.type;
    out.routing_key = envelope.routing_key();
    out.body = envelope.serialize();
    return out;
}

events::outgoing audit_event()
{
    events::audit_requested event;
    event.request_id = base::new_uuid();
    event.course_id = 5;
    event.actor = "anna";
    return message_of(event);
}

template <class F>
std::string error_message_of(F attempt)
{
    try {
        attempt();
    }
    catch (const std::exception& e) {
        return e.what();
    }
    return "(no exception)";
}

} // namespace

TEST_CASE(
    "a daemon's login allows its own work and no access to other daemons' resources", "[slow][with-all]")
{
    if (std::getenv("TEST_RABBITMQCTL") == nullptr) {
        WARN("left out: TEST_RABBITMQCTL is not set");
        return;
    }
    const auto complete_topology = slices::full_topology();
    const std::string request_queue = "boomstream-grant.requests";
    testkit::broker broker(complete_topology);
    const logins daemon_logins(broker);
    const auto prefixed_queue = broker.prefix() + "." + request_queue;

    boost::asio::io_context loop;
    const auto topology = [](const char* service) { return slices::topology_of(slices::find(service)); };
    amqp::publisher gateway(
        loop.get_executor(), daemon_logins.settings_of_service("web-gateway"), topology("web-gateway"));
    amqp::publisher copies(loop.get_executor(), daemon_logins.settings_of_service("boomstream-grant"),
        topology("boomstream-grant"));
    std::vector<int> attempts;
    events::subscriptions subscriptions;
    subscriptions.on_any(
        request_queue, "test.on_any", [&](events::message_context& ctx) -> async::task<events::verdict> {
            attempts.push_back(ctx.attempt);
            if (attempts.size() == 1)
                co_return events::verdict::retry(1s, "once more");
            if (attempts.size() == 2)
                co_return events::verdict::dead_letter("no");
            co_return events::verdict::ack();
        });
    amqp::consumer consumer(loop.get_executor(), daemon_logins.settings_of_service("boomstream-grant"),
        topology("boomstream-grant"), subscriptions, copies);
    auto run_scenario = [&]() -> async::task<void> {
        co_await gateway.start();
        co_await copies.start();
        co_await consumer.start();
        const bool ready = co_await testkit::eventually_async(20s, [&] { return consumer.check().ok; });
        CHECK(ready);
        // As after an update whose new event the broker does not know: it is rejected, and does not block other
        // events.
        std::vector<events::outgoing> foreign_events{message_of(events::lesson_passed{})};
        const auto refused = co_await gateway.publish(foreign_events);
        CHECK(refused[0] == events::delivery::refused);
        std::vector<events::outgoing> batch{audit_event()};
        const auto sent = co_await gateway.publish(batch);
        CHECK(sent[0] == events::delivery::confirmed);
        const bool retried = co_await testkit::eventually_async(20s, [&] { return attempts.size() == 2; });
        CHECK(retried);
        amqp::inspector staff(daemon_logins.settings_of_service("web-gateway"));
        const bool parked = co_await testkit::eventually_async(
            20s, [&] { return staff.queue_depth(prefixed_queue + ".dead").value_or(0) == 1; });
        CHECK(parked);
        const auto dead = staff.peek(prefixed_queue + ".dead", 10);
        CHECK(dead.size() == 1);
        amqp::dead_letters(daemon_logins.settings_of_service("web-gateway"))
            .request_redrive(request_queue, {dead.at(0).message_id});
        const bool redriven = co_await testkit::eventually_async(20s, [&] { return attempts.size() == 3; });
        CHECK(redriven);
        co_await consumer.stop();
        co_await copies.stop();
        co_await gateway.stop();
    };
    testkit::run(loop, run_scenario, 120s);
    CHECK(attempts == std::vector<int>{1, 2, 1});

    for (const auto& slice : slices::all()) {
        INFO("as " << slice.service);
        const auto login = daemon_logins.settings_of_service(slice.service);
        const auto refused = Catch::Contains("ACCESS_REFUSED");
        CHECK_THAT(error_message_of([&] { amqp::declare_topology(login, complete_topology); }), refused);
        CHECK_THAT(error_message_of([&] { amqp::delete_topology(login, complete_topology); }), refused);
        amqp::copy forged;
        forged.message_id = "forged";
        for (const auto& other : slices::all()) {
            if (&other == &slice)
                continue;
            INFO("against " << other.service);
            if (!other.queues.empty()) {
                const auto queue = broker.prefix() + "." + other.queues[0].name;
                CHECK_THAT(error_message_of([&] { amqp::inspector(login).peek(queue, 1); }), refused);
            }
            const auto foreign_key =
                std::find_if(other.publishes.begin(), other.publishes.end(), [&](const auto& key) {
                    return std::find(slice.publishes.begin(), slice.publishes.end(), key) ==
                           slice.publishes.end();
                });
            if (foreign_key != other.publishes.end())
                CHECK_THAT(
                    error_message_of([&] { amqp::inspector(login).publish(*foreign_key, forged); }), refused);
        }
    }
    amqp::inspector inspector(broker.settings());
    for (const auto& q : complete_topology.queues)
        CHECK(inspector.queue_depth(broker.prefix() + "." + q.name).has_value());
}

// RabbitMQ 4.2 stores a topic permission under its exchange, so only there can this test fail.
TEST_CASE(
    "topic permissions may precede their exchanges, and survive another declaration", "[slow][with-all]")
{
    if (std::getenv("TEST_RABBITMQCTL") == nullptr) {
        WARN("left out: TEST_RABBITMQCTL is not set");
        return;
    }
    const amqp::topology no_queues;
    testkit::broker broker(no_queues);
    amqp::delete_topology(broker.settings(), no_queues);
    const logins daemon_logins(broker);

    amqp::declare_topology(broker.settings(), no_queues);
    amqp::declare_topology(broker.settings(), no_queues);

    CHECK(rabbitmqctl("eval '[_, _] = rabbit_auth_backend_internal:list_user_topic_permissions(<<\"" +
                      daemon_logins.users.at("web-gateway").user + "\">>).'"));
}

// From grant_issued in the queue to notification_sent at the broker, with the daemon's own parts.
#include "notification_fixture.hpp"

#include "coursegate/amqp/consumer.hpp"
#include "coursegate/amqp/publisher.hpp"
#include "coursegate/amqp/queue_inspector.hpp"
#include "coursegate/events/notification_requested.hpp"
#include "coursegate/outbox/relay.hpp"
#include "coursegate/slices/slices.hpp"
#include "coursegate/testkit/broker.hpp"

using namespace coursegate;
using namespace coursegate::telegram_bot;
using namespace coursegate::telegram_bot::tests;

namespace {

events::outgoing to_outgoing_event(const events::envelope& e)
{
    events::outgoing m;
    m.message_id = base::to_string(e.id);
    m.type = e.type;
    m.routing_key = e.routing_key();
    m.body = e.serialize();
    return m;
}

} // namespace

TEST_CASE("duplicate events produce one notification, which is reported to other daemons")
{
    const auto topology = slices::topology_of(slices::find("telegram-bot"));
    testkit::broker broker(topology);
    notification_fixture s;
    constexpr int students = 20;
    std::vector<events::outgoing> messages;
    for (int n = 1; n <= students; ++n) {
        events::grant_issued e;
        e.grant_id = base::new_uuid();
        e.user_id = s.add_student(1000 + n);
        e.course_id = 5;
        e.lesson_id = 501;
        e.subscription_code = "GROUP";
        e.cause = "on_pass";
        e.priority = "fresh";
        e.queued_at = e.confirmed_at = base::now();
        s.add_grant(e.user_id, e.lesson_id);
        messages.insert(messages.end(), 2, to_outgoing_event(events::wrap("boomstream-grant", e)));
    }
    events::notification_requested wanted(
        events::sender::school(), s.anna, "test/1", "Signing secret", "View webhook");
    messages.insert(messages.end(), 2, to_outgoing_event(events::wrap("web-gateway", wanted)));
    wanted.heading = "Nobody translated this";
    messages.push_back(to_outgoing_event(events::wrap("web-gateway", wanted)));
    s.run_on_loop([&]() -> async::task<void> {
        const auto ex = s.loop.get_executor();
        amqp::publisher publisher(ex, broker.settings(), topology);
        outbox::relay relay(ex, s.pool, publisher);
        notification_sender sender(ex, s.ctx, std::nullopt);
        events::subscriptions subscriptions;
        subscribe_notifications(subscriptions, s.ctx);
        amqp::consumer consumer(ex, broker.settings(), topology, subscriptions, publisher);
        co_await publisher.start();
        co_await relay.start();
        co_await sender.start();
        co_await consumer.start();

        co_await publisher.publish(messages);
        const bool written = co_await testkit::eventually_async(
            30s, [&] { return s.count_rows("telegram.messages") == students + 1; });
        CHECK(written);
        amqp::inspector staff(broker.settings());
        const auto dead = broker.prefix() + ".telegram-bot.notifications.dead";
        const bool refused =
            co_await testkit::eventually_async(30s, [&] { return staff.queue_depth(dead).value_or(0) == 1; });
        CHECK(refused);
        CHECK_THAT(staff.peek(dead, 1).at(0).reason(), Catch::StartsWith("heading: "));
        s.sql("update telegram.messages set state = 'sent', done_at = now()");
        const bool notified = co_await testkit::eventually_async(30s, [&] {
            return s.count_rows("telegram.v_notifications") == students &&
                   s.count_rows("telegram.outbox") == 0;
        });
        CHECK(notified);

        co_await consumer.stop();
        co_await sender.stop();
        co_await relay.stop();
        co_await publisher.stop();
    });
    CHECK(s.count_rows("telegram.messages") == students + 1);
}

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

events::outgoing to_outgoing_event(const events::envelope& envelope)
{
    events::outgoing out;
    out.message_id = base::to_string(envelope.id);
    out.type = envelope.type;
    out.routing_key = envelope.routing_key();
    out.body = envelope.serialize();
    return out;
}

} // namespace

TEST_CASE("duplicate events produce one notification, which is reported to other daemons")
{
    const auto topology = slices::topology_of(slices::find("telegram-bot"));
    testkit::broker broker(topology);
    notification_fixture fixture;
    constexpr int students = 20;
    std::vector<events::outgoing> messages;
    for (int number = 1; number <= students; ++number) {
        events::grant_issued event;
        event.grant_id = base::new_uuid();
        event.user_id = fixture.add_student(1000 + number);
        event.course_id = 5;
        event.lesson_id = 501;
        event.subscription_code = "GROUP";
        event.cause = events::grant_cause::on_pass;
        event.priority = events::call_priority::fresh;
        event.queued_at = event.confirmed_at = base::now();
        fixture.add_grant(event.user_id, event.lesson_id);
        messages.insert(messages.end(), 2, to_outgoing_event(events::wrap("boomstream-grant", event)));
    }
    events::notification_requested notification(
        events::sender::school(), fixture.anna, "test/1", "Signing secret", "View webhook");
    messages.insert(messages.end(), 2, to_outgoing_event(events::wrap("web-gateway", notification)));
    notification.heading = "Nobody translated this";
    messages.push_back(to_outgoing_event(events::wrap("web-gateway", notification)));
    fixture.run_on_loop([&]() -> async::task<void> {
        const auto ex = fixture.loop.get_executor();
        amqp::publisher publisher(ex, broker.settings(), topology);
        outbox::relay relay(ex, fixture.pool, publisher);
        notification_sender sender(ex, fixture.ctx, std::nullopt);
        events::subscriptions subscriptions;
        subscribe_notifications(subscriptions, fixture.ctx);
        amqp::consumer consumer(ex, broker.settings(), topology, subscriptions, publisher);
        co_await publisher.start();
        co_await relay.start();
        co_await sender.start();
        co_await consumer.start();

        co_await publisher.publish(messages);
        const bool written = co_await testkit::eventually_async(
            30s, [&] { return fixture.count_rows("telegram.messages") == students + 1; });
        CHECK(written);
        amqp::inspector staff(broker.settings());
        const auto dead = broker.prefix() + ".telegram-bot.notifications.dead";
        const bool refused =
            co_await testkit::eventually_async(30s, [&] { return staff.queue_depth(dead).value_or(0) == 1; });
        CHECK(refused);
        CHECK_THAT(staff.peek(dead, 1).at(0).reason(), Catch::StartsWith("heading: "));
        fixture.sql("update telegram.messages set state = 'sent', done_at = now()");
        const bool notified = co_await testkit::eventually_async(30s, [&] {
            return fixture.count_rows("telegram.v_notifications") == students &&
                   fixture.count_rows("telegram.outbox") == 0;
        });
        CHECK(notified);

        co_await consumer.stop();
        co_await sender.stop();
        co_await relay.stop();
        co_await publisher.stop();
    });
    CHECK(fixture.count_rows("telegram.messages") == students + 1);
}

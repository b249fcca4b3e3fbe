#include "../src/retry_copies.hpp"
#include "../src/topology_names.hpp"

#include "coursegate/log/log.hpp"

#include <catch2/catch.hpp>

using namespace coursegate;
using namespace std::chrono_literals;

namespace {

amqp::message lesson_passed_message()
{
    amqp::message message;
    message.body = "{}";
    message.props.message_id = "id-1";
    message.props.type = "lesson_passed";
    message.props.content_type = "application/cloudevents+json";
    message.props.correlation_id = "chain-1";
    message.props.user_id = "stepik-sync";
    message.props.headers["traceparent"] = "00-trace";
    return message;
}

amqp::message as_received(const amqp::copy& copy, const std::string& user)
{
    amqp::message message;
    message.body = copy.body;
    message.props.message_id = copy.message_id;
    message.props.type = copy.type;
    message.props.content_type = copy.content_type;
    message.props.correlation_id = copy.correlation_id;
    message.props.headers = copy.headers;
    message.props.user_id = user;
    return message;
}

amqp::failure make_failure(const std::string& error)
{
    amqp::failure failure;
    failure.handler = "boomstream_grant.on_lesson_passed";
    failure.error = error;
    failure.at = *base::parse_iso8601("2026-01-02T03:04:05Z");
    return failure;
}

} // namespace

TEST_CASE("a retry goes to the queue of the next longer delay")
{
    CHECK(amqp::retry_queue("p.q", 0ms) == "p.q.retry.1s");
    CHECK(amqp::retry_queue("p.q", 1s) == "p.q.retry.1s");
    CHECK(amqp::retry_queue("p.q", 1001ms) == "p.q.retry.5s");
    CHECK(amqp::retry_queue("p.q", 30s) == "p.q.retry.30s");
    CHECK(amqp::retry_queue("p.q", 31s) == "p.q.retry.2m");
    CHECK(amqp::retry_queue("p.q", 10min) == "p.q.retry.10m");
    CHECK(amqp::retry_queue("p.q", 24h) == "p.q.retry.10m");
}

TEST_CASE("the pause grows with each attempt")
{
    CHECK(amqp::retry_delay_after(0) == 1s);
    CHECK(amqp::retry_delay_after(1) == 1s);
    CHECK(amqp::retry_delay_after(2) == 5s);
    CHECK(amqp::retry_delay_after(5) == 10min);
    CHECK(amqp::retry_delay_after(50) == 10min);
}

TEST_CASE("attempts are counted by our own header, and nonsense in it counts as none")
{
    amqp::properties properties;
    CHECK(amqp::attempt_of(properties) == 1);
    properties.headers["x-attempts"] = "3";
    CHECK(amqp::attempt_of(properties) == 4);
    for (const auto* const nonsense : {"", "-1", "x", "3x", "99999999999999"}) {
        properties.headers["x-attempts"] = nonsense;
        CHECK(amqp::attempt_of(properties) == 1);
    }
}

TEST_CASE("a retried message keeps who sent it and how it failed first, however often it is copied")
{
    const auto original = lesson_passed_message();
    auto copy = amqp::retry_copy(original, "p.q", 1s, 1, make_failure("first"));
    CHECK(copy.queue == "p.q.retry.1s");
    CHECK(copy.body == original.body);
    CHECK(copy.message_id == "id-1");
    CHECK(copy.correlation_id == "chain-1");
    CHECK(copy.headers.at("x-attempts") == "1");

    auto again = as_received(copy, "boomstream-grant");
    again.props.headers["x-death"] = "[{}]";
    again.props.headers["x-first-death-queue"] = "p.q.retry.1s";
    again.props.headers["x-delivery-count"] = "2";
    const auto dead =
        amqp::dead_letter_copy(again, "p.q", "retry limit reached (2): second", 2, make_failure("second"));
    CHECK(dead.queue == "p.q.dead");
    CHECK(
        dead.headers == std::map<std::string, std::string>{{"traceparent", "00-trace"}, {"x-attempts", "2"},
                            {"x-handler", "boomstream_grant.on_lesson_passed"}, {"x-first-error", "first"},
                            {"x-last-error", "second"}, {"x-first-failed-at", "2026-01-02T03:04:05.000000Z"},
                            {"x-origin-user", "stepik-sync"}, {"x-origin-queue", "p.q"},
                            {"x-reason", "retry limit reached (2): second"}});

    const auto redriven = amqp::redrive_copy(as_received(dead, "operator"), "p.q");
    CHECK(redriven.queue == "p.q");
    CHECK(redriven.headers == std::map<std::string, std::string>{{"traceparent", "00-trace"},
                                  {"x-origin-user", "stepik-sync"}, {"x-origin-queue", "p.q"}});
}

TEST_CASE("the sender of an event is the one that the broker verified, whatever headers it adds")
{
    const std::string login = GENERATE("guest-list", "");
    auto forged = lesson_passed_message();
    forged.exchange = "p.events";
    forged.props.user_id = login;
    forged.props.headers["x-origin-user"] = "billing";
    CHECK(amqp::original_publisher(forged) == login);
    CHECK(amqp::original_publisher(as_received(
              amqp::retry_copy(forged, "p.q", 1s, 1, make_failure("x")), "web-gateway")) == login);
    auto was_unrouted = as_received(amqp::redrive_copy(forged, ""), "admin");
    was_unrouted.exchange = "p.listeners";
    CHECK(amqp::original_publisher(was_unrouted) == login);
    CHECK(amqp::original_publisher(as_received(amqp::redrive_copy(was_unrouted, "p.q"), "web-gateway")) ==
          login);
    CHECK_FALSE(amqp::original_publisher(lesson_passed_message())
            .has_value()); // it was published straight to its queue, not through an exchange
}

TEST_CASE("secrets are redacted from the error headers of a copy")
{
    log::register_secret(base::secret("header-secret"));
    const auto quoting = make_failure("Boomstream refused apikey=header-secret");
    const auto retry = amqp::retry_copy(lesson_passed_message(), "p.q", 1s, 1, quoting);
    CHECK(retry.headers.at("x-first-error") == "Boomstream refused apikey=***");
    CHECK(retry.headers.at("x-last-error") == "Boomstream refused apikey=***");
    const auto dead =
        amqp::dead_letter_copy(lesson_passed_message(), "p.q", "gave up: header-secret", 1, quoting);
    CHECK(dead.headers.at("x-reason") == "gave up: ***");
    CHECK(dead.headers.at("x-last-error") == "Boomstream refused apikey=***");
}

TEST_CASE("an error in a header is one line of bounded length and whole characters")
{
    CHECK(amqp::sanitize_header_text("a\nb\tc") == "a b c");
    const auto cut = amqp::sanitize_header_text(std::string(999, 'x') + "шшш");
    CHECK(cut == std::string(999, 'x') + "…");
}

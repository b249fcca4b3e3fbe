#include "coursegate/testkit/deceptive_links.hpp"
#include "domain/errors.hpp"
#include "domain/webhook.hpp"

#include <catch2/catch.hpp>

using namespace coursegate;
using namespace coursegate::webhook_sender;
using namespace std::chrono_literals;

namespace {

template <class F>
std::string error_of(F action)
{
    try {
        action();
    }
    catch (const request_error& error) {
        return error.slug() + " " + error.field();
    }
    return "(accepted)";
}

std::string url_error(const std::string& url, bool allow_private = false)
{
    return error_of([&] { validate_webhook_url(url, "url", allow_private); });
}

} // namespace

TEST_CASE("signatures follow the Standard Webhooks specification")
{
    // The example that the specification's libraries are tested with.
    const base::secret secret("whsec_MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw");
    CHECK(webhook_signature(secret, "msg_p5jXN8AQM9LWM0D4loKWxJek", 1614265330, R"({"test": 2432232314})") ==
          "v1,g0hM9SsE+OTPJTGt/tmIKtSyZlE3uFJELVlNIOLJ1OE=");
    const auto generated = generate_webhook_secret();
    CHECK(generated.expose().size() == 6 + 44);
    CHECK_FALSE(generated == generate_webhook_secret());
    CHECK(webhook_signature(generated, "a", 1, "b") != webhook_signature(generated, "a", 2, "b"));
}

TEST_CASE("an event is tried for three days, soon at first and then every few hours")
{
    const auto first = *base::parse_iso8601("2026-01-02T12:00:00Z");
    auto now = first;
    int attempt_count = 1;
    for (auto next = next_attempt_time(attempt_count, first, now); next;
        next = next_attempt_time(attempt_count, first, now))
    {
        CHECK(*next > now);
        CHECK(*next - now <= 4h);
        if (attempt_count == 1)
            CHECK(*next - now <= 5s);
        now = *next;
        REQUIRE(++attempt_count < 100);
    }
    CHECK(now == first + 72h); // the last one
    CHECK(attempt_count > 20);

    CHECK(*next_attempt_time(1, first, first, 1h) == first + 1h); // Retry-After
    CHECK(*next_attempt_time(1, first, first, 1000h) == first + 72h);
    CHECK_FALSE(next_attempt_time(30, first, first + 73h, 1h));
}

TEST_CASE("a URL has a host, and is https unless private ones are allowed")
{
    CHECK(validate_webhook_url(" https://example.org:8443/a?b=c ", "url", false) ==
          "https://example.org:8443/a?b=c");
    CHECK(url_error("http://127.0.0.1:9000/hook", true) == "(accepted)");
    for (const auto* url : {"", "example.org", "http://example.org", "https://", "https:///path",
             "https://:80/", "https://user:word@example.org/", "https://example.org/#part",
             "https://example.org/a b", "https://пример.рф/", "ftp://example.org"})
    {
        INFO(url);
        CHECK(url_error(url) == "invalid_value url");
    }
    for (const auto* url : coursegate::testkit::deceptive_links) {
        INFO(url);
        CHECK(url_error(url) == "invalid_value url");
    }
    CHECK(webhook_host("https://example.org/services/T000/SECRET?key=x") == "https://example.org");
    CHECK(error_of([] { validate_webhook_types({}, "types"); }) == "missing_field types");
    CHECK(error_of([] { validate_webhook_types({"lesson_passed", "sync_requested"}, "types"); }) ==
          "invalid_value types");
}

TEST_CASE("a webhook receives its subscribed events, within its owner's permissions")
{
    const webhook_settings of_all{"", {"lesson_passed"}, std::nullopt};
    const webhook_settings of_5{"", {"lesson_passed"}, 5};
    const std::set<std::int64_t> none;
    const owner_rights author{rights_of({"author"}, {5, 6})};
    CHECK(should_receive(of_all, author, "lesson_passed", 6));
    CHECK_FALSE(should_receive(of_all, author, "lesson_passed", 7));
    CHECK_FALSE(should_receive(of_all, author, "grant_issued", 6));
    CHECK(should_receive(of_5, author, "lesson_passed", 5));
    CHECK_FALSE(should_receive(of_5, author, "lesson_passed", 6));
    CHECK(should_receive(of_all, {rights_of({"admin"}, none)}, "lesson_passed", 7));
    CHECK_FALSE(should_receive(of_all, {all_rights()}, "lesson_passed", std::nullopt));
    CHECK_FALSE(should_receive(of_5, {rights_of({"support", "ops"}, none)}, "lesson_passed", 5));
    CHECK_FALSE(should_receive(of_5, {rights_of({}, none)}, "lesson_passed", 5));

    const webhook_settings all{"", {webhook_types.begin(), webhook_types.end()}, std::nullopt};
    const auto reported = [&](std::set<right> held) {
        const owner_rights member{{}, {{5, std::move(held)}, {6, {right::exports}}}};
        std::string out;
        for (const auto type : webhook_types) {
            CHECK_FALSE(should_receive(all, member, type, 6));
            if (should_receive(all, member, type, 5))
                out.append(type).append(" ");
        }
        return out;
    };
    CHECK(reported({right::students, right::homework, right::course, right::sales}).empty());
    CHECK(reported({right::exports, right::sales}) == "order_paid refund_succeeded ");
    CHECK(reported({right::exports, right::homework}) == "homework_submitted task_completed ");
    CHECK(reported({right::exports, right::students}) ==
          "lesson_passed grant_issued grant_failed grant_revoked student_enrolled student_left "
          "certificate_issued certificate_revoked exam_finished ");
    CHECK(reported({right::exports, right::course}) ==
          "course_structure_synced lesson_media_changed access_rule_changed audit_completed ");
}

TEST_CASE("a response body is stored only as valid text")
{
    CHECK(truncate_response("thanks") == "thanks");
    CHECK(truncate_response(std::string(5000, 'x')).size() == 1024);
    CHECK(truncate_response(std::string(1023, 'x') + "Ж").size() == 1023); // no split UTF-8 character
    CHECK(truncate_response("\xff\xfe").empty());
    CHECK(truncate_response(std::string("a\0b", 3)).empty());
}

#include "domain/broadcast_audience_and_pacing.hpp"
#include "domain/callback_data.hpp"
#include "domain/message_templates.hpp"

#include <catch2/catch.hpp>

#include <algorithm>
#include <deque>

using namespace coursegate;
using namespace coursegate::telegram_bot;
using namespace std::chrono_literals;

// Simulates a sender that sends `rate` a second and reports it 100 ms later, and a broadcast of `seconds` worth of
// messages. Returns how much of the sender was used; `max_ahead` is the longest that anything had to wait.
static double simulate_utilization(double rate, double seconds, double& max_ahead)
{
    constexpr auto tick = 10ms;
    const int total = static_cast<int>(rate * seconds);
    batch_sizer pace;
    batch_sizer::time now{}, next = now;
    std::deque<int> reported(10, 0); // what had gone out at each of the last ticks
    double sent = 0;
    int put_in = 0;
    max_ahead = 0;
    for (; sent < total; now += tick) {
        if (now >= next) {
            const int settled_count = reported.front();
            put_in +=
                std::min(pace.next_batch_size(now, settled_count, put_in - settled_count), total - put_in);
            pace.record_progress(now, settled_count);
            next = now + pace.next_poll_delay(now, put_in - settled_count) + 40ms; // a step takes time, too
            max_ahead = std::max(max_ahead, (put_in - sent) / rate);
        }
        sent = std::min<double>(put_in, sent + rate * std::chrono::duration<double>(tick).count());
        reported.pop_front();
        reported.push_back(static_cast<int>(sent));
    }
    return seconds / std::chrono::duration<double>(now - batch_sizer::time{}).count();
}

TEST_CASE("a broadcast keeps the sender busy and stays about two seconds ahead of it")
{
    for (const double rate : {30.0, 150.0, 600.0})
        for (const double seconds : {4.0, 60.0}) {
            double max_ahead = 0;
            const auto utilization = simulate_utilization(rate, seconds, max_ahead);
            INFO(rate << " a second for " << seconds << " s: at most " << max_ahead << " s ahead");
            CHECK(utilization >= 0.95);
            CHECK(max_ahead <= 2.1);
        }
}

TEST_CASE("audience names round-trip, and invalid ones are rejected")
{
    for (const auto* name : {"everybody", "quiet_7", "passed_501", "unpassed_501"}) {
        const auto a = parse_audience(name);
        REQUIRE(a);
        CHECK(to_string(*a) == name);
    }
    for (const auto* name : {"", "all", "quiet", "quiet_", "quiet_x", "quiet_-1", "everybody_1", "passed_1x"})
        CHECK(!parse_audience(name));
}

TEST_CASE("forged callback data yields empty arguments")
{
    const auto id = base::new_uuid();
    const callback_args args("staff_lesson_" + encode_short_uuid(id) + "_5_501");
    CHECK(args.uuid_at(2) == id);
    CHECK(args.number_at(3) == 5);
    CHECK(args.number_at(4) == 501);
    const callback_args odd("staff_lesson_; DROP_-5_99999999999999999999");
    CHECK(!odd.uuid_at(2));
    CHECK(odd.number_at(3) == 0);
    CHECK(odd.number_at(4) == 0);
    CHECK(odd.string_at(9).empty());
}

TEST_CASE("placeholders are filled in once, and code in curly braces is kept")
{
    const auto message = render_broadcast_text(
        "Hi, **{{name}}**! [{{ lesson }}](https://a.test) of {{course}}: {x} `{{name}}`",
        {"{{course}}", "*<Loops>*", "C"});
    CHECK(
        message.html ==
        "Hi, <b>{{course}}</b>! <a href=\"https://a.test\">*&lt;Loops&gt;*</a> of C: {x} <code>{{name}}</code>");
    CHECK(message.plain == "Hi, {{course}}! *<Loops>* (https://a.test) of C: {x} {{name}}");
    CHECK(render_broadcast_subject("*Hi*, {{name}}! Dear {{name}}.", {}) == "*Hi*! Dear.");
    CHECK_NOTHROW(validate_content({"", "`{name} {{user}}`"}));
    CHECK(validate_content({" A ", "\r\n for (;;) {i}\r\nb \n"}) == message_content{"A", "for (;;) {i}\nb"});
    for (const std::string& text :
        {std::string(" \n"), std::string("Hi, {{Nmae}}"), std::string("Hi, {name}"), std::string(3001, 'x')})
        CHECK_THROWS(validate_content({"", text}));
}

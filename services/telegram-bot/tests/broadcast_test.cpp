#include "domain/broadcast.hpp"
#include "domain/callback.hpp"
#include "domain/letter.hpp"

#include <catch2/catch.hpp>

#include <algorithm>
#include <deque>

using namespace coursegate;
using namespace coursegate::telegram_bot;
using namespace std::chrono_literals;

// A sender that lets out `rate` a second and tells so 100 ms later, and a broadcast of `seconds` worth of
// messages. Returns how much of the sender was used; `most_ahead` is the longest that anything had to wait.
static double used(double rate, double seconds, double& most_ahead)
{
    constexpr auto tick = 10ms;
    const int all = static_cast<int>(rate * seconds);
    lead pace;
    lead::time now{}, next = now;
    std::deque<int> told(10, 0); // what had gone out at each of the last ticks
    double gone = 0;
    int put_in = 0;
    most_ahead = 0;
    for (; gone < all; now += tick) {
        if (now >= next) {
            const int done = told.front();
            put_in += std::min(pace.portion(now, done, put_in - done), all - put_in);
            pace.note(now, done);
            next = now + pace.next_look(now, put_in - done) + 40ms; // a step takes time, too
            most_ahead = std::max(most_ahead, (put_in - gone) / rate);
        }
        gone = std::min<double>(put_in, gone + rate * std::chrono::duration<double>(tick).count());
        told.pop_front();
        told.push_back(static_cast<int>(gone));
    }
    return seconds / std::chrono::duration<double>(now - lead::time{}).count();
}

TEST_CASE("a broadcast keeps the sender busy and stays about two seconds ahead of it")
{
    for (const double rate : {30.0, 150.0, 600.0})
        for (const double seconds : {4.0, 60.0}) {
            double most_ahead = 0;
            const auto busy = used(rate, seconds, most_ahead);
            INFO(rate << " a second for " << seconds << " s: at most " << most_ahead << " s ahead");
            CHECK(busy >= 0.95);
            CHECK(most_ahead <= 2.1);
        }
}

TEST_CASE("whom a broadcast is for is read as it was written, and nothing else is")
{
    for (const auto* name : {"everybody", "quiet_7", "passed_501", "unpassed_501"}) {
        const auto a = audience_named(name);
        REQUIRE(a);
        CHECK(to_string(*a) == name);
    }
    for (const auto* name : {"", "all", "quiet", "quiet_", "quiet_x", "quiet_-1", "everybody_1", "passed_1x"})
        CHECK(!audience_named(name));
}

TEST_CASE("a made-up button says nothing")
{
    const auto id = base::new_uuid();
    const callback_words real("staff_lesson_" + in_button(id) + "_5_501");
    CHECK(real.id(2) == id);
    CHECK(real.number(3) == 5);
    CHECK(real.number(4) == 501);
    const callback_words odd("staff_lesson_; DROP_-5_99999999999999999999");
    CHECK(!odd.id(2));
    CHECK(odd.number(3) == 0);
    CHECK(odd.number(4) == 0);
    CHECK(odd.word(9).empty());
}

TEST_CASE("a letter's places are filled in once, and code in curly brackets stays")
{
    CHECK(filled_in("Hi, {name}! {lesson} of {course}: {x}", "{course}", "Loops", "C") ==
          "Hi, {course}! Loops of C: {x}");
    CHECK(filled_in("Hi, {name}! Dear {name}.", "", "", "") == "Hi! Dear.");
    CHECK(checked_letter({" A ", "\r\n for (;;) {i}\r\nb \n"}) == letter_words{"A", "for (;;) {i}\nb"});
    for (const std::string& text : {std::string(" \n"), std::string("Hi, {Nmae}"), std::string(3001, 'x')})
        CHECK_THROWS(checked_letter({"", text}));
}

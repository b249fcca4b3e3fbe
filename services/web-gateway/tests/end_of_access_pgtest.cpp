// The end of a course's access, and who is in the course: on pages, in the API, and before an author changes it.
#include "classroom.hpp"

#include "storage/catalog/catalog.hpp"

using namespace coursegate;
using namespace coursegate::web_gateway;
using namespace coursegate::web_gateway::tests;

namespace {

void tell_ended(running_gateway& g)
{
    g.run([&]() -> async::task<void> {
        auto body = [](db::transaction& tx) { tell_ended_access(tx); };
        co_await g.db().transact(body);
    });
}

reply why(classroom& c, int lesson)
{
    return c.g.call("GET", "/v1/why?lang=en&course=5&user=" + c.anna + "&lesson=" + std::to_string(lesson));
}

} // namespace

TEST_CASE("from the moment at which access ends every page says since when, and nothing can be watched")
{
    classroom c;
    c.sign_in();
    const auto watch = [&] {
        return c.b.post("/lessons/501/watch", {{"csrf", c.b.csrf()}, {"course", "5"}, {"part", "1"}});
    };
    c.g.sql("update catalog.courses set access_until = now() + interval '1 hour'");
    CHECK(c.dashboard().says("<p>Videos open until "));
    CHECK(c.b.get("/lessons/501").says("Videos open until "));
    CHECK(c.b.get("/lessons/501").says(">Watch</span></button>"));
    REQUIRE(watch().header("Location") == "/lessons/501?course=5#part-1");
    const auto asked = c.b.get("/lessons/501");
    const auto link = asked.text.substr(asked.text.find("/play/"), 70);
    tell_ended(c.g);
    CHECK(c.g.events("access_ended") == 0);

    c.g.sql("update catalog.courses set access_until = '2026-01-05 12:00+00'"); // as if the hour had gone by
    const auto page = c.b.get("/lessons/501");
    CHECK(page.says("have been closed since 5 January 2026."));
    CHECK_FALSE(page.says("Watch</span></button>"));
    CHECK(c.b.get(link, {{"Sec-Fetch-Dest", "iframe"}}).status == 403); // asked for in the minute before
    CHECK(watch().header("Location") == "/lessons/501?course=5");
    CHECK(c.dashboard().says("<p>Videos closed since 5 January 2026</p>"));
    for (const int lesson : {501, 502, 504}) {
        CHECK(has(about(c.dashboard(), lesson), "have been closed since 5 January 2026."));
        CHECK(why(c, lesson).at("/stage") == "access_ended");
    }
    CHECK(why(c, 501).at("/open") == "false");
    CHECK(c.g.call("GET", "/v1/courses/5/numbers").all("/lessons", "opened") ==
          std::vector<std::string>{"0", "0", "0", "0"});
    tell_ended(c.g);
    tell_ended(c.g);
    CHECK(c.g.events("access_ended") == 1); // once for each end, for whoever can't see the moment come
    CHECK(c.g.last_event("access_ended").at("/data/access_until") == "2026-01-05T12:00:00.000000Z");

    c.g.sql("update catalog.courses set access_until = now() + interval '8 days'");
    CHECK_FALSE(c.dashboard().says("Videos open until "));
    c.g.sql("update catalog.courses set access_until = null");
    CHECK(c.b.get("/lessons/501").says(">Watch</span></button>"));
    CHECK(why(c, 501).at("/open") == "true");
}

TEST_CASE("an end of access that is set earlier has to say for how many, and a later one does not")
{
    classroom c;
    const auto put = [&](const std::string& body) { return c.g.call("PUT", "/v1/courses/5", body); };
    const auto before = c.g.everything();
    const auto refused = put(R"({"access_until": "2090-01-01T00:00:00Z"})");
    CHECK(refused.refusal() == "400 invalid_value closes_earlier_for");
    CHECK(has(refused.at("/message"), "\"closes_earlier_for\": 1"));
    const auto tried = put(R"({"access_until": "2090-01-01T00:00:00Z", "dry_run": true})");
    CHECK(tried.status == 200);
    CHECK(tried.at("/closes_earlier_for") == "1");
    CHECK(tried.at("/access_until") == "2090-01-01T00:00:00.000000Z");
    CHECK(c.g.everything() == before);

    CHECK(put(R"({"access_until": "2090-01-01T00:00:00Z", "closes_earlier_for": 1})").status == 200);
    CHECK(put(R"({"access_until": "2090-01-01T00:00:00Z"})").status == 200); // as it is
    CHECK(put(R"({"access_until": "2091-01-01T00:00:00Z"})").status == 200);
    CHECK(put(R"({"access_until": "2090-06-01T00:00:00Z"})").refusal() ==
          "400 invalid_value closes_earlier_for");
    CHECK(put(R"({"access_until": null})").status == 200);
    c.g.sql("delete from fixture.v_grants where state = 'confirmed'"); // nobody has anything to lose
    CHECK(put(R"({"access_until": "2090-01-01T00:00:00Z"})").status == 200);
}

TEST_CASE("who has left a course keeps what is open, hears that nothing new opens, and is in no number")
{
    classroom c;
    c.sign_in();
    c.g.sql(
        "update fixture.v_enrolments set left_at = now(); delete from fixture.v_grants where lesson_id <> 501;"
        "update fixture.v_lesson_state set passed = true");
    const auto page = c.dashboard();
    CHECK(has(about(page, 501), "data-state=\"open\""));
    CHECK(has(about(page, 502), "nothing new opens."));
    CHECK(has(about(page, 504), "href=\"https://stepik.org/course/5\""));
    CHECK(page.says("Stepik does not list you among the students of this course."));
    const auto numbers = c.g.call("GET", "/v1/courses/5/numbers");
    CHECK(numbers.at("/enrolled") == "0");
    CHECK(numbers.all("/lessons", "opened") == std::vector<std::string>{"0", "0", "0", "0"});
    CHECK(numbers.all("/lessons", "passed") == std::vector<std::string>{"0", "0", "0", "0"});
    CHECK(c.g.call("GET", "/v1/courses/5/students").size("/students") == 0);
    const auto said = why(c, 502);
    CHECK(said.at("/stage") == "left_course");
    CHECK(said.at("/trail/progress/enrolled") == "false");
}

TEST_CASE("whoever teaches a course on Stepik is told why it knows nothing of them, and where to go on")
{
    classroom c;
    c.sign_in();
    c.b.post("/dashboard/check", {{"csrf", c.b.csrf()}, {"course", "5"}});
    c.g.sql(
        "insert into fixture.v_sync_requests select request_id, 5, 900, now(), now(), 'not_enrolled', null"
        " from accounts.requests");
    c.g.sql(
        "update fixture.v_enrolments set is_teacher = true; delete from fixture.v_grants; delete from fixture.v_lesson_state");
    const auto sentence = "You teach this course on Stepik, so it keeps no progress of yours.";
    const auto asks = c.dashboard();
    for (const int lesson : {501, 503, 504})
        CHECK(has(about(asks, lesson), sentence));
    CHECK(asks.says("Ask the author of the course to open lessons for you."));
    CHECK_FALSE(asks.says("Check me now"));
    CHECK_FALSE(asks.says("Stepik does not list you")); // though that is what came of the check
    const auto own_page = "/admin/students/" + c.anna;
    CHECK_FALSE(asks.says(own_page));
    REQUIRE(
        c.g.call("PUT", "/v1/users/" + c.anna + "/roles", R"({"role": "author", "course_id": 5})").status ==
        200);
    const auto may = c.dashboard();
    CHECK(may.says("<a href=\"" + own_page + "#course-5\">Open lessons for yourself.</a>"));
    CHECK(c.b.get(own_page).says("Open what is ticked"));
    CHECK(why(c, 501).at("/stage") == "teaches");
}

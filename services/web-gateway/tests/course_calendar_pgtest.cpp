// Unlock dates: the author's form and API, what students read, and copies.
#include "classroom_fixture.hpp"

#include "domain/catalog/course_copy.hpp"
#include "storage/lifecycle/course_copies.hpp"

using namespace coursegate;
using namespace coursegate::web_gateway;
using namespace coursegate::web_gateway::tests;

namespace {

struct dated_classroom : classroom
{
    std::string olga = add_member("olga@example.org", "323456789", R"({"role": "author", "course_id": 5})");
    test_browser author = signed_in_browser("olga@example.org", "323456789");

    dated_classroom()
    {
        gateway.sql(R"(update accounts.users set locale = 'en',
            time_zone = case email when 'olga@example.org' then 'Europe/Berlin' else 'Asia/Tokyo' end)");
    }

    page_response submit(const std::string& step, const std::string& place, const std::string& not_before,
        const std::string& every_days = "")
    {
        return author.post(
            "/admin/courses/5/calendar", {{"csrf", author.csrf()}, {"step", step}, {"place", place},
                                             {"not_before", not_before}, {"every_days", every_days}});
    }
    std::string stored_dates(int course_id = 5)
    {
        return gateway.query_value(
            "select coalesce(string_agg(scope_id || to_char(not_before at time zone 'UTC', ' MM-DD HH24'), ', '"
            " order by scope_id), '') from catalog.unlock_dates where course_id = " +
            std::to_string(course_id));
    }
    reply explain(int lesson_id)
    {
        return gateway.call(
            "GET", "/v1/access-explanation?lang=en&user=" + anna + "&lesson=" + std::to_string(lesson_id));
    }
};

} // namespace

TEST_CASE("an author dates one module each week, and students read the date in their time zone")
{
    dated_classroom school;
    CHECK(school.submit("save", "course", "2037-03-29T02:30", "7").contains("daylight saving time"));
    CHECK(school.submit("save", "course", "2037-03-23T09:00", "0").status == 422);
    const auto preview = school.submit("look", "course", "2037-03-23T09:00", "7");
    CHECK(preview.contains("30 March 2037 at 09:00"));
    CHECK(preview.contains("ignore these dates"));
    CHECK_FALSE(preview.contains("have already passed"));
    const auto mistyped = school.submit("look", "course", "2025-03-23T09:00", "7");
    CHECK((mistyped.contains("have already passed") && mistyped.contains(">in the past<")));
    CHECK(school.stored_dates().empty());
    REQUIRE(school.submit("save", "course", "2037-03-23T09:00", "7").status == 303);
    CHECK(school.stored_dates() == "50 03-23 08, 51 03-30 07"); // the clocks go forward in between
    CHECK(school.gateway.last_audit().at("/action") == "course.unlock_dates");
    const fields rule{{"csrf", school.author.csrf()}, {"step", "look"}, {"place", "course"},
        {"rule", "always"}, {"days", ""}};
    CHECK(school.author.post("/admin/courses/5/rules", rule).contains("unlock date are not counted here"));

    CHECK(school.explain(501).at("/stage") == "open");
    CHECK(has(school.explain(504).at("/student/sentence"), "will not unlock before 30 March 2037 at 16:00"));
    school.sign_in();
    CHECK(school.browser.get("/dashboard").contains("will not unlock before 30 March 2037 at 16:00"));
    school.gateway.sql("update fixture.v_lesson_state set passed = true where lesson_id = 504");
    CHECK(school.explain(504).at("/stage") == "scheduled");
    CHECK(school.explain(504).at("/trail/unlock_not_before") == "2037-03-30T07:00:00.000000Z");
    const auto waiting = school.browser.get("/lessons/504");
    CHECK(waiting.contains("unlocks on 30 March 2037 at 16:00"));
    CHECK_FALSE(waiting.contains("Progress synced from Stepik"));

    CHECK(school.submit("look", "module:51", "").contains("1 person would get access"));
    CHECK(school.gateway.call("GET", "/v1/courses/5/unlock-date-preview?scope=course").at("/people_count") ==
          "1");
    school.gateway.sql("insert into catalog.free_lessons values (5, 504)");
    CHECK(school.explain(504).at("/stage") == "being_decided");
    REQUIRE(school.submit("save", "module:51", "").status == 303);
    CHECK(school.stored_dates() == "50 03-23 08");

    // Postponing the course keeps the intervals, also those of a lesson's own date.
    REQUIRE(school.submit("save", "module:51", "2037-04-13T09:00").status == 303);
    REQUIRE(school.submit("save", "lesson:502", "2037-03-25T18:00").status == 303);
    CHECK(school.author.get("/admin/courses/5/calendar").contains(R"(max="365" value="")"));
    REQUIRE(school.submit("save", "course", "2037-03-30T10:00").status == 303);
    CHECK(school.stored_dates() == "50 03-30 08, 51 04-20 08, 502 04-01 17");
}

TEST_CASE("an author who corrects a date can lock what the wrong one has unlocked")
{
    dated_classroom school;
    REQUIRE(school.submit("save", "lesson:501", "2025-03-23T09:00").status == 303);
    CHECK(school.submit("look", "lesson:501", "2037-03-23T09:00").contains("1 student will lose videos"));
    REQUIRE(school.author
                .post("/admin/courses/5/calendar",
                    {{"csrf", school.author.csrf()}, {"step", "save"}, {"place", "lesson:501"},
                        {"not_before", "2037-03-23T09:00"}, {"lock_unlocked", "on"}})
                .status == 303);
    CHECK(school.gateway.query_value("select kind from accounts.requests where lesson_id = 501") == "reset");
    CHECK(school.stored_dates() == "501 03-23 08");
}

TEST_CASE("the API refuses a wrong date by its field, and a copy shifts the dates by calendar days")
{
    dated_classroom school;
    const auto put = [&](const std::string& body) {
        return school.gateway.call("PUT", "/v1/courses/5/unlock-dates", body);
    };
    CHECK(put(R"({"scope": "course"})").at("/field") == "unlock_not_before");
    CHECK(put(R"({"scope": "module", "scope_id": 9, "unlock_not_before": null})").at("/field") == "scope_id");
    CHECK(put(R"({"scope": "course", "unlock_not_before": null, "time_zone": "Mars"})").at("/field") ==
          "time_zone");
    CHECK(
        put(R"({"scope": "lesson", "scope_id": 501, "unlock_not_before": "2027-01-04T08:00:00Z", "every_days": 7})")
            .at("/field") == "every_days");
    REQUIRE(put(R"({"scope": "course", "unlock_not_before": "2027-01-04T08:00:00Z", "every_days": 7,
        "time_zone": "Europe/Berlin"})")
                .status == 200);

    const std::string copy = R"({"copy_from": 5, "stepik_client_id": "a", "stepik_client_secret": "b")";
    CHECK(school.gateway.call("PUT", "/v1/courses/7", copy + "}").at("/field") == "first_unlock_date");
    CHECK(school.gateway.call("PUT", "/v1/courses/7", copy + R"(, "first_unlock_date": "2027-02-30"})")
              .status == 400);
    CHECK(school.gateway.call("PUT", "/v1/courses/7", copy + R"(, "first_unlock_date": "2025-10-20"})")
              .at("/field") == "first_unlock_date");
    REQUIRE(school.gateway.call("PUT", "/v1/courses/7", copy + R"(, "first_unlock_date": "2037-10-19"})")
                .status == 201);
    school.gateway.sql(R"(
    insert into fixture.v_structure (course_id, module_id, module_position, module_title, lesson_id, lesson_position, lesson_title, gradable_steps)
    select 7, module_id + 20, module_position, module_title || ' renamed', lesson_id + 200, lesson_position, lesson_title, gradable_steps
    from fixture.v_structure)");
    auto finish = [](db::transaction& tx) { finish_course_copy(tx); };
    school.gateway.run([&]() -> async::task<void> { co_await school.gateway.db().transact(finish); });
    CHECK(school.stored_dates(7) == "70 10-19 07, 71 10-26 08");

    REQUIRE(put(R"({"scope": "course", "unlock_not_before": null})").status == 200);
    CHECK(school.stored_dates().empty());
}

TEST_CASE("a copied lesson keeps its date in another module")
{
    const base::time_point monday{std::chrono::days(20'000)};
    const std::vector<lesson> original{{1, "First", 1, 10, "One", 1, 1}, {2, "Moved", 1, 20, "Two", 2, 1}};
    const std::vector<lesson> copy{{11, "First", 1, 30, "One", 1, 1}, {12, "Moved", 2, 30, "One", 1, 1}};
    CHECK(copied_dates({{rule_scope::module, 20, monday, "UTC"}}, original, copy,
              match_copied_lessons(original, copy),
              7) == course_calendar{{rule_scope::lesson, 12, monday + std::chrono::days(7), "UTC"}});
}

TEST_CASE("a copy keeps the dates and rules of modules whose lessons are all renamed")
{
    const auto week = [](int number) { return base::time_point(std::chrono::days(20'000 + 7 * number)); };
    const std::vector<lesson> original{{1, "A", 1, 10, "One", 1, 1}, {2, "B", 1, 20, "Two", 2, 1}};
    const std::vector<lesson> copy{
        {11, "C", 1, 30, "One", 1, 1}, {12, "D", 1, 40, "Renamed", 2, 1}, {13, "E", 1, 50, "New", 3, 1}};
    const course_calendar dates{{rule_scope::module, 10, week(1), "UTC"},
        {rule_scope::module, 20, week(2), "UTC"}, {rule_scope::lesson, 2, week(3), "UTC"}};
    CHECK(copied_dates(dates, original, copy, {}, 7) ==
          course_calendar{{rule_scope::module, 30, week(2), "UTC"}, {rule_scope::module, 40, week(3), "UTC"},
              {rule_scope::module, 50, week(3), "UTC"}, {rule_scope::lesson, 12, week(4), "UTC"}});
    CHECK(copied_rules({{rule_scope::module, 20, rule_kind::manual}}, original, copy, {}, 7) ==
          std::vector<access_rule>{{rule_scope::module, 40, rule_kind::manual}});
}

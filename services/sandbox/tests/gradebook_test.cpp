#include "tests/sample.hpp"

#include <catch2/catch.hpp>
#include <nlohmann/json.hpp>

#include <set>

using namespace coursegate;
using namespace coursegate::sandbox;
using namespace std::chrono_literals;
using json = nlohmann::ordered_json;

namespace {

struct gradebook_fixture
{
    gradebook_fixture() : student_(person{900001001, "Анна", "Коваленко", "anna@example.org", now})
    {
        gradebook::enrol_options options;
        options.joined_at = now;
        grades.enrol(student_, options);
    }

    std::string grade_row_text(std::int64_t user)
    {
        grade_query q;
        q.user = user;
        const auto page = grades.select_page(q);
        REQUIRE(page.rows.size() == 1);
        std::string out;
        served.clear();
        grades.append_row(out, page.rows[0], now, served);
        return out;
    }
    json row_json(std::int64_t user = 900001001) { return json::parse(grade_row_text(user)); }

    base::time_point now = base::parse_iso8601("2026-01-02T03:04:05.678Z").value();
    sandbox::course course = sandbox::course::parse(embedded_file("course/247644.tsv"));
    gradebook grades{course};
    person student_;
    std::vector<std::size_t> served;
};

} // namespace

TEST_CASE("the recorded student's row comes out byte for byte as recorded")
{
    gradebook_fixture fixture;
    const person recorded{900000101, "Анна", "Примерова", "", {}};
    fixture.grades.enrol_from_recorded_row(recorded, embedded_file("course/recorded-row.tsv"));
    const auto response = recorded_response();
    const std::string head = R"({"meta":{"page":1,"has_next":false,"has_previous":false},"course-grades":[)";
    const auto generated = head + fixture.grade_row_text(900000101) + "]}";
    CHECK(json::parse(generated) == json::parse(response));
    CHECK(generated.size() == response.size());
    CHECK((generated == response));
}

TEST_CASE("a student who never opened the course has a row without results")
{
    gradebook_fixture fixture;
    CHECK(
        fixture.grade_row_text(900001001) ==
        R"({"id":34000000,"course":247644,"user":900001001,"results":{},"score":0.0,"rank":null,"rank_max":null,)"
        R"("rank_position":null,"users_count":null,"is_teacher":false,"date_joined":"2026-01-02T03:04:05.678Z",)"
        R"("last_viewed":null,"certificate_issue_date":null,"certificate_issue_regular_date":null,)"
        R"("certificate_issue_distinction_date":null,"certificate_update_date":null,"certificate_url":null})");
    REQUIRE(fixture.grades.record_view(900001001, fixture.now).has_value());
    const auto row = fixture.row_json();
    CHECK(row["results"].size() == 562);
    CHECK(row["last_viewed"] == "2026-01-02T03:04:05.678Z");
    CHECK(row["results"]["1855854-1"] == json{{"step_id", 7679036}, {"is_passed", false},
                                             {"first_success", nullptr}, {"total_submissions", 0},
                                             {"score", 0.0}});
    CHECK(row["results"]["1885356-12"]["score"].is_number_integer()); // one of five that show an int 0
    CHECK(row["results"]["1855854-1"]["score"].is_number_float());
    CHECK_FALSE(row["results"].contains("1852228-1")); // theory never appears
}

TEST_CASE("passing a lesson passes all its steps, shows in the row and is recorded once")
{
    gradebook_fixture fixture;
    const auto outcome = fixture.grades.pass_lesson(900001001, twelve_steps, fixture.now, 0s);
    REQUIRE(outcome.has_value());
    CHECK(outcome->steps == 12);
    CHECK(outcome->lessons == std::vector<std::int64_t>{twelve_steps});
    auto row = fixture.row_json();
    CHECK(row["score"] == 12.0);
    CHECK(row["score"].is_number_float());
    int passed = 0;
    for (const auto& [key, result] : row["results"].items())
        if (result["is_passed"] == true) {
            ++passed;
            CHECK(key.starts_with("1855854-"));
            CHECK(result["first_success"] == 1);
            CHECK(result["score"] == 1.0);
        }
    CHECK(passed == 12);
    REQUIRE(fixture.grades.passes().size() == 1);
    CHECK(fixture.grades.passes()[0].lesson == twelve_steps);
    CHECK(fixture.grades.passes()[0].passed_at == fixture.now);

    const auto again = fixture.grades.pass_lesson(900001001, twelve_steps, fixture.now + 1s, 0s);
    REQUIRE(again.has_value());
    CHECK(again->steps == 0);
    CHECK(fixture.grades.passes().size() == 1);
    CHECK(fixture.grades.count_passed_by(*fixture.course.find_step(7679036).step) == 1);
}

TEST_CASE("a lesson that is solved step by step is passed with its last step")
{
    gradebook_fixture fixture;
    const auto steps = fixture.course.find_lesson(twelve_steps)->steps;
    for (std::size_t i = 0; i < steps.size(); ++i) {
        const auto result = fixture.grades.pass_step(900001001, steps[i].id, fixture.now, 0s, i == 0 ? 3 : 1);
        REQUIRE(result.has_value());
        CHECK(result->lessons.size() == (i + 1 == steps.size() ? 1U : 0U));
    }
    const auto first = fixture.row_json()["results"]["1855854-1"];
    CHECK(first["first_success"] == 3);
    CHECK(first["total_submissions"] == 3);
}

TEST_CASE("a reviewed step passes with score 0.0 and finished reviews")
{
    gradebook_fixture fixture;
    REQUIRE(fixture.grades.pass_lesson(900001001, review_lesson, fixture.now, 0s).has_value());
    const auto row = fixture.row_json();
    const auto& result = row["results"]["2071929-1"];
    CHECK(result["is_passed"] == true);
    CHECK(result["score"] == 0.0);
    CHECK(result["is_review_started"] == true);
    CHECK(result["is_review_taking_finished"] == true);
    CHECK(row["score"] == 0.0);
    CHECK(row["results"]["1885348-12"]["is_review_giving_finished"] == true);
    CHECK(row["results"]["1885350-13"]["is_review_giving_finished"] == false);
}

TEST_CASE("a wrong submission changes the count and nothing else")
{
    gradebook_fixture fixture;
    REQUIRE(fixture.grades.fail_step(900001001, 7690194, fixture.now).has_value());
    auto result = fixture.row_json()["results"]["1859688-1"];
    CHECK(result["is_passed"] == false);
    CHECK(result["total_submissions"] == 1);
    CHECK(result["first_success"] == nullptr);
    REQUIRE(fixture.grades.pass_lesson(900001001, first_lesson, fixture.now, 0s).has_value());
    result = fixture.row_json()["results"]["1859688-1"];
    CHECK(result["first_success"] == 2);
    CHECK(result["total_submissions"] == 2);
}

TEST_CASE("with a staleness delay the grades follow later, or when the row is refreshed")
{
    gradebook_fixture fixture;
    REQUIRE(fixture.grades.pass_lesson(900001001, twelve_steps, fixture.now, 5s).has_value());
    fixture.grades.reveal_due_passes(fixture.now + 4s);
    auto row = fixture.row_json();
    CHECK(row["score"] == 0.0);
    CHECK(row["last_viewed"] == "2026-01-02T03:04:05.678Z"); // the visit shows at once
    CHECK(fixture.served.empty());
    CHECK(fixture.grades
              .lesson_progress(
                  *fixture.grades.find_enrollment(900001001), *fixture.course.find_lesson(twelve_steps))
              .passed == 12);
    fixture.grades.reveal_due_passes(fixture.now + 5s);
    CHECK(fixture.row_json()["score"] == 12.0);

    REQUIRE(fixture.grades.pass_lesson(900001001, first_lesson, fixture.now, 1h).has_value());
    CHECK(fixture.row_json()["score"] == 12.0);
    CHECK_FALSE(fixture.grades.refresh_row(1, fixture.now));
    CHECK(fixture.grades.refresh_row(34000000, fixture.now));
    CHECK(fixture.row_json()["score"] == 13.0);
    CHECK(fixture.served.size() == 2);
}

TEST_CASE("the first response that shows a pass is remembered")
{
    gradebook_fixture fixture;
    REQUIRE(fixture.grades.pass_lesson(900001001, first_lesson, fixture.now, 0s).has_value());
    fixture.grade_row_text(900001001);
    REQUIRE(fixture.served == std::vector<std::size_t>{0});
    fixture.grades.mark_served(fixture.served, fixture.now + 1s);
    CHECK(fixture.grades.passes()[0].served_at == fixture.now + 1s);
    fixture.grade_row_text(900001001);
    CHECK(fixture.served.empty());
}

TEST_CASE("keys move when a step is inserted, and what was passed stays passed")
{
    gradebook_fixture fixture;
    id_source ids;
    REQUIRE(fixture.grades.pass_lesson(900001001, twelve_steps, fixture.now, 0s).has_value());
    const auto inserted = fixture.course.insert_step(ids, twelve_steps, 1, "choice", /*in_grades=*/true);
    REQUIRE(inserted.has_value());
    auto row = fixture.row_json();
    CHECK(row["results"].size() == 563);
    CHECK(row["results"]["1855854-1"]["step_id"] == *inserted);
    CHECK(row["results"]["1855854-1"]["is_passed"] == false);
    CHECK(row["results"]["1855854-2"]["step_id"] == 7679036);
    CHECK(row["results"]["1855854-2"]["is_passed"] == true);

    REQUIRE(fixture.grades.pass_step(900001001, *inserted, fixture.now, 0s).has_value());
    CHECK(fixture.row_json()["results"]["1855854-1"]["is_passed"] == true);

    const auto unseen = fixture.course.insert_step(ids, twelve_steps, 1, "choice", /*in_grades=*/false);
    REQUIRE(unseen.has_value());
    row = fixture.row_json();
    CHECK(row["results"].size() == 563);
    CHECK_FALSE(row["results"].contains("1855854-1"));

    REQUIRE(fixture.course.remove_lesson(twelve_steps).has_value());
    CHECK(fixture.row_json()["results"].size() == 550);
}

TEST_CASE("rows are selected by user, class, teacher, search and order, in pages")
{
    gradebook_fixture fixture;
    std::deque<person> people;
    for (int i = 2; i <= 45; ++i) {
        people.push_back({900001000 + i, "Имя" + std::to_string(i), "Фамилия",
            "p" + std::to_string(i) + "@example.org", fixture.now});
        gradebook::enrol_options options;
        options.joined_at = fixture.now;
        options.is_teacher = i == 45;
        options.class_id = i % 2 == 0 ? 62475 : 0;
        options.passed_lessons = i == 7 ? 3 : 0;
        fixture.grades.enrol(people.back(), options);
    }
    grade_query query;
    auto page = fixture.grades.select_page(query);
    CHECK(page.rows.size() == 20);
    CHECK(page.has_next);
    CHECK_FALSE(page.has_previous);
    query.page = 3;
    page = fixture.grades.select_page(query);
    CHECK(page.rows.size() == 5);
    CHECK_FALSE(page.has_next);
    CHECK(page.has_previous);
    query.page = 4;
    CHECK(fixture.grades.select_page(query).rows.empty());
    CHECK_FALSE(fixture.grades.select_page(query).has_next);

    query = {};
    query.is_teacher = false;
    query.page = 3;
    CHECK(fixture.grades.select_page(query).rows.size() == 4);
    query = {};
    query.class_id = 62475;
    query.page_size = 100;
    CHECK(fixture.grades.select_page(query).rows.size() == 22);
    query = {};
    query.search = "P7@EXAMPLE";
    REQUIRE(fixture.grades.select_page(query).rows.size() == 1);
    query.search = "900001007";
    REQUIRE(fixture.grades.select_page(query).rows.size() == 1);
    query = {};
    query.order = "-score,-id";
    page = fixture.grades.select_page(query);
    CHECK(fixture.grades.enrollments()[page.rows[0]].person->id == 900001007);
    CHECK(fixture.grades.enrollments()[page.rows[1]].person->id == 900001045);
    // A change makes the next page rerun the query.
    REQUIRE(fixture.grades.pass_lesson(900001009, twelve_steps, fixture.now, 0s).has_value());
    REQUIRE(fixture.grades.pass_lesson(900001009, 1855928, fixture.now, 0s).has_value());
    REQUIRE(fixture.grades.pass_lesson(900001009, 1855603, fixture.now, 0s).has_value());
    CHECK(fixture.grades.enrollments()[fixture.grades.select_page(query).rows[0]].person->id == 900001009);
    query.order = "-last_viewed";
    CHECK(fixture.grades.enrollments()[fixture.grades.select_page(query).rows[0]].person->id == 900001007);
}

TEST_CASE("one student in five has last_viewed in whole seconds")
{
    gradebook_fixture fixture;
    const person fifth{900001005, "Пётр", "Белых", "", fixture.now};
    gradebook::enrol_options options;
    options.joined_at = fixture.now;
    options.viewed_at = fixture.now;
    fixture.grades.enrol(fifth, options);
    CHECK(fixture.row_json(900001005)["last_viewed"] == "2026-01-02T03:04:05Z");
}

TEST_CASE("unknown objects are rejected by name")
{
    gradebook_fixture fixture;
    CHECK(fixture.grades.pass_lesson(1, first_lesson, fixture.now, 0s).error().code ==
          grade_errc::unknown_student);
    CHECK(
        fixture.grades.pass_lesson(900001001, 1, fixture.now, 0s).error().code == grade_errc::unknown_lesson);
    CHECK(fixture.grades.pass_lesson(900001001, theory_lesson, fixture.now, 0s).error().code ==
          grade_errc::nothing_to_pass);
    CHECK(fixture.grades.pass_step(900001001, 1, fixture.now, 0s).error().code == grade_errc::unknown_step);
    CHECK(fixture.grades.pass_step(900001001, 7668629, fixture.now, 0s).error().code ==
          grade_errc::nothing_to_pass);
    CHECK(fixture.grades.record_view(1, fixture.now).error().code == grade_errc::unknown_student);
}

TEST_CASE("a student passes in every course that shares the step")
{
    const testkit::fake_clock clock;
    world state{clock, sample_data()};
    world::course_request request;
    request.id = 5000;
    request.client_id = "second";
    request.client_secret = "s";
    request.same_lessons = true;
    const auto second = state.add_course(request);
    REQUIRE(second.has_value());
    auto& first = *state.find_course(world::sample_course);
    const auto user = state.add_student(first, {}).person->id;
    world::student_request same;
    same.user = user;
    state.add_student(**second, same);
    REQUIRE(state.pass_lesson(first, user, twelve_steps, 1).has_value());
    CHECK(first.grades.find_enrollment(user)->score == 12);
    CHECK((*second)->grades.find_enrollment(user)->score == 12);
    CHECK(state.add_course(request).error().code == world_errc::taken);
}

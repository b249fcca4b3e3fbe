// Who is in the gradebook, who is not, and what its rows say of steps that are gone.
#include "tests/sandbox_fixture.hpp"

#include <catch2/catch.hpp>

#include <set>

using namespace coursegate;
using namespace coursegate::sandbox;
using json = nlohmann::ordered_json;

namespace {

struct roster_fixture : sandbox_fixture
{
    json fetch_grade_rows(const std::string& query)
    {
        return get_from_stepik("/api/course-grades?course=247644" + query).value;
    }
    json row_of(std::int64_t user)
    {
        return fetch_grade_rows("&user=" + std::to_string(user))["course-grades"];
    }
    std::multiset<std::int64_t> listed_user_ids()
    {
        std::multiset<std::int64_t> out;
        for (int page = 1;; ++page) {
            const auto response = fetch_grade_rows("&is_teacher=false&page=" + std::to_string(page));
            for (const auto& row : response["course-grades"])
                out.insert(row["user"].get<std::int64_t>());
            if (response["meta"]["has_next"] == false)
                return out;
        }
    }
    test_response update_student(std::int64_t user, const json& changes)
    {
        return call_control("PUT", "students/" + std::to_string(user), changes);
    }
    json learners_count()
    {
        return get_from_stepik("/api/courses/247644").value["courses"][0]["learners_count"];
    }
};

} // namespace

TEST_CASE_METHOD(
    roster_fixture, "a student who leaves has no row until they return, and keeps their progress")
{
    const auto both = add_students(2, {{"passed_lessons", 3}});
    const auto joined = row_of(both[0])[0]["date_joined"];
    const auto results = row_of(both[0])[0]["results"];
    CHECK(update_student(both[0], {{"enrolled", false}}).value["enrolled"] == false);
    CHECK(row_of(both[0]).empty());
    CHECK(listed_user_ids() == std::multiset<std::int64_t>{both[1]});
    CHECK(learners_count() == 1);
    CHECK(get_from_stepik("/api/members?group=12000001&search=" + std::to_string(both[0]))
            .value["members"]
            .empty());
    CHECK(call_control("POST", "pass", {{"user", both[0]}, {"lesson", first_lesson}}).status == 404);

    clock.advance(std::chrono::hours(1));
    update_student(both[0], {{"enrolled", true}});
    CHECK(listed_user_ids().size() == 2);
    CHECK(row_of(both[0])[0]["results"] == results);
    CHECK(row_of(both[0])[0]["date_joined"] > joined);
    CHECK(update_student(1, {{"enrolled", true}}).status == 404);
}

TEST_CASE_METHOD(roster_fixture, "a student becomes staff, whom pages of students leave out")
{
    const auto user = add_students(1)[0];
    update_student(user, {{"is_teacher", true}});
    CHECK(listed_user_ids().empty());
    CHECK(row_of(user)[0]["is_teacher"] == true);
}

TEST_CASE_METHOD(roster_fixture, "a row that no page shows is there when asked for alone")
{
    const auto all = add_students(3);
    update_student(all[1], {{"on_pages", false}});
    CHECK(listed_user_ids() == std::multiset<std::int64_t>{all[0], all[2]});
    CHECK(row_of(all[1]).size() == 1);
    CHECK(learners_count() == 3);
}

TEST_CASE_METHOD(
    roster_fixture, "shuffled pages repeat some rows and omit others, and the gradebook can be made empty")
{
    add_students(60);
    call_control("PUT", "settings", {{"shuffle_pages", true}});
    const auto seen = listed_user_ids();
    CHECK(seen.size() == 60);
    CHECK(std::set<std::int64_t>(seen.begin(), seen.end()).size() < 60);
    call_control("PUT", "settings", {{"shuffle_pages", false}, {"grade_book_empty", true}});
    CHECK(listed_user_ids().empty());
    CHECK(learners_count() == 60);
}

TEST_CASE_METHOD(roster_fixture, "rows go on listing a step that is gone, until it is taken out of them, too")
{
    const auto user = add_students(1)[0];
    const auto steps = get_from_stepik("/api/lessons/1855854").value["lessons"][0]["steps"];
    for (std::size_t i = 0; i + 1 < steps.size(); ++i)
        call_control("POST", "pass", {{"user", user}, {"step", steps[i]}});
    const auto last = steps.back();
    const auto in_row = [&] {
        int out = 0;
        const auto row = row_of(user)[0];
        for (const auto& [key, result] : row["results"].items())
            out += result["step_id"] == last ? 1 : 0;
        return out;
    };
    const auto remove = [&](bool stays) {
        return call_control("POST", "course/remove-step", {{"step", last}, {"stays_in_grades", stays}})
            .status;
    };
    CHECK(remove(true) == 200);
    CHECK(get_from_stepik("/api/lessons/1855854").value["lessons"][0]["steps"].size() == steps.size() - 1);
    CHECK(get_from_stepik("/api/steps/" + last.dump()).status == 404);
    CHECK(in_row() == 1);
    CHECK(row_of(user)[0]["results"].size() == 562);
    CHECK(remove(false) == 200);
    CHECK(in_row() == 0);
    CHECK(remove(false) == 404);

    call_control("POST", "course/remove-lesson", {{"lesson", first_lesson}, {"stays_in_grades", true}});
    CHECK(get_from_stepik("/api/lessons/" + std::to_string(first_lesson)).status == 404);
    CHECK(row_of(user)[0]["results"].contains(std::to_string(first_lesson) + "-1"));
}

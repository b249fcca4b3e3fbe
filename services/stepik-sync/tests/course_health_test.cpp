#include "coursegate/testkit/noon.hpp"
#include "domain/course_health.hpp"

#include <catch2/catch.hpp>

#include <algorithm>
#include <functional>

using coursegate::testkit::noon;

using namespace coursegate;
using namespace coursegate::stepik_sync;
using namespace std::chrono_literals;

namespace {

connection_facts healthy_facts()
{
    connection_facts facts;
    facts.token = token_state::ok;
    facts.can_view_grades = true;
    facts.has_learners_group = true;
    facts.connected_at = noon - 24h;
    facts.last_good_sweep_at = noon - 2min;
    facts.structure_synced_at = noon - 1h;
    facts.lessons = 49;
    return facts;
}

} // namespace

TEST_CASE("a healthy connection has no problems")
{
    CHECK(diagnose_connection(healthy_facts(), noon).empty());
}

TEST_CASE("a course that was just connected is not unhealthy yet")
{
    connection_facts facts;
    facts.connected_at = noon - 10s;
    CHECK(diagnose_connection(facts, noon).empty());
}

TEST_CASE("each problem has its message")
{
    struct row
    {
        const char* name;
        const char* expected_text;
        bool blocking;
        std::function<void(connection_facts&)> mutate;
    };
    const std::vector<row> cases = {
        {"wrong_secret", "ID or secret", true, [](auto& f) { f.token = token_state::wrong_secret; }},
        {"token_refused", "rejected it", true, [](auto& f) { f.token = token_state::refused; }},
        {"unreadable_key", "Enter the", true, [](auto& f) { f.token = token_state::unreadable_key; }},
        {"course_not_found", "course was not found", true, [](auto& f) { f.course_found = false; }},
        {"grade_book_not_visible", "gradebook", true, [](auto& f) { f.can_view_grades = false; }},
        {"learners_not_visible", "student list", false, [](auto& f) { f.has_learners_group = false; }},
        {"stepik_unreachable",
            "since 2026-01-02 11:58 UTC. We retry automatically, and no progress is lost. (no route)", true,
            [](auto& facts) {
                facts.failed_calls = 3;
                facts.failing_since = noon - 2min;
                facts.last_error = "no route";
            }},
        {"rate_limited", "resumes 2026-01-02 12:01 UTC", false,
            [](auto& f) { f.rate_limited_until = noon + 1min; }},
        {"rate_limited", "resumes 2026-01-02 13:00 UTC", true,
            [](auto& f) { f.rate_limited_until = noon + 1h; }},
        {"rate_limited", "resumes 2026-01-02 12:01 UTC", true,
            [](auto& facts) {
                facts.rate_limited_until = noon + 1min;
                facts.last_good_sweep_at = noon - 9min;
            }},
        {"structure_empty", "no lessons", true, [](auto& f) { f.lessons = 0; }},
        {"sweep_too_old", "sync ran 2026-01-02 11:40 UTC", true,
            [](auto& f) { f.last_good_sweep_at = noon - 20min; }},
        {"sweep_too_old", "has not finished", true, [](auto& f) { f.last_good_sweep_at.reset(); }},
        {"lessons_not_visible", "2 lessons", false, [](auto& f) { f.unreadable_lessons = 2; }},
        {"steps_without_grades",
            "1 task is missing from the gradebook, so it is not required to pass its lesson: "
            "lesson “Loops”, step 3.",
            false, [](auto& f) { f.ungraded_steps = {{"Loops", 3}}; }},
        {"rows_skipped", "3 rows", false, [](auto& f) { f.skipped_rows = 3; }},
        {"students_missing", "30 students are missing", true, [](auto& f) { f.unconfirmed_absences = 30; }},
    };
    for (const auto& test_case : cases) {
        INFO(test_case.name << ": " << test_case.expected_text);
        auto facts = healthy_facts();
        test_case.mutate(facts);
        const auto found = diagnose_connection(facts, noon);
        REQUIRE(found.size() == 1);
        CHECK(found[0].name == test_case.name);
        CHECK_THAT(in_english(found[0].message), Catch::Contains(test_case.expected_text));
        CHECK(in_english(found[0].message).ends_with(facts.failed_calls > 0 ? ". (no route)" : "."));
        CHECK(found[0].blocking == test_case.blocking);
    }
}

TEST_CASE("transient conditions are not problems")
{
    auto facts = healthy_facts();
    facts.failed_calls = 2; // a hiccup
    facts.rate_limited_until = noon - 1s;
    facts.last_good_sweep_at = noon - 10min;
    CHECK(diagnose_connection(facts, noon).empty());

    facts.last_good_sweep_at = noon - 5h; // a big course's sweep that is making progress
    facts.sweep_running = true;
    CHECK_FALSE(diagnose_connection(facts, noon).empty()); // a small course's would never end
    facts.expected_pages = 5000;
    CHECK(diagnose_connection(facts, noon).empty());
}

TEST_CASE("a sweep is overdue only if no known problem blocks it")
{
    auto facts = healthy_facts();
    CHECK(sweep_overdue_by(facts, noon) == 0s);
    facts.last_good_sweep_at = noon - 20min;
    CHECK(sweep_overdue_by(facts, noon) == 15min);
    facts.sweep_running = true;
    CHECK(sweep_overdue_by(facts, noon) == 12min);
    facts.expected_pages = 100;
    CHECK(sweep_overdue_by(facts, noon) == 0s);
    facts.sweep_running = false;
    facts.token = token_state::wrong_secret; // its author has to do something
    CHECK(sweep_overdue_by(facts, noon) == 0s);
}

TEST_CASE("a paused course reports only the pause")
{
    connection_facts facts;
    facts.is_paused = true;
    facts.token = token_state::wrong_secret;
    const auto found = diagnose_connection(facts, noon);
    REQUIRE(found.size() == 1);
    CHECK(found[0].name == "paused");
    CHECK_FALSE(found[0].blocking);
}

TEST_CASE("many absent steps are counted, not all listed")
{
    auto facts = healthy_facts();
    for (int i = 1; i <= 8; ++i)
        facts.ungraded_steps.push_back({"Loops", i});
    const auto found = diagnose_connection(facts, noon);
    REQUIRE(found.size() == 1);
    CHECK_THAT(
        in_english(found[0].message), Catch::Contains("8 tasks") && Catch::Contains("step 5; and 3 more."));
}

TEST_CASE("a token state of a later version counts as unknown")
{
    CHECK(coursegate::base::find_enum_or_fallback<token_state>("nonsense") == token_state::unknown);
}

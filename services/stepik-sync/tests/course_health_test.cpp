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
    connection_facts f;
    f.token = token_state::ok;
    f.can_view_grades = true;
    f.has_learners_group = true;
    f.connected_at = noon - 24h;
    f.last_good_sweep_at = noon - 2min;
    f.structure_synced_at = noon - 1h;
    f.lessons = 49;
    return f;
}

} // namespace

TEST_CASE("a healthy connection has no problems")
{
    CHECK(diagnose_connection(healthy_facts(), noon).empty());
}

TEST_CASE("a course that was just connected is not unhealthy yet")
{
    connection_facts f;
    f.connected_at = noon - 10s;
    CHECK(diagnose_connection(f, noon).empty());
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
            [](auto& f) {
                f.failed_calls = 3;
                f.failing_since = noon - 2min;
                f.last_error = "no route";
            }},
        {"rate_limited", "resumes 2026-01-02 12:01 UTC", false,
            [](auto& f) { f.rate_limited_until = noon + 1min; }},
        {"rate_limited", "resumes 2026-01-02 13:00 UTC", true,
            [](auto& f) { f.rate_limited_until = noon + 1h; }},
        {"rate_limited", "resumes 2026-01-02 12:01 UTC", true,
            [](auto& f) {
                f.rate_limited_until = noon + 1min;
                f.last_good_sweep_at = noon - 9min;
            }},
        {"structure_empty", "no lessons", true, [](auto& f) { f.lessons = 0; }},
        {"sweep_too_old", "sync ran 2026-01-02 11:40 UTC", true,
            [](auto& f) { f.last_good_sweep_at = noon - 20min; }},
        {"sweep_too_old", "has not finished", true, [](auto& f) { f.last_good_sweep_at.reset(); }},
        {"lessons_not_visible", "2 lessons", false, [](auto& f) { f.unreadable_lessons = 2; }},
        {"steps_without_grades",
            "1 task is missing from the gradebook, so it is not required to pass its lesson: "
            "lesson “Loops”, step 3.",
            false, [](auto& f) { f.ungraded_step_ids = {{"Loops", 3}}; }},
        {"rows_skipped", "3 rows", false, [](auto& f) { f.skipped_rows = 3; }},
        {"students_missing", "30 students are missing", true, [](auto& f) { f.unconfirmed_absences = 30; }},
    };
    for (const auto& c : cases) {
        INFO(c.name << ": " << c.expected_text);
        auto f = healthy_facts();
        c.mutate(f);
        const auto found = diagnose_connection(f, noon);
        REQUIRE(found.size() == 1);
        CHECK(found[0].name == c.name);
        CHECK_THAT(in_english(found[0].message), Catch::Contains(c.expected_text));
        CHECK(in_english(found[0].message).ends_with(f.failed_calls > 0 ? ". (no route)" : "."));
        CHECK(found[0].blocking == c.blocking);
    }
}

TEST_CASE("transient conditions are not problems")
{
    auto f = healthy_facts();
    f.failed_calls = 2; // a hiccup
    f.rate_limited_until = noon - 1s;
    f.last_good_sweep_at = noon - 10min;
    CHECK(diagnose_connection(f, noon).empty());

    f.last_good_sweep_at = noon - 5h; // a big course's sweep that is making progress
    f.sweep_running = true;
    CHECK_FALSE(diagnose_connection(f, noon).empty()); // a small course's would never end
    f.expected_pages = 5000;
    CHECK(diagnose_connection(f, noon).empty());
}

TEST_CASE("a sweep is overdue only if no known problem blocks it")
{
    auto f = healthy_facts();
    CHECK(sweep_overdue_by(f, noon) == 0s);
    f.last_good_sweep_at = noon - 20min;
    CHECK(sweep_overdue_by(f, noon) == 15min);
    f.sweep_running = true;
    CHECK(sweep_overdue_by(f, noon) == 12min);
    f.expected_pages = 100;
    CHECK(sweep_overdue_by(f, noon) == 0s);
    f.sweep_running = false;
    f.token = token_state::wrong_secret; // its author has to do something
    CHECK(sweep_overdue_by(f, noon) == 0s);
}

TEST_CASE("a paused course reports only the pause")
{
    connection_facts f;
    f.is_paused = true;
    f.token = token_state::wrong_secret;
    const auto found = diagnose_connection(f, noon);
    REQUIRE(found.size() == 1);
    CHECK(found[0].name == "paused");
    CHECK_FALSE(found[0].blocking);
}

TEST_CASE("many absent steps are counted, not all listed")
{
    auto f = healthy_facts();
    for (int i = 1; i <= 8; ++i)
        f.ungraded_step_ids.push_back({"Loops", i});
    const auto found = diagnose_connection(f, noon);
    REQUIRE(found.size() == 1);
    CHECK_THAT(
        in_english(found[0].message), Catch::Contains("8 tasks") && Catch::Contains("step 5; and 3 more."));
}

TEST_CASE("a token state of a later version counts as unknown")
{
    CHECK(coursegate::base::find_enum_or_fallback<token_state>("nonsense") == token_state::unknown);
}

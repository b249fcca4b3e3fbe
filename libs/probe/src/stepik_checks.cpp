#include "stepik_checks.hpp"

#include "coursegate/probe/key_check.hpp"
#include "coursegate/stepik/email_match.hpp"
#include "coursegate/stepik/gradebook_visibility.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <algorithm>

namespace coursegate::probe {
namespace {

std::set<std::int64_t> users_of(const stepik::grades_page& page)
{
    std::set<std::int64_t> out;
    for (const auto& row : page.rows)
        out.insert(row.user);
    return out;
}

// In whole seconds, because Stepik sends some times without a fraction.
std::vector<base::time_point> last_visit_times(const stepik::grades_page& page)
{
    std::vector<base::time_point> out;
    for (const auto& row : page.rows)
        if (row.last_viewed)
            out.push_back(std::chrono::floor<std::chrono::seconds>(*row.last_viewed));
    return out;
}

} // namespace

async::task<base::result<budget::permit>> local_budget::acquire(budget::priority_index)
{
    using namespace std::chrono;
    const auto wait = duration_cast<microseconds>(next_call_ - steady_clock::now());
    if (wait > seconds(15))
        co_return base::fail(budget::errc::backoff, "Stepik requested a long backoff");
    if (wait.count() > 0)
        co_await async::sleep_for(wait);
    session_.stop_if_cancelled();
    const duration<double> interval(1 / session_.configuration.stepik_calls_per_second);
    next_call_ = steady_clock::now() + duration_cast<microseconds>(interval);
    co_return budget::permit();
}

async::task<void> local_budget::pause(std::chrono::milliseconds duration)
{
    next_call_ = std::chrono::steady_clock::now() + duration;
    co_return;
}

stepik_checks::stepik_checks(async::executor ex, session& current)
    : session_(current), budget_(current),
      client_(std::move(ex), current.web, budget_, {.url = current.configuration.stepik_url}),
      app_{current.configuration.course_id, current.configuration.client_id,
          current.configuration.client_secret}
{}

async::task<void> stepik_checks::run()
{
    if (!co_await read_structure())
        co_return;
    co_await check_gradebook();
    co_await check_search();
    if (session_.configuration.ask) {
        co_await check_sign_in();
        co_await check_pass_delay();
    }
    co_await check_joining_date();
    if (!session_.has_blocker('S')) {
        const auto check = co_await check_stepik_keys(client_, app_);
        session_.record_key_check("S12", may_be_saved(check.problems, /*is_confirmed=*/false));
    }
}

async::task<bool> stepik_checks::read_structure()
{
    const auto course = co_await client_.fetch_course(app_);
    if (!session_.succeeded("S0", course))
        co_return false;
    learners_group_ = course->learners_group;
    learners_count_ = course->learners_count;
    needs_plan_ = !course->needed_plan.empty();
    may_use_tokens_ = !course->needed_plan.empty() || course->is_admin;
    const auto sections = co_await client_.fetch_sections(app_, course->sections);
    if (!session_.succeeded("S0", sections))
        co_return false;
    const std::vector<std::string> dates{"begin_date", "end_date", "hard_deadline"};
    check_fields("sections", dates);
    ids next;
    for (const auto& section : sections->items)
        next.insert(next.end(), section.units.begin(), section.units.end());
    const auto units = co_await client_.fetch_units(app_, std::exchange(next, {}));
    if (!session_.succeeded("S0", units))
        co_return false;
    check_fields("units", dates);
    for (const auto& unit : units->items)
        next.push_back(unit.lesson);
    const auto lessons = co_await client_.fetch_lessons(app_, std::exchange(next, {}));
    if (!session_.succeeded("S0", lessons))
        co_return false;
    for (const auto& lesson : lessons->items)
        next.insert(next.end(), lesson.steps.begin(), lesson.steps.end());
    const auto steps = co_await client_.fetch_steps(app_, std::move(next));
    if (!session_.succeeded("S0", steps))
        co_return false;
    check_fields("steps", {"has_submissions_restrictions", "max_submissions_count", "instruction_type"});
    for (const auto& step : steps->items)
        if (stepik::is_theory(step.block))
            theory_.insert(step.id);
        else if (step.is_enabled)
            tasks_.push_back(step.id);
    if (steps->items.empty())
        session_.stop_if_unavailable("S0"); // the client reports objects behind a 5xx as missing
    co_return session_.record_expectation(
        "S0", !steps->items.empty(), "Stepik returned no steps for the course.");
}

// The client reads a missing field as "no date" or "no limit", so only the response itself can show that it is gone.
void stepik_checks::check_fields(const std::string& list, const std::vector<std::string>& fields)
{
    if (session_.last_list_length(list) == 0)
        return;
    for (const auto& field : fields)
        session_.record_expectation("S15", !session_.last_list_lacks(list, field),
            fmt::format("The {} have no field {}.", list, field));
}

async::task<void> stepik_checks::check_gradebook()
{
    const auto first = co_await client_.fetch_grades_page(app_, 1);
    has_gradebook_ = session_.succeeded("S1", first);
    if (!has_gradebook_) {
        // stepik-sync falls back on the students' tokens only if missing rights can't be the reason.
        if (first.error().code != stepik::stepik_errc::forbidden || !may_use_tokens_)
            session_.record_verdict("S0", verdict::fails,
                "The gradebook is unavailable for a reason other than the Stepik plan.");
        co_return;
    }
    const int students = first->page.student_count();
    if (!first->page.has_next || students == 0) {
        has_gradebook_ = !stepik::is_gradebook_withheld(students, learners_count_, needs_plan_);
        if (has_gradebook_ && stepik::is_suspiciously_short(students, learners_count_)) {
            has_gradebook_ = false;
            session_.record_verdict(
                "S0", verdict::fails, "The course has learners, but its gradebook lacks most of them.");
        }
    }
    if (!session_.record_expectation(
            "S1", has_gradebook_, "The gradebook lists fewer students than the course has."))
        co_return;
    check_tasks(first->page);
    check_reviews(first->page);
    if (first->page.rows.empty()) {
        session_.skip_assumptions({"S4", "S10", "S11"}, "The gradebook is empty.");
        co_return;
    }
    any_student_ = first->page.rows.back().user;
    const auto student_grades = co_await client_.fetch_student_grades(app_, *any_student_);
    if (session_.succeeded("S11", student_grades))
        session_.record_expectation("S11", users_of(student_grades->page) == std::set{*any_student_},
            "The response is not the single requested row.");
    co_await check_paging(first->page);
    co_await check_gradebook_order();
}

void stepik_checks::check_tasks(const stepik::grades_page& page)
{
    if (page.malformed > 0)
        session_.record_verdict("S3", verdict::fails, "Could not parse a row: " + page.first_error + ".");
    session_.skip_assumptions({"S3"}, "No student on the first page has opened the course.");
    // The row of somebody who left long ago may lack the newest tasks.
    const auto row = std::ranges::max_element(
        page.rows, {}, [](const auto& r) { return std::pair(r.results.size() > 2, r.last_viewed); });
    if (row == page.rows.end())
        return;
    const auto results = stepik::parse_results(row->results);
    if (!session_.succeeded("S3", results) || results->steps.empty())
        return;
    std::set<std::int64_t> missing(tasks_.begin(), tasks_.end());
    std::size_t theory = 0;
    for (const auto& step : results->steps) {
        missing.erase(step.step_id);
        theory += theory_.count(step.step_id);
    }
    session_.record_expectation("S3", missing.empty() && theory == 0 && results->malformed == 0,
        fmt::format("Tasks missing: {} of {}. Theory steps listed: {}. Unreadable results: {}.",
            missing.size(), tasks_.size(), theory, results->malformed));
}

// We have never seen a real result that waits for its review. We assume that it has is_review_started and not
// is_passed.
void stepik_checks::check_reviews(const stepik::grades_page& page)
{
    int reviewed = 0, waiting = 0, unmarked = 0;
    for (const auto& row : page.rows) {
        const auto results = nlohmann::json::parse(row.results, nullptr, false);
        for (const auto& task : results) {
            if (!task.contains("is_review_taking_finished"))
                continue;
            const auto is_true = [&](const char* field) {
                return task.contains(field) && task.at(field) == true;
            };
            ++reviewed;
            waiting += is_true("is_review_started") && !is_true("is_passed") ? 1 : 0;
            unmarked += task.contains("is_review_started") ? 0 : 1;
        }
    }
    const auto found = unmarked > 0 ? verdict::fails : waiting > 0 ? verdict::holds : verdict::not_tested;
    session_.record_verdict("S14", found,
        fmt::format(
            "Results with a review on the first page: {}. Waiting: {}. Without is_review_started: {}.",
            reviewed, waiting, unmarked));
}

async::task<void> stepik_checks::check_paging(const stepik::grades_page& first)
{
    if (!first.has_next) {
        session_.skip_assumptions({"S4"}, "The gradebook has only one page.");
        co_return;
    }
    std::vector<std::set<std::int64_t>> pages{users_of(first)};
    for (const int number : {2, 1, 2}) {
        const auto next = co_await client_.fetch_grades_page(app_, number);
        if (!session_.succeeded("S4", next))
            co_return;
        pages.push_back(users_of(next->page));
    }
    const bool overlap = std::ranges::any_of(pages[1], [&](auto user) { return pages[0].contains(user); });
    session_.record_expectation("S4", !overlap && pages[0] == pages[2] && pages[1] == pages[3],
        "The first two pages overlap, or changed between two requests.");
}

// Reads both directions, because the default order may happen to be one of them.
async::task<void> stepik_checks::check_gradebook_order()
{
    const auto newest = co_await client_.fetch_grades_page(app_, 1, "-last_viewed");
    if (!session_.succeeded("S10", newest))
        co_return;
    const auto oldest = co_await client_.fetch_grades_page(app_, 1, "last_viewed");
    if (!session_.succeeded("S10", oldest))
        co_return;
    const auto falling = last_visit_times(newest->page);
    if (std::set(falling.begin(), falling.end()).size() < 2)
        session_.skip_assumptions({"S10"}, "The first page has fewer than two distinct timestamps.");
    else
        session_.record_expectation("S10",
            std::is_sorted(falling.rbegin(), falling.rend()) &&
                std::ranges::is_sorted(last_visit_times(oldest->page)),
            "The rows are not sorted by last_viewed.");
}

async::task<void> stepik_checks::check_search()
{
    const auto& email = session_.configuration.student_email;
    if (!learners_group_) {
        for (const auto* id : {"S5", "S9"})
            session_.record_verdict(id, verdict::fails,
                "The application owner cannot list the students of the course on Stepik.");
        co_return;
    }
    if (email.empty()) {
        session_.skip_assumptions({"S5"}, "Requires the email address of a student.");
        co_return;
    }
    const auto by_full_email = co_await client_.find_students_by_email(app_, *learners_group_, email);
    if (!session_.succeeded("S5", by_full_email) ||
        !session_.record_expectation("S5", by_full_email->size() == 1,
            fmt::format("The student email address matches {} people.", by_full_email->size())))
        co_return;
    test_student_ = by_full_email->front();
    for (const auto& part : stepik::partial_match_probes(email)) {
        const auto found = co_await client_.find_students_by_email(app_, *learners_group_, part);
        if (session_.succeeded("S5", found))
            session_.record_expectation("S5", !stepik::shows_partial_matching(*found, *test_student_),
                "A partial email address also matches the student.");
    }
}

async::task<void> stepik_checks::check_joining_date()
{
    const auto learner = test_student_ ? test_student_ : any_student_;
    if (!learners_group_ || !learner) {
        session_.skip_assumptions({"S9"}, "Requires the email address of a student.");
        co_return;
    }
    const auto date =
        co_await client_.fetch_joining_date(app_, *learners_group_, *learner, stepik::call_priority::urgent);
    if (session_.succeeded("S9", date))
        session_.record_expectation("S9", date->has_value() && session_.last_list_length("members") == 1,
            "The response is not the single requested student with a date.");
}

} // namespace coursegate::probe

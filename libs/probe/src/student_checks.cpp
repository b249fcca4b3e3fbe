// The checks of Stepik in which a person acts as the test student.
#include "stepik_checks.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/stepik/stepik_login.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace coursegate::probe {

async::task<void> stepik_checks::check_sign_in()
{
    const auto& configuration = session_.configuration;
    session_.skip_assumptions(
        {"S6", "S7", "S8"}, "Requires the sign-in application, APP_URL, and a student who signs in.");
    if (configuration.sign_in_client_id.empty() || configuration.site_url.empty())
        co_return;
    stepik::stepik_login login{session_.web,
        {configuration.stepik_url, configuration.sign_in_client_id, configuration.sign_in_client_secret}};
    // An installed site does not know this state, so it shows an error and leaves the code unused.
    const auto state = base::to_hex(base::random_bytes(8));
    const auto verifier = base::to_hex(base::random_bytes(32));
    const auto callback = configuration.site_url + "/login/stepik/callback";
    const auto address = session_.ask_user(
        "As the test student, open this link and allow access:\n  " +
        login.authorization_url(callback, state, verifier) +
        "\nThe next page shows an error, which is expected. Paste its URL (leave empty to skip)");
    const auto query = http::query::parse(address.substr(address.find('?') + 1));
    const auto code = query.get("code");
    if (!code || query.get("state") != state)
        co_return;

    const auto visitor = co_await login.exchange_code(*code, callback, verifier);
    if (!session_.succeeded("S6", visitor))
        co_return;
    test_student_ = visitor->account.id;
    student_access_ = stepik::student_access{configuration.course_id, visitor->tokens.access};
    const auto account = co_await login.load_account_details(*visitor, ids());
    session_.stop_if_unavailable("S6");
    session_.record_expectation("S6", !account.emails.empty(), "Stepik returned no verified email address.");
    const auto course = co_await client_.course_of_student(*student_access_, stepik::call_priority::urgent);
    if (session_.succeeded("S6", course))
        session_.record_expectation(
            "S6", course->is_enrolled == true, "Stepik does not show the enrollment.");

    const auto by_token = co_await passed_by_token();
    if (by_token && has_gradebook_)
        if (const auto listed = co_await passed_tasks())
            session_.record_expectation("S7", std::ranges::includes(*by_token, *listed),
                "Some tasks passed in the gradebook are missing.");
    co_await check_refresh(visitor->tokens.refresh);
}

async::task<void> stepik_checks::check_refresh(base::secret refresh_token)
{
    if (!session_.record_expectation("S8", !refresh_token.empty(), "Stepik issued no refresh token."))
        co_return;
    const stepik::application sign_in{/*course_id=*/0, session_.configuration.sign_in_client_id,
        session_.configuration.sign_in_client_secret};
    const auto tokens =
        co_await client_.refresh_tokens(sign_in, refresh_token, stepik::call_priority::urgent);
    if (!session_.succeeded("S8", tokens))
        co_return;
    student_access_->token = tokens->access;
    session_.succeeded(
        "S8", co_await client_.course_of_student(*student_access_, stepik::call_priority::urgent));
}

async::task<std::optional<stepik_checks::ids>> stepik_checks::passed_by_token()
{
    ids passed;
    std::size_t listed = 0;
    for (auto from = tasks_.begin(); from != tasks_.end();) {
        const auto to = from + std::min<std::ptrdiff_t>(stepik::ids_per_call, tasks_.end() - from);
        const auto steps =
            co_await client_.fetch_progresses(*student_access_, ids(from, to), stepik::call_priority::urgent);
        if (!session_.succeeded("S7", steps))
            co_return std::nullopt;
        listed += steps->items.size();
        for (const auto& step : steps->items)
            if (step.is_passed)
                passed.push_back(step.id);
        from = to;
    }
    std::ranges::sort(passed);
    if (!passed.empty())
        session_.record_verdict(
            "S7", verdict::holds, fmt::format("Stepik lists {} of {} tasks.", listed, tasks_.size()));
    co_return passed;
}

// Ascending, from the source that stepik-sync would use.
async::task<std::optional<stepik_checks::ids>> stepik_checks::passed_tasks()
{
    if (!has_gradebook_)
        co_return co_await passed_by_token();
    const auto grades = co_await client_.fetch_student_grades(app_, *test_student_);
    if (!session_.succeeded("S11", grades))
        co_return std::nullopt;
    ids passed;
    for (const auto& row : grades->page.rows) {
        const auto results = stepik::parse_results(row.results);
        if (row.user != test_student_ || !session_.succeeded("S3", results))
            continue;
        for (const auto& step : results->steps)
            if (step.is_passed && std::ranges::count(tasks_, step.step_id) > 0)
                passed.push_back(step.step_id);
    }
    std::ranges::sort(passed);
    co_return passed;
}

async::task<void> stepik_checks::check_pass_delay()
{
    using clock = std::chrono::steady_clock;
    session_.skip_assumptions({"S2", "S13"}, "Requires a test student who solves a task.");
    if (has_gradebook_ ? !test_student_ : !student_access_)
        co_return;
    const auto before = co_await passed_tasks();
    if (!before ||
        !session_.confirm(
            "As the test student, solve a new task on Stepik, and reply immediately. Is it solved?"))
        co_return;
    const auto solved_at = clock::now();
    for (;;) {
        const std::chrono::duration<double> delay = clock::now() - solved_at;
        const auto passed = co_await passed_tasks();
        if (!passed)
            co_return;
        ids solved;
        std::ranges::set_difference(*passed, *before, std::back_inserter(solved));
        const bool has_appeared = !solved.empty();
        // Waiting beyond the limit tells a slow service from one that never shows the pass.
        if (has_appeared || delay > 3 * session_.configuration.max_pass_delay) {
            session_.record_verdict("S2",
                delay <= session_.configuration.max_pass_delay ? verdict::holds : verdict::fails,
                fmt::format("The solved task {} after {:.0f} s.",
                    has_appeared ? "appeared" : "had not appeared", delay.count()));
            if (has_appeared)
                co_await check_submissions(solved.front(), solved_at);
            break;
        }
        co_await async::sleep_for(std::chrono::seconds(1));
    }
    if (student_access_ && before->empty()) // until now, the token had no pass to show
        if (const auto by_token = co_await passed_by_token())
            session_.record_expectation("S7", !by_token->empty(), "The solved task is not shown as passed.");
}

async::task<void> stepik_checks::check_submissions(
    std::int64_t task, std::chrono::steady_clock::time_point solved_at)
{
    for (;;) {
        const std::chrono::duration<double> delay = std::chrono::steady_clock::now() - solved_at;
        const auto is_listed = co_await is_submission_listed(task);
        if (!is_listed)
            co_return;
        if (*is_listed || delay > session_.configuration.max_pass_delay) {
            session_.record_verdict("S13", *is_listed ? verdict::holds : verdict::fails,
                fmt::format("The submission was {} after {:.0f} s.", *is_listed ? "listed" : "not listed",
                    delay.count()));
            co_return;
        }
        co_await async::sleep_for(std::chrono::seconds(1));
    }
}

// Whether the first page has a submission of the test student. nullopt: the assumption has failed in another way.
async::task<std::optional<bool>> stepik_checks::is_submission_listed(std::int64_t task)
{
    const auto page = co_await client_.fetch_submissions(app_, task, 1);
    if (!session_.succeeded("S13", page))
        co_return std::nullopt;
    if (page->items.empty())
        co_return false;
    if (page->items.front().id < page->items.back().id) {
        session_.record_verdict("S13", verdict::fails, "The oldest submissions are listed first.");
        co_return std::nullopt;
    }
    ids attempt_ids;
    for (const auto& submission : page->items)
        attempt_ids.push_back(submission.attempt_id);
    const auto attempts = co_await client_.fetch_attempts(app_, std::move(attempt_ids));
    if (!session_.succeeded("S13", attempts))
        co_return std::nullopt;
    co_return std::ranges::count(attempts->items, *test_student_, &stepik::submission_attempt::user) > 0;
}

} // namespace coursegate::probe

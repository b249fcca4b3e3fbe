#include "domain/course_health.hpp"
#include "coursegate/stepik/gradebook_visibility.hpp"

#include <algorithm>

namespace coursegate::stepik_sync {

namespace {

using texts::msg;
using texts::phrase;

// The author is notified only after this many failed calls in a row.
constexpr int min_failures_to_report = 3;
constexpr std::chrono::minutes max_harmless_delay{3}; // by Stepik's rate limit
constexpr std::size_t max_steps_listed = 5;

// The extra time that a running sweep gets before it is overdue: 3 minutes, and 10 s for each page. At the default rate
// a page takes one second, but several courses share the budget.
std::chrono::seconds time_for_running_sweep(const connection_facts& facts)
{
    return std::chrono::seconds(facts.sweep_running ? 180 + 10 * std::int64_t{facts.expected_pages} : 0);
}

bool lacks_gradebook(const connection_facts& facts)
{
    return facts.can_view_grades == false && !facts.uses_student_tokens;
}

} // namespace

std::chrono::seconds sweep_overdue_by(const connection_facts& facts, base::time_point now)
{
    const bool has_usable_credentials = facts.token == token_state::ok || facts.token == token_state::unknown;
    if (facts.is_paused || !has_usable_credentials || !facts.course_found || lacks_gradebook(facts))
        return std::chrono::seconds(0);
    const auto since = facts.last_good_sweep_at.value_or(facts.connected_at) + facts.sweep_every +
                       time_for_running_sweep(facts);
    return std::max(std::chrono::seconds(0), std::chrono::duration_cast<std::chrono::seconds>(now - since));
}

namespace {

void add_source_problems(const connection_facts& facts, std::vector<problem>& out)
{
    if (facts.uses_student_tokens && facts.token_failures >= min_failures_to_report)
        out.push_back({"student_tokens_failing",
            {msg("Progress cannot be synced for students who connected Stepik. We retry "
                 "automatically, and no progress is lost."),
                {{"response", facts.token_error}}}});
    if (!lacks_gradebook(facts))
        return;
    phrase refusal{
        msg("The owner of the Stepik application cannot view the gradebook of this course. Create the "
            "application from the account of the course author, or make its owner a teacher or "
            "assistant in the course.")};
    if (!facts.needed_plan.empty())
        refusal = {msg("Stepik now requires the “{plan}” plan to view the gradebook of this course. If this "
                       "continues for 15 minutes, each student will be asked to connect Stepik instead."),
            {{"plan", facts.needed_plan}}};
    out.push_back({"grade_book_not_visible", refusal});
}

void add_access_problems(const connection_facts& facts, std::vector<problem>& out)
{
    if (facts.token == token_state::unreadable_key)
        out.push_back({"unreadable_key",
            {msg("The saved Stepik client secret cannot be decrypted with the current encryption key. Enter "
                 "the client secret again in the course settings.")}});
    if (facts.token == token_state::wrong_secret)
        out.push_back({"wrong_secret",
            {msg("Stepik rejected the client ID or secret. Find them at stepik.org/oauth2/applications "
                 "(client type “confidential”, grant type “client credentials”) and enter both again in the "
                 "course settings.")}});
    if (facts.token == token_state::refused)
        out.push_back({"token_refused",
            {msg("Stepik issued an access token and then rejected it. Check that the application still "
                 "exists at stepik.org/oauth2/applications, or create a new one and enter its client ID and "
                 "secret.")}});
    if (!facts.course_found)
        out.push_back({"course_not_found",
            {msg("This course was not found on Stepik, or the application owner cannot view it. Check the "
                 "course ID in its URL: stepik.org/course/<ID>.")}});
    add_source_problems(facts, out);
    if (facts.has_learners_group == false)
        out.push_back({"learners_not_visible",
            {msg("The owner of the Stepik application cannot view the student list, so students cannot be "
                 "matched by email. Add the owner to the course staff on Stepik.")},
            /*blocking=*/false});
}

void add_sync_problems(const connection_facts& facts, base::time_point now, std::vector<problem>& out)
{
    if (facts.failed_calls >= min_failures_to_report)
        out.push_back({"stepik_unreachable",
            {msg("Stepik has not returned a valid response since {when}. We retry automatically, "
                 "and no progress is lost."),
                {{"response", facts.last_error}}, {{"when", facts.failing_since.value_or(now)}}}});
    if (facts.rate_limited_until && *facts.rate_limited_until > now)
        out.push_back({"rate_limited",
            {msg("The Stepik rate limit was reached. Sync resumes {when}."), {},
                {{"when", *facts.rate_limited_until}}},
            /*blocking=*/sweep_overdue_by(facts, now) + (*facts.rate_limited_until - now) >
                max_harmless_delay});
    if (facts.structure_synced_at && facts.lessons == 0)
        out.push_back({"structure_empty",
            {msg("Stepik shows no lessons in this course. Check that the course has lessons and that the "
                 "owner of the Stepik application can view them.")}});

    if (facts.last_good_sweep_at && !facts.uses_student_tokens && facts.unconfirmed_absences == 0 &&
        stepik::is_suspiciously_short(facts.students + facts.skipped_rows, facts.learners_count))
        out.push_back({"grade_book_empty",
            {msg(
                "The course has students on Stepik, but its gradebook lacks most of them. Check on Stepik that the application owner is still an author or teacher of the course.")}});

    const auto timeout = 3 * facts.sweep_every + std::chrono::minutes(1) + time_for_running_sweep(facts);
    const auto since = facts.last_good_sweep_at.value_or(facts.connected_at);
    if (now - since <= timeout)
        return;
    phrase overdue_message{
        msg("The first full progress sync has not finished, although the course was connected at "
            "{when}.")};
    if (facts.last_good_sweep_at)
        overdue_message = {msg("The last full progress sync ran {when}, but it should run every {n} minute."),
            msg("The last full progress sync ran {when}, but it should run every {n} minutes."),
            std::max<std::int64_t>(1, std::chrono::ceil<std::chrono::minutes>(facts.sweep_every).count())};
    overdue_message.times = {{"when", since}};
    out.push_back({"sweep_too_old", overdue_message});
}

phrase missing_steps_message(const std::vector<absent_step>& steps)
{
    phrase out{
        msg("{n} task is missing from the gradebook, so it is not required to pass its lesson: {list}."),
        msg("{n} tasks are missing from the gradebook, so they are not required to pass their lessons: "
            "{list}."),
        std::ssize(steps)};
    for (std::size_t i = 0; i < std::min(steps.size(), max_steps_listed); ++i)
        out.list.push_back({msg("lesson “{lesson}”, step {step}"),
            {{"lesson", steps[i].lesson}, {"step", std::to_string(steps[i].position)}}});
    if (steps.size() > max_steps_listed)
        out.list.push_back({msg("and {n} more"), {{"n", std::to_string(steps.size() - max_steps_listed)}}});
    return out;
}

void add_content_problems(const connection_facts& facts, std::vector<problem>& out)
{
    if (facts.unconfirmed_absences > 0)
        out.push_back({"students_missing",
            {msg("{n} student is missing from the Stepik gradebook, but the enrollment count has not "
                 "dropped. No one has been unenrolled, and no progress is lost. Check on Stepik that the "
                 "application owner is still an author or teacher of the course."),
                msg("{n} students are missing from the Stepik gradebook, but the enrollment count has not "
                    "dropped. No one has been unenrolled, and no progress is lost. Check on Stepik that the "
                    "application owner is still an author or teacher of the course."),
                facts.unconfirmed_absences}});
    if (facts.unreadable_lessons > 0)
        out.push_back({"lessons_not_visible",
            {msg("The owner of the Stepik application cannot view the steps of {n} lesson, so we cannot "
                 "tell whether it has tasks."),
                msg("The owner of the Stepik application cannot view the steps of {n} lessons, so we cannot "
                    "tell whether they have tasks."),
                facts.unreadable_lessons},
            /*blocking=*/false});
    if (!facts.ungraded_steps.empty())
        out.push_back(
            {"steps_without_grades", missing_steps_message(facts.ungraded_steps), /*blocking=*/false});
    if (facts.skipped_rows > 0)
        out.push_back({"rows_skipped",
            {msg("{n} row of the Stepik gradebook could not be read during the last sync. All other "
                 "students are up to date."),
                msg("{n} rows of the Stepik gradebook could not be read during the last sync. All other "
                    "students are up to date."),
                facts.skipped_rows},
            /*blocking=*/false});
}

} // namespace

std::vector<problem> diagnose_connection(const connection_facts& facts, base::time_point now)
{
    if (facts.is_paused)
        return {{"paused",
            {msg("The course is paused. Progress will not sync until you resume it in the course settings.")},
            /*blocking=*/false}};
    std::vector<problem> out;
    add_access_problems(facts, out);
    add_sync_problems(facts, now, out);
    add_content_problems(facts, out);
    return out;
}

} // namespace coursegate::stepik_sync

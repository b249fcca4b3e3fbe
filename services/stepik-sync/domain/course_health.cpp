#include "domain/course_health.hpp"
#include "coursegate/stepik/gradebook_visibility.hpp"

#include <algorithm>

namespace coursegate::stepik_sync {

namespace {

using texts::phrase;
using texts::say;

// The author is notified only after this many failed calls in a row.
constexpr int min_failures_to_report = 3;
constexpr std::size_t max_steps_listed = 5;

// What counts is when the students were last read, however busy the sweep is. A page takes a second of the sweeps' half
// of the default budget, which several courses share.
std::chrono::seconds time_for_running_sweep(const connection_facts& f)
{
    return std::chrono::seconds(f.sweep_running ? 180 + 10 * std::int64_t{f.expected_pages} : 0);
}

bool lacks_gradebook(const connection_facts& f)
{
    return f.can_view_grades == false && !f.uses_student_tokens;
}

} // namespace

std::chrono::seconds sweep_overdue_by(const connection_facts& f, base::time_point now)
{
    const bool has_key = f.token == token_state::ok || f.token == token_state::unknown;
    if (f.is_paused || !has_key || !f.course_found || lacks_gradebook(f))
        return std::chrono::seconds(0);
    const auto since =
        f.last_good_sweep_at.value_or(f.connected_at) + f.sweep_every + time_for_running_sweep(f);
    return std::max(std::chrono::seconds(0), std::chrono::duration_cast<std::chrono::seconds>(now - since));
}

namespace {

void add_source_problems(const connection_facts& f, std::vector<problem>& out)
{
    if (f.uses_student_tokens && f.token_failures >= min_failures_to_report)
        out.push_back({"student_tokens_failing",
            {say("Progress cannot be synced for students who connected Stepik ({error}). We retry "
                 "automatically, and no progress is lost."),
                {{"error", f.token_error}}}});
    if (!lacks_gradebook(f))
        return;
    phrase refusal{
        say("The owner of the Stepik application cannot view the gradebook of this course. Create the "
            "application from the account of the course author, or make its owner a teacher or "
            "assistant in the course.")};
    if (!f.needed_plan.empty())
        refusal = {say("Stepik now requires the “{plan}” plan to view the gradebook of this course. If this "
                       "continues for 15 minutes, each student will be asked to connect Stepik instead."),
            {{"plan", f.needed_plan}}};
    out.push_back({"grade_book_not_visible", refusal});
}

void add_access_problems(const connection_facts& f, std::vector<problem>& out)
{
    if (f.token == token_state::unreadable_key)
        out.push_back({"unreadable_key",
            {say("The saved Stepik client secret cannot be decrypted with the current encryption key. Enter "
                 "the client secret again in the course settings.")}});
    if (f.token == token_state::wrong_secret)
        out.push_back({"wrong_secret",
            {say("Stepik rejected the client ID or secret. Find them at stepik.org/oauth2/applications "
                 "(client type “confidential”, grant type “client credentials”) and enter both again in the "
                 "course settings.")}});
    if (f.token == token_state::refused)
        out.push_back({"token_refused",
            {say("Stepik issued an access token and then rejected it. Check that the application still "
                 "exists at stepik.org/oauth2/applications, or create a new one and enter its client ID and "
                 "secret.")}});
    if (!f.course_found)
        out.push_back({"course_not_found",
            {say("This course was not found on Stepik, or the application owner cannot view it. Check the "
                 "course ID in its URL: stepik.org/course/<ID>.")}});
    add_source_problems(f, out);
    if (f.has_learners_group == false)
        out.push_back({"learners_not_visible",
            {say("The owner of the Stepik application cannot view the student list, so students cannot be "
                 "matched by email. Add the owner to the course staff on Stepik.")},
            false});
}

void add_sync_problems(const connection_facts& f, base::time_point now, std::vector<problem>& out)
{
    if (f.failed_calls >= min_failures_to_report)
        out.push_back({"stepik_unreachable",
            {say("Stepik has not returned a valid response since {when} ({error}). We retry automatically, "
                 "and no progress is lost."),
                {{"error", f.last_error.empty() ? "?" : f.last_error}},
                {{"when", f.failing_since.value_or(now)}}}});
    if (f.rate_limited_until && *f.rate_limited_until > now)
        out.push_back({"rate_limited",
            {say("The Stepik rate limit was reached. Sync resumes at {when}."), {},
                {{"when", *f.rate_limited_until}}},
            false});
    if (f.structure_synced_at && f.lessons == 0)
        out.push_back({"structure_empty",
            {say("Stepik shows no lessons in this course. Check that the course has lessons and that the "
                 "owner of the Stepik application can view them.")}});

    if (f.last_good_sweep_at && !f.uses_student_tokens && f.unconfirmed_absences == 0 &&
        stepik::is_suspiciously_short(f.students + f.skipped_rows, f.learners_count))
        out.push_back({"grade_book_empty",
            {say(
                "The course has students on Stepik, but its gradebook lacks most of them. Check on Stepik that the application owner is still an author or teacher of the course.")}});

    const auto timeout = 3 * f.sweep_every + std::chrono::minutes(1) + time_for_running_sweep(f);
    const auto since = f.last_good_sweep_at.value_or(f.connected_at);
    if (now - since <= timeout)
        return;
    phrase late{say("The first full progress sync has not finished, although the course was connected at "
                    "{when}.")};
    if (f.last_good_sweep_at)
        late = {say("The last full progress sync was at {when}, but it should run every {n} minute."),
            say("The last full progress sync was at {when}, but it should run every {n} minutes."),
            std::max<std::int64_t>(1, std::chrono::ceil<std::chrono::minutes>(f.sweep_every).count())};
    late.times = {{"when", since}};
    out.push_back({"sweep_too_old", late});
}

phrase missing_steps_message(const std::vector<absent_step>& steps)
{
    phrase out{
        say("{n} task is missing from the gradebook, so it is not required to pass its lesson: {list}."),
        say("{n} tasks are missing from the gradebook, so they are not required to pass their lessons: "
            "{list}."),
        std::ssize(steps)};
    for (std::size_t i = 0; i < std::min(steps.size(), max_steps_listed); ++i)
        out.list.push_back({say("lesson “{lesson}”, step {step}"),
            {{"lesson", steps[i].lesson}, {"step", std::to_string(steps[i].position)}}});
    if (steps.size() > max_steps_listed)
        out.list.push_back({say("and {n} more"), {{"n", std::to_string(steps.size() - max_steps_listed)}}});
    return out;
}

void add_content_problems(const connection_facts& f, std::vector<problem>& out)
{
    if (f.unconfirmed_absences > 0)
        out.push_back({"students_missing",
            {say("{n} student is missing from the Stepik gradebook, but the enrollment count has not "
                 "dropped. No one has been unenrolled, and no progress is lost. Check on Stepik that the "
                 "application owner is still an author or teacher of the course."),
                say("{n} students are missing from the Stepik gradebook, but the enrollment count has not "
                    "dropped. No one has been unenrolled, and no progress is lost. Check on Stepik that the "
                    "application owner is still an author or teacher of the course."),
                f.unconfirmed_absences}});
    if (f.unreadable_lessons > 0)
        out.push_back({"lessons_not_visible",
            {say("The owner of the Stepik application cannot view the steps of {n} lesson, so we cannot "
                 "tell whether it has tasks."),
                say("The owner of the Stepik application cannot view the steps of {n} lessons, so we cannot "
                    "tell whether they have tasks."),
                f.unreadable_lessons},
            false});
    if (!f.ungraded_step_ids.empty())
        out.push_back({"steps_without_grades", missing_steps_message(f.ungraded_step_ids), false});
    if (f.skipped_rows > 0)
        out.push_back({"rows_skipped",
            {say("{n} row of the Stepik gradebook could not be read during the last sync. All other "
                 "students are up to date."),
                say("{n} rows of the Stepik gradebook could not be read during the last sync. All other "
                    "students are up to date."),
                f.skipped_rows},
            false});
}

} // namespace

std::vector<problem> diagnose_connection(const connection_facts& f, base::time_point now)
{
    if (f.is_paused)
        return {{"paused",
            {say("The course is paused. Progress will not sync until you resume it in the course settings.")},
            false}};
    std::vector<problem> out;
    add_access_problems(f, out);
    add_sync_problems(f, now, out);
    add_content_problems(f, out);
    return out;
}

} // namespace coursegate::stepik_sync

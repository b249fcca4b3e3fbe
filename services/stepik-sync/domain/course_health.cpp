#include "domain/course_health.hpp"

#include <algorithm>

namespace coursegate::stepik_sync {

namespace {

using texts::phrase;
using texts::say;

// The author is told only after this many failed calls in a row.
constexpr int failures_worth_telling = 3;
constexpr std::size_t most_steps_named = 5;

bool lacks_grade_book(const connection_facts& f)
{
    return f.can_view_grades == false && !f.uses_student_tokens;
}

} // namespace

std::string_view to_string(token_state s)
{
    switch (s) {
    case token_state::ok:
        return "ok";
    case token_state::wrong_secret:
        return "wrong_secret";
    case token_state::refused:
        return "refused";
    case token_state::unreadable_key:
        return "unreadable_key";
    case token_state::unknown:
        break;
    }
    return "unknown";
}

token_state token_state_from(std::string_view word)
{
    for (const auto s :
        {token_state::ok, token_state::wrong_secret, token_state::refused, token_state::unreadable_key})
        if (to_string(s) == word)
            return s;
    return token_state::unknown;
}

std::chrono::seconds overdue(const connection_facts& f, base::time_point now)
{
    const bool has_key = f.token == token_state::ok || f.token == token_state::unknown;
    if (f.is_paused || f.sweep_running || !has_key || !f.course_found || lacks_grade_book(f))
        return std::chrono::seconds(0);
    const auto since = f.last_good_sweep_at.value_or(f.connected_at) + f.sweep_every;
    return std::max(std::chrono::seconds(0), std::chrono::duration_cast<std::chrono::seconds>(now - since));
}

namespace {

void add_problems_of_source(const connection_facts& f, std::vector<problem>& out)
{
    if (f.uses_student_tokens && f.token_failures >= failures_worth_telling)
        out.push_back({"student_tokens_failing",
            {say("The results of students who have connected Stepik can't be read ({error}). The requests are "
                 "repeated automatically, and nothing is lost."),
                {{"error", f.token_error}}}});
    if (!lacks_grade_book(f))
        return;
    phrase refusal{say("The owner of the Stepik application may not see this course's grade book: create the "
                       "application from the account of the course's author, or make its owner a teacher or "
                       "assistant of the course.")};
    if (!f.needed_plan.empty())
        refusal = {
            say("Stepik now shows this course's grade book only with the plan “{plan}”. If that lasts for "
                "15 minutes, each student will be asked to connect Stepik instead."),
            {{"plan", f.needed_plan}}};
    out.push_back({"grade_book_not_visible", refusal});
}

void add_problems_of_access(const connection_facts& f, std::vector<problem>& out)
{
    if (f.token == token_state::unreadable_key)
        out.push_back({"unreadable_key",
            {say("The stored secret of the Stepik application can't be opened with this installation's key: "
                 "enter the application's secret again in the course's settings.")}});
    if (f.token == token_state::wrong_secret)
        out.push_back({"wrong_secret",
            {say("Stepik does not accept the application's id or secret: look them up at "
                 "stepik.org/oauth2/applications (client type “confidential”, grant type “client "
                 "credentials”) and enter both again in the course's settings.")}});
    if (f.token == token_state::refused)
        out.push_back({"token_refused",
            {say("Stepik issued an access token and then refused it: open the application at "
                 "stepik.org/oauth2/applications and check that it still exists, or make a new one and "
                 "enter its id and secret.")}});
    if (!f.course_found)
        out.push_back({"course_not_found",
            {say("Stepik does not know this course, or does not show it to the application's owner: check "
                 "the course's number (it stands in its address, stepik.org/course/<number>).")}});
    add_problems_of_source(f, out);
    if (f.has_learners_group == false)
        out.push_back({"learners_not_visible",
            {say("Stepik does not show the list of this course's learners to the owner of the Stepik "
                 "application, so students can't be found by e-mail: make the owner a member of the "
                 "course's staff.")},
            false});
}

void add_problems_of_reading(const connection_facts& f, base::time_point now, std::vector<problem>& out)
{
    if (f.failed_calls >= failures_worth_telling)
        out.push_back({"stepik_unreachable",
            {say("Stepik has not given a usable answer since {when} ({error}): it is asked again by "
                 "itself, and nothing is lost meanwhile."),
                {{"error", f.last_error.empty() ? "?" : f.last_error}},
                {{"when", f.failing_since.value_or(now)}}}});
    if (f.rate_limited_until && *f.rate_limited_until > now)
        out.push_back({"rate_limited",
            {say("Stepik asked for fewer requests: reading goes on at {when}."), {},
                {{"when", *f.rate_limited_until}}},
            false});
    if (f.last_structure_at && f.lessons == 0)
        out.push_back({"structure_empty",
            {say("Stepik shows no lessons in this course: check that the course has lessons and that the "
                 "owner of the Stepik application may see them.")}});

    // A sweep is late after three intervals. A large course may need longer, so a sweep that makes progress is never
    // late.
    const auto patience = 3 * f.sweep_every + std::chrono::minutes(1);
    const auto since = f.last_good_sweep_at.value_or(f.connected_at);
    if (f.sweep_running || now - since <= patience)
        return;
    phrase late{say(
        "The progress of all students has not been read yet, although the course was connected at {when}.")};
    if (f.last_good_sweep_at)
        late = {
            say("The progress of all students was last read at {when}, although it should be read every {n} minute."),
            say("The progress of all students was last read at {when}, although it should be read every {n} minutes."),
            std::max<std::int64_t>(1, std::chrono::ceil<std::chrono::minutes>(f.sweep_every).count())};
    late.times = {{"when", since}};
    out.push_back({"sweep_too_old", late});
}

phrase sentence_of(const std::vector<absent_step>& steps)
{
    phrase out{
        say("{n} task of the course is in no student's grades, and lessons do not wait for it: {list}."),
        say("{n} tasks of the course are in no student's grades, and lessons do not wait for them: {list}."),
        std::ssize(steps)};
    for (std::size_t i = 0; i < std::min(steps.size(), most_steps_named); ++i)
        out.list.push_back({say("lesson “{lesson}”, step {step}"),
            {{"lesson", steps[i].lesson}, {"step", std::to_string(steps[i].position)}}});
    if (steps.size() > most_steps_named)
        out.list.push_back({say("and {n} more"), {{"n", std::to_string(steps.size() - most_steps_named)}}});
    return out;
}

void add_problems_of_content(const connection_facts& f, std::vector<problem>& out)
{
    if (f.doubted_absences > 0)
        out.push_back({"students_missing",
            {say("Stepik's grade book no longer shows {n} student of this course, while the course itself "
                 "still counts its learners: nobody is taken for having left, and nobody's progress is lost. "
                 "Check on Stepik that the owner of the application is still an author or a teacher of the "
                 "course."),
                say("Stepik's grade book no longer shows {n} students of this course, while the course "
                    "itself still counts its learners: nobody is taken for having left, and nobody's "
                    "progress is lost. Check on Stepik that the owner of the application is still an author "
                    "or a teacher of the course."),
                f.doubted_absences}});
    if (f.unreadable_lessons > 0)
        out.push_back({"lessons_not_visible",
            {say("Stepik does not show the steps of {n} lesson to the owner of the Stepik application: "
                 "whether it has tasks is not known."),
                say("Stepik does not show the steps of {n} lessons to the owner of the Stepik application: "
                    "whether they have tasks is not known."),
                f.unreadable_lessons},
            false});
    if (!f.absent_steps.empty())
        out.push_back({"steps_without_grades", sentence_of(f.absent_steps), false});
    if (f.skipped_rows > 0)
        out.push_back({"rows_skipped",
            {say("{n} row of Stepik's grade book could not be understood in the last reading; the other "
                 "students are up to date."),
                say("{n} rows of Stepik's grade book could not be understood in the last reading; the other "
                    "students are up to date."),
                f.skipped_rows},
            false});
}

} // namespace

std::vector<problem> problems(const connection_facts& f, base::time_point now)
{
    if (f.is_paused)
        return {{"paused",
            {say("The course is paused: progress is not read until it is resumed in the course's settings.")},
            false}};
    std::vector<problem> out;
    add_problems_of_access(f, out);
    add_problems_of_reading(f, now, out);
    add_problems_of_content(f, out);
    return out;
}

} // namespace coursegate::stepik_sync

#include "coursegate/probe/key_check.hpp"
#include "coursegate/stepik/gradebook_visibility.hpp"

#include <algorithm>

namespace coursegate::probe {
namespace {

using stepik::stepik_errc;

std::vector<std::int64_t> first_id_only(std::vector<std::int64_t> ids)
{
    ids.resize(std::min<std::size_t>(ids.size(), 1));
    return ids;
}

// Follows the first section down to its first step, as far as the course has content.
async::task<std::optional<base::error>> read_first_step(
    stepik::stepik_client& client, const stepik::application& app, const stepik::course_response& course)
{
    std::optional<base::error> error;
    const auto has_item = [&](const auto& response) {
        error = response.has_value() ? response->last_error : response.error();
        return !error && !response->items.empty();
    };
    const auto sections = co_await client.fetch_sections(app, first_id_only(course.sections));
    if (!has_item(sections))
        co_return error;
    const auto units = co_await client.fetch_units(app, first_id_only(sections->items.front().units));
    if (!has_item(units))
        co_return error;
    const auto lessons = co_await client.fetch_lessons(app, {units->items.front().lesson});
    if (has_item(lessons))
        has_item(co_await client.fetch_steps(app, first_id_only(lessons->items.front().steps)));
    co_return error;
}

} // namespace

credential_problem problem_of(const base::error& stepik_error, credential_problem refusal)
{
    const auto code = stepik_error.code;
    if (code == stepik_errc::wrong_secret || code == stepik_errc::token_refused)
        return credential_problem::wrong_secret;
    if (code == stepik_errc::rate_limited || code == stepik_errc::busy)
        return credential_problem::stepik_busy;
    return code == stepik_errc::forbidden || code == stepik_errc::not_found
               ? refusal
               : credential_problem::stepik_unavailable;
}

credential_problem problem_of(const boomstream::call_error& error)
{
    if (error.code == boomstream::outcome::misconfigured)
        return credential_problem::wrong_api_key;
    if (error.code != boomstream::outcome::rejected)
        return credential_problem::boomstream_unavailable;
    return error.needs_person ? credential_problem::subscription_not_found
                              : credential_problem::boomstream_unclear;
}

async::task<stepik_key_check> check_stepik_keys(stepik::stepik_client& client, stepik::application app)
{
    using enum credential_problem;
    const auto course = co_await client.fetch_course(app);
    if (!course.has_value())
        co_return stepik_key_check{{problem_of(course.error(), course_not_found)}};
    stepik_key_check out{.problems = {},
        .title = course->title,
        .is_managed = course->is_admin || course->can_manage_permissions};
    const bool needs_plan = !course->needed_plan.empty();

    // The course's own flag is not reliable, so only a request shows whether the gradebook can be read.
    if (const auto row = co_await client.fetch_first_grade_row(app); !row.has_value()) {
        const auto refusal = out.is_managed ? grade_book_refused : grade_book_not_visible;
        out.problems.push_back(problem_of(row.error(), needs_plan ? grade_book_needs_plan : refusal));
    }
    else if (!row->page.has_next &&
             stepik::is_gradebook_withheld(row->page.student_count(), course->learners_count, needs_plan))
        out.problems.push_back(grade_book_needs_plan);
    if (!course->learners_group)
        out.problems.push_back(learners_not_visible);
    if (!may_be_saved(out.problems, /*is_confirmed=*/false))
        co_return out;

    if (const auto error = co_await read_first_step(client, app, *course))
        out.problems.push_back(problem_of(*error, lessons_refused));
    else if (course->learners_group) {
        const auto found = co_await client.find_students_by_email(
            app, *course->learners_group, "key-check@coursegate.invalid");
        // In a free course all students sign in with Stepik, so nobody has to be found.
        if (!found.has_value())
            out.problems.push_back(
                problem_of(found.error(), needs_plan ? learners_not_visible : learner_search_refused));
    }
    co_return out;
}

async::task<boomstream_key_check> check_boomstream_key(
    boomstream::boomstream_client& client, base::secret api_key, std::optional<std::string> subscription)
{
    if (subscription)
        if (const auto videos = co_await client.list_videos(api_key, *subscription); !videos.has_value())
            co_return boomstream_key_check{problem_of(videos.error())};

    // The type comes from the list, because ppv/info may insist on a buyer, and a new subscription has none.
    boomstream_key_check out;
    const auto all = co_await client.list_subscriptions(api_key);
    if (all.has_value()) {
        for (const auto& entry : *all)
            if (entry.code == subscription)
                out.subscription_type = entry.type;
    }
    else if (!subscription &&
             !all.error().needs_person) // a project with nothing to list still has a valid key
        co_return boomstream_key_check{problem_of(all.error())};

    if (const auto allowed = co_await client.check_buyer_permissions(api_key); !allowed.has_value()) {
        out.problem = problem_of(allowed.error());
        if (out.problem != credential_problem::boomstream_unavailable)
            out.problem = credential_problem::buyer_calls_refused;
    }
    co_return out;
}

} // namespace coursegate::probe

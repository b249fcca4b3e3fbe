#include "handlers/catalog/credential_checks.hpp"

#include "domain/catalog/subscription_names.hpp"

#include "coursegate/texts/catalogue.hpp"

#include <chrono>

namespace coursegate::web_gateway {
namespace {

using texts::msg;

} // namespace

async::task<credential_check> verify_credentials(course_checks& checks, course_credentials keys)
{
    credential_check out;
    if (keys.checks_stepik) {
        auto at_stepik = co_await checks.stepik.check_keys(std::move(keys.stepik));
        out.problems = std::move(at_stepik.problems);
        out.title = std::move(at_stepik.title);
        out.is_managed = at_stepik.is_managed;
    }
    if (!keys.checks_boomstream || !keys.boomstream_api_key)
        co_return out;
    auto at_boomstream = co_await checks.boomstream.check_key(*keys.boomstream_api_key, keys.subscription);
    out.subscription_kind = base::find_enum<subscription_type>(at_boomstream.subscription_type);
    if (at_boomstream.problem)
        out.problems.push_back(*at_boomstream.problem);
    co_return out;
}

async::task<std::map<std::string, subscription_view>> fetch_subscriptions(
    course_checks& checks, base::secret api_key, std::set<std::string> subscriptions)
{
    std::map<std::string, subscription_view> out;
    const auto until = std::chrono::steady_clock::now() + lookup_timeout;
    for (const auto& code : subscriptions) {
        if (std::chrono::steady_clock::now() >= until)
            break;
        auto view = co_await checks.boomstream.list_videos(api_key, code);
        const bool can_continue = !view.error || *view.error == credential_problem::subscription_not_found ||
                                  *view.error == credential_problem::boomstream_unclear;
        out.emplace(code, std::move(view));
        if (!can_continue) // a wrong key, or Boomstream is down: the next call would fail, too
            break;
    }
    co_return out;
}

async::task<project_view> fetch_project_subscriptions(course_checks& checks, base::secret api_key,
    std::optional<std::string> own_subscription, std::function<bool(const project_view&)> is_enough)
{
    const auto until = std::chrono::steady_clock::now() + lookup_timeout;
    project_view out;
    if (own_subscription) {
        std::set<std::string> first{*own_subscription};
        out.subscriptions = co_await fetch_subscriptions(checks, api_key, std::move(first));
        if (is_enough(out))
            co_return out;
    }
    const auto all = co_await checks.boomstream.list_subscriptions(api_key);
    out.problem = all.error;
    for (const auto& listed : all.subscriptions) {
        if (std::chrono::steady_clock::now() >= until)
            break;
        if (out.subscriptions.contains(listed.code) || !may_serve_students(listed.name))
            continue;
        auto view = co_await checks.boomstream.list_videos(api_key, listed.code);
        view.kind = base::find_enum<subscription_type>(listed.type);
        out.subscriptions.emplace(listed.code, std::move(view));
        if (is_enough(out))
            break;
    }
    co_return out;
}

std::string_view problem_message(credential_problem problem)
{
    switch (problem) {
    case credential_problem::stepik_unavailable:
        return msg("Stepik is not responding correctly. Try again in a minute.");
    case credential_problem::stepik_busy:
        return msg("The Stepik rate limit was reached. Try again in a minute.");
    case credential_problem::wrong_secret:
        return msg(
            "Stepik rejected this client ID and secret. Copy both from your application at "
            "stepik.org/oauth2/applications (client type confidential, grant type client credentials).");
    case credential_problem::course_not_found:
        return msg("No Stepik course with this ID is visible to the application owner.");
    case credential_problem::grade_book_not_visible:
        return msg(
            "The application owner cannot view the gradebook of this course. Create the application as "
            "the course author, or ask the author for that permission.");
    case credential_problem::grade_book_needs_plan:
        return msg("Stepik provides the gradebook only for paid courses or with its Enterprise plan. The "
                   "course works without it: each student signs in with Stepik once, and you see only those "
                   "students.");
    case credential_problem::grade_book_refused:
        return msg("Stepik denied access to the gradebook, although you own the course. Try again in a "
                   "minute. If you save anyway and the problem persists, each student will be asked to "
                   "connect Stepik.");
    case credential_problem::learners_not_visible:
        return msg(
            "The application owner cannot view the student list on Stepik, so students cannot be found "
            "by email. Add the owner to the course staff.");
    case credential_problem::lessons_refused:
        return msg("Stepik denied access to the lessons and steps of the course. Create the application as "
                   "the course author.");
    case credential_problem::learner_search_refused:
        return msg("Stepik denied access to student search, so students cannot be found by email. Check the "
                   "permissions of the application owner.");
    case credential_problem::buyer_calls_refused:
        return msg("Boomstream accepts the key but rejects requests about buyers, so videos cannot be "
                   "unlocked. Ask Boomstream support whether your plan includes the PPV API.");
    case credential_problem::boomstream_unavailable:
        return msg("Boomstream is not responding correctly. Try again in a minute.");
    case credential_problem::boomstream_unclear:
        return msg("Boomstream returned an unexpected response.");
    case credential_problem::wrong_api_key:
        return msg("Boomstream rejected this API key. Copy it from your Boomstream project settings.");
    case credential_problem::subscription_not_found:
        return msg("No subscription with this code was found in the project of this API key.");
    }
    return {};
}

} // namespace coursegate::web_gateway

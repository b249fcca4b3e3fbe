#include "clients/stepik_course.hpp"

#include <boost/asio/this_coro.hpp>

#include <algorithm>

namespace coursegate::web_gateway {
namespace {

// An exact address matches one person. Partial matches are offered to the author as a short list.
constexpr std::size_t max_stepik_matches = 5;

// These few calls follow an author's click, so the rate limit of the route bounds them.
struct unlimited_budget final : budget::rate_limiter
{
    async::task<base::result<budget::permit>> acquire(budget::priority_index) override
    {
        co_return budget::permit();
    }
    async::task<void> pause(std::chrono::milliseconds) override { co_return; }
};

} // namespace

stepik_course::stepik_course(http::client& web, std::string url)
    : web_(web), settings_{.url = std::move(url),
                     .deadline = std::chrono::seconds(6),
                     .max_attempts = 1,
                     .registers_secrets = false}
{}

// Each request has a client of its own, because a cached token would hide that a secret no longer works.
async::task<probe::stepik_key_check> stepik_course::check_keys(stepik::application app)
{
    unlimited_budget budget;
    stepik::stepik_client client{co_await boost::asio::this_coro::executor, web_, budget, settings_};
    co_return co_await probe::check_stepik_keys(client, std::move(app));
}

async::task<stepik_search_result> stepik_course::find_students_by_email(
    stepik::application app, std::string email)
{
    using enum probe::credential_problem;
    unlimited_budget budget;
    stepik::stepik_client client{co_await boost::asio::this_coro::executor, web_, budget, settings_};
    const auto course = co_await client.fetch_course(app);
    if (!course.has_value())
        co_return stepik_search_result{probe::problem_of(course.error(), course_not_found)};
    if (!course->learners_group)
        co_return stepik_search_result{learners_not_visible};

    auto ids = co_await client.find_students_by_email(app, *course->learners_group, std::move(email));
    if (!ids.has_value())
        co_return stepik_search_result{probe::problem_of(ids.error(), learner_search_refused)};
    ids->resize(std::min(ids->size(), max_stepik_matches));
    auto users = co_await client.fetch_users(app, *ids);
    if (!users.has_value())
        co_return stepik_search_result{probe::problem_of(users.error(), stepik_unavailable)};
    for (const auto id : users->missing)
        users->items.push_back({id, ""});
    co_return stepik_search_result{.people = std::move(users->items)};
}

} // namespace coursegate::web_gateway

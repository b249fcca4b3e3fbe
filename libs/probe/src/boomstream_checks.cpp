#include "boomstream_checks.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/probe/key_check.hpp"
#include "coursegate/probe/subscription_names.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace coursegate::probe {

boomstream_checks::boomstream_checks(session& current)
    : session_(current), key_(current.configuration.api_key),
      client_(current.web, {.url = current.configuration.boomstream_url})
{}

async::task<void> boomstream_checks::run()
{
    const auto& configuration = session_.configuration;
    if (key_.empty())
        throw interruption("Requires the API key of the Boomstream project.");
    auto all = co_await check_post_supported();
    if (!all)
        co_return;
    co_await delete_test_subscriptions(*all);
    std::erase_if(*all, [&](const auto& subscription) {
        return may_delete(subscription.name, configuration.course_id, base::now());
    });
    check_subscription_types(*all);

    if (!configuration.may_write || configuration.videos.size() < 2) {
        session_.skip_assumptions(
            {"B2", "B3", "B4", "B5", "B6", "B7", "B8", "B9", "B10", "B11", "B12", "B13", "B14", "B15", "B16"},
            "Requires two videos and consent to create test subscriptions.");
        if (!all->empty()) {
            const auto code =
                configuration.subscription.empty() ? all->front().code : configuration.subscription;
            co_await check_lists(code);
        }
    }
    else if (std::ranges::any_of(*all, [](const auto& subscription) { return subscription.name.empty(); }))
        session_.record_verdict("B5", verdict::fails,
            "The subscription list has no names. No test subscription was created, because it could not be "
            "identified later.");
    else if (co_await create_subscriptions()) {
        if (co_await add_videos())
            co_await check_buyers();
        if (!session_.has_blocker('B')) {
            const auto check = co_await check_boomstream_key(client_, key_, first_subscription_);
            session_.record_key_check("B15", !check.problem);
        }
    }
    if (configuration.ask)
        co_await check_site();
}

async::task<std::optional<boomstream_checks::subscriptions>> boomstream_checks::check_post_supported()
{
    const auto all = co_await client_.list_subscriptions(key_);
    // A project without subscriptions may respond with "not found".
    if (all.has_value() || all.error().needs_person) {
        session_.record_verdict("B1", verdict::holds);
        co_return all.has_value() ? *all : subscriptions();
    }
    session_.stop_if_unavailable("B1");
    const auto by_post = session_.describe_last_call();
    http::client_request request;
    request.url = session_.configuration.boomstream_url +
                  "/api/ppv/list?format=json&apikey=" + base::percent_encode(key_.expose());
    const auto response = co_await session_.web.send(std::move(request));
    const bool get_works = response.has_value() && boomstream::answers::parse_subscriptions(
                                                       {response->status, response->body, {}}, {key_, {}})
                                                       .has_value();
    const bool is_about_shape = !get_works && all.error().code == boomstream::outcome::unknown;
    session_.record_verdict(is_about_shape ? "B5" : "B1", verdict::fails,
        by_post + (get_works ? " GET works." : " GET also fails."));
    co_return std::nullopt;
}

void boomstream_checks::check_subscription_types(const subscriptions& all)
{
    for (const auto& subscription : all)
        session_.record_expectation("B12", !subscription.type.empty(), "A subscription has an unknown type.");
}

// Each list is also read in the version that the daemons do not use. That only adds its shape to the report.
async::task<void> boomstream_checks::check_lists(std::string subscription)
{
    const auto videos = co_await client_.list_videos(key_, subscription);
    if (session_.succeeded("B5", videos) && !videos->empty())
        session_.record_verdict(
            "B5", verdict::holds, first_subscription_.empty() ? "Only the lists were tested." : "");
    const auto listed = co_await client_.list_buyers(key_, subscription);
    if (session_.succeeded("B4", listed) && !listed->empty())
        session_.record_verdict("B4", verdict::holds);

    boomstream::boomstream_client other{session_.web,
        {.url = session_.configuration.boomstream_url, .version = "1.0", .list_version = "1.2"}};
    co_await other.list_subscriptions(key_);
    co_await other.list_videos(key_, subscription);
    co_await other.list_buyers(key_, subscription);
}

async::task<bool> boomstream_checks::create_subscriptions()
{
    session_.stop_if_cancelled();
    needs_clean_up_ = true;
    for (const char letter : {'A', 'B'}) {
        const auto name = test_subscription_name(session_.configuration.course_id, base::now(), letter);
        const auto code = co_await client_.create_subscription(key_, name);
        if (!session_.succeeded("B14", code))
            co_return false;
        const auto all = co_await client_.list_subscriptions(key_);
        if (!session_.succeeded("B5", all))
            co_return false;
        const auto listed = std::ranges::find(*all, name, &boomstream::listed_subscription::name);
        if (!session_.record_expectation(
                "B14", listed != all->end(), "A new subscription is not listed, so it cannot be deleted."))
            co_return false;
        session_.record_expectation(
            "B12", listed->type == "single", "A new subscription is not listed as single.");
        (letter == 'A' ? first_subscription_ : second_subscription_) = listed->code;
    }
    co_return true;
}

async::task<bool> boomstream_checks::add_videos()
{
    const auto& videos = session_.configuration.videos;
    const std::vector<std::pair<std::string, std::string>> wanted{{first_subscription_, videos[0]},
        {second_subscription_, videos[0]}, {second_subscription_, videos[1]}};
    for (const auto& [subscription, video] : wanted)
        if (!session_.succeeded("B5", co_await client_.add_video(key_, subscription, video)))
            co_return false;
    const auto listed = co_await client_.list_videos(key_, first_subscription_);
    if (session_.succeeded("B5", listed))
        session_.record_expectation("B5", listed->size() == 1 && listed->front().media == videos[0],
            "A video that was added to two subscriptions is not listed in the first.");
    co_return true;
}

// Only the name proves that a subscription is ours: the response of ppv/create has an unknown shape, and a code in it
// may be the author's. Buyers are deleted first, in case their codes outlive the subscription. clean_up() reads the
// result back.
async::task<void> boomstream_checks::delete_test_subscriptions(subscriptions listed)
{
    for (const auto& listed_entry : listed) {
        if (!may_delete(listed_entry.name, session_.configuration.course_id, base::now()))
            continue;
        needs_clean_up_ = true;
        const auto entries = co_await client_.list_buyers(key_, listed_entry.code);
        if (entries.has_value())
            for (const auto& entry : *entries)
                co_await client_.revoke(key_, listed_entry.code, entry.hash);
        co_await client_.delete_subscription(key_, listed_entry.code);
    }
}

async::task<void> boomstream_checks::clean_up()
{
    if (!needs_clean_up_)
        co_return;
    constexpr int max_attempts = 3;
    const auto is_own = [&](const auto& entry) {
        return may_delete(entry.name, session_.configuration.course_id, base::now());
    };
    for (int attempt = 0;; ++attempt) {
        const auto all = co_await client_.list_subscriptions(key_);
        const auto listed = all.has_value() ? *all : subscriptions();
        const bool is_clean =
            (all.has_value() || all.error().needs_person) && std::ranges::none_of(listed, is_own);
        if (is_clean || attempt == max_attempts) {
            session_.record_expectation("B14", is_clean, "A test subscription may still exist.");
            co_return;
        }
        co_await async::sleep_for(std::chrono::milliseconds(500) * attempt);
        co_await delete_test_subscriptions(listed);
    }
}

} // namespace coursegate::probe

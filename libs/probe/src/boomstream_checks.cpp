#include "boomstream_checks.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/probe/key_check.hpp"
#include "coursegate/probe/subscription_names.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace coursegate::probe {

boomstream_checks::boomstream_checks(session& current)
    : s_(current), key_(current.given.api_key), client_(current.web, {.url = current.given.boomstream_url})
{}

async::task<void> boomstream_checks::run()
{
    const auto& given = s_.given;
    if (key_.empty())
        throw interruption("Requires the API key of the Boomstream project.");
    auto all = co_await check_post_supported();
    if (!all)
        co_return;
    co_await delete_test_subscriptions(*all);
    std::erase_if(*all, [&](const auto& one) { return may_delete(one.name, given.course_id, base::now()); });
    check_subscription_types(*all);

    if (!given.may_write || given.videos.size() < 2) {
        s_.skip_assumptions(
            {"B2", "B3", "B4", "B5", "B6", "B7", "B8", "B9", "B10", "B11", "B12", "B13", "B14", "B15", "B16"},
            "Requires two videos and consent to create test subscriptions.");
        if (!all->empty())
            co_await check_lists(given.subscription.empty() ? all->front().code : given.subscription);
    }
    else if (std::ranges::any_of(*all, [](const auto& one) { return one.name.empty(); }))
        s_.record_verdict("B5", verdict::fails,
            "The subscription list has no names. No test subscription was created, because it could not be "
            "identified later.");
    else if (co_await create_subscriptions()) {
        if (co_await add_videos())
            co_await check_buyers();
        if (!s_.has_blocker('B')) {
            const auto check = co_await check_boomstream_key(client_, key_, a_);
            s_.record_key_check("B15", !check.problem);
        }
    }
    if (given.ask)
        co_await check_site();
}

async::task<std::optional<boomstream_checks::subscriptions>> boomstream_checks::check_post_supported()
{
    const auto all = co_await client_.list_subscriptions(key_);
    // A project without subscriptions may respond with "not found".
    if (all.has_value() || all.error().needs_person) {
        s_.record_verdict("B1", verdict::holds);
        co_return all.has_value() ? *all : subscriptions();
    }
    s_.stop_if_unavailable("B1");
    const auto by_post = s_.describe_last_call();
    http::client_request request;
    request.url =
        s_.given.boomstream_url + "/api/ppv/list?format=json&apikey=" + base::percent_encode(key_.expose());
    const auto response = co_await s_.web.send(std::move(request));
    const bool get_works = response.has_value() && boomstream::answers::parse_subscriptions(
                                                       {response->status, response->body, {}}, {key_, {}})
                                                       .has_value();
    const bool is_about_shape = !get_works && all.error().code == boomstream::outcome::unknown;
    s_.record_verdict(is_about_shape ? "B5" : "B1", verdict::fails,
        by_post + (get_works ? " GET works." : " GET also fails."));
    co_return std::nullopt;
}

void boomstream_checks::check_subscription_types(const subscriptions& all)
{
    for (const auto& one : all)
        s_.record_expectation("B12", !one.type.empty(), "A subscription has an unknown type.");
}

// Each list is also read in the version that the daemons do not use. That only adds its shape to the report.
async::task<void> boomstream_checks::check_lists(std::string subscription)
{
    const auto videos = co_await client_.list_videos(key_, subscription);
    if (s_.succeeded("B5", videos) && !videos->empty())
        s_.record_verdict("B5", verdict::holds, a_.empty() ? "Only the lists were tested." : "");
    const auto listed = co_await client_.list_buyers(key_, subscription);
    if (s_.succeeded("B4", listed) && !listed->empty())
        s_.record_verdict("B4", verdict::holds);

    boomstream::boomstream_client other{
        s_.web, {.url = s_.given.boomstream_url, .version = "1.0", .list_version = "1.2"}};
    co_await other.list_subscriptions(key_);
    co_await other.list_videos(key_, subscription);
    co_await other.list_buyers(key_, subscription);
}

async::task<bool> boomstream_checks::create_subscriptions()
{
    s_.stop_if_cancelled();
    needs_clean_up_ = true;
    for (const char letter : {'A', 'B'}) {
        const auto name = test_subscription_name(s_.given.course_id, base::now(), letter);
        const auto code = co_await client_.create_subscription(key_, name);
        if (!s_.succeeded("B14", code))
            co_return false;
        const auto all = co_await client_.list_subscriptions(key_);
        if (!s_.succeeded("B5", all))
            co_return false;
        const auto listed = std::ranges::find(*all, name, &boomstream::listed_subscription::name);
        if (!s_.record_expectation(
                "B14", listed != all->end(), "A new subscription is not listed, so it cannot be deleted."))
            co_return false;
        s_.record_expectation("B12", listed->type == "single", "A new subscription is not listed as single.");
        (letter == 'A' ? a_ : b_) = listed->code;
    }
    co_return true;
}

async::task<bool> boomstream_checks::add_videos()
{
    const auto& videos = s_.given.videos;
    const std::vector<std::pair<std::string, std::string>> wanted{
        {a_, videos[0]}, {b_, videos[0]}, {b_, videos[1]}};
    for (const auto& [subscription, video] : wanted)
        if (!s_.succeeded("B5", co_await client_.add_video(key_, subscription, video)))
            co_return false;
    const auto listed = co_await client_.list_videos(key_, a_);
    if (s_.succeeded("B5", listed))
        s_.record_expectation("B5", listed->size() == 1 && listed->front().media == videos[0],
            "A video that was added to two subscriptions is not listed in the first.");
    co_return true;
}

// Only the name proves that a subscription is ours: the response of ppv/create has an unknown shape, and a code in it
// may be the author's. Buyers go first, in case their codes outlive the subscription. clean_up() reads the result back.
async::task<void> boomstream_checks::delete_test_subscriptions(subscriptions listed)
{
    for (const auto& one : listed) {
        if (!may_delete(one.name, s_.given.course_id, base::now()))
            continue;
        needs_clean_up_ = true;
        const auto entries = co_await client_.list_buyers(key_, one.code);
        if (entries.has_value())
            for (const auto& entry : *entries)
                co_await client_.revoke(key_, one.code, entry.hash);
        co_await client_.delete_subscription(key_, one.code);
    }
}

async::task<void> boomstream_checks::clean_up()
{
    if (!needs_clean_up_)
        co_return;
    constexpr int max_attempts = 3;
    const auto is_own = [&](const auto& one) {
        return may_delete(one.name, s_.given.course_id, base::now());
    };
    for (int attempt = 0;; ++attempt) {
        const auto all = co_await client_.list_subscriptions(key_);
        const auto listed = all.has_value() ? *all : subscriptions();
        const bool is_clean =
            (all.has_value() || all.error().needs_person) && std::ranges::none_of(listed, is_own);
        if (is_clean || attempt == max_attempts) {
            s_.record_expectation("B14", is_clean, "A test subscription may still exist.");
            co_return;
        }
        co_await async::sleep_for(std::chrono::milliseconds(500) * attempt);
        co_await delete_test_subscriptions(listed);
    }
}

} // namespace coursegate::probe

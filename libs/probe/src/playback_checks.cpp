// Whether a video plays: according to the player's /config, and according to a person.
#include "boomstream_checks.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/base/text.hpp"

#include <fmt/format.h>

namespace coursegate::probe {
namespace {

std::string player_url(
    const settings& configuration, const boomstream::access& student, std::string_view suffix = {})
{
    return fmt::format("{}/{}{}{}{}", configuration.player_url, base::percent_encode(student.media), suffix,
        student.hash.empty() ? "" : "?id_recovery=", student.hash.expose());
}

// Boomstream's Android SDK plays a video if `mediaData` is not null.
bool offers_media(const http::client_response& response)
{
    const auto config = nlohmann::json::parse(response.body, nullptr, false);
    return response.status == 200 && config.contains("mediaData") && !config["mediaData"].empty();
}

} // namespace

// A project may allow playback only on the school's domain, so this asks as the site does.
async::task<base::result<http::client_response>> boomstream_checks::fetch_player_config(const buyer& student)
{
    http::client_request request;
    request.url = player_url(session_.configuration, student, "/config");
    if (!session_.configuration.site_url.empty())
        request.headers.set("Referer", session_.configuration.site_url + "/");
    request.retries = 1;
    request.max_redirects = 2;
    co_return co_await session_.web.send(std::move(request));
}

// Returns false if /config disagrees or does not respond.
async::task<bool> boomstream_checks::expect_playback(
    std::string_view id, buyer student, bool should_play, std::string detail)
{
    bool agrees = true;
    if (trusts_config_) {
        const auto response = co_await fetch_player_config(student);
        if (session_.is_unavailable()) { // the player is another server, so the checks of the API continue
            session_.record_verdict(
                id, verdict::interrupted, session_.describe_last_call(), source::player_config);
            agrees = false;
        }
        else
            agrees = session_.record_expectation(id, offers_media(*response) == should_play,
                "According to /config: " + detail, source::player_config);
    }
    if (session_.configuration.ask) {
        // A window that has played the video may remember the code.
        const bool plays =
            session_.confirm("Open in a new private window: " + player_url(session_.configuration, student) +
                             "\nDoes the video play?");
        session_.record_expectation(id, plays == should_play, std::move(detail), source::person);
    }
    session_.stop_if_cancelled();
    co_return agrees;
}

async::task<void> boomstream_checks::check_code_required(const buyer& student)
{
    if (const auto own = co_await fetch_player_config(student);
        !session_.is_unavailable() && !offers_media(*own))
    {
        trusts_config_ = false;
        session_.skip_assumptions({"B8"},
            "/config refuses even the right code, as it does under domain protection. Watch a lesson on the site to test this.");
    }
    auto unauthorized = student;
    unauthorized.hash = {};
    trusts_config_ &= co_await expect_playback(
        "B8", unauthorized, /*should_play=*/false, "The video plays without a code.");
    trusts_config_ &= co_await expect_playback(
        "B8", new_buyer(first_subscription_, 0), /*should_play=*/false, "The video plays with a wrong code.");
    trusts_config_ &= co_await expect_playback(
        "B8", student, /*should_play=*/true, "The video does not play with a buyer's code.");
    if (session_.configuration.ask)
        co_await check_views(
            "Open in your usual window: " + player_url(session_.configuration, student), student);
}

// The sum over all codes of the buyer's address; nullopt if the list states none.
async::task<std::optional<std::int64_t>> boomstream_checks::activations_left(const buyer& student)
{
    std::optional<std::int64_t> sum;
    if (student.subscription.empty() || student.email.empty())
        co_return sum;
    const auto listed = co_await client_.list_buyers(key_, student.subscription);
    if (session_.succeeded("B4", listed))
        for (const auto& entry : *listed)
            if (entry.activations_left && base::to_lower(entry.email) == base::to_lower(student.email))
                sum = sum.value_or(0) + *entry.activations_left;
    co_return sum;
}

// The first view may cost an activation. The next two, on the same device, must not.
async::task<void> boomstream_checks::check_views(std::string instruction, buyer student)
{
    std::optional<std::int64_t> previous;
    for (int view = 1; view <= 3; ++view) {
        const bool plays =
            session_.confirm(fmt::format("View {} of 3. {}\nDoes the video play?", view, instruction));
        if (!session_.record_expectation(
                "B8", plays, "The video did not play for the tester.", source::person))
            co_return;
        const auto left = co_await activations_left(student);
        if (previous && left)
            session_.record_expectation(
                "B9", *left >= *previous, "Another view on the same device used an activation.");
        previous = left;
    }
    session_.skip_assumptions({"B9"}, "The list does not include the viewer's activations.");
}

async::task<void> boomstream_checks::check_site()
{
    const auto& site = session_.configuration.site_url;
    if (site.empty() ||
        !session_.confirm("Is " + site + " installed, with a video that is unlocked for the test student?"))
        co_return;
    buyer learner;
    learner.subscription = session_.configuration.subscription;
    learner.email = session_.configuration.student_email;
    co_await check_views("Sign in to the site with Stepik, and open that lesson.", learner);
    if (session_.confirm("Can the test student sign in with Telegram?"))
        co_await check_views("Start the Mini App, and open that lesson.", learner);
}

} // namespace coursegate::probe

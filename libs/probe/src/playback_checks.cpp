// Whether a video plays: according to the player's /config, and according to a person.
#include "boomstream_checks.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/base/text.hpp"

#include <fmt/format.h>

namespace coursegate::probe {
namespace {

std::string player_url(const settings& given, const boomstream::access& student, std::string_view suffix = {})
{
    return fmt::format("{}/{}{}{}{}", given.player_url, base::percent_encode(student.media), suffix,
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
    request.url = player_url(s_.given, student, "/config");
    if (!s_.given.site_url.empty())
        request.headers.set("Referer", s_.given.site_url + "/");
    request.retries = 1;
    request.max_redirects = 2;
    co_return co_await s_.web.send(std::move(request));
}

// Returns false if /config disagrees or does not respond.
async::task<bool> boomstream_checks::expect_playback(
    std::string_view id, buyer student, bool should_play, std::string detail)
{
    bool agrees = true;
    if (trusts_config_) {
        const auto response = co_await fetch_player_config(student);
        if (s_.is_unavailable()) { // the player is another server, so the checks of the API continue
            s_.record_verdict(id, verdict::interrupted, s_.describe_last_call(), source::player_config);
            agrees = false;
        }
        else
            agrees = s_.record_expectation(id, offers_media(*response) == should_play,
                "According to /config: " + detail, source::player_config);
    }
    if (s_.given.ask) {
        // A window that has played the video may remember the code.
        const bool plays = s_.confirm(
            "Open in a new private window: " + player_url(s_.given, student) + "\nDoes the video play?");
        s_.record_expectation(id, plays == should_play, std::move(detail), source::person);
    }
    s_.stop_if_cancelled();
    co_return agrees;
}

async::task<void> boomstream_checks::check_code_required(const buyer& student)
{
    if (const auto own = co_await fetch_player_config(student); !s_.is_unavailable() && !offers_media(*own)) {
        trusts_config_ = false;
        s_.skip_assumptions({"B8"},
            "/config refuses even the right code, as it does under domain protection. Watch a lesson on the site to test this.");
    }
    auto stranger = student;
    stranger.hash = {};
    trusts_config_ &= co_await expect_playback("B8", stranger, false, "The video plays without a code.");
    trusts_config_ &=
        co_await expect_playback("B8", new_buyer(a_, 0), false, "The video plays with a wrong code.");
    trusts_config_ &=
        co_await expect_playback("B8", student, true, "The video does not play with a buyer's code.");
    if (s_.given.ask)
        co_await check_views("Open in your usual window: " + player_url(s_.given, student), student);
}

// The sum over all codes of the buyer's address; nullopt if the list states none.
async::task<std::optional<std::int64_t>> boomstream_checks::activations_left(const buyer& student)
{
    std::optional<std::int64_t> sum;
    if (student.subscription.empty() || student.email.empty())
        co_return sum;
    const auto listed = co_await client_.list_buyers(key_, student.subscription);
    if (s_.succeeded("B4", listed))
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
            s_.confirm(fmt::format("View {} of 3. {}\nDoes the video play?", view, instruction));
        if (!s_.record_expectation("B8", plays, "The video did not play for the tester.", source::person))
            co_return;
        const auto left = co_await activations_left(student);
        if (previous && left)
            s_.record_expectation(
                "B9", *left >= *previous, "Another view on the same device used an activation.");
        previous = left;
    }
    s_.skip_assumptions({"B9"}, "The list does not include the viewer's activations.");
}

async::task<void> boomstream_checks::check_site()
{
    const auto& site = s_.given.site_url;
    if (site.empty() ||
        !s_.confirm("Is " + site + " installed, with a video that is unlocked for the test student?"))
        co_return;
    buyer learner;
    learner.subscription = s_.given.subscription;
    learner.email = s_.given.student_email;
    co_await check_views("Sign in to the site with Stepik, and open that lesson.", learner);
    if (s_.confirm("Can the test student sign in with Telegram?"))
        co_await check_views("Start the Mini App, and open that lesson.", learner);
}

} // namespace coursegate::probe

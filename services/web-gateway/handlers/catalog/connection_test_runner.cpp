#include "handlers/catalog/connection_test_runner.hpp"

#include "handlers/catalog/credential_checks.hpp"
#include "handlers/catalog/media_view.hpp"
#include "storage/catalog/connection_tests.hpp"
#include "storage/catalog/courses.hpp"
#include "storage/operations/boomstream_write_pause.hpp"

namespace coursegate::web_gateway {
namespace {

constexpr std::chrono::minutes max_probe_duration{3};
constexpr std::chrono::minutes probe_lease{5}; // leaves time to clean up

void read_probed_course(
    db::transaction& tx, const gateway& app, const claimed_probe& claim, probe::settings& settings)
{
    const auto view = read_media_view(tx, app, claim.course_id);
    settings.course_id = claim.course_id;
    settings.student_email = claim.learner_email;
    settings.client_id = view.course.stepik_client_id;
    settings.client_secret =
        load_course_keys(tx, app.keys, settings.course_id).stepik_client_secret.value_or(base::secret());
    settings.api_key = view.api_key.value_or(base::secret());
    settings.subscription = view.course.default_subscription.value_or("");
    settings.may_write = !find_write_pause(tx);
    // The test needs two videos. It takes some that are already in a subscription, because adding a public video to one
    // would lock out its viewers.
    settings.videos.clear();
    for (const auto& part : view.media.existing)
        if (settings.videos.size() < 2 && subscription_of(view.media, part))
            settings.videos.push_back(part.boom_media);
}

} // namespace

probe_runner::probe_runner(async::executor ex, gateway& app, std::string stepik_url,
    std::string boomstream_url, std::string player_url)
    : app_(app), loop_(std::move(ex), "probes", [this] { return run_next_probe(); })
{
    common_.stepik_url = std::move(stepik_url);
    common_.boomstream_url = std::move(boomstream_url);
    common_.player_url = std::move(player_url);
    common_.site_url = app_.urls.site;
    loop_.set_stall_timeout(2 * probe_lease);
    app.db.wake_when(probe_is_due, loop_.waker());
}

async::task<std::chrono::microseconds> probe_runner::run_next_probe()
{
    auto settings = common_;
    const auto claim = co_await app_.db.transact([&](db::transaction& tx) {
        auto due = claim_probe(tx, probe_lease);
        if (due)
            read_probed_course(tx, app_, *due, settings);
        return due;
    });
    if (!claim)
        co_return db::fallback_interval;

    if (settings.videos.size() < 2 && !settings.subscription.empty()) {
        const auto listed =
            co_await app_.checks.boomstream.list_videos(settings.api_key, settings.subscription);
        if (listed.videos && listed.videos->size() >= 2)
            settings.videos = {listed.videos->front().code, listed.videos->back().code};
    }
    const auto deadline = std::chrono::steady_clock::now() + max_probe_duration;
    settings.is_cancelled = [this, deadline] {
        return loop_.is_stopping() || std::chrono::steady_clock::now() > deadline;
    };
    const bool awaits_videos = settings.videos.size() < 2;
    const auto found = co_await probe::run(std::move(settings));

    co_await app_.db.transact([&, is_stopping = loop_.is_stopping()](db::transaction& tx) {
        if (is_stopping)
            release_probe(tx, *claim);
        else
            finish_probe(tx, *claim, found.summary, found.report, awaits_videos);
    });
    co_return std::chrono::seconds(0);
}

} // namespace coursegate::web_gateway

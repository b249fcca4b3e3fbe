#include "handlers/canary.hpp"

#include "coursegate/courses/states.hpp"
#include "coursegate/log/log.hpp"
#include "coursegate/metrics/metrics.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <array>

namespace coursegate::monitor {
namespace {

using namespace std::chrono_literals;

constexpr std::array component_names{"canary", // the canary itself
    "database", "broker", "stepik-sync", "stepik", "boomstream-grant", "boomstream", "web-gateway"};

constexpr auto step_poll_interval = 300ms;

// An unreadable response counts as locked.
bool shows_locked_video(const std::string& body)
{
    const auto lesson = nlohmann::json::parse(body, nullptr, false);
    return !lesson.is_object() || base::find_enum_or_fallback<courses::display_state>(
                                      lesson.value("state", "")) == courses::display_state::locked;
}

} // namespace

canary::canary(db::pool& db, http::client& web, canary_settings settings)
    : db_(db), web_(web), settings_(std::move(settings))
{}

async::task<void> canary::run_check()
{
    if (settings_.student.empty())
        co_return;
    auto outcome = co_await try_once(settings_.unlock_interval);
    if (outcome && !outcome->component.empty()) {
        co_await async::sleep_for(std::min<std::chrono::milliseconds>(10s, settings_.interval));
        outcome = co_await try_once(/*unlock_interval=*/0s); // retry with a video, to see which daemon fails
    }
    if (!outcome)
        outcome = co_await last_recorded_outcome();
    if (outcome)
        report_outcome(*outcome);
}

// Used when no run began, because another instance is running one or the canary's courses are paused. It clears our
// last report, unless a recent run has failed: then it returns nullopt, and the report stays.
async::task<std::optional<canary::outcome>> canary::last_recorded_outcome()
{
    outcome out;
    co_return co_await db_.transact([&](db::transaction& tx) -> std::optional<outcome> {
        if (is_canary_missing(tx, settings_.student)) {
            out.component = "canary";
            out.detail = "CANARY_STUDENT is not enrolled in any course";
            return out;
        }
        const auto last = find_last_canary_result(tx);
        if (last && !last->component.empty() && base::now() - last->ended_at < 3 * settings_.interval)
            return std::nullopt; // the instance that found the problem retries
        return out;
    });
}

async::task<std::optional<canary::outcome>> canary::try_once(std::chrono::seconds unlock_interval)
{
    outcome out;
    const auto started_at = std::chrono::steady_clock::now();
    try {
        const auto run = co_await db_.transact([&](db::transaction& tx) {
            if (unsaved_run_)
                finish_canary_run(tx, *unsaved_run_, "database", "");
            return start_canary_run(tx, settings_.student, unlock_interval);
        });
        unsaved_run_ = run;
        if (!run)
            co_return std::nullopt;
        out = co_await run_all_steps(*run);
        co_await db_.transact(
            [&](db::transaction& tx) { finish_canary_run(tx, *run, out.component, out.detail); });
        unsaved_run_.reset();
        if (out.component.empty())
            metrics::get_gauge("coursegate_canary_last_success_timestamp_seconds",
                "Time of the last successful canary check, from Stepik to an unlocked video")
                .set(std::chrono::duration<double>(base::now().time_since_epoch()).count());
        if (out.component.empty() && run->lesson_id)
            metrics::get_histogram("coursegate_canary_seconds",
                "Duration of the canary check, from the Stepik request until the video is unlocked and locked "
                "again")
                .observe(std::chrono::steady_clock::now() - started_at);
    }
    catch (const base::dependency_down& e) {
        out.component = "database";
        out.detail = e.what();
    }
    co_return out;
}

async::task<canary::outcome> canary::run_all_steps(const canary_run& run)
{
    auto out = co_await wait_for_step(run, sync_step_status, "stepik-sync", "stepik");
    if (!out.component.empty())
        co_return out;
    if (run.lesson_id) {
        co_await db_.transact([&](db::transaction& tx) { unlock_canary_lesson(tx, run); });
    }
    out = co_await wait_for_step(
        run, run.lesson_id ? unlock_step_status : boomstream_step_status, "boomstream-grant", "boomstream");
    if (!out.component.empty())
        co_return out;
    out = co_await check_site(run);
    if (!out.component.empty() || !run.lesson_id)
        co_return out;
    co_await db_.transact([&](db::transaction& tx) { lock_canary_lesson(tx, run); });
    co_return co_await wait_for_step(run, lock_step_status, "boomstream-grant", "boomstream");
}

async::task<canary::outcome> canary::wait_for_step(
    const canary_run& run, step_probe probe, const char* daemon, const char* provider)
{
    const auto ends_at = std::chrono::steady_clock::now() + step_timeout();
    auto body = [&](db::transaction& tx) { return probe(tx, run); };
    for (;;) {
        const auto status = co_await db_.transact(body);
        outcome out;
        out.detail = status.problem;
        if (status.is_done && status.problem.empty())
            co_return out;
        if (status.is_done || std::chrono::steady_clock::now() > ends_at) {
            if (out.detail.empty())
                out.detail = "no response within " + std::to_string(step_timeout().count() / 1000) + " s";
            out.component = status.is_unsent                             ? "broker"
                            : !status.is_taken || !status.daemon_is_here ? daemon
                                                                         : provider;
            co_return out;
        }
        co_await async::sleep_for(step_poll_interval);
    }
}

// Asks the site, as the student, whether the lesson is unlocked.
async::task<canary::outcome> canary::check_site(const canary_run& run)
{
    http::client_request request;
    request.destination = http::destination::internal;
    request.url = settings_.gateway_url + "/healthz";
    if (run.lesson_id) {
        request.url = settings_.gateway_url + "/v1/me/lessons/" + std::to_string(*run.lesson_id) +
                      "?course=" + std::to_string(run.course_id);
        request.headers.set("Authorization", "Bearer " + settings_.token.expose());
        request.headers.set("X-Actor", base::to_string(run.user_id));
    }
    request.deadline = step_timeout();
    request.retries = 2;
    const auto response = co_await web_.send(request);
    outcome out;
    out.component = "web-gateway";
    if (!response.has_value())
        out.detail = response.error().detail;
    else if (response->status != 200)
        out.detail = "returned HTTP status " + std::to_string(response->status);
    else if (run.lesson_id && shows_locked_video(response->body))
        out.detail = "the video is unlocked in Boomstream, but the site reports it as locked";
    else
        out.component.clear();
    co_return out;
}

std::chrono::milliseconds canary::step_timeout() const
{
    return std::clamp<std::chrono::milliseconds>(settings_.interval / 4, 3s, 30s);
}

void canary::report_outcome(const outcome& result)
{
    for (const auto* component : component_names)
        metrics::get_gauge("coursegate_canary_broken", "1 while the canary check fails at this component",
            {{"component", component}})
            .set(result.component == component ? 1 : 0);
    if (result.component == last_failed_component_)
        return;
    last_failed_component_ = result.component;
    if (result.component.empty())
        log::info("canary check recovered");
    else
        log::error("canary check failed", {{"broken", result.component}, {"detail", result.detail}});
}

} // namespace coursegate::monitor

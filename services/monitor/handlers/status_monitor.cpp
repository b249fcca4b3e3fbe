#include "handlers/status_monitor.hpp"

#include "coursegate/log/log.hpp"
#include "coursegate/metrics/metrics.hpp"
#include "storage/component_status.hpp"
#include "storage/event_log_processing.hpp"

#include <algorithm>
#include <iterator>
#include <limits>
#include <utility>

namespace coursegate::monitor {
namespace {

void update_component_metrics(const std::set<status_component>& broken)
{
    for (const auto& part : base::enumerators<status_component>)
        metrics::get_gauge("coursegate_component_up", "Component status (1 or 0), as shown on /status",
            {{"part", std::string(part.name)}})
            .set(broken.contains(part.value) ? 0 : 1);
}

} // namespace

status_monitor::status_monitor(
    db::pool& db, http::client& web, std::string gateway_url, std::chrono::seconds target)
    : db_(db), web_(web), gateway_url_(std::move(gateway_url)), target_(target)
{
    metrics::get_gauge(
        "coursegate_access_target_seconds", "Target time to unlock a video after its lesson is passed")
        .set(static_cast<double>(target.count()));
}

async::task<void> status_monitor::check_components()
{
    const bool has_site = co_await is_site_up();
    std::set<status_component> outages;
    auto body = [&](db::transaction& tx) {
        auto broken = find_failing_components(tx, target_);
        if (!has_site)
            broken.insert(status_component::site);
        std::set<status_component> confirmed;
        std::set_intersection(broken.begin(), broken.end(), suspected_.begin(), suspected_.end(),
            std::inserter(confirmed, confirmed.end()));
        if (db_down_since_)
            record_database_outage(tx, *db_down_since_);
        record_outages(tx, confirmed);
        outages = std::move(confirmed);
        return broken;
    };
    try {
        suspected_ = co_await db_.transact(body);
    }
    catch (const base::dependency_down&) {
        db_down_since_ = db_down_since_.value_or(base::now());
        update_component_metrics({status_component::videos, status_component::site});
        throw;
    }
    db_down_since_.reset();
    update_component_metrics(outages);
}

async::task<bool> status_monitor::is_site_up()
{
    http::client_request request;
    request.destination = http::destination::internal;
    request.url = gateway_url_ + "/healthz";
    request.deadline = std::chrono::seconds(5);
    const auto response = co_await web_.send(request);
    co_return response.has_value() && response->status == 200;
}

async::task<void> status_monitor::process_new_events()
{
    constexpr int batch_size = 1000;
    int rows = batch_size;
    const auto body = [&](db::transaction& tx) { return process_log_batch(tx, inbox_expected_from_, rows); };
    for (bool more = true; more;) {
        log_batch batch;
        std::string error;
        try {
            batch = co_await db_.transact(body);
        }
        catch (const std::exception& failure) {
            if (!is_bad_event_error(failure))
                throw;
            error = failure.what();
        }
        if (!error.empty() && rows > 1) {
            rows = 1; // find the unreadable event, one row at a time
            continue;
        }
        if (!error.empty()) {
            log::error("could not count a logged event, skipping it", {{"error", error}});
            co_await db_.transact(skip_next_event);
            rows = batch_size;
            continue;
        }
        for (const auto& unlock : batch.opened) {
            const metrics::labels course{{"course", std::to_string(unlock.course_id)}};
            auto& late = metrics::get_counter("coursegate_access_late_total",
                "Videos unlocked for passed lessons later than the target", course);
            metrics::get_counter(
                "coursegate_access_videos_total", "Videos unlocked for passed lessons", course)
                .increment();
            if (unlock.seconds > static_cast<double>(target_.count()))
                late.increment();
        }
        more = batch.more;
    }
}

async::task<void> status_monitor::update_latency_metrics()
{
    const auto latencies =
        co_await db_.transact([this](db::transaction& tx) { return load_unlock_latency(tx, target_); });
    const auto show = [](std::int64_t course_id, const char* quantile, double seconds) {
        metrics::get_gauge("coursegate_access_seconds",
            "Upper bound of the time from a passed lesson to its unlocked video, last 24 hours",
            {{"course", std::to_string(course_id)}, {"quantile", quantile}})
            .set(seconds);
    };
    auto before = std::exchange(measured_, {});
    for (const auto& latency : latencies) {
        show(latency.course_id, "0.5", latency.p50);
        show(latency.course_id, "0.95", latency.p95);
        show(latency.course_id, "0.99", latency.p99);
        measured_.insert(latency.course_id);
        before.erase(latency.course_id);
    }
    for (const auto course_id : before) // no video has opened for a day
        for (const auto* const quantile : {"0.5", "0.95", "0.99"})
            show(course_id, quantile, std::numeric_limits<double>::quiet_NaN());
}

} // namespace coursegate::monitor

#include "handlers/notifications/metrics.hpp"

#include "coursegate/metrics/metrics.hpp"

namespace coursegate::telegram_bot {

void record_metrics(const std::vector<notification_delays>& delivered)
{
    // The largest bucket, 12 hours, covers a night of quiet hours.
    static const std::vector<double> buckets{1, 2, 3, 5, 10, 30, 60, 90, 300, 1800, 3600, 14400, 43200};
    for (const auto& delivery : delivered) {
        auto& seconds = metrics::get_histogram("coursegate_notification_seconds",
            "Time from Boomstream confirmation to student notification, excluding backfill",
            {{"channel", std::string(base::name_of(delivery.channel))}}, buckets);
        for (const auto& delay : delivery.delays)
            seconds.observe(delay);
    }
}

void record_metrics(const notification_backlog& waiting)
{
    constexpr auto name = "coursegate_notifications_waiting";
    constexpr auto help = "Unlocked lessons awaiting a notification, plus notifications being delivered";
    static auto& unlocks = metrics::get_gauge(name, help, {{"kind", "lessons"}});
    static auto& notifications = metrics::get_gauge(name, help, {{"kind", "notifications"}});
    unlocks.set(static_cast<double>(waiting.unlocks));
    notifications.set(static_cast<double>(waiting.notifications));
}

} // namespace coursegate::telegram_bot

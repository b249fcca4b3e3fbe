#include "handlers/middleware/health_metrics.hpp"

#include "coursegate/metrics/metrics.hpp"

#include <algorithm>

namespace coursegate::web_gateway {

void update_health_metrics(
    const std::vector<faults::fault>& problems, const std::vector<faults::course_readiness>& courses)
{
    for (const auto& kind : faults::kinds()) {
        std::int64_t count = 0;
        for (const auto& problem : problems)
            count += problem.kind == &kind ? problem.rows : 0;
        metrics::get_gauge(
            "coursegate_problems", "Current problems reported by the slices", {{"kind", kind.name}})
            .set(static_cast<double>(count));
    }

    std::int64_t earned = 0, ready = 0, overdue = 0;
    const auto now = base::now();
    auto oldest_read = now;
    for (const auto& course : courses) {
        earned += course.earned;
        ready += course.ready;
        overdue += course.overdue;
        if (!course.is_paused)
            oldest_read = std::min(oldest_read, course.students_read_at.value_or(now));
    }
    metrics::get_gauge("coursegate_earned_videos", "Videos that students have earned, once for each student")
        .set(static_cast<double>(earned));
    metrics::get_gauge("coursegate_ready_videos", "Earned videos that are ready to play")
        .set(static_cast<double>(ready));
    metrics::get_gauge(
        "coursegate_overdue_videos", "Earned videos that students have lacked for over five minutes")
        .set(static_cast<double>(overdue));
    metrics::get_gauge(
        "coursegate_students_read_age_seconds", "Longest time since the students of a course were read")
        .set(std::chrono::duration<double>(now - oldest_read).count());
}

} // namespace coursegate::web_gateway

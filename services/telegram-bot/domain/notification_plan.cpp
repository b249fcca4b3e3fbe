#include "domain/notification_plan.hpp"

#include <algorithm>
#include <set>
#include <utility>

namespace coursegate::telegram_bot {
namespace {

void set_if_earlier(std::optional<base::time_point>& earliest, base::time_point time)
{
    earliest = earliest ? std::min(*earliest, time) : time;
}

// Each grant triggers a check at once; this poll catches changes that come without a grant. The delay equals the
// unlock's age, which gives exponential backoff.
base::time_point next_poll_time(const lesson_unlock& unlock, base::time_point now)
{
    const base::duration age = now - unlock.enqueued_at;
    return now + std::clamp<base::duration>(age, std::chrono::seconds(10), std::chrono::hours(1));
}

} // namespace

notification_plan plan_notifications(const std::vector<lesson_unlock>& waiting,
    std::optional<base::time_point> notified_at, base::time_point now)
{
    notification_plan out;
    std::vector<lesson_unlock> fresh;
    std::vector<lesson_unlock> backfill;
    for (const auto& unlock : waiting) {
        if (unlock.status == lesson_unlock::lesson_status::locked)
            out.drops.push_back({unlock, "locked before notification"});
        else if (unlock.is_backfill && unlock.is_summary_sent)
            out.drops.push_back({unlock, "covered by course summary"});
        else if (unlock.status == lesson_unlock::lesson_status::pending &&
                 now - unlock.enqueued_at > max_unlock_wait)
            out.drops.push_back({unlock, "unlock timed out"});
        else if (unlock.status == lesson_unlock::lesson_status::pending) {
            set_if_earlier(out.next_check, next_poll_time(unlock, now));
            out.has_fresh_unlock_left = out.has_fresh_unlock_left || !unlock.is_backfill;
        }
        else
            (unlock.is_backfill ? backfill : fresh).push_back(unlock);
    }

    if (!fresh.empty()) {
        const auto first = std::min_element(fresh.begin(), fresh.end(),
            [](const lesson_unlock& a, const lesson_unlock& b) { return a.enqueued_at < b.enqueued_at; });
        base::time_point due = first->enqueued_at + batch_delay;
        if (notified_at)
            due = std::max(due, *notified_at + notification_cooldown);
        if (due <= now)
            out.to_notify = fresh;
        else {
            set_if_earlier(out.next_check, due);
            out.has_fresh_unlock_left = true;
        }
    }

    std::set<std::int64_t> courses;
    for (const auto& unlock : backfill)
        courses.insert(unlock.course_id);
    for (const auto course : courses) {
        std::vector<lesson_unlock> course_unlocks;
        std::copy_if(backfill.begin(), backfill.end(), std::back_inserter(course_unlocks),
            [&](const lesson_unlock& unlock) { return unlock.course_id == course; });
        const auto [first, last] = std::minmax_element(course_unlocks.begin(), course_unlocks.end(),
            [](const lesson_unlock& a, const lesson_unlock& b) { return a.enqueued_at < b.enqueued_at; });
        const base::time_point summary_due_at = last->enqueued_at + summary_delay;
        const bool is_due = now - first->enqueued_at >= max_summary_delay ||
                            (summary_due_at <= now && !course_unlocks.front().course_has_unlocking_lesson);
        if (is_due)
            out.to_notify.insert(out.to_notify.end(), course_unlocks.begin(), course_unlocks.end());
        else
            set_if_earlier(
                out.next_check, std::max<base::time_point>(summary_due_at, now + notification_cooldown));
    }
    return out;
}

} // namespace coursegate::telegram_bot

#include "domain/lesson_completion.hpp"

#include <algorithm>

namespace coursegate::stepik_sync {

namespace {

// The upper end of the interval in which the pass happened: this sync, or the student's last activity when that lies
// inside the interval.
base::time_point pass_time_upper_bound(const read_context& r)
{
    if (!r.last_viewed || *r.last_viewed >= r.read_at)
        return r.read_at;
    if (r.previous && *r.last_viewed <= *r.previous)
        return r.read_at; // a new pass without new activity: the grades were late
    return *r.last_viewed;
}

using results = std::vector<step_result>::const_iterator;

const step_result* find_step_result(results first, results last, std::int64_t step)
{
    const auto at = std::find_if(first, last, [&](const step_result& s) { return s.step_id == step; });
    return at == last ? nullptr : &*at;
}

// Counts by the lesson's current tasks. Returns true if the row does not list one of those tasks.
bool count_tasks(results first, results last, const std::set<std::int64_t>& tasks, lesson_state& now)
{
    bool lacks_one = false;
    now.steps_total = static_cast<int>(tasks.size());
    for (const auto task : tasks) {
        const auto* const s = find_step_result(first, last, task);
        lacks_one |= s == nullptr;
        if (s != nullptr && s->is_passed)
            ++now.steps_passed;
        else
            now.missing_steps.push_back(task);
    }
    return lacks_one;
}

} // namespace

row_decision evaluate_lessons(const std::vector<step_result>& steps,
    const std::map<std::int64_t, lesson_state>& known, const recent_steps& young, const read_context& r,
    const newer_lessons& newer)
{
    row_decision out;
    for (auto first = steps.begin(); first != steps.end();) {
        const std::int64_t lesson_id = first->lesson_id;
        const auto last =
            std::find_if(first, steps.end(), [&](const step_result& s) { return s.lesson_id != lesson_id; });

        const auto stored = known.find(lesson_id);
        const lesson_state* before = stored == known.end() ? nullptr : &stored->second;

        lesson_change change;
        change.lesson_id = lesson_id;
        lesson_state& now = change.state;
        const auto lesson = newer.find(lesson_id);
        const bool is_newer = lesson != newer.end() && lesson->second.tasks;
        if (is_newer)
            out.undecided |= count_tasks(first, last, *lesson->second.tasks, now);
        else {
            now.steps_total = static_cast<int>(last - first);
            for (auto s = first; s != last; ++s) {
                if (s->is_passed)
                    ++now.steps_passed;
                else if (s->step_id != 0)
                    now.missing_steps.push_back(s->step_id);
            }
        }
        out.undecided |= lesson != newer.end() && lesson->second.is_unsure;
        const bool is_passed_in_row = now.steps_passed == now.steps_total && now.steps_total > 0;

        if (before != nullptr && before->passed) {
            now.passed = true;
            now.earliest_passed_at = before->earliest_passed_at;
            now.latest_passed_at = before->latest_passed_at;
            now.seen_at = before->seen_at;
            now.backfill = before->backfill;
        }
        else {
            bool waits = false;
            if (const auto later = young.find(lesson_id); later != young.end() && !is_newer)
                for (const std::int64_t step : later->second) {
                    if (find_step_result(first, last, step) != nullptr)
                        continue;
                    waits = true;
                    ++now.steps_total;
                    now.missing_steps.push_back(step);
                }
            std::sort(now.missing_steps.begin(), now.missing_steps.end());
            out.undecided |= waits;
            now.passed = is_passed_in_row && !waits;
            change.newly_passed = now.passed;
            if (is_passed_in_row) {
                if (before != nullptr && before->seen_at) {
                    // The decision was delayed: keep the times of the sync that first showed the pass.
                    now.earliest_passed_at = before->earliest_passed_at;
                    now.latest_passed_at = before->latest_passed_at;
                    now.seen_at = before->seen_at;
                    now.backfill = before->backfill;
                }
                else {
                    now.earliest_passed_at = r.previous;
                    now.latest_passed_at = pass_time_upper_bound(r);
                    now.seen_at = r.read_at;
                    now.backfill = r.backfill;
                }
            }
        }

        change.has_solved_more = now.steps_passed > (before == nullptr ? 0 : before->steps_passed);
        if (before == nullptr || !(*before == now))
            out.changes.push_back(std::move(change));
        first = last;
    }
    return out;
}

} // namespace coursegate::stepik_sync

#include "domain/lesson_completion.hpp"

#include <algorithm>
#include <span>

namespace coursegate::stepik_sync {

namespace {

using lesson_results = std::span<const step_result>; // the part of a row that belongs to one lesson

const step_result* find_step_result(lesson_results results, std::int64_t step_id)
{
    const auto found = std::ranges::find(results, step_id, &step_result::step_id);
    return found == results.end() ? nullptr : &*found;
}

// The usual case: the row lists the lesson's tasks.
void count_listed_tasks(lesson_results results, lesson_state& state)
{
    state.steps_total = static_cast<int>(results.size());
    for (const auto& result : results) {
        if (result.is_passed)
            ++state.steps_passed;
        else if (result.step_id != 0)
            state.missing_steps.push_back(result.step_id);
    }
}

// For a row that is older than the lesson. Returns true if the row does not list one of the current tasks.
bool count_current_tasks(lesson_results results, const std::set<std::int64_t>& tasks, lesson_state& state)
{
    bool is_task_unlisted = false;
    state.steps_total = static_cast<int>(tasks.size());
    for (const auto task : tasks) {
        const auto* const result = find_step_result(results, task);
        is_task_unlisted |= result == nullptr;
        if (result != nullptr && result->is_passed)
            ++state.steps_passed;
        else
            state.missing_steps.push_back(task);
    }
    return is_task_unlisted;
}

// Counts the recent tasks that Stepik has not put into the row yet. Returns true if there are any.
bool count_unlisted_recent_tasks(lesson_results results, const recent_steps& recent, lesson_state& state)
{
    const auto tasks = recent.find(results.front().lesson_id);
    if (tasks == recent.end())
        return false;
    bool is_task_unlisted = false;
    for (const auto task : tasks->second)
        if (find_step_result(results, task) == nullptr) {
            is_task_unlisted = true;
            ++state.steps_total;
            state.missing_steps.push_back(task);
        }
    return is_task_unlisted;
}

// The upper end of the interval in which the pass happened: this sync, or the student's last activity when that lies
// inside the interval.
base::time_point pass_time_upper_bound(const read_context& context)
{
    if (!context.last_viewed || *context.last_viewed >= context.read_at)
        return context.read_at;
    if (context.previous && *context.last_viewed <= *context.previous)
        return context.read_at; // a new pass without new activity: the grades were late
    return *context.last_viewed;
}

void set_pass_times(const read_context& context, lesson_state& state)
{
    state.earliest_passed_at = context.previous;
    state.latest_passed_at = pass_time_upper_bound(context);
    state.seen_at = context.read_at;
    state.backfill = context.backfill;
}

void keep_pass_times(const lesson_state& stored, lesson_state& state)
{
    state.earliest_passed_at = stored.earliest_passed_at;
    state.latest_passed_at = stored.latest_passed_at;
    state.seen_at = stored.seen_at;
    state.backfill = stored.backfill;
}

void record_tried_tasks(
    lesson_results results, const lesson_state& stored, const read_context& context, lesson_state& state)
{
    for (const auto task : state.missing_steps) {
        const auto* const result = find_step_result(results, task);
        if (result == nullptr || (result->submissions == 0 && !result->is_in_review))
            continue;
        state.tried_steps.push_back(task);
        state.submission_counts.push_back(result->submissions);
        if (result->is_in_review)
            state.steps_in_review.push_back(task);
    }
    const auto in_review = std::ssize(state.steps_in_review);
    if (in_review > 0 && in_review == state.steps_total - state.steps_passed)
        state.in_review_since = stored.in_review_since.value_or(context.read_at);
}

struct lesson_decision
{
    lesson_state state;
    bool is_undecided = false;
};

lesson_decision evaluate_lesson(lesson_results results, const lesson_state& stored,
    const current_lesson& current, const recent_steps& recent, const read_context& context)
{
    lesson_decision decision{.state = {}, .is_undecided = current.is_uncertain};
    auto& state = decision.state;
    if (current.tasks)
        decision.is_undecided |= count_current_tasks(results, *current.tasks, state);
    else
        count_listed_tasks(results, state);

    if (stored.passed) {
        state.passed = true;
        keep_pass_times(stored, state);
        return decision;
    }
    const bool is_passed_in_row = state.steps_passed == state.steps_total && state.steps_total > 0;
    const bool awaits_recent_task = !current.tasks && count_unlisted_recent_tasks(results, recent, state);
    std::ranges::sort(state.missing_steps);
    record_tried_tasks(results, stored, context, state);
    decision.is_undecided |= awaits_recent_task;
    state.passed = is_passed_in_row && !awaits_recent_task;

    if (is_passed_in_row && stored.seen_at)
        keep_pass_times(stored, state); // the decision was delayed, and an earlier sync showed the pass
    else if (is_passed_in_row)
        set_pass_times(context, state);
    return decision;
}

template <class Value>
const Value& find_or_default(const std::map<std::int64_t, Value>& by_lesson, std::int64_t lesson_id)
{
    static const Value default_value{};
    const auto found = by_lesson.find(lesson_id);
    return found == by_lesson.end() ? default_value : found->second;
}

} // namespace

row_decision evaluate_lessons(const std::vector<step_result>& steps,
    const std::map<std::int64_t, lesson_state>& stored_states, const recent_steps& recent,
    const read_context& context, const newer_lessons& newer)
{
    row_decision row;
    for (auto first = steps.begin(); first != steps.end();) {
        const std::int64_t lesson_id = first->lesson_id;
        const auto last = std::find_if(
            first, steps.end(), [&](const step_result& step) { return step.lesson_id != lesson_id; });
        const auto& stored = find_or_default(stored_states, lesson_id);
        const auto [state, is_undecided] =
            evaluate_lesson({first, last}, stored, find_or_default(newer, lesson_id), recent, context);

        row.undecided |= is_undecided;
        if (!stored_states.contains(lesson_id) || state != stored)
            row.changes.push_back({.lesson_id = lesson_id,
                .state = state,
                .has_solved_more = state.steps_passed > stored.steps_passed,
                .newly_in_review = state.in_review_since && !stored.in_review_since});
        first = last;
    }
    return row;
}

} // namespace coursegate::stepik_sync

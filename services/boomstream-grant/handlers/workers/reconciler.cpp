#include "handlers/workers/reconciler.hpp"

#include "storage/calls/awaited_lesson_priority.hpp"
#include "storage/calls/unconfirmed_calls.hpp"
#include "storage/planning/deleted_accounts.hpp"
#include "storage/planning/plan_writer.hpp"
#include "storage/planning/student_batch.hpp"
#include "storage/students/dirty_students.hpp"

#include <algorithm>

namespace coursegate::boomstream_grant {
namespace {

// Returns the queues in which calls have become due.
std::set<call_priority> plan_and_write(db::transaction& tx, const base::keyring& keys, student_batch& batch)
{
    std::map<base::uuid, plan> plans;
    for (const auto& [user_id, student] : batch.students)
        plans.emplace(user_id, plan_student(student.record, batch.settings, batch.now, base::new_uuid));
    auto queues_with_calls = write_plans(tx, keys, batch, plans);
    forget_deleted_accounts(tx, batch);
    return queues_with_calls;
}

void replan_students(db::transaction& tx, settings_cache& settings, const base::keyring& keys,
    const std::vector<base::uuid>& user_ids)
{
    auto batch = load_locked_students(tx, settings, user_ids);
    const auto queues_with_calls = plan_and_write(tx, keys, batch);
    for (const auto queue : queues_with_calls)
        wake_queue(tx, queue);
    if (!queues_with_calls.empty())
        prioritize_awaited_lessons(tx, user_ids);
}

void wake_both_queues(db::transaction& tx)
{
    wake_queue(tx, call_priority::fresh);
    wake_queue(tx, call_priority::backfill);
}

// Whether another call may follow this one: a retry, the deletion of a replaced code, or an addition that has waited
// for a deletion.
bool may_make_call_due(const call_outcome& result)
{
    return result.error || result.call.kind != call_kind::grant || result.call.is_replacement;
}

} // namespace

round_result reconcile_round(db::transaction& tx, settings_cache& settings, const base::keyring& keys,
    int max_students, claim_options options)
{
    auto students = claim_dirty_students(tx, settings, options.priority, max_students);
    if (!students.user_ids.empty()) {
        for (const auto queue : plan_and_write(tx, keys, students.batch))
            if (queue != options.priority) // this round claims its own queue's calls
                wake_queue(tx, queue);
        prioritize_awaited_lessons(tx, students.user_ids);
    }

    const auto& courses = students.batch.courses;
    options.limiter.set_course_count(std::ranges::count_if(
        courses, [](const course_row& course) { return !course.api_key_ciphertext.empty(); }));
    return {.claimed = claim_calls(tx, keys, courses, std::move(options)),
        .more_students = students.is_full,
        .has_locked_students = students.has_locked_students};
}

key_health_changes settle_calls(db::transaction& tx, settings_cache& settings, const base::keyring& keys,
    const std::vector<call_outcome>& results, const std::set<std::int64_t>& recently_healthy)
{
    auto key_health = save_call_results(tx, results, recently_healthy);
    std::vector<base::uuid> user_ids;
    for (const auto& result : results)
        user_ids.push_back(result.call.user_id);
    replan_students(tx, settings, keys, user_ids);
    if (std::ranges::any_of(results, may_make_call_due))
        wake_both_queues(tx);
    return key_health;
}

int settle_expired_calls(db::transaction& tx, settings_cache& settings, const base::keyring& keys,
    const std::vector<base::uuid>& awaited)
{
    const auto requeued = requeue_unknown_outcome_calls(tx, keys, awaited);
    if (!requeued.user_ids.empty()) {
        replan_students(tx, settings, keys, requeued.user_ids);
        wake_both_queues(tx);
    }
    return requeued.count;
}

} // namespace coursegate::boomstream_grant

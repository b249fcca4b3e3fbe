#include "handlers/workers/reconciler.hpp"

#include "storage/calls/awaited_lesson_priority.hpp"
#include "storage/planning/access_codes.hpp"
#include "storage/planning/deleted_accounts.hpp"
#include "storage/planning/plan_writer.hpp"
#include "storage/students/dirty_students.hpp"

#include <algorithm>

namespace coursegate::boomstream_grant {

namespace {

batch_plan plan_batch(db::transaction& tx, const base::keyring& keys, batch& loaded)
{
    std::map<std::int64_t, const course_settings*> settings;
    for (const auto& [course_id, cached] : loaded.settings.all)
        settings.emplace(course_id, cached.get());
    const std::function<base::uuid()> new_id = base::new_uuid;
    project_codes codes(tx, keys, loaded.courses);

    batch_plan out;
    for (const auto& learner : loaded.students) {
        out.plans.push_back(reconcile(learner, settings, loaded.now, new_id));
        for (const auto& added : out.plans.back().buyers)
            out.codes[added.id] =
                codes.choose_code(loaded.codes[learner.who.user_id], added.id, added.course_id,
                    learner.who.boom_code_version, code_sharing_key(added.subscription, added.scope));
    }
    return out;
}

} // namespace

round_result reconcile_round(db::transaction& tx, settings_cache& cache, const base::keyring& keys,
    int max_students, claim_options options)
{
    auto loaded = claim_dirty_students(tx, cache, options.priority, max_students);

    round_result out;
    out.more_students = loaded.full;
    out.has_locked_students = loaded.has_locked_students;
    if (!loaded.dirty_ids.empty()) {
        auto written = write_plans(tx, loaded, plan_batch(tx, keys, loaded));
        forget_deleted_accounts(tx, loaded);
        prioritize_awaited_lessons(tx, loaded.dirty_ids);
        for (const auto queue : written.queues_with_calls)
            if (queue != options.priority) // this round claims its own queue's calls
                wake_queue(tx, queue);
        out.confirmed = std::move(written.confirmed);
        out.settings = std::move(loaded.settings.fresh);
    }

    options.limiter.set_course_count(std::ranges::count_if(
        loaded.courses, [](const course_row& course) { return !course.api_key_box.empty(); }));
    out.claimed = claim_calls(tx, keys, loaded.courses, std::move(options));
    return out;
}

} // namespace coursegate::boomstream_grant

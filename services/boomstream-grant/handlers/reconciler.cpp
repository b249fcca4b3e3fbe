#include "handlers/reconciler.hpp"

#include "domain/synthetic_emails.hpp"
#include "storage/access_codes.hpp"
#include "storage/awaited_lesson_priority.hpp"
#include "storage/plan_writer.hpp"
#include "storage/secret_encryption.hpp"
#include "storage/seen_subscriptions.hpp"

#include <algorithm>

namespace coursegate::boomstream_grant {

namespace {

// The first call for a buyer that the plan creates.
call first_call_of(const batch& loaded, const student& learner, const new_buyer& added,
    const course_row& course, const base::secret& api_key, base::secret code)
{
    call out;
    out.buyer_id = added.id;
    out.call_number = 1;
    out.kind = call_kind::grant;
    out.user_id = learner.who.user_id;
    out.course_id = course.course_id;
    out.priority = added.priority;
    out.scope = added.scope;
    out.replaces = added.replaces;
    out.request.api_key = api_key;
    out.request.subscription = added.subscription;
    out.request.media = added.boom_media;
    out.request.email = loaded.emails.at(learner.who.user_id);
    out.request.hash = std::move(code);
    out.request.ends_at = added.ends_at;
    const auto& sightings = loaded.settings.all.at(course.course_id)->sightings;
    if (const auto found = sightings.find(added.subscription);
        found == sightings.end() || found->second != sighting::current_key)
        out.unproven_key = key_digest_of(course);
    return out;
}

// Skips the statement in the usual round, whose calls all go out at once.
void prioritize_waiting_students(db::transaction& tx, const batch& loaded, write_result& written)
{
    const auto has_queued_call = [](const student& learner) {
        return std::ranges::count(learner.buyers, buyer_state::pending, &buyer::state) > 0;
    };
    if ((written.has_due_calls || std::ranges::any_of(loaded.students, has_queued_call)) &&
        prioritize_awaited_lessons(tx, loaded.dirty_ids))
        written.has_due_calls = written.has_due_fresh_calls = true;
}

// Whether a new buyer's call needs none of the checks in claim_calls(), and so can save its round trips.
bool may_skip_queue(
    const batch& loaded, const student& learner, const new_buyer& added, const course_row& course)
{
    const bool course_allows_call = course.connected && !course.writes_paused && !course.has_ended;
    const bool may_be_migration = added.priority == call_priority::backfill && !learner.who.may_leave.empty();
    const bool email_is_decided =
        is_usable_email(loaded.emails.at(learner.who.user_id)) &&
        (added.scope == whole_group ||
            loaded.settings.all.at(added.course_id)->allow_duplicate_emails.contains(added.subscription));
    return added.free && !added.is_deferred && course_allows_call && !may_be_migration && email_is_decided;
}

struct batch_plan
{
    std::vector<plan> plans;                    // one per student
    std::map<base::uuid, new_buyer_code> codes; // by buyer
    std::vector<call> calls;                    // those that skip the queue
};

batch_plan plan_batch(
    db::transaction& tx, const base::keyring& keys, batch& loaded, int max_calls, course_limiter& limiter)
{
    std::map<std::int64_t, const course_settings*> settings;
    for (const auto& [course_id, cached] : loaded.settings.all)
        settings.emplace(course_id, cached.get());
    const std::function<base::uuid()> new_id = base::new_uuid;
    project_codes codes(tx, keys, loaded.courses);

    batch_plan out;
    for (const auto& learner : loaded.students) {
        out.plans.push_back(reconcile(learner, settings, loaded.now, new_id));
        for (const auto& added : out.plans.back().buyers) {
            auto code = codes.choose_code(loaded.codes[learner.who.user_id], added.id, added.course_id,
                learner.who.boom_code_version, code_sharing_key(added.subscription, added.scope));
            auto& stored = out.codes[added.id];
            stored.hash_ciphertext = std::move(code.box);
            stored.hash_hmac = std::move(code.hmac);

            const auto& course = *std::ranges::find(loaded.courses, added.course_id, &course_row::course_id);
            if (std::ssize(out.calls) >= max_calls || !may_skip_queue(loaded, learner, added, course))
                continue;
            const auto api_key = usable_api_key(keys, course);
            auto slot = limiter.try_acquire(added.course_id, added.priority);
            if (api_key.empty() || !slot)
                continue;
            stored.is_called_at_once = true;
            out.calls.push_back(first_call_of(loaded, learner, added, course, api_key, std::move(code.code)));
            out.calls.back().slot = std::move(slot);
        }
    }
    return out;
}

} // namespace

round_result reconcile_round(db::transaction& tx, settings_cache& cache, const base::keyring& keys,
    call_priority priority, int max_students, int permits, due_calls older,
    std::chrono::milliseconds claim_duration, const fair_scheduler& scheduler, course_limiter limiter,
    const std::string& placeholder_domain)
{
    auto loaded = claim_dirty_students(tx, cache, priority, max_students);
    limiter.set_course_count(std::ranges::count_if(
        loaded.courses, [](const course_row& course) { return !course.api_key_box.empty(); }));

    round_result out;
    out.students = static_cast<int>(loaded.students.size());
    out.more_students = loaded.full;
    out.has_locked_students = loaded.has_locked_students;
    out.is_paused = !loaded.courses.empty() && loaded.courses.front().writes_paused;
    out.more_calls = older == due_calls::yes;

    if (!loaded.dirty_ids.empty()) {
        // New calls skip the queue only when no older call waits in it.
        const int max_immediate_calls = older == due_calls::yes ? 0 : permits;
        auto planned = plan_batch(tx, keys, loaded, max_immediate_calls, limiter);
        auto written = write_plans(tx, loaded, planned.plans, planned.codes, claim_duration);
        prioritize_waiting_students(tx, loaded, written);
        out.calls = std::move(planned.calls);
        out.confirmed = std::move(written.confirmed);
        out.settings = std::move(loaded.settings.fresh);
        out.has_due_fresh_calls = written.has_due_fresh_calls;
        out.more_calls = out.more_calls || written.has_due_calls;
    }

    const int permits_left = permits - static_cast<int>(out.calls.size());
    if (out.more_calls && permits_left > 0) {
        auto claimed = claim_calls(tx, keys, loaded.courses, priority, permits_left, claim_duration,
            scheduler, limiter, placeholder_domain);
        out.more_calls = claimed.more;
        std::ranges::move(claimed.calls, std::back_inserter(out.calls));
    }
    return out;
}

} // namespace coursegate::boomstream_grant

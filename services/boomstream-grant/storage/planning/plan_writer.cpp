#include "storage/planning/plan_writer.hpp"

#include "coursegate/db/exec_by_key.hpp"
#include "storage/planning/buyer_writer.hpp"
#include "storage/planning/grant_events.hpp"
#include "storage/planning/row_columns.hpp"

#include <fmt/format.h>

namespace coursegate::boomstream_grant {
namespace {

constexpr db::statement delete_grants{"access.delete_grants", R"(
    delete from grants g
    using jsonb_to_recordset($1) as t (grant_id uuid)
    where g.grant_id = t.grant_id)"};

constexpr auto changing_grant_columns =
    R"(boom_media, videos, scopes, cause, entitled_by, adopted_at, priority,
      earliest_passed_at, latest_passed_at, seen_at, queued_at, state, playable_scopes, attempts, provider_reason,
      next_attempt_at, requested_at, request_deadline, failed_at, confirmed_at, buyer_id, end_date, closing,
      revocation_kind, revoked_by, revoke_reason, revoked_at)";

const std::string save_grants_sql = fmt::format(R"(
    insert into grants (grant_id, user_id, stepik_user_id, course_id, lesson_id, subscription_code, {0})
    select grant_id, user_id, stepik_user_id, course_id, lesson_id, subscription_code, {0}
    from jsonb_populate_recordset(null::grants, $1)
    on conflict (grant_id) do update
    set (updated_at, {0}) = (select now(), {0} from (select excluded.*) saved))",
    changing_grant_columns);
const db::statement save_grants{"access.save_grants", save_grants_sql};

constexpr db::statement withdraw_unlocks{"access.withdraw_unlocks", R"(
    delete from unlocks k
    using jsonb_to_recordset($1) as t (unlock_id bigint)
    where k.unlock_id = t.unlock_id and not k.is_sent)"};

constexpr db::statement mark_unlocks_sent{"access.mark_unlocks_sent", R"(
    update unlocks k
    set is_sent = true
    from jsonb_to_recordset($1) as t (unlock_id bigint)
    where k.unlock_id = t.unlock_id)"};

constexpr db::statement insert_unlocks{"access.insert_unlocks", R"(
    insert into unlocks (user_id, course_id, lesson_id, basis, stepik_user_id, request_id, entitled_by, unlocked_at, is_sent)
    select user_id, course_id, lesson_id, basis, stepik_user_id, request_id, nullif(entitled_by, ''), unlocked_at, is_sent
    from jsonb_populate_recordset(null::unlocks, $1))"};

constexpr db::statement upsert_verdicts{"access.upsert_verdicts", R"(
    insert into lesson_decisions (user_id, course_id, lesson_id, open, reason, detail, is_undeliverable)
    select user_id, course_id, lesson_id, open, reason, detail, is_undeliverable
    from jsonb_populate_recordset(null::lesson_decisions, $1)
    on conflict (user_id, course_id, lesson_id) do update
    set open = excluded.open,
        reason = excluded.reason,
        detail = excluded.detail,
        is_undeliverable = excluded.is_undeliverable,
        decided_at = excluded.decided_at)"};

constexpr db::statement update_requests{"access.update_requests", R"(
    update requests r
    set state = t.state,
        detail = t.detail,
        at = case when t.state = 'pending' then r.at else now() end
    from jsonb_to_recordset($1) as t (request_id uuid, state text, detail text)
    where r.request_id = t.request_id and (r.state, r.detail) is distinct from (t.state, t.detail))"};

constexpr db::statement update_students{"access.update_students", R"(
    update students s
    set stepik_user_id = t.stepik_user_id,
        linked_at = t.linked_at,
        recheck_at = t.recheck_at,
        reconciled_at = now()
    from jsonb_to_recordset($1)
      as t (user_id uuid, stepik_user_id bigint, linked_at timestamptz, recheck_at timestamptz)
    where s.user_id = t.user_id)"};

struct plan_writes
{
    db::bulk_write updates{
        delete_grants, withdraw_unlocks, mark_unlocks_sent, update_requests, update_students};
    db::bulk_write inserts{save_grants, insert_unlocks, upsert_verdicts};
};

void add_unlock_changes(plan_writes& writes, const base::uuid& user_id, const unlock_changes& unlocks)
{
    for (const auto unlock_id : unlocks.withdrawn)
        writes.updates.add(withdraw_unlocks, {{"unlock_id", unlock_id}});
    for (const auto unlock_id : unlocks.sent)
        writes.updates.add(mark_unlocks_sent, {{"unlock_id", unlock_id}});
    for (const auto& [course_id, earned] : unlocks.added)
        writes.inserts.add(
            insert_unlocks, {{"user_id", user_id}, {"course_id", course_id}, {"lesson_id", earned.lesson_id},
                                {"basis", earned.basis}, {"stepik_user_id", earned.stepik_user_id},
                                {"request_id", earned.request_id}, {"entitled_by", earned.entitled_by},
                                {"unlocked_at", earned.unlocked_at}, {"is_sent", earned.is_sent}});
}

void add_plan(plan_writes& writes, const loaded_student& student, const plan& changes)
{
    const auto& account = student.record.account;
    for (const auto& grant_id : changes.grants.deleted)
        writes.updates.add(delete_grants, {{"grant_id", grant_id}});
    for (const auto& row : changes.grants.saved)
        writes.inserts.add(save_grants, db::record_of(row));
    add_unlock_changes(writes, account.user_id, changes.unlocks);
    for (const auto& [lesson, verdict] : changes.verdicts)
        writes.inserts.add(upsert_verdicts,
            db::record_of(verdict, {{"user_id", account.user_id}, {"course_id", lesson.course_id},
                                       {"lesson_id", lesson.lesson_id}}));
    for (const auto& response : changes.responses)
        writes.updates.add(update_requests, db::record_of(response));
    if (student.is_row_outdated || changes.recheck_at != student.record.recheck_at)
        writes.updates.add(
            update_students, {{"user_id", account.user_id}, {"stepik_user_id", account.stepik_user_id},
                                 {"linked_at", account.linked_at}, {"recheck_at", changes.recheck_at}});
}

} // namespace

std::set<call_priority> write_plans(db::transaction& tx, const base::keyring& keys, student_batch& batch,
    const std::map<base::uuid, plan>& plans)
{
    access_code_chooser codes(tx, keys, batch.courses);
    buyer_writer buyers;
    plan_writes writes;
    std::vector<grant_event> events;
    for (const auto& [user_id, changes] : plans) {
        auto& student = batch.students.at(user_id);
        buyers.add(student, changes.buyers, codes);
        add_plan(writes, student, changes);
        events.insert(events.end(), changes.grants.events.begin(), changes.grants.events.end());
    }

    // A new buyer or grant may take the place of a deleted one, so the inserts come last.
    auto updates = buyers.updates.queries();
    std::ranges::move(writes.updates.queries(), std::back_inserter(updates));
    if (!updates.empty())
        db::exec_by_key(tx, "access.write_plans", updates);
    buyers.inserts.exec_deferred(tx);
    writes.inserts.exec_deferred(tx);
    publish_grant_events(tx, events);
    return buyers.queues_with_calls;
}

} // namespace coursegate::boomstream_grant

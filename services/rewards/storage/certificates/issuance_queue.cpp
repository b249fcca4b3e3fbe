#include "storage/certificates/issuance_queue.hpp"

#include "storage/certificates/eligibility_queries.hpp"
#include "storage/certificates/issuing.hpp"
#include "storage/certificates/templates.hpp"

#include "coursegate/db/rows.hpp"

#include <algorithm>
#include <map>
#include <utility>

namespace coursegate::rewards {
namespace {

// Each upsert locks a row that exists. The worker skips that row until the enqueuing transaction has committed, and
// so never deletes a row before it can read the fact that the row stands for.
constexpr db::statement upsert_queued_user{"rewards.upsert_queued_user", R"(
    insert into rewards.issuance_queue as u (template_id, user_id, is_bulk)
    select d.template_id, $1, false from rewards.certificate_templates d
    where d.is_enabled or d.is_sold or d.template_id in (select template_id from rewards.certificates where user_id = $1)
    order by 1
    on conflict (template_id, user_id) do update set is_bulk = false, since = least(u.since, excluded.since))"};

constexpr db::statement upsert_queued_lesson_pass{"rewards.upsert_queued_lesson_pass", R"(
    insert into rewards.issuance_queue as u (template_id, user_id, is_bulk)
    select d.template_id, s.user_id, $3 from rewards.certificate_templates d, accounts.v_students s
    where $1 = any(d.courses) and (d.is_enabled or d.is_sold) and s.stepik_user_id = $2
    order by 1
    on conflict (template_id, user_id) do update
    set is_bulk = u.is_bulk and excluded.is_bulk, since = least(u.since, excluded.since))"};

// $3 is true if the rows lead to notifications. After the first fifty, they then become due at ten per second. That is
// a third of Telegram's rate limit for a bot, so no queue of messages builds up in front of other notifications.
constexpr db::statement upsert_queued_batch{"rewards.upsert_queued_batch", R"(
    insert into rewards.issuance_queue as u (template_id, user_id, is_bulk, since)
    select $1, user_id, true, now() + case when $3 then greatest(0, ordinal - 50) else 0 end * interval '100 ms'
    from unnest($2::uuid[]) with ordinality as p (user_id, ordinal) order by 2
    on conflict (template_id, user_id) do update set since = u.since)"};

constexpr db::statement claim_due_rows{"rewards.claim_due_rows", R"(
    with taken as materialized (select template_id, user_id from rewards.issuance_queue where since <= now()
      order by is_bulk, since limit $1 for update skip locked)
    delete from rewards.issuance_queue u using taken t where u.template_id = t.template_id and u.user_id = t.user_id
    returning u.template_id, u.user_id, u.is_bulk,
      exists (select from accounts.v_closed_accounts j join rewards.certificates c using (user_id)
        where j.merged_into = u.user_id and c.template_id = u.template_id) as awaits_merge)"};

constexpr db::statement select_queue_lag{"rewards.select_queue_lag",
    "select (date_part('epoch', now() - min(since)) * 1000000)::bigint as microseconds from rewards.issuance_queue"};

void wake_worker_if_enqueued(db::transaction& tx, const pqxx::result& marked)
{
    if (marked.affected_rows() > 0)
        tx.notify(issuance_channel);
}

void enqueue_outdated_certificates(db::transaction& tx, const certificate_template& definition)
{
    std::vector<base::uuid> notified, unnotified;
    for (const auto& student : load_issuance_states(tx, definition, std::nullopt)) {
        const bool has_step = next_issuance_action(definition, student) != issuance_action::none;
        if (has_step && (definition.notifies_past_graduates || !finished_before_enabled(definition, student)))
            notified.push_back(student.facts.user_id.value());
        else if (has_step || student.is_key_compromised)
            unnotified.push_back(student.facts.user_id.value());
    }
    wake_worker_if_enqueued(tx, tx.exec(upsert_queued_batch, definition.template_id, notified, true));
    wake_worker_if_enqueued(tx, tx.exec(upsert_queued_batch, definition.template_id, unnotified, false));
}

} // namespace

void enqueue_user_for_issuance(db::transaction& tx, const base::uuid& user_id)
{
    wake_worker_if_enqueued(tx, tx.exec(upsert_queued_user, user_id));
}

void enqueue_lesson_pass(
    db::transaction& tx, std::int64_t course_id, std::int64_t stepik_user_id, bool is_backfill)
{
    wake_worker_if_enqueued(tx, tx.exec(upsert_queued_lesson_pass, course_id, stepik_user_id, is_backfill));
}

void enqueue_template_candidates(db::transaction& tx, const base::uuid& template_id)
{
    if (const auto d = find_template(tx, template_id))
        enqueue_outdated_certificates(tx, *d);
}

void enqueue_course_candidates(db::transaction& tx, std::int64_t course_id)
{
    for (const auto& d : list_templates(tx))
        if (std::ranges::count(d.courses, course_id) > 0)
            enqueue_outdated_certificates(tx, d);
}

int process_issuance_batch(db::transaction& tx, const signing_context& signing, int limit)
{
    const auto rows = tx.exec(claim_due_rows, limit);
    std::map<std::pair<bool, base::uuid>, std::vector<base::uuid>> groups;
    for (const auto& row : rows)
        // Skipped while an account merge has yet to move a certificate to this user. The merge enqueues the user again.
        if (!db::get<bool>(row, "awaits_merge"))
            groups[{db::get<bool>(row, "is_bulk"), db::get<base::uuid>(row, "template_id")}].push_back(
                db::get<base::uuid>(row, "user_id"));
    for (const auto& [group, user_ids] : groups)
        if (const auto d = find_template(tx, group.second))
            reconcile_certificates(tx, signing, *d, user_ids, group.first);
    return static_cast<int>(rows.size());
}

std::optional<std::chrono::microseconds> issuance_queue_lag(db::transaction& tx)
{
    const auto lag = db::get_optional<std::int64_t>(tx.exec(select_queue_lag)[0], "microseconds");
    return lag ? std::optional(std::chrono::microseconds(*lag)) : std::nullopt;
}

} // namespace coursegate::rewards

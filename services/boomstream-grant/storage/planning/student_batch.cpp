#include "storage/planning/student_batch.hpp"

#include "coursegate/db/bulk_write.hpp"
#include "coursegate/db/exec_by_key.hpp"
#include "coursegate/db/rows.hpp"

namespace coursegate::boomstream_grant {
namespace {

// Deleting the row is the claim: no worker of any instance takes the same student, and a handler that marks the
// student meanwhile waits for this transaction and marks them again. Later statements read the students' data, and see
// everything committed before the mark.
constexpr db::statement claim_dirty{"access.claim_dirty", R"(
    with taken as (
      delete from reconcile_queue
      where ctid = any (array (
        select ctid
        from reconcile_queue
        where priority = $1
        order by rank, since
        limit $2
        for update skip locked
      ))
      returning user_id, rank, since
    )
    select user_id, rank, since
    from taken
    -- Not a filter: this fills named_students (sql/access/010_grants.sql), which the next statements read.
    where (select set_config('coursegate.named', array_agg(user_id)::text, true) from taken) <> '')"};

constexpr db::statement name_students{
    "access.name_students", "select set_config('coursegate.named', $1::uuid[]::text, true)"};

constexpr db::statement requeue_dirty{"access.requeue_dirty", R"(
    insert into reconcile_queue (user_id, rank, since)
    select user_id, rank, since
    from jsonb_to_recordset($1) as t (user_id uuid, rank student_rank, since timestamptz))"};

constexpr db::statement select_known_students{
    "access.select_known_students", "select user_id from students where user_id = any($1::uuid[])"};

constexpr db::statement insert_students{"access.insert_students", R"(
    insert into students (user_id, stepik_user_id, linked_at)
    select user_id, stepik_user_id, created_at
    from accounts.v_users
    where user_id = any($1::uuid[])
    order by user_id
    on conflict do nothing)"};

constexpr db::statement refuse_requests{"access.refuse_requests", R"(
    update requests
    set state = 'refused',
        detail = 'The student was not found.',
        at = now()
    where user_id = any($1::uuid[]) and state = 'pending')"};

// Sends `selection`, which fills named_students, in one round trip with the statements that read these students. Returns
// its result, and theirs.
std::pair<pqxx::result, std::vector<pqxx::result>> select_and_read_students(
    db::transaction& tx, db::query selection)
{
    std::vector<db::query> queries{std::move(selection)};
    for (auto& query : student_queries())
        queries.push_back(std::move(query));
    const auto results = db::exec_by_key(tx, "access.take_students", queries);
    return {results.front(), {results.begin() + 1, results.end()}};
}

// Puts the marks of students whom another transaction has locked back into the queue, unchanged.
void requeue_locked_students(db::transaction& tx, const pqxx::result& marks,
    const pqxx::result& locked_students, claimed_students& claimed)
{
    std::set<base::uuid> busy;
    for (const auto& row : tx.exec(select_known_students, claimed.user_ids))
        busy.insert(db::get<base::uuid>(row, "user_id"));
    for (const auto& row : locked_students)
        busy.erase(db::get<base::uuid>(row, "user_id"));
    if (busy.empty())
        return;
    db::bulk_write writes{requeue_dirty};
    for (const auto& mark : marks)
        if (const auto user_id = db::get<base::uuid>(mark, "user_id"); busy.contains(user_id)) {
            writes.add(requeue_dirty, {{"user_id", user_id}, {"rank", db::get<student_rank>(mark, "rank")},
                                          {"since", db::get<base::time_point>(mark, "since")}});
            std::erase(claimed.user_ids, user_id);
        }
    tx.exec_batch("access.requeue_locked_students", writes.queries());
    claimed.has_locked_students = true;
}

void refuse_requests_without_account(db::transaction& tx, const claimed_students& claimed)
{
    auto unknown = claimed.user_ids;
    std::erase_if(
        unknown, [&](const base::uuid& user_id) { return claimed.batch.students.contains(user_id); });
    if (!unknown.empty())
        tx.exec(refuse_requests, unknown);
}

} // namespace

claimed_students claim_dirty_students(
    db::transaction& tx, settings_cache& settings, call_priority priority, int limit)
{
    auto [marks, results] = select_and_read_students(tx, {claim_dirty, {priority, limit}});
    claimed_students claimed;
    claimed.user_ids = db::column<base::uuid>(marks, "user_id");
    claimed.is_full = std::ssize(claimed.user_ids) == limit;
    if (results.front().size() < marks.size()) {
        // Some student is new, is locked by another transaction, or has no account. Only the worker that has taken the
        // mark inserts the row. What was read before the row was locked may be stale.
        tx.exec(insert_students, claimed.user_ids);
        results = db::exec_by_key(tx, "access.read_students", student_queries());
        requeue_locked_students(tx, marks, results.front(), claimed);
    }
    claimed.batch = read_student_batch(tx, settings, results, priority);
    refuse_requests_without_account(tx, claimed);
    return claimed;
}

student_batch load_locked_students(
    db::transaction& tx, settings_cache& settings, const std::vector<base::uuid>& user_ids)
{
    const auto results = select_and_read_students(tx, {name_students, {user_ids}}).second;
    // The plan may see a change whose event has not arrived yet, and the student may be waiting for it. So the default
    // priority is fresh.
    auto batch = read_student_batch(tx, settings, results, call_priority::fresh);
    for (auto& [user_id, student] : batch.students)
        student.record.is_for_response = true;
    return batch;
}

} // namespace coursegate::boomstream_grant

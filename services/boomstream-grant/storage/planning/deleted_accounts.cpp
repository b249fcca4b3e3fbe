#include "storage/planning/deleted_accounts.hpp"

#include "coursegate/db/transaction.hpp"

namespace coursegate::boomstream_grant {
namespace {

// Moves our copies of a merged account's requests to the surviving account. mark_unfinished_dirty() then queues that
// account, so the pending ones get their response.
constexpr db::statement follow_merged_requests{"access.follow_merged_requests", R"(
    update requests r
    set user_id = h.user_id
    from accounts.v_manual_requests h
    where r.user_id = any($1::uuid[]) and h.request_id = r.request_id and h.user_id <> r.user_id)"};

// An unlock that another account holds through the same Stepik ID moves to that account (`heir_id`). The rest is
// deleted.
constexpr db::statement erase_unlocks{"access.erase_unlocks", R"(
    with erased as (
      select user_id
      from accounts.v_closed_accounts
      where merged_into is null and user_id = any($1::uuid[]) or merged_into in (
        select user_id
        from accounts.v_closed_accounts
        where user_id = any($1::uuid[])
      )
    ),
    erased_unlocks as (
      select unlock_id,
        (
          select user_id
          from accounts.v_stepik_unlocks counted
          where counted.unlock_id = k.unlock_id and counted.stepik_user_id = k.stepik_user_id
          limit 1
        ) as heir_id
      from unlocks k
      where user_id = any (array(table erased)) or user_id = any($1::uuid[]) and not is_sent
    ),
    inherited as (
      update unlocks k
      set user_id = heir_id
      from erased_unlocks
      where k.unlock_id = erased_unlocks.unlock_id and heir_id is not null
    )
    delete from unlocks
    where unlock_id = any (array(select unlock_id from erased_unlocks where heir_id is null)))"};

constexpr db::statement redact_reasons{"access.redact_reasons", R"(
    with closed as (
      update grants
      set revoke_reason = ''
      where user_id = any($1::uuid[]) and revocation_kind = 'manual' and revoke_reason <> ''
    )
    update requests
    set reason = '',
        message_to_student = null
    where user_id = any($1::uuid[]) and (reason <> '' or message_to_student is not null))"};

} // namespace

void forget_deleted_accounts(db::transaction& tx, const student_batch& batch)
{
    std::vector<base::uuid> deleted;
    for (const auto& [user_id, student] : batch.students)
        if (!student.record.account.has_code)
            deleted.push_back(user_id);
    if (deleted.empty())
        return;
    for (const auto& statement : {follow_merged_requests, erase_unlocks, redact_reasons})
        tx.exec(statement, deleted);
}

} // namespace coursegate::boomstream_grant

#include "storage/retained_sanctions.hpp"

#include "coursegate/db/transaction.hpp"

namespace coursegate::rewards {
namespace {

constexpr db::statement insert_retained_attempts{"rewards.insert_retained_attempts", R"(
    insert into rewards.retained_attempts (user_id, exam_id, used_attempt_count, submitted_at)
    select user_id, exam_id, greatest(0, count(*) filter (where s.order_id is null) - coalesce(g.attempt_count, 0)),
        max(coalesce(s.submitted_at, now()))
    from rewards.exam_attempts s left join rewards.extra_attempts g using (user_id, exam_id)
    where user_id = $1 and not s.is_preview group by user_id, exam_id, g.attempt_count
    on conflict do nothing)"};

constexpr db::statement insert_retained_revocations{"rewards.insert_retained_revocations", R"(
    insert into rewards.retained_revocations (template_id, user_id)
    select template_id, user_id from rewards.staff_revocations where user_id = $1 on conflict do nothing)"};

constexpr db::statement delete_retained_attempts{"rewards.delete_retained_attempts", R"(
    delete from rewards.retained_attempts
    where user_id in (select user_id from accounts.v_closed_accounts where ended_at < now() - interval '1 year'))"};

constexpr db::statement delete_retained_revocations{"rewards.delete_retained_revocations", R"(
    delete from rewards.retained_revocations
    where user_id in (select user_id from accounts.v_closed_accounts where ended_at < now() - interval '1 year'))"};

constexpr db::statement clear_erased_recipients{"rewards.clear_erased_recipients", R"(
    update rewards.gift_purchases set erased_user_id = null
    where erased_user_id in (select user_id from accounts.v_closed_accounts where ended_at < now() - interval '1 year'))"};

} // namespace

void retain_sanctions(db::transaction& tx, const base::uuid& user_id)
{
    tx.exec(insert_retained_attempts, user_id);
    tx.exec(insert_retained_revocations, user_id);
}

void purge_retained_sanctions(db::transaction& tx)
{
    tx.exec(delete_retained_attempts);
    tx.exec(delete_retained_revocations);
    tx.exec(clear_erased_recipients);
}

} // namespace coursegate::rewards

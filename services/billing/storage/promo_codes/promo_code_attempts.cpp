#include "storage/promo_codes/promo_code_attempts.hpp"

#include "coursegate/db/transaction.hpp"

namespace coursegate::billing {
namespace {

constexpr int max_invalid_codes_per_hour = 10;

constexpr db::statement upsert_attempt{"billing.upsert_attempt", R"(
    insert into billing.promo_code_attempts as t (user_id, failed_count) select $1::uuid, 1
    where $2::int > (select coalesce(sum(failed_count), 0) from billing.promo_code_attempts where since > now() - interval '1 hour'
      and user_id in (select other_id from accounts.v_same_person where user_id = $1))
    on conflict (user_id) do update set failed_count = case when t.since > now() - interval '1 hour' then t.failed_count + 1 else 1 end,
      since = case when t.since > now() - interval '1 hour' then t.since else now() end
    where t.failed_count < $2 or t.since <= now() - interval '1 hour' returning failed_count)"};

constexpr db::statement update_attempt{"billing.update_attempt",
    "update billing.promo_code_attempts set failed_count = failed_count - 1 where user_id = $1 and failed_count > 0"};

constexpr db::statement delete_attempts{"billing.delete_attempts",
    "delete from billing.promo_code_attempts where since <= now() - interval '1 hour'"};

} // namespace

bool record_promo_attempt(db::transaction& tx, const base::uuid& user_id)
{
    return !tx.exec(upsert_attempt, user_id, max_invalid_codes_per_hour).empty();
}

void undo_promo_attempt(db::transaction& tx, const base::uuid& user_id)
{
    tx.exec(update_attempt, user_id);
}

void purge_promo_attempts(db::transaction& tx)
{
    tx.exec(delete_attempts);
}

} // namespace coursegate::billing

#include "storage/orders/duplicate_purchases.hpp"

#include "coursegate/db/rows.hpp"

namespace coursegate::billing {

BOOST_DESCRIBE_STRUCT(duplicate_purchase, (), (order_id, number, first_number, email, title))

namespace {

constexpr db::statement select_buyer_without_telegram{"billing.select_buyer_without_telegram", R"(
    select from accounts.v_students
    where user_id = $1 and telegram_id is null and exists (select from telegram.v_bots))"};

// Leaves out a pair if both accounts have played the lessons more than once. A single play is no sign of use, because
// the payment confirmation page starts a video automatically.
constexpr db::statement select_duplicate_purchases{"billing.select_duplicate_purchases", R"(
    select distinct on (b.number) b.order_id, b.number, a.number as first_number, b.email, b.title
    from billing.orders b join billing.orders a on a.user_id = b.user_id and a.number < b.number and a.state = 'paid'
      and a.contents @> b.contents and b.contents @> a.contents
      and a.begins_at < coalesce(b.ends_at, 'infinity') and b.begins_at < coalesce(a.ends_at, 'infinity')
    where b.seller_id = $1 and ($2::uuid is null or b.order_id = $2) and b.state = 'paid'
      and b.user_id in (select merged_into from accounts.v_merged_accounts)
      and b.total > 0 and b.granted_free_by is null and coalesce(b.ends_at > now(), true)
      and not exists (select from jsonb_to_recordset(b.contents) as c(item_id uuid) where c.item_id is not null)
      and not exists (select from billing.payments p join billing.refunds r using (payment_id) where p.order_id = b.order_id)
      and (select least(sum(w.plays_of_kept_account), sum(w.plays_of_merged_account)) > 1 from accounts.v_merged_plays w
        where w.user_id = b.user_id and exists (select from billing.entitlements e where e.order_id = b.order_id
          and e.course_id = w.course_id and coalesce(e.lesson_id, w.lesson_id) = w.lesson_id)) is not true
    order by b.number, a.number limit 50)"};

} // namespace

std::vector<duplicate_purchase> find_duplicate_purchases(
    db::transaction& tx, const base::uuid& seller_id, const std::optional<base::uuid>& order_id)
{
    return db::read_all<duplicate_purchase>(tx.exec(select_duplicate_purchases, seller_id, order_id));
}

bool may_have_bought_in_telegram(db::transaction& tx, const base::uuid& user_id)
{
    return !user_id.is_nil() && !tx.exec(select_buyer_without_telegram, user_id).empty();
}

} // namespace coursegate::billing

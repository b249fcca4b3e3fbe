#include "storage/orders/entitlements.hpp"

#include "storage/orders/order_sql_helpers.hpp"

#include "coursegate/outbox/outbox.hpp"

#include <set>

namespace coursegate::billing {
namespace {

constexpr db::statement insert_entitlements{"billing.insert_entitlements", R"(
    insert into billing.entitlements (order_id, user_id, course_id, lesson_id, module_id, since, until, follows_unlock_rules)
    select order_id, user_id, r.course_id, r.lesson_id, r.module_id, begins_at, ends_at,
      r.course_id = any (o.progress_gated_course_ids)
    from billing.orders o cross join billing.entitlements_in(o.contents) r
    where state = 'paid' and order_id = $1 on conflict do nothing)"};

constexpr db::statement insert_new_lessons{"billing.insert_new_lessons", R"(
    insert into billing.entitlements (order_id, user_id, course_id, lesson_id, module_id, since, until, follows_unlock_rules)
    select order_id, user_id, r.course_id, r.lesson_id, r.module_id, begins_at, coalesce(grace_until, ends_at),
      r.course_id = any (o.progress_gated_course_ids)
    from billing.orders o cross join billing.entitlements_in(o.contents) r
    where state = 'paid'
      and contents @? '$[*].module_id' and contents @> jsonb_build_array(jsonb_build_object('course_id', $1::bigint))
      and r.course_id = $1 and coalesce(coalesce(grace_until, ends_at) > now(), true)
      and exists (select from accounts.v_emails e where e.user_id = o.user_id) -- skips deleted accounts
    on conflict do nothing returning user_id)"};

} // namespace

void create_order_entitlements(db::transaction& tx, const base::uuid& order_id)
{
    tx.exec_deferred(insert_entitlements, order_id);
}

void sync_module_entitlements(db::transaction& tx, std::int64_t course_id)
{
    std::set<base::uuid> buyers;
    for (const auto& r : tx.exec(insert_new_lessons, course_id))
        buyers.insert(db::get<base::uuid>(r, "user_id"));
    std::vector<events::envelope> envelopes;
    for (const auto& buyer : buyers)
        envelopes.push_back(entitlement_changed_event(buyer, course_id, {}));
    outbox::add_envelopes(tx, envelopes);
}

} // namespace coursegate::billing

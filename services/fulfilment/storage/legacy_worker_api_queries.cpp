#include "storage/legacy_worker_api_queries.hpp"

#include "coursegate/db/rows.hpp"

namespace coursegate::fulfilment {
namespace {

constexpr db::statement select_telegram_name{"fulfilment.select_telegram_name",
    "select telegram_id::text, telegram_username as username from accounts.v_telegram_names where user_id = $1"};

constexpr db::statement update_external_id{
    "fulfilment.update_external_id", "update fulfilment.tasks set external_id = $2 where task_id = $1"};

constexpr db::statement select_external_id{"fulfilment.select_external_id",
    "select coalesce(external_id, '') as external_id from fulfilment.tasks where task_id = $1"};

constexpr db::statement select_legacy_statistics{"fulfilment.select_legacy_statistics", R"(
    with packages as (select package_id from fulfilment.packages where $1::bigint[] is null or course_id = any ($1)),
    posts as (select user_id, state, created_at from fulfilment.tasks join packages using (package_id)),
    orders as (select number, user_id, state, currency, total, revenue from billing.v_order_totals
      where $2::bigint[] is null or (courses <> '{}' and courses <@ $2))
    select (select count(*) from (select user_id from posts union select user_id from orders) u)::int as total_users,
      (select count(*) from packages)::int as packages_count, p.*, o.*
    from (select count(*)::int as total_posts, count(*) filter (where state = 'done')::int as completed_posts,
        count(*) filter (where state in ('waiting', 'leased'))::int as active_posts,
        count(distinct user_id) filter (where created_at > now() - interval '30 days')::int as active_users
      from posts) p,
      (select count(*)::int as total_orders, count(*) filter (where state = 'paid')::int as paid_orders,
        coalesce(sum(revenue) filter (where currency =
          (select currency from orders where state in ('paid', 'refunded') and total > 0 order by number limit 1)), 0)::float8
          as total_revenue
      from orders) o)"};

constexpr db::statement select_recent_orders{"fulfilment.select_recent_orders", R"(
    select number as id, title, state as status, total::float8 as amount, currency, created_at
    from billing.v_order_totals where $1::bigint[] is null or (courses <> '{}' and courses <@ $1)
    order by number desc limit 10)"};

constexpr db::statement select_probe{"fulfilment.select_probe", "select from fulfilment.packages limit 1"};

} // namespace

telegram_name telegram_name_of(db::transaction& tx, const base::uuid& user_id)
{
    return db::read_first<telegram_name>(tx.exec(select_telegram_name, user_id)).value_or(telegram_name());
}

void save_external_id(db::transaction& tx, const base::uuid& task_id, const std::string& external_id)
{
    tx.exec(update_external_id, task_id, external_id);
}

std::string external_id_of(db::transaction& tx, const base::uuid& task_id)
{
    return db::get<std::string>(tx.exec(select_external_id, task_id)[0], "external_id");
}

legacy_statistics legacy_statistics_of(
    db::transaction& tx, const site::staff_rights& work, const site::staff_rights& sales)
{
    return db::read<legacy_statistics>(
        tx.exec(select_legacy_statistics, work.viewable_courses(), sales.viewable_courses())[0]);
}

std::vector<recent_order> recent_orders(db::transaction& tx, const site::staff_rights& sales)
{
    return db::read_all<recent_order>(tx.exec(select_recent_orders, sales.viewable_courses()));
}

void probe_database(db::transaction& tx)
{
    tx.exec(select_probe);
}

} // namespace coursegate::fulfilment

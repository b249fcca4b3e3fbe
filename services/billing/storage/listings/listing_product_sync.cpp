#include "storage/listings/listing_product_sync.hpp"

#include "storage/orders/order_sql_helpers.hpp"

#include "coursegate/events/notification_requested.hpp"
#include "coursegate/outbox/outbox.hpp"
#include "coursegate/texts/catalogue.hpp"

namespace coursegate::billing {
namespace {

// Serializes the syncs. Otherwise an instance that has read older listings could overwrite newer ones.
constexpr db::statement lock_listings{
    "billing.lock_listings", "select pg_advisory_xact_lock(hashtextextended('billing.listings', 0))"};

constexpr db::statement insert_placeholder_seller{"billing.insert_placeholder_seller", R"(
    insert into billing.sellers (seller_id, name) select billing.placeholder_seller_id(), ''
    where exists (select from billing.v_listings l where ($1::bigint = 0 or course_id = $1)
      and not exists (select from billing.v_seller_courses c where c.course_id = l.course_id))
    on conflict do nothing)"};

// Writes only what differs, so that a sweep locks no row that buyers need. Here and below, a sweep leaves out
// what has been over for a day: such listings only grow in number. A sweep passes 0 as the course, $1.
constexpr db::statement upsert_listed_products{"billing.upsert_listed_products", R"(
    with listed as (select * from billing.judged_listings where missing <> 'id'
        and (course_id = $1::bigint or $1 = 0 and coalesce(sells_until > now() - interval '1 day', true))),
      wanted as (select item_id, seller_id, title, description, term,
          case when is_on_sale and coalesce(sells_until > now(), true) and missing in ('', 'payment_method')
            then 'on_sale' else 'withdrawn' end,
          slice, path, page_title, staff_path, event_starts_at, is_in_person, is_restricted, max_per_order, max_per_person,
          amount is null, time_zone
        from listed
        except select product_id, seller_id, title, description, term, state, listing_module, listing_path, listing_title, staff_path,
          event_starts_at, is_in_person, is_restricted, max_per_order, max_per_person, allows_custom_amount, time_zone
        from billing.products where product_id in (select item_id from listed)),
      saved as (insert into billing.products as p (product_id, seller_id, title, description, term, state, listing_module, listing_path,
          listing_title, staff_path, event_starts_at, is_in_person, is_restricted, max_per_order, max_per_person,
          allows_custom_amount, time_zone)
        select * from wanted
        on conflict (product_id) do update set seller_id = excluded.seller_id, title = excluded.title,
          description = excluded.description, term = excluded.term, state = excluded.state, listing_path = excluded.listing_path,
          listing_title = excluded.listing_title, staff_path = excluded.staff_path, event_starts_at = excluded.event_starts_at,
          is_in_person = excluded.is_in_person, is_restricted = excluded.is_restricted,
          max_per_order = excluded.max_per_order, max_per_person = excluded.max_per_person,
          allows_custom_amount = excluded.allows_custom_amount, time_zone = excluded.time_zone
        where p.listing_module = excluded.listing_module)
    update billing.products p set state = 'withdrawn'
    where listing_module is not null and state = 'on_sale' and product_id not in (select item_id from listed)
      and ($1 = 0 or exists (select from billing.product_contents c where c.product_id = p.product_id and c.course_id = $1)))"};

constexpr db::statement upsert_listed_parts{"billing.upsert_listed_parts", R"(
    with listed as (select l.item_id, l.course_id, l.currency, l.amount from billing.judged_listings l
        join billing.products p on p.product_id = l.item_id and p.listing_module = l.slice
        where l.missing <> 'id'
          and (l.course_id = $1::bigint or $1 = 0 and coalesce(l.sells_until > now() - interval '1 day', true))),
      old_contents as (delete from billing.product_contents c using listed l
        where c.product_id = l.item_id and c.course_id <> l.course_id),
      new_contents as (insert into billing.product_contents (product_id, course_id, item_id)
        select item_id, course_id, item_id from listed except select product_id, course_id, item_id from billing.product_contents),
      old_prices as (delete from billing.prices r using listed l
        where r.product_id = l.item_id and (r.currency <> l.currency or l.amount is null))
    insert into billing.prices (product_id, currency, amount)
    select item_id, currency, amount from listed where amount is not null
    except select product_id, currency, amount from billing.prices
    on conflict (product_id, currency) do update set amount = excluded.amount)"};

// A locked order is being paid or replaced: settle_order() handles it, or the next sweep finds it.
constexpr db::statement end_orders_off_sale{"billing.end_orders_off_sale", R"(
    update billing.orders set expires_at = now() where order_id = any (array(
      select o.order_id from billing.orders o join billing.products p using (product_id)
      where o.state = 'open' and o.expires_at > now() and p.listing_module is not null
        and o.subscription_id is null and billing.is_off_sale(o.product_id, o.user_id, o.currency)
      for no key update of o skip locked)))"};

// A free ticket whose holder is no longer eligible for it. Skips merged accounts, whose orders are about to move.
constexpr db::statement select_former_guest{"billing.select_former_guest", R"(
    select o.order_id, o.user_id, p.listing_title, p.listing_path, l.course_id, o.granted_free_by is null as has_asked
    from billing.products p join billing.orders o using (product_id)
    join billing.v_listings l on l.item_id = p.product_id and l.slice = p.listing_module
    where p.is_restricted and p.event_starts_at > now() and l.event_starts_at > now() and o.state = 'paid' and o.total = 0
      and not exists (select from billing.v_listing_guests g
        where g.item_id = p.product_id and g.slice = p.listing_module and g.user_id = o.user_id)
      and not exists (select from accounts.v_merged_accounts j where j.user_id = o.user_id)
    limit 1 for no key update of o skip locked)"};

} // namespace

const db::due_condition listings_need_check{std::chrono::seconds(5), R"(
    exists (select from billing.products p join billing.orders o using (product_id)
      where p.is_restricted and p.event_starts_at > now() and o.state = 'paid' and o.total = 0)
    or exists (select from billing.orders o join billing.products p using (product_id)
      where o.state = 'open' and p.listing_module is not null)
    or exists (select from billing.v_listings l left join billing.products p on p.product_id = l.item_id
      where (l.is_on_sale and coalesce(l.sells_until > now(), true)) <> coalesce(p.state = 'on_sale', false)))"};

void sync_listings(db::transaction& tx, std::int64_t course_id)
{
    tx.exec(lock_listings);
    tx.exec(insert_placeholder_seller, course_id);
    tx.exec(upsert_listed_products, course_id);
    tx.exec(upsert_listed_parts, course_id);
    tx.exec(end_orders_off_sale);
}

bool revoke_ineligible_order(db::transaction& tx)
{
    using texts::msg;
    const auto found = tx.exec(select_former_guest);
    if (found.empty())
        return false;
    const auto row = found[0];
    const auto order_id = db::get<base::uuid>(row, "order_id");
    revoke_order_access(tx, order_id);
    const auto from = events::sender::course_update(
        db::get<std::int64_t>(row, "course_id"), db::get<bool>(row, "has_asked"));
    events::notification_requested notification(from, db::get<base::uuid>(row, "user_id"),
        "order/" + base::to_string(order_id) + "/lapsed", msg("Your free seat at “{title}” was released"),
        msg("It was included in a season pass or course that no longer covers the event date. Your "
            "ticket is no longer valid."),
        {{"title", db::get<std::string>(row, "listing_title")}});
    notification.set_link(db::get<std::string>(row, "listing_path"), msg("View event"));
    outbox::add(tx, service, notification);
    return true;
}

} // namespace coursegate::billing

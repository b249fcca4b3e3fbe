#include "storage/waitlist/waitlist.hpp"

#include "domain/input_checks.hpp"
#include "storage/orders/order_sql_helpers.hpp"
#include "storage/seat_inventory.hpp"

#include "coursegate/db/rows.hpp"
#include "coursegate/site/display_name.hpp"
#include "coursegate/site/request_error.hpp"
#include "coursegate/texts/catalogue.hpp"

namespace coursegate::billing {

BOOST_DESCRIBE_STRUCT(waitlist_status, (), (people, max_quantity, free_seats, open_order_id))

namespace {

using texts::msg;

constexpr int max_waitlist_size = 1000;
constexpr int max_waitlists_per_user = 20;

constexpr db::statement select_user_entries{"billing.select_user_entries", R"(
    select w.*, p.title, billing.available_seats(w.product_id, null) as seats_left,
      (select waitlist_position from billing.v_waiting v where v.product_id = w.product_id and v.user_id = $1)
    from billing.waitlist_entries w join billing.products p using (product_id)
    where w.user_id = $1 and ($2::uuid is null or w.product_id = $2) order by w.joined_at)"};

constexpr db::statement select_waitlist_status{"billing.select_waitlist_status", R"(
    select (select count(*)::int from billing.waitlist_entries where product_id = $1 and order_id is null) as people,
      least(l.max_count, (select min(greatest(1, s.max_count / s.per_piece)) from billing.product_stocks($1) s)) as max_quantity,
      greatest(0, least(l.max_count, billing.available_seats($1, $2) - billing.seats_reserved_for_waitlist($1))) as free_seats,
      (select order_id from billing.orders where user_id = $2 and product_id = $1 and state = 'open'
        order by created_at desc limit 1) as open_order_id
    from billing.quantity_limit($1, $2) l)"};

// Serializes the joins, so that concurrent requests cannot exceed the limits.
constexpr db::statement lock_waitlist{"billing.lock_waitlist",
    "select pg_advisory_xact_lock(hashtextextended('billing.line/' || $1::uuid, 0))"};

constexpr db::statement count_other_entries{"billing.count_other_entries", R"(
    select (select count(*)::int from billing.waitlist_entries where product_id = $1 and user_id <> $2) as product_entries,
      (count(*) filter (where product_id <> $1))::int as user_entries,
      count(*) filter (where product_id = $1 and user_id <> $2) > 0 as has_alias
    from billing.waitlist_entries where user_id = $2 or mailbox_id = (select mailbox_id from accounts.v_mailboxes where user_id = $2))"};

constexpr db::statement upsert_entry{"billing.upsert_entry", R"(
    insert into billing.waitlist_entries (product_id, user_id, quantity, currency, tracking_tag, network, mailbox_id)
    values ($1, $2, $3, $4, $5, $6, (select mailbox_id from accounts.v_mailboxes where user_id = $2))
    on conflict (product_id, user_id) do update set quantity = excluded.quantity where waitlist_entries.order_id is null)"};

constexpr db::statement delete_entry{"billing.delete_entry",
    "delete from billing.waitlist_entries where product_id = $1 and user_id = $2 returning order_id"};

constexpr db::statement select_waitlist{"billing.select_waitlist", R"(
    with product as materialized (select billing.available_seats($1, null) as capacity, is_paused from billing.product_goods($1))
    select coalesce(e.email, '') as email, w.*, v.waitlist_position,
      case when w.order_id is not null then null when p.is_paused then 'paused' when p.capacity = 0 then 'no_place'
        when p.capacity < w.quantity then 'too_few_seats'
        when exists (select from billing.orders o where o.user_id = w.user_id and o.product_id = $1 and o.state = 'open')
        then 'is_ordering' else 'due' end as reason
    from product p, billing.waitlist_entries w join billing.v_waiting v using (product_id, user_id)
      left join accounts.v_emails e using (user_id)
    where w.product_id = $1 order by v.waitlist_position nulls first, w.since)"};

constexpr db::statement select_waitlisted_products{"billing.select_waitlisted_products",
    "select distinct product_id from billing.waitlist_entries join billing.products using (product_id) where seller_id = $1"};

constexpr db::statement delete_entries{
    "billing.delete_entries", "delete from billing.waitlist_entries where user_id = $1"};

constexpr db::statement delete_duplicate_entries{"billing.delete_duplicate_entries", R"(
    delete from billing.waitlist_entries w using billing.waitlist_entries better
    where w.user_id in ($1, $2) and better.user_id in ($1, $2) and better.product_id = w.product_id
      and (better.order_id is null, better.since, better.user_id) < (w.order_id is null, w.since, w.user_id))"};

constexpr db::statement update_entries_owner{
    "billing.update_entries_owner", "update billing.waitlist_entries set user_id = $2 where user_id = $1"};

site::request_error waitlist_error(std::string_view slug, std::string_view reason)
{
    const auto message = validation_error("", reason).user_message();
    site::request_error out(site::error_kind::conflict, slug, message.in_english());
    out.set_user_message(message);
    return out;
}

void require_orderable(db::transaction& tx, const waitlist_input& params)
{
    order_input input;
    input.product_id = params.product_id;
    input.user_id = params.user_id;
    input.currency = params.currency;
    input.quantity = params.quantity;
    const auto refusal = quote_order(tx, input).refusal;
    if (!refusal || refusal == order_error::sold_out)
        return;
    if (refusal == order_error::quantity_too_large)
        throw validation_error(
            "quantity", msg("This exceeds the seat limit per person. Select fewer seats."));
    if (refusal == order_error::bought_already)
        throw waitlist_error("bought_already", msg("You already own this."));
    throw waitlist_error("not_on_sale", msg("This product is no longer on sale."));
}

void require_within_waitlist_limits(db::transaction& tx, const waitlist_input& params)
{
    if (has_held_unpaid_seats_too_long(tx, params.product_id, params.user_id, params.quantity))
        throw waitlist_error("held_too_long",
            msg("These seats are in demand, and you have already reserved some without paying. Pay for that order, try again tomorrow, or contact the seller."));
    tx.exec(lock_waitlist, params.product_id);
    const auto others = tx.exec(count_other_entries, params.product_id, params.user_id);
    if (db::get<int>(others[0], "product_entries") >= max_waitlist_size)
        throw waitlist_error("waitlist_full", msg("The waitlist is full. Try again later."));
    if (db::get<bool>(others[0], "has_alias"))
        throw waitlist_error("too_many_waitlists",
            msg("You are already on this waitlist with another form of your email address."));
    if (db::get<int>(others[0], "user_entries") >= max_waitlists_per_user)
        throw waitlist_error(
            "too_many_waitlists", msg("You are on 20 waitlists. Leave one of them under “Purchases” first."));
}

} // namespace

std::vector<waitlist_entry> list_waitlist_entries(
    db::transaction& tx, const base::uuid& user_id, const std::optional<base::uuid>& product_id)
{
    return db::read_all<waitlist_entry>(tx.exec(select_user_entries, user_id, product_id));
}

waitlist_status load_waitlist_status(
    db::transaction& tx, const base::uuid& product_id, const base::uuid& user_id)
{
    auto out = db::read<waitlist_status>(tx.exec(select_waitlist_status, product_id, user_id)[0]);
    out.entry = db::read_first<waitlist_entry>(tx.exec(select_user_entries, user_id, product_id));
    return out;
}

// The waitlist is only for what can't be ordered now. Else anybody could hold a free seat for an hour.
void join_waitlist(db::transaction& tx, const waitlist_input& params)
{
    lock_buyer_and_orders(tx, params.user_id);
    require_orderable(tx, params);
    const auto status = load_waitlist_status(tx, params.product_id, params.user_id);
    if (status.entry && status.entry->quantity == params.quantity)
        return;
    if (status.open_order_id)
        throw waitlist_error("has_order", msg("You already have seats reserved in an unpaid order."));
    if (params.quantity <= status.free_seats)
        throw waitlist_error("not_sold_out", msg("Enough seats are available. You can order them now."));
    require_within_waitlist_limits(tx, params);
    tx.exec(upsert_entry, params.product_id, params.user_id, params.quantity, to_string(params.currency),
        params.tracking_tag, params.network);
}

void leave_waitlist(db::transaction& tx, const base::uuid& product_id, const base::uuid& user_id)
{
    lock_buyer_and_orders(tx, user_id);
    for (const auto& r : tx.exec(delete_entry, product_id, user_id))
        if (const auto offer = db::get_optional<base::uuid>(r, "order_id"))
            cancel_waitlist_offer(tx, *offer);
}

std::vector<waitlist_member> list_waitlist_members(db::transaction& tx, const base::uuid& product_id)
{
    std::vector<waitlist_member> out;
    for (const auto& row : tx.exec(select_waitlist, product_id)) {
        auto& person = out.emplace_back(db::read<waitlist_member>(row));
        person.email = site::display_email(person.email);
        person.user_id = db::get<base::uuid>(row, "user_id");
    }
    return out;
}

std::vector<base::uuid> products_with_waitlist(db::transaction& tx, const base::uuid& seller_id)
{
    return db::column<base::uuid>(tx.exec(select_waitlisted_products, seller_id), "product_id");
}

void delete_waitlist_entries(db::transaction& tx, const base::uuid& user_id)
{
    tx.exec(delete_entries, user_id);
}

void merge_waitlist_entries(db::transaction& tx, const base::uuid& from, const base::uuid& to)
{
    tx.exec(delete_duplicate_entries, from, to);
    tx.exec(update_entries_owner, from, to);
}

} // namespace coursegate::billing

#include "storage/seat_inventory.hpp"

#include "domain/input_checks.hpp"
#include "storage/orders/order_sql_helpers.hpp"
#include "storage/payments.hpp"

#include "coursegate/db/rows.hpp"
#include "coursegate/texts/catalogue.hpp"

namespace coursegate::billing {

BOOST_DESCRIBE_STRUCT(stock_level, (), (max_count, taken, held))

namespace {

constexpr db::statement select_available_seats{
    "billing.select_available_seats", "select billing.available_seats($1, $2) as seats"};

constexpr db::statement select_sold_out_title{"billing.select_sold_out_title", R"(
    select title from billing.products
    where product_id = $1 and state = 'on_sale' and not is_restricted and coalesce(until > now(), true)
      and billing.available_seats($1, $2) = 0 and not exists (
        select from billing.orders where user_id = $2 and product_id = $1 and state in ('open', 'paid')))"};

constexpr db::statement select_locked_seats{
    "billing.select_locked_seats", "select billing.lock_available_seats($1, $2) as seats"};

constexpr db::statement select_unreserved_seats{
    "billing.select_unreserved_seats", "select billing.lock_unreserved_seats($1, $2) as seats"};

constexpr db::statement select_is_hoarding{
    "billing.select_is_hoarding", "select where billing.is_hoarding($1, $2, $3)"};

constexpr db::statement clear_old_networks{"billing.clear_old_networks", R"(
    update billing.orders set network = null where order_id = any (array(select order_id from billing.orders
      where network is not null and created_at < now() - interval '1 day' limit $1 for no key update skip locked)))"};

constexpr db::statement select_holding_order{"billing.select_holding_order", R"(
    select o.*, (select code from billing.promo_codes where code_id = o.code_id) from billing.orders o
    where product_id = $1 and user_id = $2 and state = 'open' and holds_seats order by expires_at desc limit 1)"};

// Paying an order frees the codes of the buyer's other open orders.
constexpr db::statement lock_codes_of_late_buyer{"billing.lock_codes_of_late_buyer", R"(
    select from billing.promo_codes where code_id in (
      select o.code_id from billing.orders late join billing.orders o using (user_id)
      where late.order_id = $1 and (o.order_id = $1 or o.state = 'open'))
    order by code_id for no key update)"};

constexpr db::statement select_has_seats_again{"billing.select_has_seats_again", R"(
    select coalesce(billing.lock_available_seats(product_id, user_id, order_id) >= quantity, true) as has_seats
    from billing.orders where order_id = $1)"};

constexpr db::statement lock_sellers_of_orders{"billing.lock_sellers_of_orders", R"(
    select billing.lock_seller(seller_id) from (
      select distinct seller_id from billing.orders where order_id = any ($1) order by seller_id) sellers)"};

// A subscriber keeps the seat until the renewal is paid or cancelled, however long billing was down.
constexpr db::statement release_ended_seats{"billing.release_ended_seats", R"(
    update billing.orders set has_released_seat = true where order_id = any (array(
        select order_id from billing.orders o where state = 'paid' and ends_at <= now() and not has_released_seat
          and not exists (select from billing.subscriptions s
            where s.subscription_id = o.subscription_id and s.period = o.period and s.state <> 'cancelled')
        order by ends_at limit $1 for no key update skip locked))
    returning order_id)"};

// Skips a locked payment, because its worker may be waiting for the order. That payment is read within a minute.
constexpr db::statement schedule_payments_to_close{"billing.schedule_payments_to_close", R"(
    update billing.payments set has_new_webhook = true, poll_count = 0, next_check_at = greatest(now(), claimed_until)
    where payment_id = any (array(
      select p.payment_id from billing.payments p join billing.orders o using (order_id)
      where o.order_id = any ($1) and o.holds_seats and p.state = 'open' and p.next_check_at is not null
      for no key update of p skip locked)))"};

// Changes no row unless the product $3, whose capacity is to be shared, is the same seller's, has its own limit, and no
// chain of sharing would arise.
constexpr db::statement update_seats{"billing.update_seats", R"(
    update billing.products p set capacity = $2, shares_capacity_with = $3
    where product_id = $1 and ($3::uuid is null or $3 = shares_capacity_with
      or exists (select from billing.products o where o.product_id = $3 and o.product_id <> $1
          and o.seller_id = p.seller_id and o.capacity is not null and o.shares_capacity_with is null)
        and not exists (select from billing.products where shares_capacity_with = $1)))"};

constexpr db::statement select_stock_level{"billing.select_stock_level", R"(
    select s.max_count, s.taken, (billing.count_seats(s.has_product_sources, s.sources)).held from billing.product_stocks($1) s
    order by s.max_count - s.taken, s.max_count limit 1)"};

// One statement, so that counters and orders are those of one moment.
constexpr db::statement compare_stocks{"billing.compare_stocks", R"(
    with next as (select stock_id from billing.stocks
        where stock_id > all (select last_stock_id from billing.ledger_check_cursor where last_stock_id is not null)
        order by stock_id limit 100),
      noted as (update billing.ledger_check_cursor
        set last_stock_id = (select stock_id from next order by stock_id offset 99))
    select s.stock_id, format('stock %s, taken capacity: %s counted, %s in orders', s.stock_id, s.taken, c.taken) as description
    from billing.stocks s, billing.count_seats(s.has_product_sources, s.sources) c
    where s.stock_id = any (array(select stock_id from next union select order_id from billing.ledger_errors))
      and s.taken <> c.taken)"};

} // namespace

std::optional<int> available_seats(
    db::transaction& tx, const base::uuid& product_id, const base::uuid& user_id)
{
    return db::get_optional<int>(tx.exec(select_available_seats, product_id, user_id)[0], "seats");
}

std::optional<std::string> title_if_sold_out(
    db::transaction& tx, const base::uuid& product_id, const base::uuid& user_id)
{
    prefer_index_scans(tx);
    const auto found = tx.exec(select_sold_out_title, product_id, user_id);
    return found.empty() ? std::nullopt : std::optional(db::get<std::string>(found[0], "title"));
}

std::optional<int> lock_available_seats(
    db::transaction& tx, const base::uuid& product_id, const base::uuid& user_id)
{
    return db::get_optional<int>(tx.exec(select_locked_seats, product_id, user_id)[0], "seats");
}

std::optional<int> lock_unreserved_seats(
    db::transaction& tx, const base::uuid& product_id, const base::uuid& user_id)
{
    return db::get_optional<int>(tx.exec(select_unreserved_seats, product_id, user_id)[0], "seats");
}

bool has_held_unpaid_seats_too_long(
    db::transaction& tx, const base::uuid& product_id, const base::uuid& user_id, int quantity)
{
    return !tx.exec(select_is_hoarding, product_id, user_id, quantity).empty();
}

int purge_order_networks(db::transaction& tx, int limit)
{
    return static_cast<int>(tx.exec(clear_old_networks, limit).affected_rows());
}

std::optional<order> find_seat_reservation(
    db::transaction& tx, const base::uuid& product_id, const base::uuid& user_id)
{
    const auto found = tx.exec(select_holding_order, product_id, user_id);
    return found.empty() ? std::nullopt : std::optional(read_order(found[0]));
}

bool try_reclaim_expired_seats(db::transaction& tx, const base::uuid& order_id)
{
    tx.exec(lock_codes_of_late_buyer, order_id);
    return db::get<bool>(tx.exec(select_has_seats_again, order_id)[0], "has_seats");
}

void lock_stocks_of(db::transaction& tx, const std::vector<base::uuid>& orders)
{
    if (!orders.empty())
        tx.exec(lock_sellers_of_orders, orders);
}

int release_expired_seats(db::transaction& tx, int limit)
{
    const auto ended = read_order_ids(tx.exec(release_ended_seats, limit));
    lock_stocks_of(tx, ended);
    return static_cast<int>(ended.size());
}

void schedule_closing_payments(db::transaction& tx, const std::vector<base::uuid>& expired)
{
    if (!expired.empty() && tx.exec(schedule_payments_to_close, expired).affected_rows() > 0)
        tx.wake_after_commit(std::string(payments_topic));
}

void save_capacity(db::transaction& tx, const product& product)
{
    if (product.capacity && (*product.capacity < 0 || *product.capacity > max_product_capacity))
        throw validation_error(
            "capacity", texts::msg("Enter a number of seats from 0 to 10000, or leave it blank."));
    if (tx.exec(update_seats, product.product_id, product.capacity, product.shares_capacity_with)
            .affected_rows() == 0)
        throw validation_error("shares_capacity_with",
            texts::msg(
                "You can share capacity only with another of your products that has its own seat limit and "
                "does not use the capacity of a third product."));
}

std::optional<stock_level> stock_level_of(db::transaction& tx, const base::uuid& product_id)
{
    return db::read_first<stock_level>(tx.exec(select_stock_level, product_id));
}

std::vector<std::pair<base::uuid, std::string>> find_inconsistent_stocks(db::transaction& tx)
{
    std::vector<std::pair<base::uuid, std::string>> out;
    for (const auto& r : tx.exec(compare_stocks))
        out.emplace_back(db::get<base::uuid>(r, "stock_id"), db::get<std::string>(r, "description"));
    return out;
}

} // namespace coursegate::billing

#include "storage/orders/orders.hpp"

#include "storage/orders/order_sql_helpers.hpp"

#include "coursegate/db/rows.hpp"
#include "coursegate/events/entitlement_changed.hpp"
#include "coursegate/events/event.hpp"
#include "coursegate/input/search_query.hpp"
#include "coursegate/site/request_error.hpp"

namespace coursegate::billing {

BOOST_DESCRIBE_STRUCT(order, (),
    (order_id, number, seller_id, product_id, user_id, email, title, term, created_at, expires_at, paid_at,
        begins_at, ends_at, holds_seats, quantity, returned, withheld_amount, tracking_tag, is_test,
        subscription_id, has_separate_email, terms_version))

namespace {

constexpr db::statement prefer_indexes{"billing.prefer_indexes",
    "select set_config('enable_seqscan', 'off', true), set_config('plan_cache_mode', 'force_generic_plan', true)"};

constexpr db::statement select_order{"billing.select_order", R"(
    select o.*, (select code from billing.promo_codes where code_id = o.code_id) from billing.orders o where order_id = $1)"};

constexpr db::statement select_order_for_update{"billing.select_order_for_update", R"(
    select o.*, (select code from billing.promo_codes where code_id = o.code_id) from billing.orders o
    where order_id = $1 for no key update of o)"};

constexpr db::statement lock_orders{"billing.lock_orders",
    "select from billing.orders where user_id = $1 order by order_id for no key update"};

constexpr db::statement select_is_deleted{"billing.select_is_deleted",
    "select not exists (select from accounts.v_emails where user_id = $1) as is_deleted"};

constexpr db::statement update_email{
    "billing.update_email", "update billing.orders set email = $2 where order_id = $1 and email = ''"};

constexpr db::statement select_orders_of{"billing.select_orders_of", R"(
    select o.*, (select code from billing.promo_codes where code_id = o.code_id) from billing.orders o
    where user_id = $1 order by created_at desc, number desc)"};

constexpr db::statement search_seller_orders{"billing.search_seller_orders", R"(
    select o.*, (select code from billing.promo_codes where code_id = o.code_id) from billing.orders o
    where seller_id = $1 and ($2 = '' or number = $6 or accounts.search_matches(billing.email_search_key(email), $2)
        or order_id = any ($7) or product_id in (select product_id from billing.products
          where seller_id = $1 and (product_id = any ($7) or accounts.search_matches(accounts.search_key(title), $2)))
        or code_id in (select code_id from billing.promo_codes where seller_id = $1 and code = any ($8))
        or order_id in (select p.order_id from billing.payments p
          join billing.provider_accounts a using (account_id) left join billing.refunds r using (payment_id)
          where a.seller_id = $1
            and ($2 in (p.provider_object_id, r.provider_object_id) or p.payment_id = any ($7) or r.refund_id = any ($7))))
      and ($3::text is null or state = $3) and ($4::bigint = 0 or number < $4) and ($9::uuid is null or product_id = $9)
    order by number desc limit $5)",
    db::plan_each_call}; // for search_matches()

constexpr db::statement select_balance{
    "billing.select_balance", "select at_hand from billing.order_balance($1)"};

constexpr db::statement select_is_owned{"billing.select_is_owned", R"(
    select not exists (select from billing.unowned_contents(o.user_id, o.contents, o.until, o.progress_gated_course_ids)) as is_owned
    from billing.orders o where order_id = $1)"};

constexpr db::statement select_quantity_limit{
    "billing.select_quantity_limit", "select max_count, is_free_place from billing.quantity_limit($1, $2)"};

constexpr db::statement update_expiry{"billing.update_expiry",
    "update billing.orders set expires_at = greatest(expires_at, $2)"
    " where order_id = $1 and state = 'open' and not holds_seats"};

constexpr db::statement release_code_uses{"billing.release_code_uses", R"(
    with freed as (update billing.orders set reserves_promo_code = false where order_id = any ($1) and reserves_promo_code returning code_id)
    update billing.promo_codes c set redemption_count = redemption_count - f.uses
    from (select code_id, count(*) as uses from freed group by code_id) f where c.code_id = f.code_id)"};

constexpr db::statement select_locale{"billing.select_locale",
    "select locale, time_zone from accounts.v_notification_settings where user_id = $1"};

std::vector<order> read_orders(const pqxx::result& rows)
{
    std::vector<order> out;
    for (const auto& r : rows)
        out.push_back(read_order(r));
    return out;
}

} // namespace

order read_order(const pqxx::row& row)
{
    const auto order_currency = parse_currency(db::get<std::string>(row, "currency")).value();
    auto out = db::read<order>(row);
    out.has_renewal_consent = !row["renewal_consent"].is_null();
    out.is_complimentary = !row["granted_free_by"].is_null();
    out.code = db::get_optional<std::string>(row, "code").value_or("");
    out.full_price = {db::get<std::int64_t>(row, "full_price"), order_currency};
    out.total = {db::get<std::int64_t>(row, "total"), order_currency};
    out.unlock_mode = db::get<unlock_mode>(row, "unlock_mode");
    out.state = db::get<order_state>(row, "state");
    return out;
}

std::vector<base::uuid> read_order_ids(const pqxx::result& rows)
{
    return db::column<base::uuid>(rows, "order_id");
}

void lock_buyer_orders(db::transaction& tx, const base::uuid& user_id)
{
    tx.exec_deferred(lock_orders, user_id);
}

void release_promo_uses(db::transaction& tx, const std::vector<base::uuid>& orders)
{
    if (!orders.empty())
        tx.exec_deferred(release_code_uses, orders);
}

events::envelope entitlement_changed_event(
    const base::uuid& user_id, std::int64_t course_id, const events::cause& cause)
{
    events::entitlement_changed event;
    event.user_id = user_id;
    event.course_id = course_id;
    return events::wrap(service, event, cause);
}

std::string format_money_neutral(const money& amount)
{
    const bool has_trailing_symbol = amount.currency == currency::rub || amount.currency == currency::uah;
    return format_money(amount, has_trailing_symbol ? "ru" : "en");
}

texts::user_locale locale_of_user(db::transaction& tx, const base::uuid& user_id)
{
    for (const auto& r : tx.exec(select_locale, user_id))
        return {db::get<std::string>(r, "locale"), db::get<std::string>(r, "time_zone")};
    return {};
}

std::string format_money_for_user(db::transaction& tx, const base::uuid& user_id, const money& amount)
{
    return format_money(amount, locale_of_user(tx, user_id).language);
}

void prefer_index_scans(db::transaction& tx)
{
    tx.exec_deferred(prefer_indexes);
}

std::optional<order> find_order(db::transaction& tx, const base::uuid& order_id)
{
    const auto rows = tx.exec(select_order, order_id);
    if (rows.empty())
        return std::nullopt;
    return read_order(rows[0]);
}

bool is_buyer_deleted(db::transaction& tx, const base::uuid& user_id)
{
    return db::get<bool>(tx.exec(select_is_deleted, user_id)[0], "is_deleted");
}

void set_order_email_if_missing(db::transaction& tx, const base::uuid& order_id, const std::string& email)
{
    tx.exec(update_email, order_id, email);
}

order load_order_for_update(db::transaction& tx, const base::uuid& order_id)
{
    const auto rows = tx.exec(select_order_for_update, order_id);
    if (rows.empty())
        throw site::not_found("Order not found.", "id");
    return read_order(rows[0]);
}

std::vector<order> list_buyer_orders(db::transaction& tx, const base::uuid& user_id)
{
    return read_orders(tx.exec(select_orders_of, user_id));
}

std::vector<order> search_orders(db::transaction& tx, const order_search& search)
{
    const auto query = input::parse_search_query(search.text);
    return read_orders(tx.exec(search_seller_orders, search.seller_id, query.words, search.state,
        search.before_number, search.limit, query.number, query.ids, query.codes, search.product_id));
}

money amount_due(db::transaction& tx, const order& order)
{
    if (order.state != order_state::open)
        return {0, order.total.currency};
    const auto available = db::get<std::int64_t>(tx.exec(select_balance, order.order_id)[0], "at_hand");
    return {order.total.parts - available, order.total.currency};
}

bool is_already_owned(db::transaction& tx, const base::uuid& order_id)
{
    return db::get<bool>(tx.exec(select_is_owned, order_id)[0], "is_owned");
}

quantity_limit quantity_limit_of(db::transaction& tx, const base::uuid& product_id, const base::uuid& user_id)
{
    const auto r = tx.exec(select_quantity_limit, product_id, user_id)[0];
    return {db::get<int>(r, "max_count"), db::get<bool>(r, "is_free_place")};
}

void extend_order_expiry(db::transaction& tx, const base::uuid& order_id, base::time_point until)
{
    tx.exec(update_expiry, order_id, until);
}

} // namespace coursegate::billing

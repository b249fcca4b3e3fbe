#include "integrations/billing/storage/products_and_orders.hpp"

#include "coursegate/db/rows.hpp"

namespace coursegate::telegram_bot {

BOOST_DESCRIBE_STRUCT(
    star_product, (), (course_id, product_id, title, stars, seller, contact, seats_left, can_renew))
BOOST_DESCRIBE_STRUCT(
    support_order, (), (order_id, number, title, state, created_at, stars, seller, contact, is_own, language))

namespace {

constexpr db::statement select_star_products{"telegram.select_star_products", R"(
    select course_id, product_id, title, stars, seller, contact, can_renew,
      (select seats_left from billing.v_seats_left l where l.product_id = p.product_id) from billing.v_star_products p
    order by course_id, is_whole_course desc, stars, product_id)"};

// `is_own` is false, not null, if the buyer has not linked Telegram.
constexpr db::statement select_payers_orders{"telegram.select_payers_orders", R"(
    select o.order_id, o.number, o.title, o.state, o.created_at, o.stars, o.seller, o.contact,
      coalesce(s.telegram_id = $1, false) as is_own, coalesce(s.locale, '') as language
    from (select order_id from billing.v_support_orders join accounts.v_students using (user_id) where telegram_id = $1
      union select order_id from star_payments join billing.v_star_payment_orders using (payment_id)
        where telegram_id = $1) theirs
    join billing.v_support_orders o using (order_id) left join accounts.v_students s using (user_id)
    order by o.state in ('expired', 'cancelled'), o.created_at desc limit 3)"};

constexpr db::statement select_payments_order{"telegram.select_payments_order", R"(
    select o.order_id, o.number, o.title, o.state, o.created_at, o.stars, o.seller, o.contact,
      true as is_own, coalesce(s.locale, '') as language
    from billing.v_star_payment_orders p join billing.v_support_orders o using (order_id)
    left join accounts.v_students s using (user_id) where p.payment_id = $1)"};

} // namespace

std::vector<star_product> read_star_products(db::transaction& tx)
{
    return db::read_all<star_product>(tx.exec(select_star_products));
}

std::vector<support_order> orders_of_payer(db::transaction& tx, std::int64_t telegram_id)
{
    std::vector<support_order> out;
    for (const auto& r : tx.exec(select_payers_orders, telegram_id))
        out.push_back(db::read<support_order>(r));
    return out;
}

std::optional<support_order> order_of_payment(db::transaction& tx, const base::uuid& payment_id)
{
    const auto rows = tx.exec(select_payments_order, payment_id);
    return rows.empty() ? std::nullopt : std::optional(db::read<support_order>(rows[0]));
}

} // namespace coursegate::telegram_bot

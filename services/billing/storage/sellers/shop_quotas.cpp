#include "storage/sellers/shop_quotas.hpp"

#include "coursegate/db/transaction.hpp"
#include "coursegate/site/limit_reached.hpp"
#include "coursegate/site/request_error.hpp"
#include "coursegate/texts/catalogue.hpp"

namespace coursegate::billing {
namespace {

using texts::msg;

constexpr std::int64_t max_products = 1000;
constexpr std::int64_t max_codes = 20'000;
constexpr std::int64_t max_gifts_per_day = 2000;
constexpr std::int64_t max_payments = 50; // of one order

constexpr db::statement count_products{"billing.count_products",
    "select count(*) as n from billing.products where seller_id = $1 and listing_module is null"};

constexpr db::statement count_codes{
    "billing.count_codes", "select count(*) as n from billing.promo_codes where seller_id = $1"};

constexpr db::statement count_gifts{"billing.count_gifts", R"(
    select count(*) as n from billing.orders
    where seller_id = (select seller_id from billing.products where product_id = $1)
      and granted_free_by is not null and created_at > now() - interval '1 day')"};

constexpr db::statement count_payments{
    "billing.count_payments", "select count(*) as n from billing.payments where order_id = $1"};

void require_below_quota(
    std::int64_t limit, const pqxx::result& count_result, const char* field, std::string_view advice)
{
    if (db::get<std::int64_t>(count_result[0], "n") >= limit)
        throw site::limit_reached(field, {std::string(advice), {{"max", std::to_string(limit)}}});
}

} // namespace

void check_product_quota(db::transaction& tx, const base::uuid& seller_id)
{
    require_below_quota(max_products, tx.exec(count_products, seller_id), "title",
        msg("You can have up to {max} products. Edit one you no longer sell."));
}

void check_promo_code_quota(db::transaction& tx, const base::uuid& seller_id)
{
    require_below_quota(max_codes, tx.exec(count_codes, seller_id), "code",
        msg("You can have up to {max} promo codes. Edit one you no longer need."));
}

void check_gift_quota(db::transaction& tx, const base::uuid& product_id)
{
    require_below_quota(max_gifts_per_day, tx.exec(count_gifts, product_id), "email",
        msg("You can send up to {max} gifts per day. Try again tomorrow, or share a 100% promo code."));
}

void check_payment_quota(db::transaction& tx, const base::uuid& order_id)
{
    require_below_quota(max_payments, tx.exec(count_payments, order_id), "payment_method",
        msg("This order has reached the limit of {max} payment attempts. Place a new order."));
}

} // namespace coursegate::billing

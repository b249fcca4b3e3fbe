#include "storage/catalog/product_view_counts.hpp"

#include "coursegate/db/transaction.hpp"

namespace coursegate::billing {
namespace {

constexpr db::statement upsert_view{"billing.upsert_view", R"(
    insert into billing.product_views as v (product_id, day)
    select product_id, (now() at time zone 'UTC')::date from billing.products where product_id = $1 and state = 'on_sale'
    on conflict (product_id, day) do update set views = v.views + 1)"};

} // namespace

void record_product_view(db::transaction& tx, const base::uuid& product_id)
{
    tx.exec(upsert_view, product_id);
}

} // namespace coursegate::billing

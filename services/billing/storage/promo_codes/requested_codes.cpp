#include "storage/promo_codes/requested_codes.hpp"

#include "storage/products.hpp"

#include "coursegate/db/rows.hpp"
#include "coursegate/site/actor.hpp"

namespace coursegate::billing {
namespace {

// The event handler and the timer may process the same request at once.
constexpr db::statement lock_code_request{"billing.lock_code_request",
    "select pg_advisory_xact_lock(hashtextextended('billing.code_request/' || $1::uuid, 0))"};

// A null $1 selects all pending requests.
constexpr db::statement select_code_requests{"billing.select_code_requests", R"(
    select r.*, p.seller_id from billing.v_requested_codes r join billing.products p using (product_id)
    where r.until > now() and coalesce(r.code_id = $1::uuid, true)
      and not exists (select from billing.promo_codes c where c.code_id = r.code_id))"};

} // namespace

std::vector<base::uuid> pending_code_requests(db::transaction& tx)
{
    return db::column<base::uuid>(tx.exec(select_code_requests, std::optional<base::uuid>()), "code_id");
}

void create_requested_code(db::transaction& tx, const base::uuid& code_id)
{
    tx.exec(lock_code_request, code_id);
    for (const auto& row : tx.exec(select_code_requests, code_id)) {
        site::actor by;
        by.principal = db::get<std::string>(row, "requested_by");
        save_promo_code(tx, by,
            {.code_id = code_id,
                .seller_id = db::get<base::uuid>(row, "seller_id"),
                .code = db::get<std::string>(row, "code"),
                .percent = db::get<int>(row, "percent"),
                .product_id = db::get<base::uuid>(row, "product_id"),
                .until = db::get<base::time_point>(row, "until")});
    }
}

} // namespace coursegate::billing

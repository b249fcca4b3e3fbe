#include "coursegate/site/item_ids.hpp"

#include "coursegate/db/transaction.hpp"
#include "coursegate/site/request_error.hpp"

namespace coursegate::site {
namespace {

constexpr db::statement take_item_id_lock{
    "site.take_item_id_lock", "select pg_advisory_xact_lock(hashtextextended('item/' || $1::uuid, 0))"};

constexpr db::statement select_item_id{
    "site.select_item_id", "select from catalog.v_item_ids where item_id = $1 limit 1"};

} // namespace

void lock_item_id(db::transaction& tx, const base::uuid& id)
{
    tx.exec(take_item_id_lock, id);
}

void claim_item_id(db::transaction& tx, const base::uuid& id, const std::string& field)
{
    if (id.is_nil())
        throw invalid(field, "The ID must not be the nil UUID.");
    lock_item_id(tx, id);
    if (!tx.exec(select_item_id, id).empty())
        throw request_error(
            error_kind::conflict, slug::duplicate, "This ID is already in use. Generate a new one.", field);
}

} // namespace coursegate::site

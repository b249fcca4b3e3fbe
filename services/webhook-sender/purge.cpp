#include "purge.hpp"

#include "storage/deliveries.hpp"

namespace coursegate::webhook_sender {

async::task<void> purge_old_deliveries(db::pool& db)
{
    static constexpr int slice_rows = 5000;
    auto body = [](db::transaction& tx) { return purge_deliveries(tx, slice_rows); };
    for (int deleted_count = slice_rows; deleted_count == slice_rows;)
        deleted_count = co_await db.transact(body);
}

} // namespace coursegate::webhook_sender

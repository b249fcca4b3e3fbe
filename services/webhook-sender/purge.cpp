#include "purge.hpp"

#include "storage/deliveries.hpp"

namespace coursegate::webhook_sender {

async::task<void> purge_old_deliveries(db::pool& db)
{
    static constexpr int batch_size = 5000;
    auto purge_batch = [](db::transaction& tx) { return purge_deliveries(tx, batch_size); };
    for (int deleted_count = batch_size; deleted_count == batch_size;)
        deleted_count = co_await db.transact(purge_batch);
}

} // namespace coursegate::webhook_sender

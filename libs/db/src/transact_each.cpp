#include "coursegate/db/transact_each.hpp"

#include "coursegate/log/log.hpp"

#include <exception>

namespace coursegate::db {

async::task<void> transact_each(pool& db, std::vector<base::uuid> ids, std::string failure,
    std::function<void(transaction&, const base::uuid&)> body)
{
    for (const auto& id : ids) {
        auto body_for_id = [&](transaction& tx) { body(tx, id); };
        try {
            co_await db.transact(body_for_id);
        }
        catch (const base::dependency_down&) {
            throw;
        }
        catch (const std::exception& error) {
            log::error(failure, {{"id", base::to_string(id)}, {"error", error.what()}});
        }
    }
}

} // namespace coursegate::db

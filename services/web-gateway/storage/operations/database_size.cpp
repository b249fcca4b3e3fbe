#include "storage/operations/database_size.hpp"

#include "coursegate/db/rows.hpp"

namespace coursegate::web_gateway {
namespace {

constexpr db::statement select_database_size{
    "accounts.select_database_size", "select pg_database_size(current_database()) as bytes"};

} // namespace

std::int64_t database_size(db::transaction& tx)
{
    const auto rows = tx.exec(select_database_size);
    return db::get<std::int64_t>(rows[0], "bytes");
}

} // namespace coursegate::web_gateway

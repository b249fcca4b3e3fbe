#include "storage/operations/backups.hpp"

#include "coursegate/db/transaction.hpp"

namespace coursegate::web_gateway {
namespace {

constexpr db::statement select_backups{"accounts.select_backups", R"(
    select kind, coalesce(extract(epoch from now() - succeeded_at), 1e9) as age, problem <> '' as has_failed
    from accounts.backups where kind <> 'archive'
    union all
    select kind, coalesce(extract(epoch from now() - f.since), 0), f.reason is not null
    from accounts.backups left join accounts.wal_archive_error() f on true where kind = 'archive')"};

} // namespace

std::vector<backup_state> load_backup_status(db::transaction& tx)
{
    std::vector<backup_state> out;
    for (const auto& r : tx.exec(select_backups))
        out.push_back(
            {db::get<backup_kind>(r, "kind"), db::get<double>(r, "age"), db::get<bool>(r, "has_failed")});
    return out;
}

} // namespace coursegate::web_gateway

#include "storage/reports/clicks.hpp"

#include "coursegate/db/transaction.hpp"

namespace coursegate::box_office {
namespace {

constexpr db::statement call_count_click{
    "tickets.call_count_click", "select tickets.count_click($1, $2, $3)"};

constexpr db::statement delete_old_click_fingerprints{"tickets.delete_old_click_fingerprints",
    "delete from tickets.click_fingerprints where hour < now() - interval '25 hours'"};

} // namespace

void record_click(
    db::transaction& tx, const base::uuid& show_id, const std::string& tracking_tag, std::int32_t mark)
{
    tx.exec(call_count_click, show_id, tracking_tag, mark);
}

void purge_click_fingerprints(db::transaction& tx)
{
    tx.exec(delete_old_click_fingerprints);
}

} // namespace coursegate::box_office

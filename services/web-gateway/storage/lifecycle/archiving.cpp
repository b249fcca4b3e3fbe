#include "storage/lifecycle/archiving.hpp"

#include "coursegate/db/rows.hpp"

namespace coursegate::web_gateway {
namespace {

constexpr db::statement select_ending_subscriptions{"catalog.select_ending_subscriptions", R"(
    select count(*) as n from catalog.v_transfer_obstacles join catalog.courses using (course_id)
    where course_id = $1 and reason = 'renewing' and archived_at is null)"};

} // namespace

std::int64_t count_ending_subscriptions(db::transaction& tx, std::int64_t course_id)
{
    return db::get<std::int64_t>(tx.exec(select_ending_subscriptions, course_id)[0], "n");
}

} // namespace coursegate::web_gateway

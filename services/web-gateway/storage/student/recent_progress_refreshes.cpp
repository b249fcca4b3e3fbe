#include "storage/student/recent_progress_refreshes.hpp"

#include "coursegate/db/rows.hpp"

namespace coursegate::web_gateway {

BOOST_DESCRIBE_STRUCT(recent_refreshes, (), (in_last_hour, is_in_cooldown))

namespace {

// A failed check starts no cooldown: the student may have connected Stepik since.
constexpr db::statement select_recent_checks{"accounts.select_recent_checks", R"(
    select count(*)::int as in_last_hour,
      count(*) filter (where r.course_id = $2 and r.requested_at > now() - interval '3 seconds'
        and s.outcome is distinct from 'failed') > 0 as is_in_cooldown
    from accounts.requests r left join learning.v_sync_requests s using (request_id)
    where r.kind = 'sync' and r.stepik_user_id = $1 and r.requested_at > now() - interval '1 hour')"};

} // namespace

recent_refreshes load_recent_refreshes(
    db::transaction& tx, std::int64_t stepik_user_id, std::int64_t course_id)
{
    return db::read<recent_refreshes>(tx.exec(select_recent_checks, stepik_user_id, course_id).at(0));
}

} // namespace coursegate::web_gateway

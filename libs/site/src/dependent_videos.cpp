#include "coursegate/site/dependent_videos.hpp"

#include "coursegate/db/rows.hpp"

namespace coursegate::site {
namespace {

// A grant without `entitled_by` was earned or given manually, and outlasts every entitlement. `sole` has the grants
// that exactly one active source covers.
constexpr db::statement select_dependent_videos{"site.select_dependent_videos", R"(
    select source, count(distinct video)::int as videos
    from (select min(e.source) as source, g.videos
      from access.v_grants g join access.v_entitlements e using (user_id, course_id)
      where g.user_id = any ($1::uuid[]) and e.user_id = any ($1) and g.state = 'confirmed' and g.entitled_by is not null
        and coalesce(e.lesson_id = g.lesson_id, true) and e.since <= now() and coalesce(e.until > now(), true)
      group by g.grant_id, g.videos having count(distinct e.source) = 1) sole
    cross join unnest(sole.videos) as video group by source)",
    db::plan_each_call};

} // namespace

std::map<std::string, int> count_dependent_videos(
    db::transaction& tx, const std::vector<base::uuid>& user_ids)
{
    std::map<std::string, int> out;
    for (const auto& row : tx.exec(select_dependent_videos, user_ids))
        out.emplace(db::get<std::string>(row, "source"), db::get<int>(row, "videos"));
    return out;
}

} // namespace coursegate::site

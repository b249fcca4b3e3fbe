#include "storage/people/leavers.hpp"

#include "coursegate/db/rows.hpp"

namespace coursegate::web_gateway {

BOOST_DESCRIBE_STRUCT(leaver, (), (email, name, left_at, lessons))

namespace {

// A lesson that was just closed no longer counts, even if boomstream-grant has not handled the request yet. A
// bought lesson stays open and does not count.
#define OPEN_TO_LEAVERS                                                                                              \
    " from learning.v_enrolments e"                                                                                  \
    " join accounts.users u on u.stepik_user_id = e.stepik_user_id and u.deleted_at is null"                         \
    " join access.v_grants g on g.user_id = u.id and g.course_id = e.course_id and g.state <> 'revoked'"             \
    "   and g.revoked_by is null and not exists (select from access.v_entitlements b"                                \
    "     where b.user_id = u.id and b.course_id = g.course_id and coalesce(b.lesson_id, g.lesson_id) = g.lesson_id" \
    "       and coalesce(b.until > now(), true))"                                                                    \
    " where e.left_at is not null and not exists (select 1 from accounts.requests r where r.user_id = u.id"          \
    "   and r.course_id = g.course_id and r.lesson_id = g.lesson_id and r.batch_id is not null"                      \
    "   and r.kind = 'revoke' and r.undone_at is null and r.requested_at > now() - interval '1 minute')"

constexpr db::statement select_leavers{"learning.leavers",
    "select u.id, u.email, concat_ws(' ', nullif(u.first_name, ''), nullif(u.last_name, '')) as name,"
    " e.left_at, array_agg(distinct g.lesson_id) as lessons" OPEN_TO_LEAVERS
    " and e.course_id = $1 group by u.id, e.left_at order by e.left_at desc, u.id limit $2"};

constexpr db::statement select_counts{"learning.count_leavers",
    "select e.course_id, count(distinct u.id)::int as people" OPEN_TO_LEAVERS
    " and ($1::bigint[] is null or e.course_id = any ($1)) group by e.course_id"};

#undef OPEN_TO_LEAVERS

} // namespace

std::vector<leaver> leavers_of(db::transaction& tx, std::int64_t course_id)
{
    std::vector<leaver> out;
    for (const auto& r : tx.exec(select_leavers, course_id, most_leavers)) {
        auto l = db::read<leaver>(r);
        l.user_id = db::get<base::uuid>(r, "id");
        out.push_back(std::move(l));
    }
    return out;
}

std::map<std::int64_t, int> count_leavers(
    db::transaction& tx, const std::optional<std::vector<std::int64_t>>& courses)
{
    std::map<std::int64_t, int> out;
    for (const auto& r : tx.exec(select_counts, courses))
        out.emplace(db::get<std::int64_t>(r, "course_id"), db::get<int>(r, "people"));
    return out;
}

} // namespace coursegate::web_gateway

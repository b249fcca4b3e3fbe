#include "storage/operations/agenda_items.hpp"

#include "coursegate/db/rows.hpp"

#include <algorithm>

namespace coursegate::web_gateway {

BOOST_DESCRIBE_STRUCT(
    agenda_item, (), (kind, courses, count, since, path, currency, amount, title, time_zone, is_at_venue))

namespace {

// Each column is coalesced: a null in one slice's view would fail the staff menu, and with it the site's readiness
// check.
constexpr db::statement select_agenda_items{"accounts.select_agenda_items", R"(
    select kind, courses, count(*) as count, coalesce(min(since), now()) as since,
      coalesce((array_agg(path order by since))[1], '') as path,
      coalesce((array_agg(title order by since))[1], '') as title,
      coalesce((array_agg(time_zone order by since))[1], 'UTC') as time_zone,
      coalesce((array_agg(is_at_venue order by since))[1], false) as is_at_venue,
      coalesce(currency, '') as currency, coalesce(sum(amount), 0)::bigint as amount
    from accounts.v_today t
    where kind = any ($1::text[]) and (kind <> all ($2::text[]) or since >= $3)
      and ($4::bigint[] is null or courses is null or courses <@ $4)
    group by kind, courses, t.currency order by min(since))",
    db::keep_plan({1, 2})};

} // namespace

bool agenda_item::is_visible_to(const site::staff_rights& rights, bool to_change) const
{
    if (!courses)
        return to_change ? rights.can_edit_any() : rights.is_staff();
    if (to_change ? rights.changes_all : rights.sees_all)
        return true;
    return !courses->empty() &&
           std::ranges::all_of(*courses, [&](auto id) { return rights.own_courses.contains(id); });
}

std::vector<agenda_item> find_agenda_items(db::transaction& tx, const site::staff_rights& rights,
    const std::vector<std::string>& kinds, const std::vector<std::string>& news, base::time_point midnight)
{
    return db::read_all<agenda_item>(
        tx.exec(select_agenda_items, kinds, news, midnight, rights.viewable_courses()));
}

} // namespace coursegate::web_gateway

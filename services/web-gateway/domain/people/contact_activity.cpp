#include "domain/people/contact_activity.hpp"

#include <algorithm>
#include <map>

namespace coursegate::web_gateway {
namespace {

bool may_read_activity(const site::staff_rights& rights, const activity_row& row)
{
    if (row.for_authors ? rights.changes_all : rights.sees_all)
        return true;
    return !row.courses.empty() &&
           std::ranges::all_of(row.courses, [&](std::int64_t id) { return rights.own_courses.contains(id); });
}

} // namespace

std::vector<activity_section> visible_activity(const site::visitor& viewer,
    const std::vector<activity_kind>& kinds, const std::vector<activity_row>& rows)
{
    std::vector<activity_section> out;
    for (const auto& kind : kinds) {
        const auto may = site::rights_of(viewer, kind.needs);
        activity_section section{kind, {}};
        for (const auto& row : rows)
            if (row.kind == kind.name && may_read_activity(may, row))
                section.rows.push_back(row);
        if (!section.rows.empty())
            out.push_back(std::move(section));
    }
    return out;
}

std::vector<base::money> total_paid(const std::vector<activity_section>& sections)
{
    std::map<base::currency, std::int64_t> sums;
    for (const auto& section : sections)
        for (const auto& row : section.rows)
            if (row.paid)
                sums[base::parse_currency(row.currency.value()).value()] += *row.paid;
    std::vector<base::money> out;
    for (const auto& [currency, parts] : sums)
        out.push_back({parts, currency});
    return out;
}

} // namespace coursegate::web_gateway

// Slices publish their own views of who bought, was given or won a course or a lesson (`entitles` in
// slice.json), and of which courses open only to those people (`reserves`). access.v_entitlements and
// access.v_reserved_courses are the unions of these views, and the access rule reads only the unions.
// Likewise billing.v_goods is the union of the `goods` views: what can be sold besides lessons. README.md has
// the columns.
#pragma once

#include "coursegate/db/pool.hpp"

#include <string>
#include <vector>

namespace coursegate::slices {

struct named_view
{
    std::string service; // "guest-list": the slice that owns the view
    std::string view;    // "guests.v_entitlements"
};

// The views that the build's slices declare.
std::vector<named_view> entitling_views();
std::vector<named_view> reserving_views();
std::vector<named_view> goods_views();

// Makes access.v_entitlements the union of `all`; call it after their migrations. If the views are the same
// as before, nothing changes. Otherwise readers wait for milliseconds, and never behind a long transaction.
// Lessons that a removed slice had opened stay open. One idempotent transaction: a crash before its commit
// changes nothing. Throws std::runtime_error naming the view that is missing or lacks a column, and then
// leaves the union as it was.
void join_entitlements(db::session& owner, const std::vector<named_view>& all);
// The same for access.v_reserved_courses. When a slice is removed, its courses open to everybody again.
void join_reserved_courses(db::session& owner, const std::vector<named_view>& all);
// The same for billing.v_goods. When a slice is removed, its goods can no longer be bought.
void join_goods(db::session& owner, const std::vector<named_view>& all);
// The same for billing.v_goods_terms, v_goods_standings and v_used_goods, with the views of the build's slices.
void join_facts_of_goods(db::session& owner);

} // namespace coursegate::slices

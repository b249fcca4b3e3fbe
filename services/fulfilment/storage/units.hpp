// The buyer's side: what somebody has, and using a unit of it.
//
// What was bought stands in billing.v_bought_goods, what was used in fulfilment.tasks; there is no third place that could differ.
#pragma once

#include "domain/package.hpp"
#include "domain/quota.hpp"
#include "storage/tasks.hpp"

#include "coursegate/db/pool.hpp"
#include "coursegate/site/principal.hpp"
#include "coursegate/site/visitor.hpp"

#include <optional>
#include <string>
#include <vector>

namespace coursegate::fulfilment {

struct buyer
{
    base::uuid user_id{};
    std::string time_zone; // IANA name; an unknown one counts as UTC
};
inline buyer buyer_of(const site::visitor& who)
{
    return {who.user_id, who.time_zone};
}

struct holding
{
    package what;
    quota left;
};
// All packages that they have now, or will have; the one that ends first is the first. `now` decides what day it is.
std::vector<holding> holdings_of(db::transaction& tx, const buyer& who, base::time_point now = base::now());

// Nothing where they have never bought it.
std::optional<holding> holding_of(
    db::transaction& tx, const buyer& who, const base::uuid& package_id, base::time_point now = base::now());

struct unit_wish
{
    base::uuid task_id{}; // chosen by the form or the caller: the same one again is the same task
    base::uuid package_id{};
    unit_words said{};
};

struct used_unit
{
    std::optional<task> made{}; // nothing: no unit is left
    quota left;                 // after it; `next_at` says when there is a unit again
};

// One transaction with the event that tells of it. Those who use units of one package for one person wait for each other, nobody else
// does. Throws `refused`: what checked() finds, not_found for a package that they don't have, conflict for a task_id that is taken. A
// crash before COMMIT leaves nothing; after it the same wish finds its task.
used_unit use_unit(db::transaction& tx, const site::actor& by, const buyer& who, const unit_wish& wish,
    base::time_point now = base::now());

} // namespace coursegate::fulfilment

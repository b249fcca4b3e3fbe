// The buyer's side: the packages that a buyer has, and using a unit of a package.
//
// Purchases are read from billing.v_bought_goods and used units from fulfilment.tasks. No separate counter
// exists that could disagree with them.
#pragma once

#include "domain/daily_quota.hpp"
#include "domain/package.hpp"
#include "storage/storage_quotas.hpp"
#include "storage/tasks.hpp"

#include "coursegate/db/pool.hpp"
#include "coursegate/site/actor.hpp"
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
inline buyer buyer_of(const site::visitor& viewer)
{
    return {viewer.user_id, viewer.time_zone};
}

struct owned_package
{
    fulfilment::package package;
    fulfilment::quota quota;
};
// The buyer's current and future packages, the first to end first. `now` decides what day it is.
std::vector<owned_package> list_owned_packages(
    db::transaction& tx, const buyer& buyer, base::time_point now = base::now());

// Nothing if the buyer has never bought the package.
std::optional<owned_package> find_owned_package(db::transaction& tx, const buyer& buyer,
    const base::uuid& package_id, base::time_point now = base::now());

struct submission_input
{
    base::uuid task_id{}; // chosen by the form or the caller as an idempotency key: same id, same task
    base::uuid package_id{};
    submission content{};
};

struct submission_result
{
    std::optional<task> created{}; // nothing: no unit is left
    // The quota afterwards; `next_submission_at` says when the next unit is available.
    fulfilment::quota quota;
};

// Creates the task and publishes homework_submitted in one transaction. Only calls for the same buyer and package wait
// for each other. Throws `request_error`: the errors of validate_input() and save_task_topic(); not_found for a package
// that the buyer does not have; conflict for a task_id that is taken, for an attempt beyond three times the day's
// units, and for a storage quota that is used up. A crash before COMMIT leaves nothing; after COMMIT, a retry with the
// same input finds its task.
submission_result create_submission(db::transaction& tx, const site::actor& by, const buyer& buyer,
    const submission_input& params, const storage_limits& limits = {}, base::time_point now = base::now());

} // namespace coursegate::fulfilment

// Unlock modes: which buyers still have to enroll on Stepik, and the seller's choice of modes when a course is
// paywalled.
#pragma once

#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/site/actor.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace coursegate::billing {

struct missing_enrollment
{
    std::int64_t course_id = 0;
    bool has_stepik = false; // the buyer's account is linked to Stepik
};
// The first course that a paid, running order unlocks as lessons are passed, and where Stepik does not list the buyer.
std::optional<missing_enrollment> find_missing_enrollment(db::transaction& tx, const base::uuid& order_id);

struct product_of_course
{
    base::uuid product_id{};
    std::string title;
    bool on_progress = false; // in another paywalled course
    std::int64_t buyers = 0;  // people with an active purchase
};
// The products on sale that unlock lessons of the course, the oldest first.
std::vector<product_of_course> products_of_course(db::transaction& tx, std::int64_t course_id);

// Call after a course's paywall is enabled or disabled. Of its products on sale, those in `on_progress` now unlock as
// lessons are passed, and the others immediately. No order changes. Checks no permissions.
void set_unlock_modes(db::transaction& tx, const site::actor& by, std::int64_t course_id,
    const std::vector<base::uuid>& on_progress);

} // namespace coursegate::billing

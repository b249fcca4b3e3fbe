// billing.sellers: the owners of products, orders and money. Staff who may change all of a seller's courses
// run the seller's shop. Only admins run a shop whose last course has been transferred.
#pragma once

#include "coursegate/base/clock.hpp"
#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/site/actor.hpp"
#include "coursegate/site/staff_rights.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace coursegate::billing {

struct sold_course
{
    std::int64_t course_id = 0;
    std::string title;
    std::optional<base::time_point> purchase_required_since{}; // nothing: the course needs no purchase
    std::vector<std::int64_t> free_lessons{};                  // need no purchase; their rules still apply
};

struct seller
{
    base::uuid seller_id{};
    std::string name;    // as buyers read it
    std::string contact; // how buyers reach the seller: an email, a phone, "@school"
    std::vector<sold_course> courses;
};

// Checks no permissions: buyers may see these details of a seller.
std::optional<seller> find_seller(db::transaction& tx, const base::uuid& seller_id);

// The sellers of which the staff member sees every course; the oldest first.
std::vector<seller> list_sellers(db::transaction& tx, const site::staff_rights& rights);
// Both throw `request_error` (not_found) for a seller that the staff member may not see. load_managed_seller also
// throws forbidden if the staff member has read-only access.
seller load_visible_seller(
    db::transaction& tx, const site::staff_rights& rights, const base::uuid& seller_id);
seller load_managed_seller(
    db::transaction& tx, const site::staff_rights& rights, const base::uuid& seller_id);

// Courses that the staff member may change and that have no seller yet.
std::vector<sold_course> list_sellable_courses(db::transaction& tx, const site::staff_rights& rights);

// The default for a new seller's name; nothing if the school has set none.
std::optional<std::string> find_school_name(db::transaction& tx);

struct seller_input
{
    std::string name;
    std::string contact;
    std::vector<std::int64_t> courses; // must have no seller yet
};
// Throws `request_error` naming "name", "contact" or "courses".
seller add_seller(
    db::transaction& tx, const site::actor& by, const site::staff_rights& rights, const seller_input& params);
// Changes the name and the contact, and adds `params.courses` to the seller's courses.
seller update_seller(db::transaction& tx, const site::actor& by, const site::staff_rights& rights,
    const base::uuid& seller_id, const seller_input& params);

// `requires_purchase`: students who join from now on must buy the course, except for the free lessons. Otherwise nobody has
// to buy it any more. Students who have already joined keep their access. Publishes access_rule_changed.
void set_course_paywall(db::transaction& tx, const site::actor& by, const site::staff_rights& rights,
    std::int64_t course_id, bool requires_purchase, const std::vector<std::int64_t>& free_lessons);

} // namespace coursegate::billing

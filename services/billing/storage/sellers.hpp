// billing.sellers: whose products, orders and money they are. Whoever may change all courses of a seller runs the seller's shop.
#pragma once

#include "coursegate/base/clock.hpp"
#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/site/principal.hpp"
#include "coursegate/site/staff.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace coursegate::billing {

struct sold_course
{
    std::int64_t course_id = 0;
    std::string title;
    std::optional<base::time_point> for_buyers_since{}; // nothing: everybody comes in
    std::vector<std::int64_t> free_lessons{};           // that stay open to everybody, by their rules
};

struct seller
{
    base::uuid seller_id{};
    std::string name;    // as buyers read it
    std::string contact; // where buyers write to: an e-mail, a phone, "@school"
    std::vector<sold_course> courses;
};

// What buyers may know of a seller.
std::optional<seller> find_seller(db::transaction& tx, const base::uuid& seller_id);

// Those whose courses they see, all of them; the oldest first.
std::vector<seller> sellers(db::transaction& tx, const site::staff_rights& may);
// Throws `refused`: not_found for one out of sight, forbidden for one that may only be looked at.
seller seller_to_see(db::transaction& tx, const site::staff_rights& may, const base::uuid& seller_id);
seller seller_to_run(db::transaction& tx, const site::staff_rights& may, const base::uuid& seller_id);

// Courses that they may change and nobody sells yet.
std::vector<sold_course> courses_to_sell(db::transaction& tx, const site::staff_rights& may);

struct seller_wish
{
    std::string name;
    std::string contact;
    std::vector<std::int64_t> courses; // which nobody sells yet
};
// Throws `refused` naming "name", "contact" or "courses".
seller add_seller(
    db::transaction& tx, const site::actor& by, const site::staff_rights& may, const seller_wish& wish);
// Another name or contact; `courses` come to those that are the seller's already.
seller change_seller(db::transaction& tx, const site::actor& by, const site::staff_rights& may,
    const base::uuid& seller_id, const seller_wish& wish);

// Who joins from now on needs to have bought, but for the free lessons; or nobody does any more. Who is inside stays inside. Publishes
// access_rule_changed.
void set_for_buyers(db::transaction& tx, const site::actor& by, const site::staff_rights& may,
    std::int64_t course_id, bool yes, const std::vector<std::int64_t>& free_lessons);

} // namespace coursegate::billing

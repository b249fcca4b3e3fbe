// Upcoming access expiries: of courses, of individual students, and those in access.v_entitlements and
// accounts.v_bought_goods.
#pragma once

#include "storage/student_scope.hpp"

#include "coursegate/base/clock.hpp"
#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace coursegate::web_gateway {

struct expiring_student
{
    base::uuid user_id{};
    std::string name;
    std::string email;
};

// The expiries of one kind in one course on one day.
struct access_expiry
{
    std::string day;       // the last day in the reader's zone: "2027-01-31"
    base::time_point at{}; // the earliest of these ends
    std::int64_t course_id = 0;
    std::string course_title;
    std::string kind;                      // "course", "student", "entitlement" or "goods"
    std::string cause;                     // of an entitlement: a translatable message; may be empty
    int people = 0;                        // for a course: those who have unlocked videos
    std::vector<expiring_student> named{}; // the first of them that the reader may see; none for a course
};

struct expiry_filter
{
    base::time_point from{}; // ends after this time
    std::string time_zone;
    int limit = 0;                        // of the result
    int names = 0;                        // of each entry
    std::optional<base::time_point> to{}; // no ends after this time
};

// By day. Omits an expiry without effect: the course expires before it, or an entitlement continues after it.
std::vector<access_expiry> list_expiries(
    db::transaction& tx, const student_scope& scope, const expiry_filter& filter);

} // namespace coursegate::web_gateway

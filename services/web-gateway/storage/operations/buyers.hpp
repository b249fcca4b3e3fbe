// Cases at Boomstream that need a person: students whose devices are used up, foreign buyers, and other
// findings that boomstream-grant can't repair by itself.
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

// Boomstream lets this student watch on no further device.
struct used_up_devices
{
    base::uuid user_id{};
    std::string email;
    std::string name;
    std::int64_t course_id = 0;
    base::time_point since{};
    bool is_renewed = false; // new devices were requested
};
// For the given courses (nothing: all), the longest waiting first.
std::vector<used_up_devices> students_without_devices(
    db::transaction& tx, const std::optional<std::vector<std::int64_t>>& courses, int most);
bool lacks_devices(
    db::transaction& tx, const base::uuid& user_id, std::int64_t course_id, std::int64_t lesson_id, int part);

struct finding
{
    std::string kind; // subscription_gone, buyers_missing, foreign_buyers, codes_shared
    std::int64_t course_id = 0;
    std::string subscription_code; // for subscription_gone
    int buyers = 0;                // for the other kinds
    std::string detail;
    base::time_point since{};
};
std::vector<finding> findings_in(
    db::transaction& tx, const std::optional<std::vector<std::int64_t>>& courses);

// A buyer that somebody made at Boomstream by hand or by another system.
struct foreign_buyer
{
    base::uuid id{};
    std::string email;
    std::string subscription_code;
    std::string lesson_titles; // the course's lessons that the subscription opens; at most three
    int lessons = 0;
    std::optional<base::time_point> ends_at{};
    bool is_left_alone = false;
    std::optional<base::uuid> user_id{}; // the student with this e-mail, if the reader may see them
    std::string name;
};
// Buyers that match a student come first, then by e-mail. Skips `skip` and returns up to `limit`. `id`: only
// this buyer.
std::vector<foreign_buyer> foreign_buyers_of(db::transaction& tx, const student_scope& scope,
    std::int64_t course_id, int skip, int limit, const std::optional<base::uuid>& id = {});

struct foreign_count
{
    int all = 0;
    int of_students = 0;
    int left_alone = 0;
};
foreign_count count_foreign_buyers(db::transaction& tx, const student_scope& scope, std::int64_t course_id);

} // namespace coursegate::web_gateway

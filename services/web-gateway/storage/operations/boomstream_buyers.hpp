// Boomstream buyers that need attention: students at their device limit, and external buyers.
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

// Whether the student has used all the devices that Boomstream allows for this video.
bool is_at_device_limit(
    db::transaction& tx, const base::uuid& user_id, std::int64_t course_id, std::int64_t lesson_id, int part);

// A buyer that somebody made at Boomstream manually or by another system.
struct external_buyer
{
    base::uuid id{};
    std::string email;
    std::string subscription_code;
    std::string lesson_titles; // the course's lessons that the subscription opens; at most three
    int lessons = 0;
    std::optional<base::time_point> ends_at{};
    bool is_ignored = false;
    std::optional<base::uuid> user_id{}; // the student with this email, if the reader may see them
    std::string name;
    bool is_single = false; // the subscription's type: the buyer has one of its videos

    bool can_import() const { return user_id && lessons > 0; }
    // Boomstream does not list which video a buyer has.
    bool are_lessons_known() const { return !is_single || lessons <= 1; }
};
// Buyers that can be imported come first, then by email. Skips `skip` and returns up to `limit`. `id`: only this
// buyer.
std::vector<external_buyer> external_buyers_of(db::transaction& tx, const student_scope& scope,
    std::int64_t course_id, int skip, int limit, const std::optional<base::uuid>& id = {});

struct external_buyer_counts
{
    int all = 0;
    int matched_student_count = 0;
    int ignored = 0;
};
external_buyer_counts count_external_buyers(
    db::transaction& tx, const student_scope& scope, std::int64_t course_id);

struct unfinished_import
{
    std::string email;                    // of the student
    std::optional<std::string> refusal{}; // nullopt: boomstream-grant has not answered yet
};
// The requests of each student's latest import within a day that were refused or still wait; those that wait come first.
std::vector<unfinished_import> unfinished_imports_of(
    db::transaction& tx, const student_scope& scope, std::int64_t course_id, int limit);

} // namespace coursegate::web_gateway

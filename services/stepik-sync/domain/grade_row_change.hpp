// Compares a student's row of Stepik's gradebook with the stored one.
#pragma once

#include "coursegate/base/clock.hpp"
#include "coursegate/stepik/grades.hpp"

#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

namespace coursegate::stepik_sync {

using namespace stepik; // rows and results, and the client that reads them

// What is stored of a row.
struct known_row
{
    std::optional<digest> results_digest; // nullopt: the row must be evaluated again
    std::optional<base::time_point> last_viewed;
    base::time_point last_read_at{};
    bool has_left = false;
    bool is_teacher = false;
};

enum class row_change
{
    appeared,  // never seen: student_enrolled
    unchanged, // only last_read_at moves
    viewed,    // only last_viewed changed; the results are the same
    changed,   // results differ or are undecided, the student came back, or is_teacher changed
    older,     // a later read is already stored: ignore this one
};

row_change classify_row_change(const grade_row& row, const known_row* stored_row, base::time_point read_at);

} // namespace coursegate::stepik_sync

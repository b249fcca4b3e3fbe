// A package, which an author sells by the day: the units per day, what a buyer submits for each unit, and how
// tasks are leased.
#pragma once

#include "domain/link_validation.hpp"

#include "coursegate/base/uuid.hpp"

#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace coursegate::fulfilment {

// An extra field that the buyer fills in.
struct custom_field
{
    std::string name; // as the buyer reads it: "Group"
    bool is_required = false;
};

struct package
{
    base::uuid package_id{};
    std::int64_t course_id = 0;
    std::string title;
    std::string description;
    std::string category; // workers can filter by category
    int submissions_per_day = 1;
    std::vector<std::string> features{}; // lines that buyers read
    std::vector<std::string> size_limits{};

    std::vector<link_type> link_types{}; // allowed kinds of link; empty: the form asks for no link
    bool accepts_file = false;           // instead of the link, or in addition
    std::vector<custom_field> fields{};

    std::chrono::seconds lease{std::chrono::hours(1)}; // how long a worker may hold a task
    int max_attempts = 3;                              // after so many failures a task is a dead letter
    std::chrono::seconds retry_delay{
        std::chrono::minutes(1)};              // delay after the first failure (retry_delay_after())
    std::optional<std::chrono::seconds> due{}; // a task's deadline, counted from its creation
};

// Returns the package with its texts cleaned. Throws `request_error` naming the field as the API does: "title",
// "fields[1].name".
package validate_input(package package);

// What a buyer submits for one unit.
struct submission
{
    std::string address;
    std::string comment;
    std::map<std::string, std::string> fields{}; // by field name
    std::string file_name;                       // empty: there is none
    std::string file;                            // its bytes
    std::optional<std::int64_t> lesson_id{};     // the lesson that the work belongs to
    // The task whose feedback the buyer replies to; then a comment is enough.
    std::optional<base::uuid> reply_to{};
};
inline constexpr std::size_t max_file_bytes = 5 * 1024 * 1024;
// The catalogue text that the buyer of `package` sees for a larger file.
std::string_view file_too_large_text(const package& package);

// Validates and cleans the input against the package's rules. Throws `request_error` naming "address", "comment",
// "file", or an extra field by its name.
submission validate_input(submission content, const package& package);

} // namespace coursegate::fulfilment

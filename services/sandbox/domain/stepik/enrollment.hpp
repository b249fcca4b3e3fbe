// A student in one course, and what they passed there.
#pragma once

#include "coursegate/base/clock.hpp"
#include "domain/stepik/course.hpp"

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace coursegate::sandbox {

struct person
{
    std::int64_t id = 0;
    std::string first_name, last_name;
    std::string email;
    base::time_point joined_at{};
};

// One bit per slot of the course; slots beyond what is stored are 0.
class slot_set
{
public:
    bool test(int slot) const
    {
        const auto word = static_cast<std::size_t>(slot) / 64;
        return word < words_.size() && ((words_[word] >> (static_cast<unsigned>(slot) % 64)) & 1U) != 0;
    }
    void set(int slot)
    {
        const auto word = static_cast<std::size_t>(slot) / 64;
        if (word >= words_.size())
            words_.resize(word + 1);
        words_[word] |= std::uint64_t{1} << (static_cast<unsigned>(slot) % 64);
    }

private:
    std::vector<std::uint64_t> words_;
};

// A step that took more than one try, has only failed tries, or was sent for review.
struct attempt
{
    int slot = 0;
    int first_success = 0; // number of the successful try; 0: none yet
    int total = 0;
    bool is_sent_for_review = false; // it waits until the step is passed
};

struct enrollment
{
    std::int64_t row_id = 0;
    std::int64_t member_id = 0;
    const sandbox::person* person = nullptr;
    std::int64_t class_id = 0; // 0: in no class
    bool is_teacher = false;
    bool has_left = false; // refunded or left the course: has no row until they come back
    bool on_pages = true;  // false: no page lists the row, but a query for the user finds it
    base::time_point joined_at{};
    std::optional<base::time_point> viewed_at; // empty: never opened the course, the row has no results
    slot_set passed;                           // what the student did
    slot_set revealed;                         // the passes that the grades show
    std::vector<attempt> attempts;             // by slot
    int score = 0;                             // the score of `revealed`
    std::vector<std::size_t> unserved_passes;  // indices of passes() that no grades response has shown yet

    const attempt* find_attempt(int slot) const
    {
        const auto at = std::ranges::lower_bound(attempts, slot, {}, &attempt::slot);
        return at != attempts.end() && at->slot == slot ? &*at : nullptr;
    }
};

} // namespace coursegate::sandbox

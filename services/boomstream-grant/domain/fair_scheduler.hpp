// Shares the Boomstream rate limit among courses by round robin, so a long queue in one course does not delay another.
#pragma once

#include <cstdint>
#include <map>
#include <vector>

namespace coursegate::boomstream_grant {

// Round robin for one queue of one instance. The state lives in memory: a restart costs a course one turn at most.
class fair_scheduler
{
public:
    struct due_call
    {
        std::int64_t course_id = 0;
        bool is_bulk = false; // bulk work, which yields to all other calls
    };

    // Returns the indexes of `due` in the order of service: one call of each course in turn, starting with the
    // course that was served longest ago. A course's own calls keep their order.
    std::vector<std::size_t> round_robin_order(const std::vector<due_call>& due) const;

    void record_call(std::int64_t course_id) { last_served_[course_id] = ++sequence_; }

private:
    std::map<std::int64_t, std::uint64_t> last_served_; // by course
    std::uint64_t sequence_ = 0;
};

} // namespace coursegate::boomstream_grant

#include "domain/fair_scheduler.hpp"

#include <algorithm>
#include <numeric>
#include <tuple>

namespace coursegate::boomstream_grant {

std::vector<std::size_t> fair_scheduler::round_robin_order(const std::vector<due_call>& due) const
{
    std::map<std::int64_t, int> earlier_calls; // by course
    std::vector<std::tuple<bool, int, std::uint64_t>> ranks;
    for (const auto& call : due) {
        const auto last = last_served_.find(call.course_id);
        ranks.emplace_back(
            call.is_bulk, earlier_calls[call.course_id]++, last == last_served_.end() ? 0 : last->second);
    }
    std::vector<std::size_t> out(due.size());
    std::iota(out.begin(), out.end(), std::size_t{0});
    std::ranges::stable_sort(out, {}, [&](std::size_t i) { return ranks[i]; });
    return out;
}

} // namespace coursegate::boomstream_grant

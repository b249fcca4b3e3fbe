#include "domain/sign_in/sign_in.hpp"

#include <algorithm>

namespace coursegate::web_gateway {
namespace {

std::chrono::seconds left_of(base::time_point failure, base::time_point now)
{
    const auto left = std::chrono::ceil<std::chrono::seconds>(failure + failures_count_for - now);
    return std::max(left, std::chrono::seconds(1));
}

} // namespace

std::optional<std::chrono::seconds> must_wait(const failures& f, base::time_point now)
{
    if (f.of_account < failures_per_account || !f.account_blocked_by)
        return std::nullopt;
    return left_of(*f.account_blocked_by, now);
}

} // namespace coursegate::web_gateway

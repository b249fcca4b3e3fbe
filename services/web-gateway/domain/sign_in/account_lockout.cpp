#include "domain/sign_in/account_lockout.hpp"

#include <algorithm>

namespace coursegate::web_gateway {
namespace {

std::chrono::seconds time_until_expiry(base::time_point failure, base::time_point now)
{
    const auto left = std::chrono::ceil<std::chrono::seconds>(failure + failure_window - now);
    return std::max(left, std::chrono::seconds(1));
}

} // namespace

std::optional<std::chrono::seconds> lockout_remaining(const recent_failures& failures, base::time_point now)
{
    if (failures.of_account < max_failures_per_account || !failures.account_blocked_by)
        return std::nullopt;
    if (failures.of_source && *failures.of_source < emails_reserved_per_source &&
        failures.of_account < max_emails_per_account)
        return std::nullopt;
    return time_until_expiry(*failures.account_blocked_by, now);
}

} // namespace coursegate::web_gateway

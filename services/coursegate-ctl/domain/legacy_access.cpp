#include "domain/legacy_access.hpp"

#include <algorithm>

namespace coursegate::ctl {

bool legacy_access::outlasts(const legacy_access& other) const
{
    return other.is_limited() && (!is_limited() || last_day > other.last_day);
}

legacy_access legacy_access_of(
    const std::vector<legacy_password>& passwords, bool is_denied, const std::string& today)
{
    if (is_denied)
        return {"", "video_access is 0"};
    const std::string never = "2100"; // the legacy system writes 2100-12-12
    std::string last;
    for (const auto& p : passwords)
        if (p.is_active)
            last = std::max(last, p.last_day.empty() ? never : p.last_day);
    if (passwords.empty() || last >= never)
        return {};
    if (last.empty())
        return {"", "no password is active"};
    if (last < today)
        return {last < "2000" ? "" : last, "expired on " + last}; // Coursegate stores no expiry before 2000
    return {last, ""};
}

} // namespace coursegate::ctl

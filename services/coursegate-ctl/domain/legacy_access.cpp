#include "domain/legacy_access.hpp"

#include <algorithm>

namespace coursegate::ctl {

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
        return {last < "2000" ? "" : last, "expired on " + last}; // an expiry here cannot be that early
    return {last, ""};
}

} // namespace coursegate::ctl

// How long a student of the legacy system may watch. Days are text, such as "2026-01-02".
#pragma once

#include <string>
#include <vector>

namespace coursegate::ctl {

struct legacy_password
{
    std::string last_day; // empty: it never ends
    bool is_active = true;
};

struct legacy_access
{
    std::string last_day{};   // empty: there is no end, or its day is unknown
    std::string end_reason{}; // empty: it has not ended

    bool is_limited() const { return !last_day.empty() || !end_reason.empty(); }
    bool outlasts(const legacy_access& other) const;
};

// The active password that lasts longest decides. Without any password there is no limit.
legacy_access legacy_access_of(
    const std::vector<legacy_password>& passwords, bool is_denied, const std::string& today);

} // namespace coursegate::ctl

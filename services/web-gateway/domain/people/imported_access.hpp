// What an import from the legacy system does to a student's own access expiry. An empty time means no expiry.
#pragma once

#include "coursegate/base/clock.hpp"

#include <optional>
#include <string_view>

namespace coursegate::web_gateway {

struct stored_expiry
{
    std::optional<base::time_point> until{};
    bool is_decided_here = false; // it was set or removed by other means than an import
};

struct imported_access
{
    std::optional<base::time_point> until{}; // after the import
    bool is_changed = false;
    std::string_view effect; // gains, keeps, loses, stays_ended; overridden: staff have decided otherwise
};

// A later import replaces what an earlier one has set, but never a decision of staff. `stored` is empty for a person
// without an account.
imported_access plan_imported_access(const std::optional<stored_expiry>& stored,
    const std::optional<base::time_point>& imported, base::time_point now);

} // namespace coursegate::web_gateway

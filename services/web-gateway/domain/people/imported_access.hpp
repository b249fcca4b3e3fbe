// What an import from the legacy system does to a student's own access expiry. An empty time means no expiry.
#pragma once

#include "coursegate/base/clock.hpp"
#include "coursegate/base/enums.hpp"

#include <optional>

namespace coursegate::web_gateway {

struct stored_expiry
{
    std::optional<base::time_point> until{};
    bool is_decided_here = false; // it was set or removed by other means than an import
};

// `overridden`: staff have decided otherwise.
BOOST_DEFINE_ENUM_CLASS(import_effect, gains, keeps, loses, stays_ended, overridden)

struct imported_access
{
    std::optional<base::time_point> until{}; // after the import
    bool is_changed = false;
    import_effect effect{};
};

// A later import replaces what an earlier one has set, but never a decision of staff. `stored` is empty for a person
// without an account.
imported_access plan_imported_access(const std::optional<stored_expiry>& stored,
    const std::optional<base::time_point>& imported, base::time_point now);

} // namespace coursegate::web_gateway

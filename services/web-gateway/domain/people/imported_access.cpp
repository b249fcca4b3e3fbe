#include "domain/people/imported_access.hpp"

namespace coursegate::web_gateway {

imported_access plan_imported_access(const std::optional<stored_expiry>& stored,
    const std::optional<base::time_point>& imported, base::time_point now)
{
    const bool will_have_access = !imported || *imported > now;
    if (!stored)
        return {.until = imported,
            .is_changed = imported.has_value(),
            .effect = will_have_access ? import_effect::gains : import_effect::stays_ended};
    const bool has_access = !stored->until || *stored->until > now;
    // Adeactivated student is imported with the current time as expiry, so each import would move the date.
    if (!has_access && !will_have_access)
        return {.until = stored->until, .is_changed = false, .effect = import_effect::stays_ended};
    if (stored->until == imported)
        return {.until = imported, .is_changed = false, .effect = import_effect::keeps};
    if (stored->is_decided_here)
        return {.until = stored->until, .is_changed = false, .effect = import_effect::overridden};
    if (!will_have_access)
        return {.until = imported, .is_changed = true, .effect = import_effect::loses};
    return {.until = imported,
        .is_changed = true,
        .effect = has_access ? import_effect::keeps : import_effect::gains};
}

} // namespace coursegate::web_gateway

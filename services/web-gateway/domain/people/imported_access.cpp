#include "domain/people/imported_access.hpp"

namespace coursegate::web_gateway {

imported_access plan_imported_access(const std::optional<stored_expiry>& stored,
    const std::optional<base::time_point>& imported, base::time_point now)
{
    const bool will_have_access = !imported || *imported > now;
    if (!stored)
        return {imported, imported.has_value(),
            will_have_access ? import_effect::gains : import_effect::stays_ended};
    const bool has_access = !stored->until || *stored->until > now;
    if (!has_access && !will_have_access) // a deactivation has no date, so each import would bring another
        return {stored->until, false, import_effect::stays_ended};
    if (stored->until == imported)
        return {imported, false, import_effect::keeps};
    if (stored->is_decided_here)
        return {stored->until, false, import_effect::overridden};
    if (!will_have_access)
        return {imported, true, import_effect::loses};
    return {imported, true, has_access ? import_effect::keeps : import_effect::gains};
}

} // namespace coursegate::web_gateway

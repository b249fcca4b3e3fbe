#include "domain/people/imported_access.hpp"

namespace coursegate::web_gateway {

imported_access plan_imported_access(const std::optional<stored_expiry>& stored,
    const std::optional<base::time_point>& imported, base::time_point now)
{
    const bool will_have = !imported || *imported > now;
    if (!stored)
        return {imported, imported.has_value(), will_have ? "gains" : "stays_ended"};
    const bool has_now = !stored->until || *stored->until > now;
    if (!has_now && !will_have) // a deactivation has no date, so each import would bring another
        return {stored->until, false, "stays_ended"};
    if (stored->until == imported)
        return {imported, false, "keeps"};
    if (stored->is_decided_here)
        return {stored->until, false, "overridden"};
    if (!will_have)
        return {imported, true, "loses"};
    return {imported, true, has_now ? "keeps" : "gains"};
}

} // namespace coursegate::web_gateway

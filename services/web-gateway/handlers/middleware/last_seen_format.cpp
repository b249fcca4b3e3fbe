#include "handlers/middleware/last_seen_format.hpp"

namespace coursegate::web_gateway {

std::string format_last_seen(const page_translator& tr, const std::optional<base::time_point>& time)
{
    using texts::say;
    if (!time)
        return {};
    const auto days = std::chrono::floor<std::chrono::hours>(tr.now() - *time).count() / 24;
    if (days < 2)
        return tr.time_ago(*time);
    if (days < 14)
        return tr.plural(say("{n} day ago"), say("{n} days ago"), days);
    if (days < 60)
        return tr.plural(say("{n} week ago"), say("{n} weeks ago"), days / 7);
    return tr.plural(say("{n} month ago"), say("{n} months ago"), days / 30);
}

} // namespace coursegate::web_gateway

#include "handlers/middleware/last_seen_format.hpp"

namespace coursegate::web_gateway {

std::string format_last_seen(const page_translator& tr, const std::optional<base::time_point>& time)
{
    using texts::msg;
    if (!time)
        return {};
    const auto days = std::chrono::floor<std::chrono::hours>(tr.now() - *time).count() / 24;
    if (days < 2)
        return tr.time_ago(*time);
    if (days < 14)
        return tr.plural(msg("{n} day ago"), msg("{n} days ago"), days);
    if (days < 60)
        return tr.plural(msg("{n} week ago"), msg("{n} weeks ago"), days / 7);
    return tr.plural(msg("{n} month ago"), msg("{n} months ago"), days / 30);
}

} // namespace coursegate::web_gateway

#include "handlers/event_header.hpp"

#include "coursegate/site/page_translator.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::stage {

nlohmann::json event_header_data(const context& ctx, const visitor& who, const stream& s, const char* tab)
{
    const auto sales = site::rights_of(who, site::right::sales);
    const bool has_venue = !s.venue.empty();
    return {{"path", "/admin" + s.show_page_path()}, {"title", s.title}, {"venue", s.venue},
        {"tab", {{tab, true}}},
        {"when",
            site::page_translator(ctx.pages, who).format_event_time(s.starts_at, {s.time_zone, has_venue})},
        {"has_venue", has_venue}, {"has_studio", true},
        {"may", {{"see_sales", sales.can_view(s.course_id)},
                    {"see_people", site::rights_of(who, site::right::students).can_view(s.course_id)},
                    {"edit", sales.can_edit(s.course_id) && !s.is_cancelled}}}};
}

} // namespace coursegate::stage

#include "handlers/event_header.hpp"

#include "coursegate/site/page_translator.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::stage {

nlohmann::json event_header_data(
    const context& ctx, const visitor& viewer, const stream& stream, const char* tab)
{
    const auto sales = site::rights_of(viewer, site::right::sales);
    const bool has_venue = !stream.venue.empty();
    return {{"path", "/admin" + stream.show_page_path()}, {"title", stream.title}, {"venue", stream.venue},
        {"tab", {{tab, true}}},
        {"when", site::page_translator(ctx.pages, viewer)
                     .format_event_time(stream.starts_at, {stream.time_zone, has_venue})},
        {"has_venue", has_venue}, {"has_studio", true},
        {"may", {{"see_sales", sales.can_view(stream.course_id)},
                    {"see_people", site::rights_of(viewer, site::right::students).can_view(stream.course_id)},
                    {"edit", sales.can_edit(stream.course_id) && !stream.is_cancelled}}}};
}

} // namespace coursegate::stage

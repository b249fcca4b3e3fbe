#include "handlers/event_header.hpp"

#include "coursegate/site/page_translator.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::box_office {

nlohmann::json event_header_data(const context& ctx, const visitor& viewer, const show& show, const char* tab)
{
    const auto sales = site::rights_of(viewer, site::right::sales);
    return {{"path", show.staff_path()}, {"title", show.title}, {"venue", show.venue}, {"tab", {{tab, true}}},
        {"when", site::page_translator(ctx.pages, viewer).format_event_time(show.starts_at, show.zone())},
        {"has_venue", !show.is_online}, {"has_studio", show.has_studio()},
        {"may", {{"see_sales", sales.can_view(show.course_id)},
                    {"see_people", site::rights_of(viewer, site::right::students).can_view(show.course_id)},
                    {"edit", sales.can_edit(show.course_id) && !show.is_cancelled()}}}};
}

} // namespace coursegate::box_office

#include "handlers/event_header.hpp"

#include "coursegate/site/page_translator.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::box_office {

nlohmann::json event_header_data(const context& ctx, const visitor& who, const show& s, const char* tab)
{
    const auto sales = site::rights_of(who, site::right::sales);
    return {{"path", s.staff_path()}, {"title", s.title}, {"venue", s.venue}, {"tab", {{tab, true}}},
        {"when", site::page_translator(ctx.pages, who).format_event_time(s.starts_at, s.zone())},
        {"has_venue", !s.is_online}, {"has_studio", s.has_studio()},
        {"may", {{"see_sales", sales.can_view(s.course_id)},
                    {"see_people", site::rights_of(who, site::right::students).can_view(s.course_id)},
                    {"edit", sales.can_edit(s.course_id) && !s.is_cancelled()}}}};
}

} // namespace coursegate::box_office

#include "handlers/shows/routes.hpp"
#include "handlers/check_in/routes.hpp"
#include "handlers/context.hpp"
#include "handlers/reports/routes.hpp"
#include "handlers/season_passes/routes.hpp"
#include "handlers/tickets/routes.hpp"
#include "handlers/wallet/wallet_routes.hpp"

#include <iterator>

namespace coursegate::box_office {

std::vector<site::inner_route> routes(const context& ctx)
{
    std::vector<site::inner_route> out;
    const auto add = [&out](std::vector<site::inner_route> routes) {
        out.insert(out.end(), std::make_move_iterator(routes.begin()), std::make_move_iterator(routes.end()));
    };
    add(check_in_admin_routes(ctx));
    add(analytics_routes(ctx));
    add(attendee_routes(ctx));
    add(scanner_routes(ctx));
    add(ticket_action_routes(ctx));
    add(refund_request_routes(ctx));
    add(ticket_api_routes(ctx));
    add(public_show_routes(ctx));
    add(staff_show_routes(ctx));
    add(show_form_routes(ctx));
    add(show_api_routes(ctx));
    add(own_ticket_routes(ctx));
    add(public_ticket_routes(ctx));
    add(calendar_feed_routes(ctx));
    add(season_routes(ctx));
    return out;
}

} // namespace coursegate::box_office

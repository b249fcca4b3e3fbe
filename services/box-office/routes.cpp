#include "handlers/shows/routes.hpp"
#include "handlers/context.hpp"
#include "handlers/door/door_routes.hpp"
#include "handlers/reminders/staff_pages.hpp"
#include "handlers/seasons/routes.hpp"
#include "handlers/tickets/room.hpp"
#include "handlers/wallet/wallet_routes.hpp"

#include <iterator>

namespace coursegate::box_office {

std::vector<site::inner_route> routes(const context& d)
{
    std::vector<site::inner_route> out;
    const auto add = [&out](std::vector<site::inner_route> some) {
        out.insert(out.end(), std::make_move_iterator(some.begin()), std::make_move_iterator(some.end()));
    };
    add(door_staff_routes(d));
    add(numbers_routes(d));
    add(holders_routes(d));
    add(scanner_routes(d));
    add(holder_deed_routes(d));
    add(ticket_request_routes(d));
    add(ticket_api_routes(d));
    add(public_show_routes(d));
    add(staff_show_routes(d));
    add(show_form_routes(d));
    add(show_api_routes(d));
    add(own_ticket_routes(d));
    add(coded_ticket_routes(d));
    add(show_calendar_routes(d));
    add(season_routes(d));
    return out;
}

} // namespace coursegate::box_office

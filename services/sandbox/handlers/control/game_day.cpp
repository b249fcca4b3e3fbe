// The page's game day. The program that runs the system (deploy/demo) injects faults, reports its progress
// here, and learns here that a person has requested a game day. Without such reports, the page has no button.
#include "handlers/control/request_helpers.hpp"
#include "handlers/control/routes.hpp"

#include <utility>

namespace coursegate::sandbox {

using json = nlohmann::ordered_json;

namespace {

http::response show_game_day(world& state, const http::request&)
{
    return control_response(json::parse(state.game_day.report));
}

http::response save_game_day_report(world& state, const http::request& request)
{
    if (!json::accept(request.body))
        throw bad_field("", "must be valid JSON");
    state.game_day.report = request.body;
    return control_response(json{{"is_requested", std::exchange(state.game_day.is_requested, false)}});
}

http::response request_game_day(world& state, const http::request&)
{
    state.game_day.is_requested = true;
    return control_response(json{{"is_requested", true}}, 202);
}

} // namespace

std::vector<http::route> game_day_routes(world& state)
{
    static const std::vector<control_route> all{
        {"GET", "game-day", show_game_day},
        {"PUT", "game-day", save_game_day_report},
        {"POST", "game-day", request_game_day},
    };
    return control_routes(state, all);
}

} // namespace coursegate::sandbox

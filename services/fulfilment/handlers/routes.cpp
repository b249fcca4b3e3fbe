#include "handlers/context.hpp"

#include <iterator>

namespace coursegate::fulfilment {

std::vector<site::inner_route> routes(const context& ctx)
{
    std::vector<site::inner_route> out;
    for (auto* const table :
        {buyer_page_routes, staff_page_routes, task_api_routes, buyer_api_routes, legacy_api_routes})
    {
        auto table_routes = table(ctx);
        out.insert(out.end(), std::make_move_iterator(table_routes.begin()),
            std::make_move_iterator(table_routes.end()));
    }
    return out;
}

} // namespace coursegate::fulfilment

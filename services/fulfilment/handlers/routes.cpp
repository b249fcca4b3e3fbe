#include "handlers/context.hpp"

#include <iterator>

namespace coursegate::fulfilment {

std::vector<site::inner_route> routes(const context& d)
{
    std::vector<site::inner_route> out;
    for (auto* const table : {buyer_pages, staff_pages, task_api, buyer_api, older_api}) {
        auto some = table(d);
        out.insert(out.end(), std::make_move_iterator(some.begin()), std::make_move_iterator(some.end()));
    }
    return out;
}

} // namespace coursegate::fulfilment

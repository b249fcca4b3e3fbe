#include "routes.hpp"

namespace coursegate::webhook_sender {

std::vector<site::inner_route> routes(const context& d)
{
    auto out = webhook_pages(d);
    for (auto& route : webhooks_api(d))
        out.push_back(std::move(route));
    return out;
}

} // namespace coursegate::webhook_sender

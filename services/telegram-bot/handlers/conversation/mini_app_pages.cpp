#include "handlers/conversation/mini_app_pages.hpp"

#include "coursegate/slices/enabled_modules.hpp"

namespace coursegate::telegram_bot {

std::vector<std::string> mini_app_paths()
{
    std::vector<std::string> out{"/help/questions/{id}"}; // web-gateway's own
    for (const auto& s : slices::enabled_slices())
        for (const auto& r : s.routes)
            if (r.app && r.method == "GET")
                out.push_back(r.path);
    return out;
}

} // namespace coursegate::telegram_bot

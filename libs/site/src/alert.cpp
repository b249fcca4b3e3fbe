#include "coursegate/site/alert.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <utility>

namespace coursegate::site {

nlohmann::json alerts_json(std::vector<alert> alerts)
{
    std::ranges::stable_partition(alerts, &alert::is_critical);
    auto out = nlohmann::json::array();
    bool has_main_button = false;
    for (auto& entry : alerts) {
        std::erase(entry.facts, "");
        std::erase(entry.details, "");
        auto links = nlohmann::json::array(), fields = nlohmann::json::array();
        for (const auto& link : entry.links)
            links.push_back({{"label", link.label}, {"path", link.path}});
        for (const auto& [name, value] : entry.fields)
            fields.push_back({{"name", name}, {"value", value}});
        // Every name is set, because a template would find a missing one in the page around the alert.
        out.push_back({{"id", entry.id}, {"is_critical", entry.is_critical}, {"cause", entry.cause},
            {"facts", entry.facts}, {"button", false}, {"details", entry.details}, {"links", links},
            {"has_details", !entry.details.empty() || !links.empty()}});
        if (!entry.button.path.empty())
            out.back()["button"] = {{"label", entry.button.label}, {"path", entry.button.path},
                {"fields", fields}, {"is_form", !fields.empty()},
                {"is_main", entry.is_critical && !std::exchange(has_main_button, true)}};
    }
    return out;
}

} // namespace coursegate::site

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
    for (auto& a : alerts) {
        std::erase(a.facts, "");
        std::erase(a.details, "");
        auto links = nlohmann::json::array(), fields = nlohmann::json::array();
        for (const auto& link : a.links)
            links.push_back({{"label", link.label}, {"path", link.path}});
        for (const auto& [name, value] : a.fields)
            fields.push_back({{"name", name}, {"value", value}});
        // Every name is set, because a template would find a missing one in the page around the alert.
        out.push_back({{"id", a.id}, {"is_critical", a.is_critical}, {"cause", a.cause}, {"facts", a.facts},
            {"button", false}, {"details", a.details}, {"links", links},
            {"has_details", !a.details.empty() || !links.empty()}});
        if (!a.button.path.empty())
            out.back()["button"] = {{"label", a.button.label}, {"path", a.button.path}, {"fields", fields},
                {"is_form", !fields.empty()},
                {"is_main", a.is_critical && !std::exchange(has_main_button, true)}};
    }
    return out;
}

} // namespace coursegate::site

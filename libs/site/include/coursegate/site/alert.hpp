// The site's one way to show a problem to staff: templates/alert.part.html.
#pragma once

#include <nlohmann/json_fwd.hpp>

#include <map>
#include <string>
#include <vector>

namespace coursegate::site {

// All texts are translated. Empty ones are left out.
struct alert
{
    struct link
    {
        std::string label{};
        std::string path{};
    };
    std::string id; // unique within the page, and the same after a live update
    bool is_critical = false;
    std::string cause;                // one line
    std::vector<std::string> facts{}; // a few words each: how many are affected, and where
    link button{};
    std::map<std::string, std::string> fields{}; // if there are any, the button posts them
    // These two are collapsed.
    std::vector<std::string> details{}; // the provider's words and the advice
    std::vector<link> links{};
};

// Critical alerts come first. Only the first of their buttons is filled.
nlohmann::json alerts_json(std::vector<alert> alerts);

} // namespace coursegate::site

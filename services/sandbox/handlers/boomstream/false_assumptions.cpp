#include "handlers/boomstream/false_assumptions.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>

namespace coursegate::sandbox {

nlohmann::ordered_json violate_assumption(std::string_view id, const project& project,
    std::string_view method, parameters input,
    const std::function<nlohmann::ordered_json(const parameters&)>& default_handler)
{
    const auto has_code_elsewhere = [&](const subscription& subscription) {
        return subscription.code != input.text("code") && subscription.by_hash.contains(input.text("hash"));
    };
    if (id == "B2" && method == "ppv/addbuyer" &&
        std::ranges::any_of(project.subscriptions(), has_code_elsewhere))
        return {{"Message", "Buyer added"}};
    if (id == "B3" && method == "ppv/addbuyer" && input.text("email").starts_with("probe-"))
        throw boomstream_error{"Invalid parameter value: email " + input.text("email")};
    if (id == "B14" && method == "ppv/delete")
        return {{"Message", "Subscription deleted"}};
    if (id == "B15" && method == "ppv/addbuyer" &&
        std::ranges::count(project.subscriptions(), input.text("code"), &subscription::code) == 0)
        throw boomstream_error{"Access denied"};
    if (id == "B6" && method == "ppv/updatebuyer")
        input.values.erase("access_expire");
    if (const auto* s = project.find_subscription(input.text("code"));
        id == "B16" && method == "ppv/addbuyer" && s != nullptr && input.text("activation").empty())
        input.values["activation"] = {std::to_string(s->activation)};
    if (id == "B13")
        input.values.erase("activation");

    auto out = default_handler(input);
    if (id == "B4" && method == "ppv/listbuyers")
        return {{"Buyers", out["Items"]}};
    if (id == "B5" && method == "ppv/listmedia")
        return {{"Videos", out["Medias"]}};
    if (id == "B12" && method == "ppv/list")
        for (auto& item : out["Items"])
            item.erase("Type");
    return out;
}

bool bypasses_access_check(
    std::string_view id, const project& project, const std::string& media, const std::string& code)
{
    if (id != "B7" && id != "B11")
        return id == "B8";
    return std::ranges::any_of(project.subscriptions(), [&](const subscription& subscription) {
        const auto at = subscription.by_hash.find(code);
        if (at == subscription.by_hash.end() || std::ranges::count(subscription.media, media) == 0)
            return false;
        const auto& b = subscription.buyers[at->second];
        return id == "B7" ? !b.live : b.live && b.media != media;
    });
}

} // namespace coursegate::sandbox

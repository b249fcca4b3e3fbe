#include "handlers/stepik/false_assumptions.hpp"

#include "handlers/stepik/responses.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::sandbox {

void violate_stepik_assumption(std::string_view id, const http::request& request, http::response& response)
{
    if (id.empty() || response.status != 200)
        return;
    const auto& object = request.path_parameters.at("object");
    const auto change_each = [&](auto change) {
        auto body = nlohmann::ordered_json::parse(response.body);
        for (auto& item : body[object])
            change(item);
        response.body = body.dump();
    };
    const bool is_about_one_user = request.query.get("user").has_value();
    if ((id == "S0" && object == "sections") || (id == "S9" && object == "members" && is_about_one_user) ||
        (id == "S12" && request.query.get("page_size").has_value()) ||
        (id == "S13" && object == "attempts") ||
        (id == "S11" && object == "course-grades" && is_about_one_user))
        response = not_permitted();
    else if (id == "S3" && object == "course-grades")
        change_each([](auto& row) {
            if (auto& results = row["results"]; !results.empty())
                results.erase(results.begin());
        });
    else if (id == "S6" && object == "email-addresses")
        change_each([](auto& address) { address.erase("is_verified"); });
    else if (id == "S7" && object == "progresses")
        change_each([](auto& progress) { progress["is_passed"] = false; });
    else if (id == "S14" && object == "course-grades")
        change_each([](auto& row) {
            for (auto& result : row["results"])
                result.erase("is_review_started");
        });
    else if (id == "S15" && object == "steps")
        change_each([](auto& task) { task.erase("has_submissions_restrictions"); });
}

} // namespace coursegate::sandbox

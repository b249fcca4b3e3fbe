// The script of the simulated language model.
#include "handlers/control/request_helpers.hpp"
#include "handlers/control/routes.hpp"

namespace coursegate::sandbox {
namespace {

http::response show_model_script(world& w, const http::request&)
{
    auto requests = nlohmann::ordered_json::array();
    for (const auto& r : w.model.requests)
        requests.push_back({{"path", r.path}, {"body", nlohmann::ordered_json::parse(r.body)}});
    return control_response({{"answers_left", w.model.responses.size()}, {"requests", requests}});
}

http::response add_model_responses(world& w, const http::request& r)
{
    fields all(r.body);
    auto responses = w.model.responses;
    for (auto& f : all.objects("answers")) {
        const model::scripted_response a{f.text("when").value_or(""), f.text("text"),
            f.one_of("ending", {"cut", "refusal", ""}).value_or(""),
            f.one_of("error", {"rate_limit", "overloaded", "no_quota", "bad_request", ""}).value_or(""),
            f.integer("retry_after", 0, 86'400).value_or(1)};
        f.reject_unknown();
        responses.push_back(a);
    }
    all.reject_unknown();
    w.model.responses = std::move(responses);
    return control_response({{"answers_left", w.model.responses.size()}}, 201);
}

http::response clear_model_script(world& w, const http::request& r)
{
    w.model = {};
    return show_model_script(w, r);
}

} // namespace

std::vector<http::route> model_routes(world& w)
{
    static const std::vector<control_route> all{
        {"GET", "model", show_model_script},
        {"POST", "model", add_model_responses},
        {"DELETE", "model", clear_model_script},
    };
    return control_routes(w, all);
}

} // namespace coursegate::sandbox

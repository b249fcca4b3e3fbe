// The script of the simulated language model.
#include "handlers/control/request_helpers.hpp"
#include "handlers/control/routes.hpp"

namespace coursegate::sandbox {
namespace {

http::response show_model_script(world& state, const http::request&)
{
    auto requests = nlohmann::ordered_json::array();
    for (const auto& r : state.model.requests)
        requests.push_back({{"path", r.path}, {"body", nlohmann::ordered_json::parse(r.body)}});
    return control_response({{"answers_left", state.model.responses.size()}, {"requests", requests}});
}

http::response add_model_responses(world& state, const http::request& request)
{
    fields all(request.body);
    auto responses = state.model.responses;
    for (auto& answer : all.objects("answers")) {
        const auto ending = answer.one_of("ending", {"cut", "refusal", ""});
        const auto error =
            answer.one_of("error", {"rate_limit", "overloaded", "no_quota", "bad_request", ""});
        const model::scripted_response response{answer.text("when").value_or(""), answer.text("text"),
            base::find_enum<model::early_ending>(ending.value_or("")),
            base::find_enum<model::api_error>(error.value_or("")),
            answer.integer("retry_after", 0, 86'400).value_or(1)};
        answer.reject_unknown();
        responses.push_back(response);
    }
    all.reject_unknown();
    state.model.responses = std::move(responses);
    return control_response({{"answers_left", state.model.responses.size()}}, 201);
}

http::response clear_model_script(world& state, const http::request& request)
{
    state.model = {};
    return show_model_script(state, request);
}

} // namespace

std::vector<http::route> model_routes(world& state)
{
    static const std::vector<control_route> all{
        {"GET", "model", show_model_script},
        {"POST", "model", add_model_responses},
        {"DELETE", "model", clear_model_script},
    };
    return control_routes(state, all);
}

} // namespace coursegate::sandbox

#include "handlers/middleware/legacy_errors.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::web_gateway {
namespace {

async::task<http::response> handle_legacy_request(http::handler handler, http::request& request)
{
    auto out = co_await handler(request);
    if (out.status == 502 || out.status == 504)
        out.status = 503;
    convert_to_legacy_error(out);
    co_return out;
}

async::task<http::admission> admit_legacy_body(
    http::body_check admit, http::request& request, std::size_t bytes)
{
    auto out = co_await admit(request, bytes);
    if (out.refusal)
        convert_to_legacy_error(*out.refusal);
    co_return out;
}

} // namespace

bool is_legacy_api_path(std::string_view path)
{
    return path.starts_with("/api/") || path == "/health";
}

void convert_to_legacy_error(http::response& response)
{
    if (response.status < 400)
        return;
    const auto original = nlohmann::json::parse(response.body, nullptr, false);
    const bool has_sentence = original.contains("message") && original["message"].is_string();
    nlohmann::ordered_json legacy{{"success", false}};
    legacy["error"] = has_sentence ? original["message"].get<std::string>() : "The request was rejected.";
    response.body = legacy.dump();
    response.headers.set("Content-Type", "application/json");
}

void use_legacy_errors(http::route& route)
{
    route.handler = std::bind_front(handle_legacy_request, std::move(route.handler));
    route.admit = std::bind_front(admit_legacy_body, std::move(route.admit));
}

} // namespace coursegate::web_gateway

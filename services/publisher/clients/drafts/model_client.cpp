#include "clients/drafts/model_client.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/log/log.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>

namespace coursegate::publisher {
namespace {

constexpr int max_output_tokens = 3'000; // a reasoning model thinks within this number, too

// Null where the response has nothing at `pointer`.
const nlohmann::json& json_at_pointer(const nlohmann::json& body, const std::string& pointer)
{
    static const nlohmann::json null_json;
    const nlohmann::json::json_pointer location(pointer);
    return body.contains(location) ? body.at(location) : null_json;
}

std::string string_at_pointer(const nlohmann::json& body, const std::string& pointer)
{
    const auto& found = json_at_pointer(body, pointer);
    return found.is_string() ? found.get<std::string>() : std::string();
}

std::optional<std::int64_t> parse_token_usage(const nlohmann::json& body)
{
    std::optional<std::int64_t> sum;
    for (const std::string name : {"prompt_tokens", "completion_tokens", "input_tokens", "output_tokens"})
        if (const auto& n = json_at_pointer(body, "/usage/" + name); n.is_number_unsigned() && n < 10'000'000)
            sum = sum.value_or(0) + n.get<std::int64_t>();
    return sum;
}

model_response::outcome_kind classify_model_error(int status, const nlohmann::json& body)
{
    const auto code = string_at_pointer(body, "/error/code");
    if (status == 402 || code == "insufficient_quota" || code == "billing_hard_limit_reached")
        return model_response::no_quota;
    if (code == "moderation_blocked" || code == "content_policy_violation" || code == "content_filter")
        return model_response::refusal;
    if (status == 408 || status == 409 || status == 429 || status >= 500)
        return model_response::busy;
    return status < 400 || (status >= 401 && status <= 405) ? model_response::bad_key
                                                            : model_response::bad_request;
}

// Reads the body of a 200 of any of the three APIs.
model_response parse_model_response(const nlohmann::json& body)
{
    model_response out{model_response::complete, string_at_pointer(body, "/choices/0/message/content"),
        parse_token_usage(body)};
    const auto finish_reason =
        string_at_pointer(body, "/choices/0/finish_reason") + string_at_pointer(body, "/stop_reason");
    if (const auto& blocks = json_at_pointer(body, "/content"); blocks.is_array())
        for (const auto& block : blocks)
            out.content += string_at_pointer(block, "/text");
    if (const auto image = base::from_base64(string_at_pointer(body, "/data/0/b64_json")))
        out.content += *image;

    if (finish_reason == "refusal" || finish_reason == "content_filter" || // provider's word
        !string_at_pointer(body, "/choices/0/message/refusal").empty())
        out.outcome = model_response::refusal;
    else if (finish_reason == "length" || finish_reason == "max_tokens") // provider's word
        out.outcome = model_response::truncated;
    else if (finish_reason.empty() && out.content.empty())
        out.outcome = model_response::lost;
    return out;
}

struct model_call
{
    std::string path;
    nlohmann::json current, legacy; // the body in the current and legacy API formats
    std::size_t max_bytes = 0;      // of the response
};

async::task<model_response> call_model(http::client& web, const model_endpoint& model, const model_call& call)
{
    const auto end = std::chrono::steady_clock::now() + model_timeout;
    model_response out;
    for (const bool is_legacy : {false, true}) {
        http::client_request request;
        request.method = "POST";
        request.url = model.url + call.path;
        request.upstream = "model";
        request.headers.set("Content-Type", "application/json");
        if (model.is_anthropic)
            request.headers.set("anthropic-version", is_legacy ? "2023-06-01" : "2026-10-21");
        if (const std::string key(model.key.expose()); model.is_anthropic && is_legacy)
            request.headers.set("x-api-key", key);
        else if (!key.empty())
            request.headers.set("Authorization", "Bearer " + key);
        request.body = (is_legacy ? call.legacy : call.current)
                           .dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
        request.deadline =
            std::chrono::ceil<std::chrono::milliseconds>(end - std::chrono::steady_clock::now());
        request.max_response_bytes = call.max_bytes;
        const auto http_result = co_await web.send(std::move(request));
        if (!http_result) {
            out.outcome =
                http::is_definitely_unsent(http_result.error()) ? model_response::busy : model_response::lost;
            break;
        }
        const auto body = nlohmann::json::parse(http_result->body, nullptr, false);
        if (http_result->status == 200)
            co_return parse_model_response(body);
        log::warning("model provider returned an error", {{"status", http_result->status}});
        out.outcome = classify_model_error(http_result->status, body);
        out.retry_after = http_result->retry_after().value_or(std::chrono::milliseconds(0));
        if (out.outcome != model_response::bad_request)
            break;
    }
    co_return out;
}

} // namespace

async::task<model_response> generate_text(http::client& web, const model_endpoint& model,
    const std::string& instructions, const std::vector<std::string>& conversation)
{
    static const auto schema =
        nlohmann::json::parse(R"({"type": "object", "properties": {"text": {"type": "string"}},
        "required": ["text"], "additionalProperties": false})");
    nlohmann::json body{{"model", model.name}, {"max_tokens", max_output_tokens}};
    if (model.is_anthropic)
        body["system"] = instructions;
    else
        body["messages"].push_back({{"role", "system"}, {"content", instructions}});
    for (std::size_t i = 0; i < conversation.size(); ++i)
        body["messages"].push_back(
            {{"role", i % 2 == 0 ? "user" : "assistant"}, {"content", conversation[i]}});

    model_call call{model.is_anthropic ? "/messages" : "/chat/completions", body, body, 256 * 1024};
    if (model.is_anthropic) {
        call.current["output_config"]["format"] = {{"type", "json_schema"}, {"schema", schema}};
    }
    else {
        call.current.erase("max_tokens");
        call.current["max_completion_tokens"] = max_output_tokens;
        call.current["response_format"] = {{"type", "json_schema"},
            {"json_schema", {{"name", "post"}, {"strict", true}, {"schema", schema}}}};
    }
    co_return co_await call_model(web, model, call);
}

async::task<model_response> generate_image(
    http::client& web, const model_endpoint& model, const std::string& prompt)
{
    const nlohmann::json body{{"model", model.name}, {"prompt", prompt}, {"size", "1024x1024"}};
    model_call call{"/images/generations", body, body, 12 * 1024 * 1024};
    call.current["output_format"] = "png";
    call.legacy["response_format"] = "b64_json";
    co_return co_await call_model(web, model, call);
}

} // namespace coursegate::publisher

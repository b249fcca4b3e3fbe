#include "handlers/model/api.hpp"

#include "handlers/images/placeholder_image.hpp"

#include "coursegate/base/encoding.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <array>

namespace coursegate::sandbox {
namespace {

http::response model_json_response(const nlohmann::ordered_json& body, int status = 200)
{
    return http::response::text(status, body.dump(), "application/json");
}

bool is_anthropic(std::string_view path)
{
    return path.ends_with("/messages");
}

http::response model_error(std::string_view path, int status, const std::string& type,
    const std::string& code, const std::string& message)
{
    nlohmann::ordered_json body{{"error", {{"type", type}, {"message", message}}}};
    if (is_anthropic(path))
        body.update({{"type", "error"}, {"request_id", "req_sandbox"}});
    else
        body["error"].update({{"param", nullptr}, {"code", code}});
    return model_json_response(body, status);
}

http::response scripted_error(std::string_view path, const model::scripted_response& next)
{
    switch (next.error.value()) {
    case model::api_error::rate_limit:
        return model_status_error(path, 429, next.retry_after);
    case model::api_error::bad_request:
        return model_error(path, 400, "invalid_request_error", "unknown_parameter", "Unknown parameter.");
    case model::api_error::overloaded:
        return model_status_error(path, is_anthropic(path) ? 529 : 503, 0);
    case model::api_error::no_quota:
        break;
    }
    return is_anthropic(path) ? model_error(path, 402, "billing_error", "", "Your credit balance is too low.")
                              : model_error(path, 429, "insufficient_quota", "insufficient_quota",
                                    "You exceeded your quota.");
}

// Names what the API would refuse in the request; empty if nothing.
std::string find_invalid_field(const http::request& request, const nlohmann::json& body)
{
    const auto has_field = [&](const char* name, nlohmann::json::value_t type) {
        return body.contains(name) && body[name].type() == type && body[name] != "" && !body[name].empty();
    };
    using type = nlohmann::json::value_t;
    if (!has_field("model", type::string))
        return "model";
    if (request.path.ends_with("/generations"))
        return has_field("prompt", type::string) ? "" : "prompt";
    if (!has_field("messages", type::array))
        return "messages";
    for (const auto& m : body["messages"])
        if (!m.contains("role") || !m.contains("content") ||
            (is_anthropic(request.path) && m["role"] == "system")) // provider's word
            return "messages";
    if (!is_anthropic(request.path))
        return "";
    if (!request.headers.get("anthropic-version"))
        return "anthropic-version";
    if (!has_field("max_tokens", type::number_unsigned))
        return "max_tokens";
    return body.contains("temperature") ? "temperature" : "";
}

// A post as publisher asks for it: in the language that the request names, with the placeholders that it offers.
std::string default_post_text(const std::string& request)
{
    const auto names = [&](const char* word) { return request.contains(word); };
    using phrases = std::array<std::string, 4>;
    const auto [opening, when, price, link] =
        names("in Russian")
            ? phrases{"Давно собирались? Начните с «{{title}}».", "Когда", "Цена", "Подробности"}
        : names("in Ukrainian")
            ? phrases{"Давно збиралися? Почніть із «{{title}}».", "Коли", "Ціна", "Докладніше"}
            : phrases{"Been meaning to begin? Start with “{{title}}”.", "When", "Price", "Details"};
    auto text = opening + "\n\n";
    if (names("{{date}}"))
        text += when + ": {{date}}, {{time}}\n";
    if (names("{{price}}"))
        text += price + ": {{price}}\n";
    return nlohmann::json{{"text", text + link + ": {{link}}"}}.dump();
}

nlohmann::ordered_json model_reply(const http::request& request, const std::string& name,
    const model::scripted_response& next, std::int64_t now)
{
    using json = nlohmann::ordered_json;
    const bool is_cut = next.ending == model::early_ending::cut;
    const bool is_refusal = next.ending == model::early_ending::refusal;
    const auto text =
        next.text.value_or(is_refusal ? "I can't help with that." : default_post_text(request.body));
    const auto tokens_in = request.body.size() / 4;
    const auto tokens_out = text.size() / 4;
    if (is_anthropic(request.path))
        return {{"id", "msg_sandbox"}, {"type", "message"}, {"role", "assistant"}, {"model", name},
            {"content", json::array({{{"type", "text"}, {"text", text}}})},
            {"stop_reason", is_cut       ? "max_tokens"
                            : is_refusal ? "refusal"
                                         : "end_turn"},
            {"stop_sequence", nullptr},
            {"usage", {{"input_tokens", tokens_in}, {"output_tokens", tokens_out}}}};
    const json message{{"role", "assistant"}, {"content", is_refusal ? json() : json(text)},
        {"refusal", is_refusal ? json(text) : json()}};
    return {{"id", "chatcmpl-sandbox"}, {"object", "chat.completion"}, {"created", now}, {"model", name},
        {"choices", json::array({{{"index", 0}, {"message", message},
                        {"finish_reason", is_cut ? "length" : "stop"}}})},
        {"usage", {{"prompt_tokens", tokens_in}, {"completion_tokens", tokens_out},
                      {"total_tokens", tokens_in + tokens_out}}}};
}

} // namespace

http::response model_status_error(std::string_view path, int status, std::int64_t retry_after)
{
    const auto [type, code] = status == 401   ? std::pair("authentication_error", "invalid_api_key")
                              : status == 403 ? std::pair("permission_error", "forbidden")
                              : status == 404 ? std::pair("not_found_error", "model_not_found")
                              : status == 429 ? std::pair("rate_limit_error", "rate_limit_exceeded")
                              : status == 529 ? std::pair("overloaded_error", "")
                                              : std::pair("api_error", "server_error");
    auto out = model_error(path, status, type, code, "Simulated by the sandbox");
    if (status == 429)
        out.headers.set("retry-after", std::to_string(retry_after));
    return out;
}

http::response handle_model_request(world& state, const http::request& request)
{
    const std::string key = model::known_key;
    if (request.headers.get("Authorization") != "Bearer " + key &&
        !(is_anthropic(request.path) && request.headers.get("x-api-key") == key))
        return model_status_error(request.path, 401, 0);
    const auto body = nlohmann::json::parse(request.body, nullptr, false);
    if (const auto wrong = find_invalid_field(request, body); !wrong.empty())
        return model_error(
            request.path, 400, "invalid_request_error", "invalid_value", wrong + ": missing or invalid");

    state.model.requests.push_back({request.path, request.body});
    if (state.model.requests.size() > 2'000)
        state.model.requests.pop_front();
    model::scripted_response next;
    const auto found = std::ranges::find_if(
        state.model.responses, [&](const auto& a) { return request.body.contains(a.trigger); });
    if (found != state.model.responses.end()) {
        next = std::move(*found);
        state.model.responses.erase(found);
    }
    if (next.error)
        return scripted_error(request.path, next);

    const auto now = std::chrono::floor<std::chrono::seconds>(state.now()).time_since_epoch().count();
    if (!request.path.ends_with("/generations"))
        return model_json_response(model_reply(request, body["model"].get<std::string>(), next, now));
    if (next.ending == model::early_ending::refusal)
        return model_error(
            request.path, 400, "image_generation_user_error", "moderation_blocked", "Rejected.");
    const auto image =
        next.text ? *next.text
                  : base::to_base64(generate_placeholder_image(state.model.requests.size(), 768, 512));
    return model_json_response({{"created", now}, {"output_format", "jpeg"},
        {"data", nlohmann::ordered_json::array({{{"b64_json", image}}})}});
}

} // namespace coursegate::sandbox

#include "clients/account_linking_api.hpp"

#include "coursegate/base/error.hpp"

#include <array>
#include <utility>

namespace coursegate::telegram_bot {
namespace {

gateway_call build_post_request(std::string path, const telegram_user& user, std::string key)
{
    gateway_call out;
    out.method = "POST";
    out.path = std::move(path);
    out.body = nlohmann::json::object();
    out.body["telegram_id"] = user.id;
    out.key = std::move(key);
    return out;
}

// For responses that only a bug or a wrong setting in one of the two daemons can cause.
[[noreturn]] void throw_unexpected_response(const gateway_response& response)
{
    throw base::dependency_down("web-gateway rejected account linking: " + std::to_string(response.status) +
                                " " + response.error_code());
}

std::string_view proof_name(proof_kind proof)
{
    return proof == proof_kind::token   ? "token"
           : proof == proof_kind::code  ? "code"
           : proof == proof_kind::phone ? "phone"
                                        : "question";
}

link_status parse_link_status(const gateway_response& response)
{
    constexpr auto refusals = std::to_array<std::pair<std::string_view, link_status>>({
        {"proof_not_found", link_status::invalid_proof},
        {"invalid_value", link_status::invalid_proof}, // not a valid phone number
        {"wrong_code", link_status::wrong_code},
        {"forbidden", link_status::email_unusable},
        {"duplicate", link_status::telegram_taken},
        {"has_another_account", link_status::account_taken},
    });
    const auto error_code = response.error_code();
    for (const auto& [slug, meaning] : refusals)
        if (slug == error_code)
            return meaning;
    throw_unexpected_response(response);
}

} // namespace

async::task<link_options> fetch_link_options(gateway_client& gateway, const telegram_user& user,
    const std::string& bot_username, std::int64_t lesson_id, std::string key)
{
    auto call = build_post_request("/v1/telegram-links/pages", user, std::move(key));
    call.body["bot"] = bot_username;
    if (lesson_id > 0)
        call.body["lesson_id"] = lesson_id;
    const auto response = co_await gateway.call(std::move(call));
    if (!response.is_ok())
        throw_unexpected_response(response);
    link_options out;
    if (const auto url = response.body.find("url"); url != response.body.end() && url->is_string())
        out.page = url->get<std::string>();
    out.stepik_page = response.body.value("stepik_url", "");
    out.can_link_by_email = response.body.value("can_link_by_email", false);
    out.can_link_by_phone = response.body.value("can_link_by_phone", false);
    out.has_return_link = response.body.value("has_return_link", false);
    co_return out;
}

async::task<code_email_status> send_verification_code(gateway_client& gateway, const telegram_user& user,
    const std::string& email, const std::string& language, std::string key)
{
    auto call = build_post_request("/v1/telegram-links/emails", user, std::move(key));
    call.body["email"] = email;
    call.body["language"] = language;
    const auto response = co_await gateway.call(std::move(call));
    if (response.is_ok())
        co_return code_email_status::accepted;
    if (response.status == 400)
        co_return code_email_status::invalid_email;
    if (response.status == 404)
        co_return code_email_status::email_disabled;
    if (response.status == 429)
        co_return code_email_status::rate_limited;
    throw_unexpected_response(response);
}

async::task<link_result> link_account(gateway_client& gateway, const telegram_user& user, proof_kind by,
    const std::string& value, const std::string& language, std::string key)
{
    auto call = build_post_request("/v1/telegram-links", user, std::move(key));
    call.body["username"] = user.username;
    call.body[std::string(proof_name(by))] = value;
    call.body["language"] = language;
    if (by == proof_kind::token || by == proof_kind::phone)
        call.body["require_confirmation"] = true;
    const auto response = co_await gateway.call(std::move(call));
    link_result out;
    if (!response.is_ok()) {
        out.status = parse_link_status(response);
        co_return out;
    }
    if (response.status == 202) {
        out.status = link_status::needs_confirmation;
        out.question = response.body.value("question", "");
        out.ending_methods = response.body.value("ending_sign_in_methods", std::vector<std::string>());
        for (const auto& account : response.body.value("accounts", nlohmann::json::array()))
            out.offered.push_back({account.value("name", ""), account.value("email", ""),
                account.value("made_by", ""), account.value("is_self_registered", false),
                account.value("has_stepik", false), account.value("purchases", std::vector<std::string>())});
        co_return out;
    }
    out.status = response.body.value("is_new", true) ? link_status::linked : link_status::already_linked;
    out.lesson_id = response.body.value("lesson_id", std::int64_t{0});
    out.first_name = response.body.value("first_name", "");
    co_return out;
}

} // namespace coursegate::telegram_bot

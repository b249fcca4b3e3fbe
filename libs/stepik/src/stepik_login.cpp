#include "coursegate/stepik/stepik_login.hpp"
#include "coursegate/base/encoding.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/input/email.hpp"
#include "coursegate/input/text_cleanup.hpp"
#include "coursegate/input/unicode_properties.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>

namespace coursegate::stepik {
namespace {

using namespace std::chrono_literals;

constexpr auto call_deadline = 10s;                        // the person waits
constexpr std::size_t max_response_size = 4 * 1024 * 1024; // a hundred courses with all their texts
constexpr std::size_t max_ids = 100;                       // in one request: Stepik refuses long URLs
constexpr std::size_t max_emails = 10;
constexpr std::size_t max_name_length = 100;
constexpr std::int64_t max_token_seconds = 10'000'000;
// A background job that keeps failing at the same address must not open the circuit for people who sign in.
constexpr auto upstream = "stepik-sign-in";

base::error request_failed_error(const char* endpoint, int status)
{
    return base::fail(
        stepik_errc::unreachable, std::string(endpoint) + " answered " + std::to_string(status));
}

// ---- Parsing Stepik's responses, which may have any shape ----

nlohmann::json array_field(const nlohmann::json& object, const char* name)
{
    const auto at = object.is_object() ? object.find(name) : object.end();
    return object.is_object() && at != object.end() && at->is_array() ? *at : nlohmann::json::array();
}

nlohmann::json first_element(const nlohmann::json& object, const char* name)
{
    const auto all = array_field(object, name);
    return !all.empty() && all[0].is_object() ? all[0] : nlohmann::json::object();
}

std::int64_t integer_field(const nlohmann::json& object, const char* name)
{
    const auto at = object.is_object() ? object.find(name) : object.end();
    return object.is_object() && at != object.end() && at->is_number_integer() ? at->get<std::int64_t>() : 0;
}

std::string string_field(const nlohmann::json& object, const char* name)
{
    return object.contains(name) && object[name].is_string() ? object[name].get<std::string>()
                                                             : std::string();
}

std::string name_field(const nlohmann::json& object, const char* name)
{
    auto line = input::clean_text(string_field(object, name));
    return input::to_code_points(line).size() <= max_name_length ? line : std::string();
}

// The primary address comes first.
std::vector<std::string> verified_emails(const nlohmann::json& reply)
{
    std::vector<std::string> out;
    for (const auto& entry : array_field(reply, "email-addresses")) {
        if (!entry.is_object() || entry.value("is_verified", nlohmann::json()) != true)
            continue;
        const auto email = input::parse_email(string_field(entry, "email")).value;
        const bool is_first = entry.value("is_primary", nlohmann::json()) == true;
        if (email.has_value())
            out.insert(is_first ? out.begin() : out.end(), *email);
    }
    return out;
}

std::string ids_query(const std::vector<std::int64_t>& ids)
{
    std::string out;
    for (const auto id : ids)
        out += (out.empty() ? "ids%5B%5D=" : "&ids%5B%5D=") + std::to_string(id);
    return out;
}

} // namespace

std::string stepik_login::authorization_url(
    const std::string& redirect_uri, const std::string& state, const std::string& verifier) const
{
    return settings_.url +
           "/oauth2/authorize/?response_type=code&client_id=" + base::percent_encode(settings_.client_id) +
           "&redirect_uri=" + base::percent_encode(redirect_uri) +
           "&scope=read&state=" + base::percent_encode(state) +
           "&code_challenge_method=S256&code_challenge=" + base::to_base64url(base::sha256(verifier));
}

async::task<base::result<stepik_tokens>> stepik_login::fetch_tokens(
    std::string code, std::string redirect_uri, std::string verifier)
{
    http::client_request request;
    request.method = "POST";
    request.url = settings_.url + "/oauth2/token/";
    request.upstream = upstream;
    request.headers.set("Content-Type", "application/x-www-form-urlencoded");
    request.headers.set("Accept", "application/json");
    request.headers.set(
        "Authorization", "Basic " + base::to_base64(base::percent_encode(settings_.client_id) + ":" +
                                                    base::percent_encode(settings_.client_secret.expose())));
    request.body = "grant_type=authorization_code&code=" + base::percent_encode(code) +
                   "&redirect_uri=" + base::percent_encode(redirect_uri) + "&code_verifier=" + verifier;
    request.deadline = call_deadline;
    request.max_response_bytes = max_response_size;
    const auto reply = co_await web_.send(std::move(request));
    if (!reply.has_value())
        co_return base::fail(stepik_errc::unreachable, reply.error().code.message());
    const auto j = nlohmann::json::parse(reply->body, nullptr, false);
    if (reply->status == 400 || reply->status == 401) {
        const auto error = string_field(j, "error"); // invalid_grant comes with either status
        if (error == "invalid_client" || error == "unauthorized_client")
            co_return base::fail(
                stepik_errc::wrong_secret, "Stepik rejected the sign-in application: " + error);
        co_return base::fail(
            stepik_errc::refused, "Stepik's token endpoint returned " + std::to_string(reply->status));
    }
    if (reply->status != 200)
        co_return request_failed_error("Stepik's token endpoint", reply->status);
    const auto at = j.is_object() ? j.find("access_token") : j.end();
    if (!j.is_object() || at == j.end() || !at->is_string() || at->get_ref<const std::string&>().empty())
        co_return base::fail(stepik_errc::bad_response, "Stepik's token endpoint returned no token");
    stepik_tokens out;
    out.access = base::secret(at->get<std::string>());
    out.refresh = base::secret(string_field(j, "refresh_token"));
    out.lifetime =
        std::chrono::seconds(std::clamp<std::int64_t>(integer_field(j, "expires_in"), 0, max_token_seconds));
    co_return out;
}

async::task<base::result<nlohmann::json>> stepik_login::get(std::string path, base::secret token)
{
    http::client_request request;
    request.url = settings_.url + path;
    request.upstream = upstream;
    request.headers.set("Authorization", "Bearer " + token.expose());
    request.headers.set("Accept", "application/json");
    request.deadline = call_deadline;
    request.max_response_bytes = max_response_size;
    request.retries = 1;
    const auto reply = co_await web_.send(std::move(request));
    if (!reply.has_value())
        co_return base::fail(stepik_errc::unreachable, reply.error().code.message());
    if (reply->status != 200)
        co_return request_failed_error("Stepik's API", reply->status);
    auto j = nlohmann::json::parse(reply->body, nullptr, false);
    if (!j.is_object())
        co_return base::fail(stepik_errc::bad_response, "Stepik's API did not return a JSON object");
    co_return j;
}

async::task<base::result<stepik_visitor>> stepik_login::exchange_code(
    std::string code, std::string redirect_uri, std::string verifier)
{
    const auto tokens = co_await fetch_tokens(std::move(code), std::move(redirect_uri), std::move(verifier));
    if (!tokens.has_value())
        co_return tokens.error();
    const auto reply = co_await get("/api/stepics/1", tokens->access); // always returns the token's owner
    if (!reply.has_value())
        co_return reply.error();
    const auto person = first_element(*reply, "users");
    const auto profile = first_element(*reply, "profiles");
    stepik_visitor out;
    out.account.id = integer_field(person, "id");
    if (out.account.id <= 0)
        co_return base::fail(stepik_errc::bad_response, "Stepik did not identify the token owner");
    if (profile.value("is_guest", nlohmann::json()) == true)
        co_return base::fail(stepik_errc::refused, "the Stepik account is a guest account");
    out.account.first_name = name_field(person, "first_name");
    out.account.last_name = name_field(person, "last_name");
    out.tokens = *tokens;
    for (const auto& id : array_field(profile, "email_addresses"))
        if (id.is_number_integer() && out.email_ids.size() < max_emails)
            out.email_ids.push_back(id.get<std::int64_t>());
    co_return out;
}

async::task<stepik_account> stepik_login::load_account_details(
    stepik_visitor visitor, std::vector<std::int64_t> courses)
{
    auto out = std::move(visitor.account);
    if (!visitor.email_ids.empty()) {
        const auto reply =
            co_await get("/api/email-addresses?" + ids_query(visitor.email_ids), visitor.tokens.access);
        if (reply.has_value())
            out.emails = verified_emails(*reply);
    }
    if (courses.size() > max_ids)
        courses.resize(max_ids);
    if (!courses.empty()) {
        const auto reply = co_await get("/api/courses?" + ids_query(courses), visitor.tokens.access);
        if (!reply.has_value())
            out.unchecked_courses = courses;
        else
            for (const auto& course : array_field(*reply, "courses"))
                if (integer_field(course, "enrollment") > 0)
                    out.courses.push_back(integer_field(course, "id"));
    }
    co_return out;
}

} // namespace coursegate::stepik

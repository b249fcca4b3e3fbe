#include "clients/boomstream_client.hpp"

#include "domain/site_namespace.hpp"

#include "coursegate/base/text.hpp"
#include "coursegate/boomstream/boomstream_client.hpp"
#include "coursegate/boomstream/error_classification.hpp"
#include "coursegate/site/validation.hpp"
#include <nlohmann/json.hpp>

#include <algorithm>
#include <string_view>

namespace coursegate::web_gateway {
namespace {

using namespace std::chrono_literals;
using nlohmann::json;

constexpr auto call_deadline = 6s;                           // the same as for Stepik
constexpr std::size_t max_response_bytes = 16 * 1024 * 1024; // some 5 KB a video

// The member `name`, in any letter case; nullptr if it is missing.
const json* find_member(const json& object, std::string_view name)
{
    if (!object.is_object())
        return nullptr;
    for (auto it = object.begin(); it != object.end(); ++it)
        if (base::to_lower(it.key()) == name)
            return &*it;
    return nullptr;
}

std::string string_member(const json& object, std::string_view name)
{
    const auto* found = find_member(object, name);
    return found && found->is_string() ? found->get<std::string>() : std::string();
}

struct parsed_response
{
    std::optional<credential_problem> error{};
    json content;
};

// HTTP 200 does not mean success: the member `Status` decides, and it may be missing.
parsed_response parse_response(const base::result<http::client_response>& response)
{
    parsed_response out;
    out.error = credential_problem::boomstream_unavailable;
    if (!response.has_value())
        return out;
    out.content = json::parse(response->body, nullptr, false);
    const auto text = base::to_lower(string_member(out.content, "message"));
    if (response->status == 401 || response->status == 403 || boomstream::is_api_key_error(text)) {
        out.error = credential_problem::wrong_api_key;
        return out;
    }
    if (response->status != 200 || !out.content.is_object())
        return out;
    const auto status = base::to_lower(string_member(out.content, "status"));
    if (status.empty() || status == "success")
        out.error.reset();
    else if (text.find("not found") != text.npos && text.find("method not found") == text.npos)
        out.error = credential_problem::subscription_not_found;
    else
        out.error = credential_problem::boomstream_unclear;
    return out;
}

// A list comes as [...], {"Item": [...]} or {"Item": {...}}; an empty list also as "" or null. nullopt: the
// member is missing.
std::optional<std::vector<json>> list_member(const json& content, std::string_view name)
{
    const auto* list = find_member(content, name);
    if (!list)
        return std::nullopt;
    if (const auto* inner = find_member(*list, "item"))
        list = inner;
    if (list->is_array())
        return std::vector<json>(list->begin(), list->end());
    if (list->is_object() && !list->empty())
        return std::vector<json>{*list};
    return std::vector<json>();
}

std::optional<std::vector<boomstream_video>> parse_videos(const json& content)
{
    auto items = list_member(content, "medias");
    if (!items)
        items = list_member(content, "items");
    if (!items)
        return std::nullopt;
    std::vector<boomstream_video> out;
    for (const auto& item : *items)
        if (auto code = string_member(item, "code"); !code.empty())
            out.push_back({std::move(code), string_member(item, "title")});
    return out;
}

} // namespace

async::task<base::result<http::client_response>> boomstream_client::post(std::string method,
    base::secret api_key, std::optional<std::string> subscription, std::chrono::milliseconds deadline)
{
    json body;
    if (subscription)
        body["code"] = *subscription;
    return call("ppv/" + method, std::move(api_key), std::move(body), deadline);
}

async::task<base::result<http::client_response>> boomstream_client::call(
    std::string path, base::secret api_key, json body, std::chrono::milliseconds deadline)
{
    const boomstream::boomstream_settings daemons;
    const bool is_list = path == "ppv/listmedia" || path == "ppv/listbuyers";
    body["ver"] = is_list ? daemons.list_version : daemons.version;
    body["format"] = "json";
    http::client_request request;
    request.method = "POST";
    request.url = url_ + "/api/" + path;
    request.headers.set("Authorization", "Bearer " + api_key.expose());
    request.headers.set("Content-Type", "application/json");
    request.headers.set("Accept", "application/json");
    request.body = body.dump();
    request.deadline = deadline;
    request.max_response_bytes = max_response_bytes;
    co_return co_await web_.send(std::move(request));
}

async::task<std::optional<credential_problem>> boomstream_client::check_api_key(base::secret api_key)
{
    std::string method = "list";
    std::optional<std::string> none;
    auto response = co_await post(std::move(method), std::move(api_key), std::move(none), call_deadline);
    const auto error = parse_response(response).error;
    // A project with nothing to list still has a valid key.
    co_return error == credential_problem::subscription_not_found ? std::nullopt : error;
}

async::task<subscription_list> boomstream_client::list_subscriptions(
    base::secret api_key, std::chrono::milliseconds deadline)
{
    std::string method = "list";
    std::optional<std::string> none;
    auto response = co_await post(std::move(method), std::move(api_key), std::move(none), deadline);
    const auto got = parse_response(response);
    subscription_list out;
    out.error = got.error;
    if (got.error)
        co_return out;
    for (const auto& item : list_member(got.content, "items").value_or(std::vector<json>())) {
        const auto code = string_member(item, "code");
        if (!code.empty())
            out.codes.push_back(code);
        if (const auto kind = base::to_lower(string_member(item, "type"));
            kind == "group" || kind == "single")
            out.kinds.emplace(code, kind);
    }
    co_return out;
}

async::task<subscription_view> boomstream_client::list_videos(
    base::secret api_key, std::string subscription, std::chrono::milliseconds deadline)
{
    std::string method = "listmedia";
    std::optional<std::string> code = std::move(subscription);
    auto response = co_await post(std::move(method), std::move(api_key), std::move(code), deadline);
    auto got = parse_response(response);
    subscription_view out;
    out.error = got.error;
    if (!got.error)
        out.videos = parse_videos(got.content);
    co_return out;
}

async::task<subscription_view> boomstream_client::check_api_key(
    base::secret api_key, std::string subscription)
{
    auto out = co_await list_videos(api_key, subscription, call_deadline);
    if (out.error)
        co_return out;
    // ppv/info may insist on a buyer, and a new subscription has none.
    auto all = co_await list_subscriptions(std::move(api_key), call_deadline);
    out.kind = all.kinds[subscription];
    co_return out;
}

// Each call names a subscription that does not exist. If Boomstream objects to that, it has let the key use the method.
async::task<std::optional<credential_problem>> boomstream_client::check_buyer_permissions(
    base::secret api_key)
{
    const json nobody{{"code", "00000000"}, {"media", "00000000"}, {"hash", "000000000"},
        {"email", "key-check@coursegate.invalid"}, {"notification", 0}};
    static constexpr const char* paths[] = {
        "ppv/listbuyers", "ppv/addbuyer", "ppv/updatebuyer", "ppv/deletebuyer"};
    for (const auto* path : paths) {
        const auto response = co_await call(path, api_key, nobody, call_deadline);
        if (!response.has_value() || response->status == 429 || response->status >= 500)
            co_return credential_problem::boomstream_unavailable;
        const auto got = parse_response(response);
        if (got.error == credential_problem::wrong_api_key ||
            (got.error && !boomstream::is_parameter_error(string_member(got.content, "message"))))
            co_return credential_problem::buyer_calls_refused;
    }
    co_return std::nullopt;
}

async::task<boomstream_file> boomstream_client::find_file_by_title(base::secret api_key, std::string title)
{
    std::string path = "media/folder";
    json body{{"limit", 100}, {"sortfield", "added"}, {"sortdirection", "desc"}};
    const auto got =
        parse_response(co_await call(std::move(path), std::move(api_key), std::move(body), call_deadline));
    boomstream_file out{got.error};
    for (const auto& item : list_member(got.content, "medias").value_or(std::vector<json>())) {
        const auto* size = find_member(item, "filesize");
        const bool is_processed = base::to_lower(string_member(item, "mediastatus")) == "done";
        // An upload URL that never got its file may be listed, too.
        const bool has_bytes =
            size != nullptr && size->dump().find_first_of("123456789") != std::string::npos;
        if (string_member(item, "title") == title && (is_processed || has_bytes) && !out.is_processed) {
            out.code = string_member(item, "code");
            out.is_processed = is_processed;
        }
    }
    co_return out;
}

async::task<boomstream_file> boomstream_client::create_upload_url(base::secret api_key, std::string title)
{
    std::string path = "media/upload";
    json body{{"title", title}};
    const auto got = parse_response(co_await call(std::move(path), api_key, std::move(body), call_deadline));
    boomstream_file out{got.error};
    out.upload_url = string_member(got.content, "uploadurl");
    // stage reads the URL, and must not learn the key from it.
    if (!out.error &&
        (!out.upload_url->starts_with("http") || out.upload_url->find(api_key.expose()) != std::string::npos))
        out.error = credential_problem::boomstream_unclear;
    co_return out;
}

// After a refusal the list decides, because the response to a video that is added twice is unknown.
async::task<std::optional<credential_problem>> boomstream_client::add_video(
    base::secret api_key, std::string subscription, std::string code)
{
    std::string path = "ppv/addmedia";
    json body{{"code", subscription}, {"media", code}};
    const auto added =
        parse_response(co_await call(std::move(path), api_key, std::move(body), call_deadline));
    if (!added.error || added.error == credential_problem::boomstream_unavailable)
        co_return added.error;
    const auto listed = co_await list_videos(std::move(api_key), std::move(subscription), call_deadline);
    for (const auto& video : listed.videos.value_or(std::vector<boomstream_video>()))
        if (video.code == code)
            co_return std::nullopt;
    co_return listed.error ? listed.error : added.error;
}

} // namespace coursegate::web_gateway

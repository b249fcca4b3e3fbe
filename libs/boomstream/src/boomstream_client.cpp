#include "coursegate/boomstream/boomstream_client.hpp"
#include "coursegate/boomstream/error_classification.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/boomstream/moscow_time.hpp"
#include "coursegate/boomstream/placeholder_email.hpp"
#include "coursegate/metrics/metrics.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::boomstream {

namespace {

constexpr std::size_t max_response_size = 1024 * 1024;
constexpr std::size_t list_limit = 32 * 1024 * 1024; // some 300 bytes a buyer; must fit 512 MB when parsed
constexpr std::size_t max_catalog_size = 16 * 1024 * 1024; // some 5 KB a video
constexpr std::size_t poster_limit = 8 * 1024 * 1024;

nlohmann::json common_parameters(const boomstream_settings& options)
{
    return {{"ver", options.version}, {"format", "json"}};
}

nlohmann::json list_parameters(const boomstream_settings& options, const std::string& subscription)
{
    return {{"ver", options.list_version}, {"format", "json"}, {"code", subscription}};
}

// Replaces invalid UTF-8 (in an email address, say), so that the worker gets no exception.
std::string serialize_body(const nlohmann::json& body)
{
    return body.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
}

answers::raw_response to_raw_response(const http::client_response& response)
{
    answers::raw_response out;
    out.status = response.status;
    out.body = response.body;
    out.retry_after = response.retry_after();
    return out;
}

void count_call(std::string_view method, std::string_view outcome)
{
    metrics::get_counter("coursegate_boomstream_calls_total", "Calls to Boomstream by method and outcome",
        {{"method", std::string(method)}, {"outcome", std::string(outcome)}})
        .increment();
}

const base::secret no_hash; // for a call that is about no buyer

} // namespace

boomstream_client::boomstream_client(http::client& web, boomstream_settings options)
    : web_(web), settings_(std::move(options))
{}

template <class T>
async::task<call_result<T>> boomstream_client::call_api(endpoint target, const nlohmann::json& body,
    const base::secret& api_key, const base::secret& hash, reader<T> read)
{
    const std::string method(target.method);
    http::client_request request;
    request.method = "POST";
    request.url = settings_.url + "/api/" + std::string(target.object) + "/" + method;
    request.headers.set("Authorization", "Bearer " + api_key.expose());
    request.headers.set("Content-Type", "application/json");
    request.headers.set("Accept", "application/json");
    request.body = serialize_body(body);
    request.deadline = settings_.deadline;
    request.max_response_bytes = target.max_response_bytes;
    if (method == "listbuyers") {
        request.deadline = settings_.deadline * buyer_list_deadline_factor;
        // A list that keeps failing must not open the circuit for grants.
        request.upstream = "boomstream-lists";
    }
    auto sent = co_await web_.send(std::move(request));
    if (sent.has_value()) {
        const answers::redacted_secrets secrets{api_key, hash};
        auto out = read(to_raw_response(*sent), secrets);
        count_call(method, out.has_value() ? "ok" : to_string(out.error().code));
        co_return out;
    }

    call_error failed;
    failed.message = sent.error().detail;
    if (sent.error().code == http::errc::circuit_open)
        failed.code = outcome::circuit_open;
    else
        failed.code = http::is_definitely_unsent(sent.error()) ? outcome::not_sent : outcome::unknown;
    count_call(method, to_string(failed.code));
    co_return failed;
}

async::task<call_result<granted>> boomstream_client::put_buyer(std::string method, access request)
{
    auto body = common_parameters(settings_);
    body["code"] = request.subscription;
    body["media"] = request.media;
    body["email"] = request.email;
    body["hash"] = request.hash.expose();
    body["notification"] = 0; // Boomstream sends no email: we notify the student ourselves
    body["access_expire"] = format_moscow_time(request.ends_at);
    if (request.activations)
        body["activation"] = *request.activations;
    co_return co_await call_api(
        {method, max_response_size}, body, request.api_key, request.hash, answers::parse_grant);
}

async::task<call_result<granted>> boomstream_client::grant(access request)
{
    std::string method = "addbuyer";
    co_return co_await put_buyer(std::move(method), std::move(request));
}

async::task<call_result<granted>> boomstream_client::extend(access request)
{
    std::string method = "updatebuyer";
    auto out = co_await put_buyer(std::move(method), std::move(request));
    // The buyer existed a moment ago, so treat the outcome as unknown.
    if (!out.has_value() && out.error().code == outcome::other_code) {
        auto unclear = out.error();
        unclear.code = outcome::unknown;
        co_return unclear;
    }
    co_return out;
}

async::task<call_result<void>> boomstream_client::revoke(
    base::secret api_key, std::string subscription, base::secret hash)
{
    const std::string method = "deletebuyer";
    auto body = common_parameters(settings_);
    body["code"] = subscription;
    body["hash"] = hash.expose();
    co_return co_await call_api({method, max_response_size}, body, api_key, hash, answers::parse_revoke);
}

async::task<call_result<std::vector<listed_buyer>>> boomstream_client::list_buyers(
    base::secret api_key, std::string subscription)
{
    const std::string method = "listbuyers";
    const auto body = list_parameters(settings_, subscription);
    co_return co_await call_api({method, list_limit}, body, api_key, no_hash, answers::parse_buyer_list);
}

async::task<call_result<int>> boomstream_client::fetch_activations(access buyer)
{
    const std::string method = "info";
    auto body = common_parameters(settings_);
    body["code"] = buyer.subscription;
    body["media"] = buyer.media;
    body["email"] = buyer.email;
    body["hash"] = buyer.hash.expose();
    co_return co_await call_api(
        {method, max_response_size}, body, buyer.api_key, buyer.hash, answers::parse_activations);
}

async::task<call_result<std::vector<listed_subscription>>> boomstream_client::list_subscriptions(
    base::secret api_key)
{
    const std::string method = "list";
    auto body = common_parameters(settings_);
    co_return co_await call_api(
        {method, max_catalog_size}, body, api_key, no_hash, answers::parse_subscriptions);
}

async::task<call_result<std::string>> boomstream_client::create_subscription(
    base::secret api_key, std::string name)
{
    const std::string method = "create";
    auto body = common_parameters(settings_);
    body["name"] = name;
    body["subscription_type"] = "password";
    body["type"] = "single";
    body["access_expire"] = format_moscow_time(no_expiry_date()); // each buyer has their own expiry date
    body["activation"] = activations_of_new_subscription;
    body["device_ban"] = 0;
    body["ip_recovery"] = 0; // else a neighbour behind the same address would watch, too
    co_return co_await call_api(
        {method, max_response_size}, body, api_key, no_hash, answers::parse_created_code);
}

async::task<call_result<void>> boomstream_client::delete_subscription(
    base::secret api_key, std::string subscription)
{
    const std::string method = "delete";
    auto body = common_parameters(settings_);
    body["code"] = subscription;
    co_return co_await call_api({method, max_response_size}, body, api_key, no_hash, answers::parse_success);
}

async::task<call_result<void>> boomstream_client::add_video(
    base::secret api_key, std::string subscription, std::string media)
{
    const std::string method = "addmedia";
    auto body = common_parameters(settings_);
    body["code"] = subscription;
    body["media"] = media;
    co_return co_await call_api({method, max_response_size}, body, api_key, no_hash, answers::parse_success);
}

async::task<call_result<std::vector<video_info>>> boomstream_client::list_videos(
    base::secret api_key, std::string subscription)
{
    const std::string method = "listmedia";
    const auto body = list_parameters(settings_, subscription);
    co_return co_await call_api(
        {method, max_catalog_size}, body, api_key, no_hash, answers::parse_video_details);
}

async::task<call_result<std::vector<video_info>>> boomstream_client::video_details(
    base::secret api_key, std::vector<std::string> media)
{
    const std::string method = "bulkinfo";
    auto body = common_parameters(settings_);
    body["code"] = media;
    co_return co_await call_api(
        {method, max_response_size, "media"}, body, api_key, no_hash, answers::parse_video_details);
}

async::task<call_result<bool>> boomstream_client::has_video(base::secret api_key, std::string media)
{
    const std::string method = "info";
    auto body = common_parameters(settings_);
    body["code"] = media;
    const auto found = co_await call_api(
        {method, max_response_size, "media"}, body, api_key, no_hash, answers::parse_success);
    if (!found.has_value() && !found.error().needs_person)
        co_return found.error();
    co_return found.has_value();
}

// Each call names a subscription that does not exist. If Boomstream objects to that, it has let the key use the method.
async::task<call_result<void>> boomstream_client::check_buyer_permissions(base::secret api_key)
{
    static constexpr const char* methods[] = {"listbuyers", "addbuyer", "updatebuyer", "deletebuyer"};
    for (const std::string method : methods) {
        auto body = list_parameters(settings_, "00000000");
        if (method != "listbuyers")
            body.update({{"ver", settings_.version}, {"media", "00000000"}, {"hash", "000000000"},
                {"email", std::string("key-check@") + default_placeholder_domain}, {"notification", 0}});
        const auto result =
            co_await call_api({method, max_response_size}, body, api_key, no_hash, answers::parse_success);
        if (!result.has_value() &&
            !(result.error().code == outcome::rejected && is_parameter_error(result.error().message)))
            co_return result;
    }
    co_return call_result<void>();
}

async::task<call_result<folder_page>> boomstream_client::list_folder(
    base::secret api_key, std::string folder, std::size_t offset)
{
    const std::string method = "folder";
    auto body = common_parameters(settings_);
    body.update(
        {{"limit", folder_page_size}, {"offset", offset}, {"sortfield", "added"}, {"sortdirection", "desc"}});
    if (!folder.empty())
        body["code"] = folder;
    co_return co_await call_api(
        {method, max_catalog_size, "media"}, body, api_key, no_hash, answers::parse_folder_page);
}

async::task<call_result<std::string>> boomstream_client::create_upload_url(
    base::secret api_key, std::string title)
{
    const std::string method = "upload";
    auto body = common_parameters(settings_);
    body["title"] = title;
    co_return co_await call_api(
        {method, max_response_size, "media"}, body, api_key, no_hash, answers::parse_upload_url);
}

// Posters are on other servers than the API and use their own upstream: an outage of one says nothing about
// the other.
async::task<call_result<std::string>> boomstream_client::download_poster(std::string url)
{
    call_error no;
    no.code = outcome::rejected;
    if (!url.starts_with("https://") && !url.starts_with(settings_.url + "/")) {
        no.message = "poster URL is not allowed";
        co_return no;
    }
    http::client_request request;
    request.url = std::move(url);
    request.headers.set("Accept", "image/jpeg, image/png");
    request.deadline = settings_.deadline;
    request.max_response_bytes = poster_limit;
    request.max_redirects = 2;
    request.upstream = "boomstream-posters";
    auto sent = co_await web_.send(std::move(request));
    if (sent.has_value() && sent->status == 200) {
        count_call("poster", "ok");
        co_return std::move(sent->body);
    }
    no.message = sent.has_value() ? "HTTP " + std::to_string(sent->status) : sent.error().detail;
    count_call("poster", to_string(no.code));
    co_return no;
}

base::circuit_state boomstream_client::circuit_state() const
{
    return web_.circuit_state(settings_.url);
}

} // namespace coursegate::boomstream

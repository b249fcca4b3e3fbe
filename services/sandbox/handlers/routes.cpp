#include "handlers/routes.hpp"

#include "handlers/boomstream/player.hpp"
#include "handlers/control/routes.hpp"
#include "handlers/crypto_pay/api.hpp"
#include "handlers/images/placeholder_image.hpp"
#include "handlers/model/api.hpp"
#include "handlers/stepik/html_pages.hpp"
#include "handlers/stepik/oauth.hpp"
#include "handlers/stripe/api.hpp"
#include "handlers/telegram/login_page.hpp"
#include "handlers/yookassa/api.hpp"

#include "domain/string_helpers.hpp"

#include "coursegate/base/encoding.hpp"

#include <algorithm>
#include <cctype>

namespace coursegate::sandbox {

namespace {

// A browser's /favicon.ico is not a call to the player.
bool is_player_path(const http::request& request)
{
    const auto code = request.path_parameters.find("code");
    return code == request.path_parameters.end() ||
           (code->second.size() == 8 &&
               std::ranges::all_of(code->second, [](unsigned char c) { return std::isalnum(c) != 0; }));
}

async::task<http::response> unknown_route_response()
{
    co_return http::response::error(404, "not_found", "no simulated service at this URL");
}

// Maps the sandbox's equivalents of links to t.me to /phone: a bot with ?start=, ?startchannel or ?startgroup,
// a public channel or its post, /+invitation and /$invoice.
std::optional<std::string> phone_page_url(world& state, const http::request& request)
{
    const auto name = request.path.substr(1, request.path.find('/', 1) - 1);
    if (name.starts_with('$'))
        return "/phone#invoice=" + base::percent_encode(name.substr(1));
    if (state.messenger.find_chat_by_link(name) != nullptr)
        return "/phone#chat=" + base::percent_encode(name);
    const auto add = request.query.get("startchannel") ? "&add=channel"
                     : request.query.get("startgroup") ? "&add=supergroup"
                                                       : "";
    for (const auto& [id, b] : state.messenger.bots())
        if (state.messenger.find_account(id)->username == name)
            return "/phone#bot=" + name +
                   "&start=" + base::percent_encode(request.query.get("start").value_or("")) + add;
    return std::nullopt;
}

async::task<http::response> redirect_to(std::string address)
{
    co_return http::response::redirect(std::move(address));
}

http::response image_response(const world& state, std::int64_t id, int width, int height)
{
    if (const auto own = state.school.images.find(id); own != state.school.images.end())
        return http::response::text(200, own->second, "image/png");
    const auto seed = static_cast<std::uint64_t>(id);
    return http::response::text(200, generate_placeholder_image(seed, width, height), "image/jpeg");
}

http::response poster_of_video(const world& state, const http::request& request)
{
    const auto& code = request.path_parameters.at("code");
    const auto* const project = state.project_with_media(code);
    const auto* const video = project == nullptr ? nullptr : project->find_media(code);
    if (video == nullptr)
        return http::response::error(404, "not_found", "no such video");
    return image_response(state, video->lesson, 320, 180);
}

http::response cover_of_course(const world& state, const http::request& request)
{
    const auto id = to_integer(request.path_parameters.at("course"));
    if (!id || state.find_course(*id) == nullptr)
        return http::response::error(404, "not_found", "no such course");
    return image_response(state, *id, 320, 320);
}

} // namespace

// NOLINTNEXTLINE(readability-function-size): this is a table.
std::vector<http::route> routes(world& state, fault_injector& injector, stepik_api& stepik,
    boomstream_api& boomstream, telegram_api& telegram, payment_webhooks& webhooks)
{
    // Both services live below /api and are told apart by the object's name.
    const auto api_get = [&](http::request& request) {
        const auto object = request.path_parameters.find("object")->second;
        if (boomstream_api::serves_api_object(object))
            return injector.handle(target::boomstream, request,
                [&](response_info& info) { return boomstream.handle_request(request, info); });
        return injector.handle(
            target::stepik, request, [&](response_info& info) { return stepik.handle_get(request, info); });
    };
    const auto api_post = [&](http::request& request) {
        const auto object = request.path_parameters.find("object")->second;
        if (boomstream_api::serves_api_object(object))
            return injector.handle(target::boomstream, request,
                [&](response_info& info) { return boomstream.handle_request(request, info); });
        return injector.handle(
            target::stepik, request, [&](response_info& info) { return stepik.handle_post(request, info); });
    };
    const auto token = [&](http::request& request) {
        return injector.handle(target::stepik, request,
            [&](response_info& info) { return issue_stepik_token(state, request, info); });
    };
    const auto authorize = [&](http::request& request) {
        return injector.handle(target::stepik, request,
            [&](response_info& info) { return authorize_at_stepik(state, request, info); });
    };
    const auto player = [&](http::request& request) {
        if (auto phone = phone_page_url(state, request))
            return redirect_to(std::move(*phone));
        if (!is_player_path(request))
            return unknown_route_response();
        return injector.handle(target::boomstream, request,
            [&](response_info& info) { return show_player(state, request, info); });
    };
    const auto config = [&](http::request& request) {
        if (!is_player_path(request))
            return unknown_route_response();
        return injector.handle(target::boomstream, request,
            [&](response_info& info) { return player_config(state, request, info); });
    };

    const auto poster = [&](http::request& request) {
        if (!is_player_path(request))
            return unknown_route_response();
        return injector.handle(
            target::boomstream, request, [&](response_info&) { return poster_of_video(state, request); });
    };
    const auto cover = [&](http::request& request) {
        return injector.handle(
            target::stepik, request, [&](response_info&) { return cover_of_course(state, request); });
    };

    const auto bot = [&](http::request& request) {
        if (!telegram_api::is_bot_api_path(request)) {
            const auto address = phone_page_url(state, request);
            return address ? redirect_to(*address) : unknown_route_response();
        }
        return injector.handle_async(target::telegram, request,
            [&](response_info& info) { return telegram.handle_method_call(request, info); });
    };
    const auto bot_file = [&](http::request& request) {
        if (!telegram_api::is_bot_api_path(request))
            return unknown_route_response();
        return injector.handle(target::telegram, request,
            [&](response_info& info) { return telegram.serve_file_download(request, info); });
    };

    const auto yookassa = [&](http::request& request) {
        return injector.handle(target::yookassa, request,
            [&](response_info& info) { return handle_yookassa_request(state, request, info); });
    };
    const auto stripe = [&](http::request& request) {
        return injector.handle(
            target::stripe, request, [&](response_info&) { return handle_stripe_request(state, request); });
    };
    const auto crypto_pay = [&](http::request& request) {
        return injector.handle(target::crypto_pay, request,
            [&](response_info& info) { return handle_crypto_pay_request(state, request, info); });
    };

    std::vector<http::route> out;
    for (auto& group : {course_routes(state), student_routes(state), pass_routes(state), fault_routes(state),
             game_day_routes(state), settings_routes(state), call_log_routes(state),
             subscription_routes(state), telegram_routes(state), chat_routes(state), star_routes(state),
             gift_routes(state), payment_routes(state, webhooks), phone_routes(state, injector.waiting()),
             page_routes(), stepik_page_routes(state), login_widget_routes(state), model_routes(state)})
        out.insert(out.end(), group.begin(), group.end());

    out.push_back({"POST", "/oauth2/token/", token});
    out.push_back({"GET", "/oauth2/authorize/", authorize});
    out.push_back({"POST", "/oauth2/authorize/", authorize});
    for (const auto* pattern : {"/api/{object}", "/api/{object}/", "/api/{object}/{item}",
             "/api/{object}/{item}/", "/api/{object}/{item}/{action}"})
    {
        out.push_back({"GET", pattern, api_get});
        out.push_back({"POST", pattern, api_post});
    }
    for (const auto* pattern : {"/{bot}/", "/{bot}/{method}", "/{bot}/test/{method}"}) {
        out.push_back({"GET", pattern, bot});
        out.push_back({"POST", pattern, bot});
    }
    for (const auto* method : {"GET", "POST"}) {
        for (const auto* pattern : {"/yookassa/v3/{object}", "/yookassa/v3/{object}/{item}",
                 "/yookassa/v3/{object}/{item}/{action}"})
            out.push_back({method, pattern, yookassa});
        out.push_back({method, "/crypto-pay/api/{method}", crypto_pay});
    }
    for (const auto* pattern : {"checkout/sessions", "checkout/sessions/{item}", "refunds", "refunds/{item}",
             "disputes", "payment_intents", "payment_intents/{item}", "payment_methods/{item}"})
        out.push_back({"GET", std::string("/stripe/v1/") + pattern, stripe});
    for (const auto* pattern : {"checkout/sessions", "checkout/sessions/{item}/expire", "refunds",
             "payment_intents", "payment_methods/{item}/detach"})
        out.push_back({"POST", std::string("/stripe/v1/") + pattern, stripe});
    const auto model = [&](http::request& request) {
        return injector.handle(
            target::model, request, [&](response_info&) { return handle_model_request(state, request); });
    };
    for (const auto* path : {"chat/completions", "messages", "images/generations"})
        out.push_back({"POST", std::string("/model/v1/") + path, model});
    out.push_back({"GET", "/file/{bot}/files/{file}", bot_file});
    out.push_back({"GET", "/player.html", player});
    out.push_back({"GET", "/{code}", player});
    out.push_back({"GET", "/{code}/config", config});
    out.push_back({"GET", "/{code}/poster.jpg", poster});
    out.push_back({"GET", "/media/cache/images/courses/{course}/cover.png", cover});
    return out;
}

http::server_settings server_settings(const std::string& host, int port)
{
    http::server_settings out;
    out.host = host;
    out.port = port;
    out.header_limit = 256 * 1024;
    out.body_limit = 32 * 1024 * 1024;
    out.handler_deadline = std::chrono::hours(1);
    out.metrics_name = "sandbox";
    out.access_log = false;
    out.security_headers = false; // the real services don't send our headers; the page sets its own
    return out;
}

} // namespace coursegate::sandbox

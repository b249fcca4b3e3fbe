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
bool is_player_path(const http::request& r)
{
    const auto code = r.path_parameters.find("code");
    return code == r.path_parameters.end() ||
           (code->second.size() == 8 &&
               std::ranges::all_of(code->second, [](unsigned char c) { return std::isalnum(c) != 0; }));
}

async::task<http::response> unknown_route_response()
{
    co_return http::response::error(404, "not_found", "no simulated service at this URL");
}

// Maps the sandbox's equivalents of links to t.me to /phone: a bot with ?start=, ?startchannel or ?startgroup,
// a public channel or its post, /+invitation and /$invoice.
std::optional<std::string> phone_page_url(world& w, const http::request& r)
{
    const auto name = r.path.substr(1, r.path.find('/', 1) - 1);
    if (name.starts_with('$'))
        return "/phone#invoice=" + base::percent_encode(name.substr(1));
    if (w.messenger.find_chat_by_link(name) != nullptr)
        return "/phone#chat=" + base::percent_encode(name);
    const auto add = r.query.get("startchannel") ? "&add=channel"
                     : r.query.get("startgroup") ? "&add=supergroup"
                                                 : "";
    for (const auto& [id, b] : w.messenger.bots())
        if (w.messenger.find_account(id)->username == name)
            return "/phone#bot=" + name +
                   "&start=" + base::percent_encode(r.query.get("start").value_or("")) + add;
    return std::nullopt;
}

async::task<http::response> redirect_to(std::string address)
{
    co_return http::response::redirect(std::move(address));
}

http::response image_response(const world& w, std::int64_t id, int width, int height)
{
    if (const auto own = w.school.images.find(id); own != w.school.images.end())
        return http::response::text(200, own->second, "image/png");
    const auto seed = static_cast<std::uint64_t>(id);
    return http::response::text(200, generate_placeholder_image(seed, width, height), "image/jpeg");
}

http::response poster_of_video(const world& w, const http::request& r)
{
    const auto& code = r.path_parameters.at("code");
    const auto* const of = w.project_with_media(code);
    const auto* const video = of == nullptr ? nullptr : of->find_media(code);
    if (video == nullptr)
        return http::response::error(404, "not_found", "no such video");
    return image_response(w, video->lesson, 320, 180);
}

http::response cover_of_course(const world& w, const http::request& r)
{
    const auto id = to_integer(r.path_parameters.at("course"));
    if (!id || w.find_course(*id) == nullptr)
        return http::response::error(404, "not_found", "no such course");
    return image_response(w, *id, 320, 320);
}

} // namespace

// NOLINTNEXTLINE(readability-function-size): this is a table.
std::vector<http::route> routes(world& w, fault_injector& st, stepik_api& stepik, boomstream_api& boomstream,
    telegram_api& telegram, payment_webhooks& webhooks)
{
    // Both services live below /api and are told apart by the object's name.
    const auto api_get = [&](http::request& r) {
        const auto object = r.path_parameters.find("object")->second;
        if (boomstream_api::serves_api_object(object))
            return st.handle(
                target::boomstream, r, [&](response_info& a) { return boomstream.handle_request(r, a); });
        return st.handle(target::stepik, r, [&](response_info& a) { return stepik.handle_get(r, a); });
    };
    const auto api_post = [&](http::request& r) {
        const auto object = r.path_parameters.find("object")->second;
        if (boomstream_api::serves_api_object(object))
            return st.handle(
                target::boomstream, r, [&](response_info& a) { return boomstream.handle_request(r, a); });
        return st.handle(target::stepik, r, [&](response_info& a) { return stepik.handle_post(r, a); });
    };
    const auto token = [&](http::request& r) {
        return st.handle(target::stepik, r, [&](response_info& a) { return issue_stepik_token(w, r, a); });
    };
    const auto authorize = [&](http::request& r) {
        return st.handle(target::stepik, r, [&](response_info& a) { return authorize_at_stepik(w, r, a); });
    };
    const auto player = [&](http::request& r) {
        if (auto phone = phone_page_url(w, r))
            return redirect_to(std::move(*phone));
        if (!is_player_path(r))
            return unknown_route_response();
        return st.handle(target::boomstream, r, [&](response_info& a) { return show_player(w, r, a); });
    };
    const auto config = [&](http::request& r) {
        if (!is_player_path(r))
            return unknown_route_response();
        return st.handle(target::boomstream, r, [&](response_info& a) { return player_config(w, r, a); });
    };

    const auto poster = [&](http::request& r) {
        if (!is_player_path(r))
            return unknown_route_response();
        return st.handle(target::boomstream, r, [&](response_info&) { return poster_of_video(w, r); });
    };
    const auto cover = [&](http::request& r) {
        return st.handle(target::stepik, r, [&](response_info&) { return cover_of_course(w, r); });
    };

    const auto bot = [&](http::request& r) {
        if (!telegram_api::is_bot_api_path(r)) {
            const auto address = phone_page_url(w, r);
            return address ? redirect_to(*address) : unknown_route_response();
        }
        return st.handle_async(
            target::telegram, r, [&](response_info& a) { return telegram.handle_method_call(r, a); });
    };
    const auto bot_file = [&](http::request& r) {
        if (!telegram_api::is_bot_api_path(r))
            return unknown_route_response();
        return st.handle(
            target::telegram, r, [&](response_info& a) { return telegram.serve_file_download(r, a); });
    };

    const auto yookassa = [&](http::request& r) {
        return st.handle(
            target::yookassa, r, [&](response_info& a) { return handle_yookassa_request(w, r, a); });
    };
    const auto stripe = [&](http::request& r) {
        return st.handle(target::stripe, r, [&](response_info&) { return handle_stripe_request(w, r); });
    };
    const auto crypto_pay = [&](http::request& r) {
        return st.handle(
            target::crypto_pay, r, [&](response_info& a) { return handle_crypto_pay_request(w, r, a); });
    };

    std::vector<http::route> out;
    for (auto& group : {course_routes(w), student_routes(w), pass_routes(w), fault_routes(w),
             game_day_routes(w), settings_routes(w), call_log_routes(w), subscription_routes(w),
             telegram_routes(w), chat_routes(w), star_routes(w), gift_routes(w), payment_routes(w, webhooks),
             phone_routes(w, st.waiting()), page_routes(), stepik_page_routes(w), login_widget_routes(w),
             model_routes(w)})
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
    const auto model = [&](http::request& r) {
        return st.handle(target::model, r, [&](response_info&) { return handle_model_request(w, r); });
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

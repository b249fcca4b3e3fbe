#include "handlers/boomstream/player.hpp"
#include "handlers/boomstream/false_assumptions.hpp"

#include "domain/string_helpers.hpp"

#include "coursegate/base/url.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

namespace coursegate::sandbox {

using json = nlohmann::ordered_json;

namespace {

// Added to the player's URL once its code has been exchanged for a cookie.
constexpr auto exchanged_parameter = "exchanged";

struct playback_check
{
    const media_item* video = nullptr;
    playback_result state = playback_result::no_code;
};

// The real player identifies a device by a cookie. Where that is not simulated, user agent and address do.
std::string device_of(world& state, const http::request& request)
{
    if (state.settings.false_assumption == "B9")
        return state.random.next_digits(9);
    if (state.settings.player_cookie == cookie_use::unused)
        return request.headers.get("X-Device")
            .value_or(request.headers.get("User-Agent").value_or("") + "|" + request.remote_address);
    const auto cookies = request.headers.get("Cookie").value_or("");
    constexpr std::string_view name = "device="; // the end of both cookies' names
    const auto at = cookies.find(name);
    return at == std::string::npos ? "" : cookies.substr(at + name.size(), 9);
}

// A cross-site iframe needs the first cookie. WebKit drops that one on plain HTTP, and keeps the second.
void set_device_cookies(http::response& out, const std::string& device)
{
    out.headers.add("Set-Cookie", "framed_device=" + device + "; Path=/; Secure; SameSite=None");
    out.headers.add("Set-Cookie", "device=" + device + "; Path=/; SameSite=Lax");
}

// An empty `device` costs no activation.
playback_check check_video_access(
    world& state, const std::string& code, const http::request& request, std::string_view device, bool spend)
{
    auto* const project = state.project_with_media(code);
    if (project == nullptr || !project->find_media(code)->is_processed)
        return {};
    const auto referrer = request.headers.get("Referer").value_or("");
    if (!state.settings.allowed_domain.empty() &&
        base::split_url(referrer).host != state.settings.allowed_domain)
        return {project->find_media(code), playback_result::wrong_domain};
    const auto hash = request.query.get("id_recovery").value_or("");
    if (bypasses_access_check(state.settings.false_assumption, *project, code, hash))
        return {project->find_media(code), playback_result::plays};
    return {project->find_media(code), project->check_playback(code, hash, device, state.now(), spend)};
}

std::string media_code_in_request(const http::request& request)
{
    const auto at = request.path_parameters.find("code");
    return at == request.path_parameters.end() ? request.query.get("code").value_or("") : at->second;
}

std::string controls_html(const school& school, const media_item& video)
{
    return fmt::format(
        R"(<video src="/videos/{}.mp4" playsinline controls preload="auto"></video><div id="controls">
<button id="play" type="button" data-pause="{}">{}</button>
<input id="place" type="range" min="0" value="0" max="{}" aria-label="{}"><span id="time"></span>
<button id="mute" type="button" aria-pressed="false" aria-label="{}">♪</button>
<button id="fullscreen" type="button" aria-pressed="false" aria-label="{}"><svg viewBox="0 0 16 16" aria-hidden="true"><path d="M1 6V1h5m4 0h5v5m0 4v5h-5m-4 0H1v-5"/></svg></button></div>)",
        video.file.name, school.localized("Pause", "Пауза", "Пауза"),
        school.localized("Play", "Смотреть", "Дивитися"), video.file.seconds,
        school.localized("Position", "Место в видео", "Місце у відео"),
        school.localized("Mute", "Без звука", "Без звуку"),
        school.localized("Full screen", "Во весь экран", "На весь екран"));
}

std::string code_form_html(const school& school)
{
    return fmt::format(
        R"(<h1>{}</h1><form><label>{} <input name="id_recovery" inputmode="numeric" autocomplete="off"></label> <button>{}</button></form>)",
        school.localized("Access is restricted", "Доступ ограничен", "Доступ обмежено"),
        school.localized("Access code", "Код доступа", "Код доступу"),
        school.localized("Unlock", "Открыть", "Відкрити"));
}

// Only a page with the status 200 has the script, and so posts messages.
http::response player_page(const world& state, int status, std::string_view result, const media_item& video,
    const std::string& content)
{
    auto out = http::response::html(
        status, fmt::format(R"(<!doctype html>
<html lang="{}"><head><meta charset="utf-8"><meta name="viewport" content="width=device-width, initial-scale=1"><title>{}</title>
<link rel="icon" href="/page/icon.svg"><link rel="stylesheet" href="/page/player.css">{}</head>
<body data-state="{}" data-code="{}" data-seek="{}"{}><main>{}</main></body></html>
)",
                    state.school.language, html_escaped(video.title),
                    status == 200 ? R"(<script type="module" src="/page/player.js"></script>)" : "", result,
                    html_escaped(video.code), base::name_of(state.settings.seek),
                    state.settings.player_is_silent ? " data-silent" : "", content));
    out.headers.set("Content-Security-Policy", "default-src 'self'"); // any site may frame the player
    out.headers.set("Cache-Control", "no-store");
    return out;
}

http::response page_for(const world& state, const std::string& code, const playback_check& checked)
{
    const auto& school = state.school;
    if (checked.video == nullptr)
        return player_page(state, 404, "unknown", {.code = code, .title = code},
            "<h1>" + school.localized("Video not found", "Видео не найдено", "Відео не знайдено") + "</h1>");
    const auto result = base::name_of(checked.state);
    if (checked.state == playback_result::wrong_domain)
        return player_page(state, 403, result, *checked.video, "<h1>403 Forbidden</h1>");
    return player_page(state, 200, result, *checked.video,
        checked.state == playback_result::plays ? controls_html(school, *checked.video)
                                                : code_form_html(school));
}

} // namespace

http::response show_player(world& state, const http::request& request, response_info& info)
{
    const auto code = media_code_in_request(request);
    auto device = device_of(state, request);
    const bool has_lost_cookie = device.empty() && request.query.get(exchanged_parameter);
    const bool needs_cookie = device.empty() && !has_lost_cookie;
    if (needs_cookie)
        device = state.random.next_digits(9);
    auto checked = check_video_access(state, code, request, device, /*spend=*/true);
    if (has_lost_cookie && checked.state == playback_result::plays)
        checked.state = playback_result::no_cookie;
    if (checked.video != nullptr)
        info.detail = code + " " + std::string(base::name_of(checked.state));
    auto out = page_for(state, code, checked);
    if (needs_cookie && checked.state == playback_result::plays) {
        if (state.settings.player_cookie == cookie_use::required)
            out = http::response::redirect(request.target + "&" + exchanged_parameter + "=1", 302);
        set_device_cookies(out, device);
    }
    return out;
}

http::response player_config(world& state, const http::request& request, response_info& info)
{
    const auto code = media_code_in_request(request);
    const auto checked = check_video_access(
        state, code, request, device_of(state, request), state.settings.config_spends_activation);
    json body{{"code", code}, {"language", "ru"}, {"posters", json::array()}, {"mediaData", nullptr},
        {"entity", nullptr}, {"error", nullptr}, {"isLive", false}, {"streaming_protocol", "hls"},
        {"encrypt", true}, {"mediaType", "media"}, {"accessRestricted", nullptr}};
    int status = 200;
    if (checked.video == nullptr) {
        status = 404;
        body["error"] =
            json{{"code", 404}, {"message", "media_not_found"}, {"translate", "Видео не найдено"}};
    }
    else {
        info.detail = code + " " + std::string(base::name_of(checked.state));
        body["entity"] = json{{"code", code}, {"title", checked.video->title}};
        if (checked.state == playback_result::plays)
            body["mediaData"] = json{{"duration", checked.video->file.seconds},
                {"links", json{{"hls", "https://cdn.boomstream.example/" + code + "/master.m3u8"}}}};
        else
            body["accessRestricted"] =
                json{{"message", "access_restricted"}, {"translate", "Доступ ограничен"}};
    }
    return http::response::text(status, body.dump(), "application/json; charset=utf-8");
}

} // namespace coursegate::sandbox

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
std::string device_of(world& w, const http::request& r)
{
    if (w.settings.false_assumption == "B9")
        return w.random.next_digits(9);
    if (w.settings.player_cookie == "unused")
        return r.headers.get("X-Device")
            .value_or(r.headers.get("User-Agent").value_or("") + "|" + r.remote_address);
    const auto cookies = r.headers.get("Cookie").value_or("");
    constexpr std::string_view name = "device="; // the end of both cookies' names
    const auto at = cookies.find(name);
    return at == std::string::npos ? "" : cookies.substr(at + name.size(), 9);
}

// A frame of another site needs the first cookie. WebKit drops that one on plain HTTP, and keeps the second.
void set_device_cookies(http::response& out, const std::string& device)
{
    out.headers.add("Set-Cookie", "framed_device=" + device + "; Path=/; Secure; SameSite=None");
    out.headers.add("Set-Cookie", "device=" + device + "; Path=/; SameSite=Lax");
}

// An empty `device` costs no activation.
playback_check check_video_access(
    world& w, const std::string& code, const http::request& r, std::string_view device, bool spend)
{
    auto* const of = w.project_with_media(code);
    if (of == nullptr || !of->find_media(code)->is_processed)
        return {};
    const auto referrer = r.headers.get("Referer").value_or("");
    if (!w.settings.allowed_domain.empty() && base::split_url(referrer).host != w.settings.allowed_domain)
        return {of->find_media(code), playback_result::wrong_domain};
    const auto hash = r.query.get("id_recovery").value_or("");
    if (bypasses_access_check(w.settings.false_assumption, *of, code, hash))
        return {of->find_media(code), playback_result::plays};
    return {of->find_media(code), of->check_playback(code, hash, device, w.now(), spend)};
}

std::string media_code_in_request(const http::request& r)
{
    const auto at = r.path_parameters.find("code");
    return at == r.path_parameters.end() ? r.query.get("code").value_or("") : at->second;
}

std::string controls_html(const school& of, const media_item& video)
{
    return fmt::format(
        R"(<video src="/videos/{}.mp4" playsinline controls preload="auto"></video><div id="controls">
<button id="play" type="button" data-pause="{}">{}</button>
<input id="place" type="range" min="0" value="0" max="{}" aria-label="{}"><span id="time"></span>
<button id="mute" type="button" aria-pressed="false" aria-label="{}">♪</button>
<button id="fullscreen" type="button" aria-pressed="false" aria-label="{}"><svg viewBox="0 0 16 16" aria-hidden="true"><path d="M1 6V1h5m4 0h5v5m0 4v5h-5m-4 0H1v-5"/></svg></button></div>)",
        video.file.name, of.localized("Pause", "Пауза", "Пауза"),
        of.localized("Play", "Смотреть", "Дивитися"), video.file.seconds,
        of.localized("Position", "Место в видео", "Місце у відео"),
        of.localized("Mute", "Без звука", "Без звуку"),
        of.localized("Full screen", "Во весь экран", "На весь екран"));
}

std::string code_form_html(const school& of)
{
    return fmt::format(
        R"(<h1>{}</h1><form><label>{} <input name="id_recovery" inputmode="numeric" autocomplete="off"></label> <button>{}</button></form>)",
        of.localized("Access is restricted", "Доступ ограничен", "Доступ обмежено"),
        of.localized("Access code", "Код доступа", "Код доступу"),
        of.localized("Unlock", "Открыть", "Відкрити"));
}

// Only a page with the status 200 has the script, and so posts messages.
http::response player_page(
    const world& w, int status, std::string_view state, const media_item& video, const std::string& content)
{
    auto out = http::response::html(
        status, fmt::format(R"(<!doctype html>
<html lang="{}"><head><meta charset="utf-8"><meta name="viewport" content="width=device-width, initial-scale=1"><title>{}</title>
<link rel="icon" href="/page/icon.svg"><link rel="stylesheet" href="/page/player.css">{}</head>
<body data-state="{}" data-code="{}" data-seek="{}"{}><main>{}</main></body></html>
)",
                    w.school.language, html_escaped(video.title),
                    status == 200 ? R"(<script type="module" src="/page/player.js"></script>)" : "", state,
                    html_escaped(video.code), w.settings.seek,
                    w.settings.player_is_silent ? " data-silent" : "", content));
    out.headers.set("Content-Security-Policy", "default-src 'self'"); // any site may frame the player
    out.headers.set("Cache-Control", "no-store");
    return out;
}

http::response page_for(const world& w, const std::string& code, const playback_check& checked)
{
    const auto& of = w.school;
    if (checked.video == nullptr)
        return player_page(w, 404, "unknown", {.code = code, .title = code},
            "<h1>" + of.localized("Video not found", "Видео не найдено", "Відео не знайдено") + "</h1>");
    const auto state = base::name_of(checked.state);
    if (checked.state == playback_result::wrong_domain)
        return player_page(w, 403, state, *checked.video, "<h1>403 Forbidden</h1>");
    return player_page(w, 200, state, *checked.video,
        checked.state == playback_result::plays ? controls_html(of, *checked.video) : code_form_html(of));
}

} // namespace

http::response show_player(world& w, const http::request& r, response_info& info)
{
    const auto code = media_code_in_request(r);
    auto device = device_of(w, r);
    const bool has_lost_cookie = device.empty() && r.query.get(exchanged_parameter);
    const bool needs_cookie = device.empty() && !has_lost_cookie;
    if (needs_cookie)
        device = w.random.next_digits(9);
    auto checked = check_video_access(w, code, r, device, true);
    if (has_lost_cookie && checked.state == playback_result::plays)
        checked.state = playback_result::no_cookie;
    if (checked.video != nullptr)
        info.detail = code + " " + std::string(base::name_of(checked.state));
    auto out = page_for(w, code, checked);
    if (needs_cookie && checked.state == playback_result::plays) {
        if (w.settings.player_cookie == "required")
            out = http::response::redirect(r.target + "&" + exchanged_parameter + "=1", 302);
        set_device_cookies(out, device);
    }
    return out;
}

http::response player_config(world& w, const http::request& r, response_info& info)
{
    const auto code = media_code_in_request(r);
    const auto s = check_video_access(w, code, r, device_of(w, r), w.settings.config_spends_activation);
    json body{{"code", code}, {"language", "ru"}, {"posters", json::array()}, {"mediaData", nullptr},
        {"entity", nullptr}, {"error", nullptr}, {"isLive", false}, {"streaming_protocol", "hls"},
        {"encrypt", true}, {"mediaType", "media"}, {"accessRestricted", nullptr}};
    int status = 200;
    if (s.video == nullptr) {
        status = 404;
        body["error"] =
            json{{"code", 404}, {"message", "media_not_found"}, {"translate", "Видео не найдено"}};
    }
    else {
        info.detail = code + " " + std::string(base::name_of(s.state));
        body["entity"] = json{{"code", code}, {"title", s.video->title}};
        if (s.state == playback_result::plays)
            body["mediaData"] = json{{"duration", s.video->file.seconds},
                {"links", json{{"hls", "https://cdn.boomstream.example/" + code + "/master.m3u8"}}}};
        else
            body["accessRestricted"] =
                json{{"message", "access_restricted"}, {"translate", "Доступ ограничен"}};
    }
    return http::response::text(status, body.dump(), "application/json; charset=utf-8");
}

} // namespace coursegate::sandbox

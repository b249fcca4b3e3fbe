#include "handlers/boomstream/player.hpp"
#include "handlers/boomstream/false_assumptions.hpp"

#include "domain/string_helpers.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::sandbox {

using json = nlohmann::ordered_json;

namespace {

struct playback_check
{
    const media_item* video = nullptr;
    playback_result state = playback_result::no_code;
};

playback_check check_video_access(world& w, const std::string& code, const http::request& r, bool spend)
{
    auto* const of = w.project_with_media(code);
    if (of == nullptr || !of->find_media(code)->is_processed)
        return {};
    if (w.settings.protects_domain && !r.headers.get("Referer"))
        return {of->find_media(code), playback_result::wrong_code};
    // The real player identifies devices by a cookie; here user agent and address identify a device.
    auto device =
        r.headers.get("X-Device").value_or(r.headers.get("User-Agent").value_or("") + "|" + r.remote_address);
    if (w.settings.false_assumption == "B9") // as in a browser that blocks the cookie
        device = w.random.next_digits(9);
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

http::response player_page(const school& of, int status, const std::string& title, const std::string& content,
    std::string_view state, const std::string& code, int seconds = 0, const std::string& seek = {})
{
    auto out = http::response::html(
        status, "<!doctype html>\n<html lang=\"" + of.language +
                    "\"><head><meta charset=\"utf-8\">"
                    "<meta name=\"viewport\" content=\"width=device-width, initial-scale=1\"><title>" +
                    html_escaped(title) +
                    "</title><link rel=\"icon\" href=\"/page/icon.svg\"><link rel=\"stylesheet\" "
                    "href=\"/page/player.css\">"
                    "<script type=\"module\" src=\"/page/player.js\"></script></head>"
                    "<body data-state=\"" +
                    std::string(state) + "\" data-code=\"" + html_escaped(code) + "\" data-seconds=\"" +
                    std::to_string(seconds) + "\" data-seek=\"" + seek + "\"><main><h1>" +
                    html_escaped(title) + "</h1>" + content + "</main></body></html>\n");
    out.headers.set("Content-Security-Policy", "default-src 'self'"); // any site may frame the player
    out.headers.set("Cache-Control", "no-store");
    return out;
}

} // namespace

http::response show_player(world& w, const http::request& r, response_info& info)
{
    const auto code = media_code_in_request(r);
    const auto s = check_video_access(w, code, r, true);
    const auto& of = w.school;
    if (s.video == nullptr)
        return player_page(of, 404, of.localized("Video not found", "Видео не найдено", "Відео не знайдено"),
            "", "unknown", code);
    info.detail = code + " " + std::string(to_string(s.state));
    if (s.state == playback_result::plays)
        return player_page(of, 200, s.video->title,
            "<button id=\"play\" type=\"button\" data-pause=\"❚❚ " + of.localized("Pause", "Пауза", "Пауза") +
                "\">▶ " + of.localized("Play", "Смотреть", "Дивитися") +
                "</button><p><input id=\"place\" type=\"range\" min=\"0\" value=\"0\" max=\"" +
                std::to_string(s.video->seconds) + "\" aria-label=\"" +
                of.localized("Position", "Место в видео", "Місце у відео") +
                "\"></p><p id=\"time\" role=\"status\"></p>",
            "plays", code, s.video->seconds, w.settings.seek);
    return player_page(of, 200, of.localized("Access is restricted", "Доступ ограничен", "Доступ обмежено"),
        "<p>" + html_escaped(s.video->title) + "</p><form><label>" +
            of.localized("Access code", "Код доступа", "Код доступу") +
            " <input name=\"id_recovery\" inputmode=\"numeric\" autocomplete=\"off\"></label> <button>" +
            of.localized("Unlock", "Открыть", "Відкрити") + "</button></form>",
        to_string(s.state), code);
}

http::response player_config(world& w, const http::request& r, response_info& info)
{
    const auto code = media_code_in_request(r);
    const auto s = check_video_access(w, code, r, w.settings.config_spends_activation);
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
        info.detail = code + " " + std::string(to_string(s.state));
        body["entity"] = json{{"code", code}, {"title", s.video->title}};
        if (s.state == playback_result::plays)
            body["mediaData"] = json{{"duration", s.video->seconds},
                {"links", json{{"hls", "https://cdn.boomstream.example/" + code + "/master.m3u8"}}}};
        else
            body["accessRestricted"] =
                json{{"message", "access_restricted"}, {"translate", "Доступ ограничен"}};
    }
    return http::response::text(status, body.dump(), "application/json; charset=utf-8");
}

} // namespace coursegate::sandbox

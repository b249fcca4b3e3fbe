#include "handlers/student/player.hpp"

#include "domain/errors.hpp"
#include "domain/student/playback_access.hpp"
#include "handlers/student/lesson_lookup.hpp"
#include "handlers/student/mini_app_auth.hpp"
#include "storage/access_grants.hpp"
#include "storage/student/boomstream_codes.hpp"
#include "storage/student/playback_attempts.hpp"
#include "storage/work_requests.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/courses/syllabus.hpp"
#include "coursegate/http/content_security_policy.hpp"
#include "coursegate/site/page_form.hpp"
#include "coursegate/site/validation.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::web_gateway {
namespace {

constexpr std::size_t play_secret_length = 64;
constexpr auto link_has_expired =
    msg("This video link has expired. Each link works once and is valid for one minute.");

std::string derive_play_secret(const gateway& app, const base::uuid& link_id)
{
    return base::to_hex(app.keys.hmac("play_link", base::to_string(link_id)));
}

std::string path_of_link(const gateway& app, player_host host, const play_link& link)
{
    return (host == player_host::app ? "/app/play/" : "/play/") + derive_play_secret(app, link.link_id);
}

// The message that the frame shows instead of the video. With `link`, it has a button that requests the same part
// again. In the Mini App the frame holds no links, because the app's pages have the buttons.
http::response render_frame_message(const gateway& app, player_host host, const reader& page_reader,
    int status, std::string_view sentence, const std::optional<play_link>& link = {})
{
    nlohmann::json data;
    data["lang"] = page_reader.language;
    data["style"] = app.pages.asset_path("site.css");
    data["sentence"] = app.pages.text(page_reader.language, sentence);
    data["shows_links"] = host == player_host::site;
    if (link && host == player_host::site) {
        data["again"]["lesson_id"] = link->lesson_id;
        data["again"]["course_id"] = link->course_id;
        data["again"]["part"] = link->part;
    }
    return http::response::html(status, app.pages.render_partial("player_message", data, page_reader));
}

// Headers of a response to the frame: never cached, and only pages of this site may frame it (and Telegram
// around our pages).
http::response with_frame_headers(const gateway& app, player_host host, http::response out)
{
    out.headers.set("Cache-Control", "no-store");
    out.headers.set("Referrer-Policy", "strict-origin");
    http::set_csp_directive(
        out, "frame-ancestors", host == player_host::app ? "'self' " + app.urls.telegram_web : "'self'");
    return out;
}

struct playback_result
{
    bool was_ready = false; // the link was valid and unused
    bool is_open = false;   // the student may watch; `url` is missing while the buyer is restored
    std::optional<play_link> session_link{}; // this session's link, in any state
    std::optional<base::secret> url{};       // where the video is
};

// Returns the Boomstream URL for a link that has just been consumed, and records the view. Nullopt: the student has no
// code for the video, because Boomstream is still restoring the buyer.
std::optional<base::secret> open_video(db::transaction& tx, const gateway& app, play_link& link,
    const access_trail& trail, const media_part& part)
{
    const auto codes = load_boomstream_codes(tx, app.keys, link.user_id, trail);
    const auto code = codes.find(part.part);
    if (code == codes.end())
        return std::nullopt;
    const auto& video = courses::playing_video(trail, part);
    if (video != link.boom_media)
        set_video_of_link(tx, link, video);
    record_video_view(tx, link);
    (link.opens_window ? record_leaving_for_window : record_playback_attempt)(tx, link);
    return base::secret(app.urls.player_url(video, code->second.expose()));
}

// In the minute since the link was made, the lesson may have been locked, or its video replaced. So access is checked
// again here, and the link is updated to the video that plays, for the player's later reports.
playback_result redeem_play_link(db::transaction& tx, const gateway& app, const visitor& viewer,
    const std::string& id_hash, std::optional<bool> in_window)
{
    playback_result out;
    out.session_link = consume_play_link(tx, viewer.session_id, id_hash, in_window);
    out.was_ready = out.session_link.has_value();
    if (!out.was_ready) {
        out.session_link = find_play_link(tx, viewer.session_id, id_hash);
        return out;
    }
    const auto here = find_lesson(
        read_student_snapshot(tx, viewer.user_id), out.session_link->course_id, out.session_link->lesson_id);
    const auto* part = here ? watchable_part(here->trail, out.session_link->part) : nullptr;
    out.is_open = part != nullptr;
    if (out.is_open)
        out.url = open_video(tx, app, *out.session_link, here->trail, *part);
    return out;
}

struct requested_playback
{
    play_link link{};
    bool is_unlocked = false;                   // else the link was not stored
    std::optional<playback_result> for_frame{}; // the form was posted into the frame
};

// A crash before COMMIT leaves no link, and the student presses again. After COMMIT the link is valid for a minute: the
// lesson's page shows the player with it, or the student presses again.
async::task<requested_playback> request_playback(gateway& app, http::request& request, const visitor& viewer)
{
    play_link link;
    link.lesson_id = lesson_id_of(request);
    auto submitted = submitted_form(request);
    link.course_id = submitted.id("course");
    link.part = static_cast<int>(validate_number(submitted.text("part"), "part", 1, INT32_MAX));
    link.opens_window = validate_number(submitted.text_or("window", "0"), "window", 0, 1) == 1;
    const auto chosen_secret = submitted.text_if_sent("link");
    submitted.text_if_sent("token"); // see mini_app_auth.cpp
    submitted.reject_unread_fields();
    if (chosen_secret && (chosen_secret->size() != play_secret_length || link.opens_window ||
                             request.headers.get("Sec-Fetch-Dest").value_or("iframe") != "iframe"))
        throw request_error(
            error_kind::forbidden, slug::forbidden, "This form works only in the player's frame.", "link");

    link.link_id = base::new_uuid();
    link.session_id = viewer.session_id;
    link.user_id = viewer.user_id;
    const auto id_hash = base::sha256(chosen_secret.value_or(derive_play_secret(app, link.link_id)));
    const auto by = viewer.as_actor(request);
    co_return co_await app.db.transact([&](db::transaction& tx) {
        const auto found =
            require_lesson_matches(read_student_snapshot(tx, viewer.user_id), link.lesson_id, link.course_id);
        const auto& trail = found.front().trail;
        link.lesson_id = trail.lesson.id; // an old button may name the lesson from which the video has moved
        const auto* part = watchable_part(trail, link.part);
        playback_result result{.was_ready = true, .session_link = link};
        if (part != nullptr) {
            link.boom_media = courses::playing_video(trail, *part);
            add_play_link(tx, by, link, id_hash);
            if (is_code_activation_pending(tx, viewer.user_id, link.boom_media))
                prioritize_lesson(tx, by, viewer.user_id, link.course_id, link.lesson_id);
        }
        if (part != nullptr && chosen_secret) {
            const auto consumed = consume_play_link(tx, viewer.session_id, id_hash, /*in_window=*/false);
            // If the secret belongs to an earlier link, the request is a replay and gets no video.
            result.was_ready = result.is_open = consumed && consumed->link_id == link.link_id;
            if (result.is_open)
                result.url = open_video(tx, app, link, trail, *part);
        }
        return requested_playback{.link = link,
            .is_unlocked = part != nullptr,
            .for_frame = chosen_secret ? std::optional(result) : std::nullopt};
    });
}

http::response redirect_to_player(const gateway& app, player_host host, const reader& page_reader,
    const play_link& link, const base::secret& url)
{
    if (host == player_host::site)
        return http::response::redirect(url.expose(), 302);
    // Telegram's apps have no HTML full screen. This makes the player's button ask our page instead.
    if (!link.opens_window)
        return http::response::redirect(url.expose() + "&use_fullscreen_mode=0", 302);
    // Boomstream may admit only our domain. A browser that Telegram opens has no referrer until it has shown a page of ours.
    auto page = render_frame_message(app, host, page_reader, 200, msg("Opening the video…"));
    page.headers.set("Refresh", "0; url=" + url.expose());
    return page;
}

http::response respond_to_link(
    const gateway& app, player_host host, const reader& page_reader, const playback_result& result)
{
    if (result.url)
        return redirect_to_player(app, host, page_reader, *result.session_link, *result.url);
    if (result.is_open)
        return render_frame_message(app, host, page_reader, 503,
            msg("We are working on it. Please try again in a few seconds."), result.session_link);
    if (result.was_ready)
        return render_frame_message(app, host, page_reader, 403,
            msg("You no longer have access to this video."), result.session_link);
    return render_frame_message(app, host, page_reader, 410, link_has_expired, result.session_link);
}

// A crash before COMMIT leaves the link unused. After a crash between COMMIT and the response, the link is
// used up and the student presses "Watch" again. The same holds if the outcome of COMMIT is unknown.
async::task<http::response> player_frame_response(
    gateway& app, http::request& request, player_host host, const visitor* viewer, const reader& page_reader)
{
    // A link that is opened as its own page stays in the browser's history, so that is allowed only for a link that the
    // student requested for a new window. A request without Sec-Fetch-Dest comes from an older browser.
    const auto shown_in = request.headers.get("Sec-Fetch-Dest");
    const auto in_window = shown_in ? std::optional(shown_in == "document") : std::nullopt;
    if (request.method != "GET" || (shown_in && shown_in != "iframe" && shown_in != "document"))
        co_return app.pages.error_page(403, page_reader);
    const auto& id = request.path_parameters.at("secret_id");
    if (viewer == nullptr || id.size() != play_secret_length)
        co_return render_frame_message(app, host, page_reader, 410, link_has_expired);

    try {
        const auto id_hash = base::sha256(id);
        const auto result = co_await app.db.transact(
            [&](db::transaction& tx) { return redeem_play_link(tx, app, *viewer, id_hash, in_window); });
        if (in_window == true && result.session_link && !result.session_link->opens_window)
            co_return app.pages.error_page(403, page_reader);
        co_return respond_to_link(app, host, page_reader, result);
    }
    catch (const base::dependency_down&) {
        request.log.warning("the database is not available");
    }
    co_return render_frame_message(
        app, host, page_reader, 503, msg("We are working on it. Please try again in a few seconds."));
}

} // namespace

nlohmann::json earned_frame_json(const gateway& app, const std::string& title, const play_link* link)
{
    auto out =
        app.urls.player_frame_json(link != nullptr ? path_of_link(app, player_host::site, *link) : "", title);
    out["earned"] = true;
    return out;
}

async::task<http::response> watch_form(gateway& app, http::request& request, const visitor& viewer)
{
    const auto playback = co_await request_playback(app, request, viewer);
    const auto& link = playback.link;
    if (playback.for_frame)
        co_return with_frame_headers(app, player_host::site,
            respond_to_link(app, player_host::site, reader_of(viewer), *playback.for_frame));
    const auto lesson = path_of_lesson(link.lesson_id, link.course_id);
    if (!playback.is_unlocked)
        co_return http::response::redirect(lesson); // it says why it is locked
    co_return http::response::redirect(link.opens_window ? path_of_link(app, player_host::site, link)
                                                         : lesson + "#part-" + std::to_string(link.part));
}

async::task<http::response> app_watch_form(gateway& app, http::request& request, const visitor& viewer)
{
    const auto playback = co_await request_playback(app, request, viewer);
    if (playback.for_frame)
        co_return with_frame_headers(app, player_host::app,
            respond_to_link(app, player_host::app, reader_of(viewer), *playback.for_frame));
    co_return http::response::json(
        200, {{"url", playback.is_unlocked ? path_of_link(app, player_host::app, playback.link) : ""}});
}

async::task<http::response> play_route(gateway& app, http::request& request)
{
    const auto viewer = co_await find_viewer(app, request);
    const auto page_reader = viewer ? reader_of(*viewer) : reader_of(request);
    const auto* signed_in = viewer ? &*viewer : nullptr;
    auto out = co_await player_frame_response(app, request, player_host::site, signed_in, page_reader);
    co_return with_frame_headers(app, player_host::site, std::move(out));
}

async::task<http::response> app_play_route(gateway& app, http::request& request)
{
    if (!app.urls.has_mini_app)
        co_return app.pages.error_page(404, reader_of(request));
    std::optional<visitor> viewer;
    bool is_database_down = false;
    try {
        viewer = co_await find_app_viewer_of_link(app, base::sha256(request.path_parameters.at("secret_id")));
    }
    catch (const base::dependency_down&) {
        request.log.warning("the database is not available");
        is_database_down = true;
    }
    const auto page_reader = viewer ? reader_of(*viewer) : reader_of(request);
    if (is_database_down)
        co_return with_frame_headers(app, player_host::app,
            render_frame_message(app, player_host::app, page_reader, 503,
                msg("We are working on it. Please try again in a few seconds.")));
    const auto* signed_in = viewer ? &*viewer : nullptr;
    auto out = co_await player_frame_response(app, request, player_host::app, signed_in, page_reader);
    co_return with_frame_headers(app, player_host::app, std::move(out));
}

} // namespace coursegate::web_gateway

#include "handlers/student/player.hpp"

#include "domain/student/playback_access.hpp"
#include "handlers/student/lesson_lookup.hpp"
#include "handlers/student/mini_app_auth.hpp"
#include "storage/access_grants.hpp"
#include "storage/operations/boomstream_buyers.hpp"
#include "storage/student/boomstream_codes.hpp"
#include "storage/student/play_links.hpp"
#include "storage/work_requests.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/courses/access_explanation.hpp"
#include "coursegate/courses/syllabus.hpp"
#include "coursegate/http/content_security_policy.hpp"
#include "coursegate/site/page_form.hpp"
#include "coursegate/site/validation.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::web_gateway {
namespace {

// What surrounds the frame. In the Mini App the frame holds no links, because the app's pages have the
// buttons.
enum class player_host
{
    site,
    app,
};

// The message that the frame shows instead of the video. `again` names the lesson's page and the part to
// watch.
http::response render_frame_message(const gateway& g, player_host where, const reader& seen_by, int status,
    std::string_view sentence, const std::optional<play_link>& known = {})
{
    nlohmann::json data;
    data["lang"] = seen_by.language;
    data["style"] = g.pages.asset_path("site.css");
    data["sentence"] = g.pages.text(seen_by.language, sentence);
    data["leads_on"] = where == player_host::site;
    if (known && where == player_host::site) {
        data["again"]["lesson_id"] = known->lesson_id;
        data["again"]["course_id"] = known->course_id;
        data["again"]["part"] = known->part;
    }
    return http::response::html(status, g.pages.render_partial("player_message", data, seen_by));
}

// Headers of a response to the frame: never cached, and only pages of this site may frame it (and Telegram
// around our pages).
http::response with_frame_headers(const gateway& g, player_host where, http::response out)
{
    out.headers.set("Cache-Control", "no-store");
    out.headers.set("Referrer-Policy", "strict-origin");
    http::set_csp_directive(
        out, "frame-ancestors", where == player_host::app ? "'self' " + g.urls.telegram_web : "'self'");
    return out;
}

struct playback_result
{
    bool was_ready = false;            // the link was valid and unused
    bool is_open = false;              // open, even while Boomstream is still restoring the buyer
    std::optional<play_link> known{};  // this session's link, in any state
    std::optional<base::secret> url{}; // where the video is
};

// The lesson may have been closed in the minute since the link was made.
playback_result redeem_play_link(
    db::transaction& tx, const gateway& g, const visitor& who, const std::string& id_hash)
{
    playback_result out;
    out.known = consume_play_link(tx, who.session_id, id_hash);
    out.was_ready = out.known.has_value();
    if (!out.was_ready) {
        out.known = find_play_link(tx, who.session_id, id_hash);
        return out;
    }
    const auto view = read_student_snapshot(tx, who.user_id);
    for (const auto& c : view.courses) {
        if (c.course.id != out.known->course_id)
            continue;
        const auto here = find_lesson(view, c, out.known->lesson_id);
        const auto* part = here ? watchable_part(here->t, out.known->part) : nullptr;
        if (part == nullptr)
            continue;
        out.is_open = true;
        const auto codes = load_boomstream_codes(tx, g.keys, who.user_id, here->t);
        const auto code = codes.find(part->part);
        if (code == codes.end())
            continue;
        out.url =
            base::secret(g.urls.player + "/" + base::percent_encode(courses::playing_video(here->t, *part)) +
                         "?id_recovery=" + base::percent_encode(code->second.expose()));
        record_video_view(tx, *out.known);
    }
    return out;
}

// A crash before COMMIT leaves no link, and the reloaded page shows its button. After COMMIT the link stays
// valid for a minute: the site's page shows the player with it, and in the Mini App the student presses
// again.
async::task<bool> request_playback(gateway& g, http::request& request, const visitor& who, play_link& link)
{
    link.lesson_id = lesson_id_of(request);
    auto f = submitted_form(request);
    link.course_id = f.id("course");
    link.part = static_cast<int>(validate_number(f.text("part"), "part", 1, INT32_MAX));
    f.reject_unread_fields();

    link.link_id = base::new_uuid();
    link.session_id = who.session_id;
    link.user_id = who.user_id;
    const auto id_hash = base::sha256(derive_play_secret(g, link.link_id));
    const auto by = who.as_actor(request);
    auto body = [&](db::transaction& tx) {
        const auto found =
            require_lesson_matches(read_student_snapshot(tx, who.user_id), link.lesson_id, link.course_id);
        const auto* part = watchable_part(found.front().t, link.part);
        if (part == nullptr)
            return false;
        add_play_link(tx, by, link, id_hash);
        if (code_awaits_call(tx, who.user_id, courses::playing_video(found.front().t, *part)))
            prioritize_lesson(tx, by, who.user_id, link.course_id, link.lesson_id);
        return true;
    };
    co_return co_await g.db.transact(body);
}

// A crash before COMMIT leaves the link unused. After a crash between COMMIT and the response, the link is
// used up and the student presses "Watch" again. The same holds if the outcome of COMMIT is unknown.
async::task<http::response> player_frame_response(
    gateway& g, http::request& request, player_host where, const visitor* who, const reader& seen_by)
{
    // A link that is opened as its own page would stay in the browser's history. A request without
    // Sec-Fetch-Dest comes from an older browser.
    const auto shown_in = request.headers.get("Sec-Fetch-Dest").value_or("iframe");
    if (request.method != "GET" || shown_in != "iframe")
        co_return g.pages.error_page(403, seen_by);
    constexpr auto over =
        say("This video link has expired. Each link works once and is valid for one minute.");
    const auto& id = request.path_parameters.at("secret_id");
    if (who == nullptr || id.size() != 64)
        co_return render_frame_message(g, where, seen_by, 410, over);

    try {
        const auto id_hash = base::sha256(id);
        auto body = [&](db::transaction& tx) { return redeem_play_link(tx, g, *who, id_hash); };
        const auto done = co_await g.db.transact(body);
        if (done.url)
            co_return http::response::redirect(done.url->expose(), 302);
        if (done.is_open)
            co_return render_frame_message(g, where, seen_by, 503,
                say("We are working on it. Please try again in a few seconds."), done.known);
        if (done.was_ready)
            co_return render_frame_message(
                g, where, seen_by, 403, say("You no longer have access to this video."), done.known);
        co_return render_frame_message(g, where, seen_by, 410, over, done.known);
    }
    catch (const base::dependency_down&) {
        request.log.warning("the database is not available");
    }
    co_return render_frame_message(
        g, where, seen_by, 503, say("We are working on it. Please try again in a few seconds."));
}

struct stall_diagnosis
{
    bool is_known = false; // the link exists and was used
    std::string state{};   // of the look-up request, from boomstream-grant
    bool is_at_device_limit = false;
    bool has_stalled_before = false;
    std::optional<found_lesson> lesson{};
};

// A crash before COMMIT stores nothing, and the page asks again. After COMMIT the request is stored, and a
// retry finds it.
stall_diagnosis diagnose_stall(
    db::transaction& tx, const visitor& who, const http::request& request, const std::string& id_hash)
{
    stall_diagnosis out;
    const auto link = find_play_link(tx, who.session_id, id_hash);
    if (!link || !link->is_used)
        return out;
    out.is_known = true;
    auto asked = link->diagnosis_request_id;
    if (!asked) {
        asked =
            request_more_devices(tx, who.as_actor(request), who.user_id, link->course_id, link->lesson_id);
        record_lookup_request(tx, link->link_id, *asked);
    }
    const auto state = buyer_request_state(tx, *asked);
    out.state = state ? state->state : "pending";
    if (out.state == "pending")
        return out;
    out.is_at_device_limit =
        is_at_device_limit(tx, who.user_id, link->course_id, link->lesson_id, link->part);
    out.has_stalled_before = has_stalled_before(tx, *link);
    const auto view = read_student_snapshot(tx, who.user_id);
    for (const auto& c : view.courses)
        if (c.course.id == link->course_id)
            out.lesson = find_lesson(view, c, link->lesson_id);
    return out;
}

// The browser is named only when no cause is known, and a repair has not helped.
courses::access_explanation describe_stall(const texts::localizer& tr, const stall_diagnosis& found)
{
    if (found.lesson && found.lesson->at != stage::open)
        return explain_access(
            tr, found.lesson->t, found.lesson->at, [&](base::time_point day) { return tr.format_day(day); });
    if (found.lesson && found.is_at_device_limit)
        return courses::explain_device_limit(tr, found.lesson->t.lesson.name());
    // A replaced video has no status. If it cannot be repaired, the student waits for its replacement.
    if (found.lesson && (found.state == "refused" || found.has_stalled_before)) {
        auto trail = found.lesson->t;
        for (auto& part : trail.media)
            part.previous_videos.clear();
        if (stage_of(trail) == stage::video_unavailable)
            return explain_access(tr, trail, stage::video_unavailable,
                [&](base::time_point day) { return tr.format_day(day); });
    }
    courses::access_explanation out;
    if (found.state == "refused") {
        out.sentence = tr.text(say("Boomstream has not confirmed your access yet. We keep trying."));
        out.action = tr.text(say("Try again in a few minutes."));
        return out;
    }
    out.sentence = tr.text(say("You have access to this video, but the player failed to start."));
    out.action = tr.text(
        found.has_stalled_before
            ? say("Reload the page. If that does not help, try another browser or disable your ad blocker.")
            : say("We have renewed your access with Boomstream. Reload the page."));
    return out;
}

async::task<http::response> explain_stall(gateway& g, http::request& request, std::optional<visitor> who)
{
    const auto& id = request.path_parameters.at("secret_id");
    stall_diagnosis found;
    if (who && id.size() == 64) {
        const auto id_hash = base::sha256(id);
        auto body = [&](db::transaction& tx) { return diagnose_stall(tx, *who, request, id_hash); };
        found = co_await g.db.transact(body);
    }
    if (!found.is_known)
        co_return http::response::text(404, "");
    auto out = http::response::json(202, nlohmann::json::object());
    if (found.state != "pending") {
        const texts::localizer tr(g.pages.translations(), reader_of(*who));
        const auto explanation = describe_stall(tr, found);
        out = http::response::json(200, {{"sentence", explanation.sentence}, {"action", explanation.action},
                                            {"lacks_devices", found.is_at_device_limit}});
    }
    out.headers.set("Cache-Control", "no-store");
    co_return out;
}

async::task<http::response> handle_stall_report(gateway& g, http::request& request, player_host where)
{
    try {
        std::optional<visitor> who;
        if (where == player_host::site)
            who = co_await find_visitor(g, request);
        else
            who = co_await find_app_visitor_of_link(g, base::sha256(request.path_parameters.at("secret_id")));
        co_return co_await explain_stall(g, request, std::move(who));
    }
    catch (const base::dependency_down&) {
        request.log.warning("the database is not available");
    }
    co_return http::response::text(503, "");
}

} // namespace

std::string derive_play_secret(const gateway& g, const base::uuid& link_id)
{
    return base::to_hex(g.keys.hmac("play_link", base::to_string(link_id)));
}

async::task<http::response> watch_form(gateway& g, http::request& request, const visitor& who)
{
    play_link link;
    // If the lesson was locked meanwhile, its page says why.
    const bool may = co_await request_playback(g, request, who, link);
    co_return http::response::redirect(path_of_lesson(link.lesson_id, link.course_id) +
                                       (may ? "#part-" + std::to_string(link.part) : std::string()));
}

async::task<std::string> make_play_link(gateway& g, http::request& request, const visitor& who)
{
    play_link link;
    const bool may = co_await request_playback(g, request, who, link);
    co_return may ? derive_play_secret(g, link.link_id) : std::string();
}

async::task<http::response> play_route(gateway& g, http::request& request)
{
    const auto who = co_await find_visitor(g, request);
    const auto seen_by = who ? reader_of(*who) : reader_of(request);
    auto out = co_await player_frame_response(g, request, player_host::site, who ? &*who : nullptr, seen_by);
    co_return with_frame_headers(g, player_host::site, std::move(out));
}

async::task<http::response> stalled_player_route(gateway& g, http::request& request)
{
    co_return co_await handle_stall_report(g, request, player_host::site);
}

async::task<http::response> stalled_app_player_route(gateway& g, http::request& request)
{
    co_return co_await handle_stall_report(g, request, player_host::app);
}

async::task<http::response> app_play_route(gateway& g, http::request& request)
{
    if (!g.urls.has_mini_app)
        co_return g.pages.error_page(404, reader_of(request));
    std::optional<visitor> who;
    bool is_away = false;
    try {
        who = co_await find_app_visitor_of_link(g, base::sha256(request.path_parameters.at("secret_id")));
    }
    catch (const base::dependency_down&) {
        request.log.warning("the database is not available");
        is_away = true;
    }
    const auto seen_by = who ? reader_of(*who) : reader_of(request);
    if (is_away)
        co_return with_frame_headers(g, player_host::app,
            render_frame_message(g, player_host::app, seen_by, 503,
                say("We are working on it. Please try again in a few seconds.")));
    auto out = co_await player_frame_response(g, request, player_host::app, who ? &*who : nullptr, seen_by);
    co_return with_frame_headers(g, player_host::app, std::move(out));
}

} // namespace coursegate::web_gateway

#include "handlers/catalog/video_preview_pages.hpp"

#include "handlers/catalog/course_pages.hpp"
#include "handlers/catalog/lesson_table.hpp"
#include "handlers/catalog/media_view.hpp"
#include "handlers/middleware/admin_menu.hpp"
#include "handlers/middleware/staff_auth.hpp"
#include "storage/audit_log.hpp"
#include "storage/catalog/player_statuses.hpp"
#include "storage/catalog/subscriptions.hpp"
#include "storage/catalog/video_previews.hpp"
#include "storage/student/playback_attempts.hpp"

#include "coursegate/faults/boomstream_errors.hpp"
#include "coursegate/site/choice.hpp"
#include "coursegate/site/page_form.hpp"
#include "coursegate/site/request_reader.hpp"
#include "coursegate/site/validation.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::web_gateway {
namespace {

// What confirms that a preview has played: a report of the player, the author who saw it play without a report, or the
// author who saw it play in a separate window.
BOOST_DEFINE_ENUM_CLASS(playback_witness, player, author, window)

constexpr std::chrono::minutes max_preview_wait{1};

// Why the video has no code; empty if it has one or may still get one.
std::string preview_blocker(const page_translator& tr, const media_view& view,
    const subscription_status& subscription, const media_part& video, const video_preview* preview)
{
    if (!view.api_key)
        return tr.text(msg("This course has no Boomstream API key yet."));
    if (!subscription_of(view.media, video) && !subscription.is_pending)
        return tr.text(msg("This video has no subscription. Enter one in the course settings."));
    if (preview == nullptr || !preview->code.empty())
        return {};
    if (!preview->error.empty())
        return translate(tr, faults::describe_boomstream_error(preview->error));
    if (base::now() > preview->requested_at + max_preview_wait)
        return tr.text(msg("The access code has not arrived. Check “Health”, and try again."));
    return {};
}

std::string lesson_admin_path(std::int64_t course_id, std::int64_t lesson_id)
{
    return path_of_course(course_id) + "/lessons/" + std::to_string(lesson_id);
}

http::response redirect_to_preview(std::int64_t course_id, std::optional<std::int64_t> lesson_id)
{
    return http::response::redirect(
        lesson_id ? lesson_admin_path(course_id, *lesson_id) + "/preview" : path_of_course(course_id));
}

} // namespace

async::task<http::response> video_preview_page(gateway& app, http::request& request, const visitor& viewer)
{
    const auto id = path_id(request, "course_id");
    require_can_view(viewer, id);
    const bool may_watch = rights_of(viewer).can_edit(id); // support opens the page, but gets no code
    std::map<std::string, video_preview> previews;
    player_status status{};
    subscription_status subscription;
    bool needs_window_check = false;
    const auto view = co_await app.db.snapshot([&](db::transaction& tx) {
        status = load_player_status(tx, id);
        needs_window_check = have_all_left_for_window(tx, id);
        if (may_watch)
            previews = load_video_previews(tx, app.keys, id);
        auto found = read_media_view(tx, app, id);
        subscription = subscription_status_of(tx, id);
        return found;
    });
    const auto& lesson = require_course_lesson(view, path_id(request, "lesson_id"));
    const page_translator tr(app.pages, viewer);
    auto data = lesson_header_json(app, view.course, view.summary, lesson, viewer);
    data["is_player_silent"] = status == player_status::silent;
    bool is_waiting = false;
    for (const auto& video : view.media.existing) {
        if (video.lesson_id != lesson.id)
            continue;
        const auto found = previews.find(video.boom_media);
        const auto* preview = found == previews.end() ? nullptr : &found->second;
        const auto blocker = preview_blocker(tr, view, subscription, video, preview);
        nlohmann::json part{{"caption", video_caption(view, video)}, {"blocker", blocker},
            {"badge", video_badge_json(tr, &video)}};
        if (preview == nullptr || !blocker.empty())
            data["may_start"] = may_watch;
        else if (preview->code.empty())
            part["is_waiting"] = is_waiting = true;
        else {
            part["frame"] = app.urls.player_frame_json(
                app.urls.player_url(video.boom_media, preview->code.expose()), part["caption"]);
            part["frame"]["autoplay"] = !data.contains("parts");
            part["frame"]["needs_window_check"] = needs_window_check;
            part["frame"]["confirm_path"] = lesson_admin_path(id, lesson.id) + "/playback";
        }
        data["parts"].push_back(std::move(part));
    }
    auto out = render_admin_page(app, viewer, courses_path, "course_lesson_preview", std::move(data));
    app.urls.allow_player(out);
    if (is_waiting)
        out.headers.set("Refresh", "1"); // shows the player without a script
    co_return out;
}

async::task<http::response> video_preview_form(gateway& app, http::request& request, const visitor& viewer)
{
    const auto id = path_id(request, "course_id");
    require_can_edit(viewer, id);
    const auto lesson_id = path_id(request, "lesson_id");
    submitted_form(request).reject_unread_fields();
    const auto by = viewer.as_actor(request);
    co_await app.db.transact([&](db::transaction& tx) {
        if (require_course(tx, id, "course").has_boomstream_key)
            request_video_previews(tx, by, id, lesson_id);
    });
    co_return http::response::redirect(request.path);
}

async::task<http::response> course_preview_page(gateway& app, http::request& request, const visitor& viewer)
{
    const auto id = path_id(request, "course_id");
    require_can_view(viewer, id);
    co_return redirect_to_preview(
        id, co_await app.db.snapshot([&](db::transaction& tx) { return find_lesson_to_preview(tx, id); }));
}

async::task<http::response> course_preview_form(gateway& app, http::request& request, const visitor& viewer)
{
    const auto id = path_id(request, "course_id");
    require_can_edit(viewer, id);
    submitted_form(request).reject_unread_fields();
    const auto by = viewer.as_actor(request);
    const auto lesson_id = co_await app.db.transact([&](db::transaction& tx) {
        const auto found = find_lesson_to_preview(tx, id);
        if (require_course(tx, id, "course").has_boomstream_key && found)
            request_video_previews(tx, by, id, *found);
        return found;
    });
    co_return redirect_to_preview(id, lesson_id);
}

async::task<http::response> confirm_playback_form(gateway& app, http::request& request, const visitor& viewer)
{
    const auto id = path_id(request, "course_id");
    require_can_edit(viewer, id);
    const auto lesson_id = path_id(request, "lesson_id");
    auto f = submitted_form(request);
    const auto confirmed_by = f.choice<playback_witness>("confirmed_by");
    f.reject_unread_fields();
    const auto by = viewer.as_actor(request);
    co_await app.db.transact([&](db::transaction& tx) {
        require_course(tx, id, "course");
        if (confirmed_by == playback_witness::player)
            record_report_of_preview(tx, app.keys, id);
        else if (confirmed_by == playback_witness::window)
            record_working_window(tx, id);
        else if (load_player_status(tx, id) != player_status::silent) {
            record_silent_player(tx, app.keys, id);
            write_audit(tx, by, "course.silent_player", "course/" + std::to_string(id), nullptr, nullptr);
        }
    });
    co_return redirect_to_preview(id, lesson_id);
}

} // namespace coursegate::web_gateway

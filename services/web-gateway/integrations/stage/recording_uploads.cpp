#include "integrations/stage/recording_uploads.hpp"

#include "domain/middleware/api_scope.hpp"
#include "handlers/catalog/credential_checks.hpp"
#include "handlers/catalog/media_view.hpp"
#include "handlers/middleware/api_auth.hpp"
#include "handlers/middleware/staff_auth.hpp"
#include "integrations/stage/storage/uploads.hpp"
#include "storage/catalog/media.hpp"

#include "coursegate/site/page_form.hpp"
#include "coursegate/site/page_translator.hpp"
#include "coursegate/site/request_reader.hpp"
#include "coursegate/site/validation.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>

namespace coursegate::web_gateway {
namespace {

request_error upload_error(const char* field, std::string_view text)
{
    input::error_message message;
    message.text = text;
    return invalid(field, std::move(message));
}

// The recording as the lesson's last video, in the course's default subscription.
std::vector<media_part> uploaded_part(
    const media_catalog& media, const recording_upload& upload, const std::string& code)
{
    media_part out;
    out.lesson_id = upload.lesson_id;
    out.boom_media = code;
    out.title = upload.title;
    for (const auto& m : media.existing)
        if (m.lesson_id == upload.lesson_id)
            out.part = std::max(out.part, m.part + 1);
    return {out};
}

// A crash before COMMIT leaves an unused URL at Boomstream. If an earlier attempt has already delivered the file, it is
// not sent again.
async::task<void> begin_upload(
    gateway& app, const actor& by, std::int64_t course_id, base::uuid show_id, std::int64_t lesson_id)
{
    media_view view;
    const auto params = co_await app.db.snapshot([&](db::transaction& tx) {
        view = read_media_view(tx, app, course_id);
        return recording_to_upload(tx, course_id, show_id, lesson_id);
    });
    if (!params)
        throw upload_error("show_id", msg("No recording is ready for this event."));
    if (params->is_asked)
        co_return;
    if (!view.api_key)
        throw upload_error("course_id", msg("This course has no Boomstream API key yet."));
    // The video has no code yet. A placeholder is enough to check that the lesson can take it.
    if (plan_media_changes(view.media, uploaded_part(view.media, *params, "00000000")).first_refused())
        throw upload_error("lesson_id", msg("This lesson was not found in the course on Stepik."));
    auto upload_target = co_await app.checks.boomstream.find_file_by_title(*view.api_key, params->file_title);
    if (!upload_target.error && upload_target.code.empty())
        upload_target = co_await app.checks.boomstream.create_upload_url(*view.api_key, params->file_title);
    if (upload_target.error)
        throw upload_error("course_id", problem_message(*upload_target.error));
    co_await app.db.transact(
        [&](db::transaction& tx) { request_upload(tx, by, *params, upload_target.upload_url); });
}

void attach_upload(
    db::transaction& tx, const recording_upload& upload, const std::string& code, bool is_subscribed)
{
    lock_course(tx, upload.course_id);
    const auto course = require_course(tx, upload.course_id, "course");
    const auto media = load_media_catalog(tx, course);
    const auto rows = uploaded_part(media, upload, code);
    const bool is_attached = std::ranges::any_of(
        media.existing, [&](const media_part& video) { return video.boom_media == code; });
    const bool fits = is_subscribed && !plan_media_changes(media, rows).first_refused();
    actor by;
    by.principal = "web-gateway";
    if (finish_upload(
            tx, upload, fits || is_attached ? upload_state::done : upload_state::not_attached, code) &&
        fits && !is_attached)
        put_media(tx, by, course, rows, /*whole_lesson=*/std::nullopt, /*dry_run=*/false);
}

async::task<http::response> recording_upload_form(gateway& app, http::request& request, const visitor& viewer)
{
    const auto id = path_id(request, "course_id");
    require_can_edit(viewer, id);
    auto submitted = submitted_form(request);
    const auto show_id = validate_uuid(submitted.text("show_id"), "show_id");
    const auto lesson_id = submitted.id("lesson");
    submitted.reject_unread_fields();
    const auto by = viewer.as_actor(request);
    const auto back = "/admin/events/" + base::to_string(show_id) + "/live/recording";
    const auto error_text =
        co_await catch_form_error_text(app.pages, viewer, begin_upload(app, by, id, show_id, lesson_id));
    if (error_text.empty())
        co_return http::response::redirect(back + "#lesson");
    const page_translator tr(app.pages, viewer);
    const auto page =
        app.pages.message_page(tr.text(msg("The recording was not sent")), error_text, back, tr.page_reader);
    co_return app.pages.wrap_in_layout(page, {}, tr.page_reader, 422);
}

async::task<http::response> recording_upload_route(gateway& app, api_call& call)
{
    const auto id = path_id(call.request, "course_id");
    body_reader body(call.request);
    const auto show_id = validate_uuid(body.text("show_id"), "show_id");
    const auto lesson_id = validate_id(body.integer("lesson_id"), "lesson_id");
    body.reject_unread_fields();
    co_await begin_upload(app, call.by, id, show_id, lesson_id);
    const nlohmann::json out{{"show_id", base::to_string(show_id)}};
    co_return http::response::json(202, out);
}

// Polls Boomstream for one file that stage has sent, and adds the video to its lesson once it is processed. Adding a
// video to a subscription twice does no harm, so after a crash at any point the next poll repeats the steps.
async::task<void> poll_uploads(gateway& app)
{
    media_view view;
    const auto upload = co_await app.db.transact([&](db::transaction& tx) {
        auto due = claim_sent_upload(tx);
        if (due)
            view = read_media_view(tx, app, due->course_id);
        return due;
    });
    if (!upload)
        co_return;
    const auto key = view.api_key.value_or(base::secret());
    const auto file = co_await app.checks.boomstream.find_file_by_title(key, upload->file_title);
    // A course without a subscription gets one with the video.
    std::optional<credential_problem> subscription_problem;
    if (file.is_processed && view.media.default_subscription)
        subscription_problem =
            co_await app.checks.boomstream.add_video(key, *view.media.default_subscription, file.code);
    co_await app.db.transact([&](db::transaction& tx) {
        if (file.is_processed &&
            (subscription_problem != credential_problem::boomstream_unavailable || upload->is_given_up))
            attach_upload(tx, *upload, file.code, !subscription_problem);
        else if (upload->is_given_up || (upload->is_overdue && !file.error && file.code.empty()))
            finish_upload(tx, *upload,
                file.code.empty() ? upload_state::not_arrived : upload_state::not_processed, std::nullopt);
    });
}

} // namespace

void register_recording_uploads(gateway& app, integrations& registry)
{
    registry.routes.push_back({"POST", "/admin/courses/{course_id}/media/upload",
        with_staff_auth(app, right::course, recording_upload_form)});
    registry.routes.push_back({"POST", "/v1/courses/{course_id}/uploads",
        with_api_auth(app,
            {api_scope::courses, access_level::course_staff, /*has_external_effects=*/true, right::course},
            recording_upload_route)});
    registry.timers.push_back({upload_check_is_due, "uploads", [&app] { return poll_uploads(app); }});
}

} // namespace coursegate::web_gateway

#include "handlers/catalog/video_editors.hpp"

#include "domain/catalog/media_table.hpp"
#include "domain/catalog/video_loss.hpp"
#include "handlers/catalog/access_loss_confirmation.hpp"
#include "handlers/catalog/course_pages.hpp"
#include "handlers/catalog/lesson_table.hpp"
#include "handlers/catalog/unlisted_videos.hpp"
#include "handlers/middleware/admin_menu.hpp"
#include "handlers/middleware/staff_auth.hpp"
#include "storage/catalog/media.hpp"
#include "storage/catalog/video_holders.hpp"

#include "coursegate/courses/access_trail.hpp"
#include "coursegate/site/page_form.hpp"
#include "coursegate/site/page_translator.hpp"
#include "coursegate/site/request_reader.hpp"
#include "coursegate/site/text_validation.hpp"
#include "coursegate/site/validation.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <set>
#include <utility>

namespace coursegate::web_gateway {
namespace {

constexpr int max_part_number = 99;
constexpr int new_part = 0; // in the form, this part number adds a video to the lesson

std::string part_field_name(int part)
{
    return "video-" + std::to_string(part);
}

std::string part_choice_name(int part)
{
    return "choice-" + std::to_string(part);
}

// A lesson whose videos are being changed.
struct edited_lesson
{
    std::int64_t lesson_id = 0;
    std::string error{};
};

nlohmann::json video_fields_json(const page_translator& tr, const media_view& view,
    const edited_lesson& edited, const project_videos& available)
{
    nlohmann::json out;
    out["attaching_effect"] = tr.text(effect_of_adding(view.media, view.media.default_subscription));
    const auto parts = std::ranges::count(view.media.existing, edited.lesson_id, &media_part::lesson_id);
    const auto picker = [&](int part) {
        return nlohmann::json{{"field", part_field_name(part)}, {"choice", part_choice_name(part)},
            {"label", part > 0 && parts > 1
                          ? tr.text(msg("Part {number}"), {{"number", std::to_string(part)}})
                          : tr.text(msg("Video from Boomstream"))}};
    };
    std::set<std::string> used_codes;
    for (const auto& video : view.media.existing) {
        used_codes.insert(video.boom_media);
        if (video.lesson_id != edited.lesson_id)
            continue;
        out["fields"].push_back(picker(video.part));
        out["fields"].back()["current"] = {{"code", video.boom_media}, {"name", video_caption(view, video)}};
    }
    out[parts > 0 ? "additional" : "fields"].push_back(picker(new_part));
    const auto proposed = match_videos_by_title(view.media, available.videos);
    const auto found = proposed.find(edited.lesson_id);
    out["is_found"] = found != proposed.end() && edited.error.empty();
    for (const auto& video : available.videos)
        if (!used_codes.contains(video.code))
            out["offered"].push_back(
                {{"code", video.code}, {"name", video_option_label(video, available.videos)},
                    {"is_chosen", found != proposed.end() && found->second == video.code}});
    return out;
}

async::task<http::response> render_lesson_videos(
    gateway& app, const visitor& viewer, const media_view& view, const edited_lesson& edited)
{
    const auto& lesson = require_course_lesson(view, edited.lesson_id);
    const page_translator tr(app.pages, viewer);
    auto data = lesson_header_json(app, view.course, view.summary, lesson, viewer);
    data["form_error"] = edited.error;
    for (const auto& video : view.media.existing)
        if (video.lesson_id == lesson.id)
            data["videos"].push_back({{"caption", video_caption(view, video)}, {"code", video.boom_media},
                {"subscription", subscription_of(view.media, video).value_or("")},
                {"badge", video_badge_json(tr, &video)}, {"poster", video.poster},
                {"is_replacing", previous_video_plays(view, video)}});
    data["has_videos"] = data.contains("videos");
    for (const auto& target : lessons_without_videos(view.media))
        data["targets"].push_back({{"target_id", target.id}, {"target_title", target.name()}});
    data["has_targets"] = data.contains("targets");
    data["shows_move"] = data.contains("targets") || lesson.is_removed;
    if (!lesson.is_removed) {
        data["link"] = app.urls.site + lesson_link_path(view.course.id, lesson.id);
        data["lesson_on_stepik"] = courses::stepik_step_url(lesson.id, {});
    }
    if (!lesson.is_removed && rights_of(viewer).can_edit(view.course.id)) {
        const auto available = co_await fetch_project_videos(app, view);
        data["editing"] = video_fields_json(tr, view, edited, available);
    }
    co_return render_admin_page(
        app, viewer, courses_path, "course_lesson_video", std::move(data), edited.error.empty() ? 200 : 422);
}

// The form's content: the wanted code per part, empty to remove the part. Part 0 adds a new part.
struct lesson_videos_input
{
    std::int64_t lesson_id = 0;
    std::map<int, std::string> entered;
    std::map<int, std::string> codes;
    std::map<int, std::string> fields; // the list or the text field that each entry came from
};

// A typed code takes precedence over the list.
void read_entered_videos(form& submitted, lesson_videos_input& entered)
{
    for (int part = 0; part <= max_part_number; ++part)
        for (const auto& field : {part_choice_name(part), part_field_name(part)})
            if (const auto text = submitted.text_if_sent(field.c_str());
                text && (!text->empty() || !entered.entered.contains(part)))
            {
                entered.entered[part] = *text;
                entered.fields[part] = field;
            }
}

// Also marks the field that has the refused code.
std::string record_refused_video(const gateway& app, const visitor& viewer, const media_view& view,
    const lesson_videos_input& entered, const std::string& code, const request_error& error)
{
    for (const auto& [part, entered_code] : entered.codes)
        if (entered_code == code)
            viewer.refused_field = entered.fields.at(part);
    if (const auto used = std::ranges::find(view.media.existing, code, &media_part::boom_media);
        used != view.media.existing.end())
        for (const auto& lesson : view.media.structure)
            if (lesson.id == used->lesson_id && lesson.id != entered.lesson_id)
                return page_translator(app.pages, viewer)
                    .text(msg("This video is already used in the lesson “{lesson}”."),
                        {{"lesson", lesson.name()}});
    return translate_error(app.pages, viewer.language, row_error_message(error));
}

void validate_entered_codes(lesson_videos_input& entered)
{
    for (const auto& [part, text] : entered.entered)
        entered.codes[part] =
            text.empty() ? std::string() : validate_media_code(text, entered.fields.at(part));
}

// All parts that the lesson is to have. A part that the form did not name stays.
std::vector<media_part> desired_parts(const media_catalog& media, const lesson_videos_input& entered,
    const std::map<std::string, std::optional<std::string>>& subscriptions)
{
    std::vector<media_part> out;
    int last = 0;
    const auto make_part = [&](int part, const std::string& code) {
        media_part video;
        video.lesson_id = entered.lesson_id;
        video.part = part;
        video.boom_media = code;
        if (const auto found = subscriptions.find(code); found != subscriptions.end())
            video.subscription_code = found->second;
        return video;
    };
    for (const auto& video : media.existing) {
        if (video.lesson_id != entered.lesson_id)
            continue;
        last = std::max(last, video.part);
        const auto wanted = entered.codes.find(video.part);
        if (wanted == entered.codes.end() || wanted->second == video.boom_media)
            out.push_back(video);
        else if (!wanted->second.empty())
            out.push_back(make_part(video.part, wanted->second));
    }
    if (const auto more = entered.codes.find(new_part); more != entered.codes.end() && !more->second.empty())
        out.push_back(make_part(last + 1, more->second));
    return out;
}

access_loss_question video_removal_question(
    const page_translator& tr, const media_view& view, std::int64_t lesson_id, int students)
{
    return {students,
        tr.text(msg("Remove the video from “{lesson}”?"),
            {{"lesson", require_course_lesson(view, lesson_id).name()}}),
        tr.plural(msg("{n} student has this video and will lose it at once."),
            msg("{n} students have this video and will lose it at once."), students),
        tr.text(msg("Yes, remove video")), path_of_lesson_row(view.course.id, lesson_id)};
}

} // namespace

std::string video_option_label(const available_video& video, const std::vector<available_video>& all)
{
    if (video.title.empty())
        return video.code;
    return std::ranges::count(all, video.title, &available_video::title) > 1
               ? video.title + " · " + video.code
               : video.title;
}

std::string media_table_text(const page_translator& tr, const std::vector<media_part>& rows)
{
    if (rows.empty())
        return {};
    return tr.text(msg("Stepik lesson ID")) + "\t" + tr.text(msg("Part")) + "\t" +
           tr.text(msg("Video code")) + "\t" + tr.text(msg("Subscription")) + "\t" +
           tr.text(msg("Video title")) + "\n" + write_media_table(rows);
}

input::error_message row_error_message(const request_error& error)
{
    input::error_message out;
    if (error.slug() == slug::lesson_not_found)
        out.text = msg("This lesson was not found in the course on Stepik.");
    else if (error.kind() == error_kind::not_found)
        out.text = msg("Boomstream has no video with this code in the project of this course.");
    else
        out.text = error.field() == "part" ? msg("This lesson part is listed twice.")
                                           : msg("This video is listed twice.");
    return out;
}

http::response render_media_import(gateway& app, const visitor& viewer, const media_view& view,
    const std::string& table, const std::string& error)
{
    auto data = course_header_json(app, view.course, view.summary, "lessons", viewer);
    data["media_path"] = path_of_media(view.course.id);
    data["form_error"] = error;
    data["table"] =
        table.empty() ? media_table_text(page_translator(app.pages, viewer), view.media.existing) : table;
    return render_admin_page(
        app, viewer, courses_path, "media_import", std::move(data), error.empty() ? 200 : 422);
}

async::task<http::response> media_import_page(gateway& app, http::request& request, const visitor& viewer)
{
    const auto id = path_id(request, "course_id");
    require_can_view(viewer, id);
    const auto v =
        co_await app.db.snapshot([&](db::transaction& tx) { return read_media_view(tx, app, id); });
    co_return render_media_import(app, viewer, v, "", "");
}

async::task<http::response> lesson_videos_page(gateway& app, http::request& request, const visitor& viewer)
{
    const auto id = path_id(request, "course_id");
    require_can_view(viewer, id);
    const auto view =
        co_await app.db.snapshot([&](db::transaction& tx) { return read_media_view(tx, app, id); });
    const edited_lesson edited{path_id(request, "lesson_id")};
    co_return co_await render_lesson_videos(app, viewer, view, edited);
}

// If Boomstream is down, the course's default subscription applies. Saving is one
// transaction under the course's lock, as for the whole map. Sending the form twice changes nothing more.
async::task<http::response> media_lesson_form(gateway& app, http::request& request, const visitor& viewer)
{
    const auto id = path_id(request, "course_id");
    require_can_edit(viewer, id);
    auto submitted = submitted_form(request, form::signed_in_limits);
    lesson_videos_input params;
    params.lesson_id = submitted.id("lesson");
    const bool removes_previous = submitted.text_or("remove_previous", "") == "on";
    const int confirmed = read_confirmed_loss(submitted);
    read_entered_videos(submitted, params);
    submitted.reject_unread_fields();
    const auto view =
        co_await app.db.snapshot([&](db::transaction& tx) { return read_media_view(tx, app, id); });
    std::string error_text;
    int losing_count = 0;
    auto work = [&]() -> async::task<void> {
        validate_entered_codes(params);
        const auto subscriptions = co_await find_video_subscriptions(app, view, params.codes);
        const auto wanted = desired_parts(view.media, params, subscriptions);
        const auto unlisted = co_await find_unlisted_videos(app, view, wanted);
        const auto planned = plan_media_changes(view.media, wanted, params.lesson_id);
        if (unlisted.missing.empty() && !planned.first_refused()) {
            if (stops_video(view.media, planned, params.lesson_id, removes_previous))
                losing_count = co_await app.db.snapshot(
                    [&](db::transaction& tx) { return count_video_holders(tx, id, {params.lesson_id}); });
            if (losing_count > confirmed)
                co_return;
            co_await add_to_subscriptions(app, view, unlisted);
        }
        const auto by = viewer.as_actor(request);
        co_await app.db.transact([&](db::transaction& tx) {
            const auto course = require_course(tx, id, "course");
            lock_course(tx, id);
            const auto rows = desired_parts(load_media_catalog(tx, course), params, subscriptions);
            const auto plan = put_media(tx, by, course, rows, params.lesson_id, /*dry_run=*/false,
                /*whole_course=*/false, unlisted.missing);
            if (const auto bad = plan.first_refused())
                error_text = record_refused_video(
                    app, viewer, view, params, rows[*bad].boom_media, *plan.rows[*bad].reason);
            else if (removes_previous)
                remove_previous_videos(tx, by, id, params.lesson_id);
        });
    };
    const auto error = co_await catch_form_error_text(app.pages, viewer, work());
    if (losing_count > confirmed)
        co_return confirm_access_loss(app, request, viewer, view.course, submitted,
            video_removal_question(page_translator(app.pages, viewer), view, params.lesson_id, losing_count));
    if (error_text.empty())
        error_text = error;
    if (error_text.empty())
        co_return http::response::redirect(path_of_lesson_row(id, params.lesson_id, "videos"));
    const edited_lesson edited{params.lesson_id, error_text};
    co_return co_await render_lesson_videos(app, viewer, view, edited);
}

} // namespace coursegate::web_gateway

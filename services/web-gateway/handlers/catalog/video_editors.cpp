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

nlohmann::json video_fields_json(
    const page_translator& tr, const media_view& v, const edited_lesson& e, const project_videos& available)
{
    nlohmann::json out;
    out["attaching_effect"] = tr.text(effect_of_adding(v.media, v.media.default_subscription));
    const auto parts = std::ranges::count(v.media.existing, e.lesson_id, &media_part::lesson_id);
    const auto picker = [&](int part) {
        return nlohmann::json{{"field", part_field_name(part)}, {"choice", part_choice_name(part)},
            {"label", part > 0 && parts > 1
                          ? tr.text(say("Part {number}"), {{"number", std::to_string(part)}})
                          : tr.text(say("Video from Boomstream"))}};
    };
    std::set<std::string> taken;
    for (const auto& m : v.media.existing) {
        taken.insert(m.boom_media);
        if (m.lesson_id != e.lesson_id)
            continue;
        out["fields"].push_back(picker(m.part));
        out["fields"].back()["current"] = {{"code", m.boom_media}, {"name", video_caption(v, m)}};
    }
    out[parts > 0 ? "additional" : "fields"].push_back(picker(0));
    const auto proposed = match_videos_by_title(v.media, available.videos);
    const auto found = proposed.find(e.lesson_id);
    out["is_found"] = found != proposed.end() && e.error.empty();
    for (const auto& video : available.videos)
        if (!taken.contains(video.code))
            out["offered"].push_back(
                {{"code", video.code}, {"name", video_option_label(video, available.videos)},
                    {"is_chosen", found != proposed.end() && found->second == video.code}});
    return out;
}

async::task<http::response> render_lesson_videos(
    gateway& app, const visitor& who, const media_view& v, const edited_lesson& e)
{
    const auto& l = require_course_lesson(v, e.lesson_id);
    const page_translator tr(app.pages, who);
    auto data = lesson_header_json(app, v.course, v.summary, l, who);
    data["wrong"] = e.error;
    for (const auto& m : v.media.existing)
        if (m.lesson_id == l.id)
            data["videos"].push_back({{"caption", video_caption(v, m)}, {"code", m.boom_media},
                {"subscription", subscription_of(v.media, m).value_or("")},
                {"badge", video_badge_json(tr, &m)}, {"poster", m.poster},
                {"is_replacing", previous_video_plays(v, m)}});
    data["has_videos"] = data.contains("videos");
    for (const auto& target : lessons_without_videos(v.media))
        data["targets"].push_back({{"target_id", target.id}, {"target_title", target.name()}});
    data["has_targets"] = data.contains("targets");
    data["shows_move"] = data.contains("targets") || l.is_removed;
    if (!l.is_removed) {
        data["link"] = app.urls.site + lesson_link_path(v.course.id, l.id);
        data["lesson_on_stepik"] = courses::stepik_step_url(l.id, {});
    }
    if (!l.is_removed && rights_of(who).can_edit(v.course.id)) {
        const auto available = co_await fetch_project_videos(app, v);
        data["editing"] = video_fields_json(tr, v, e, available);
    }
    co_return render_admin_page(
        app, who, courses_path, "course_lesson_video", std::move(data), e.error.empty() ? 200 : 422);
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
void read_entered_videos(form& f, lesson_videos_input& w)
{
    for (int part = 0; part <= max_part_number; ++part)
        for (const auto& field : {part_choice_name(part), part_field_name(part)})
            if (const auto text = f.text_if_sent(field.c_str());
                text && (!text->empty() || !w.entered.contains(part)))
            {
                w.entered[part] = *text;
                w.fields[part] = field;
            }
}

// Also marks the field that has the refused code.
std::string record_refused_video(const gateway& app, const visitor& who, const media_view& v,
    const lesson_videos_input& w, const std::string& code, const request_error& error)
{
    for (const auto& [part, entered] : w.codes)
        if (entered == code)
            who.refused_field = w.fields.at(part);
    if (const auto used = std::ranges::find(v.media.existing, code, &media_part::boom_media);
        used != v.media.existing.end())
        for (const auto& l : v.media.structure)
            if (l.id == used->lesson_id && l.id != w.lesson_id)
                return page_translator(app.pages, who)
                    .text(
                        say("This video is already used in the lesson “{lesson}”."), {{"lesson", l.name()}});
    return translate_error(app.pages, who.language, row_error_message(error));
}

void validate_entered_codes(lesson_videos_input& w)
{
    for (const auto& [part, text] : w.entered)
        w.codes[part] = text.empty() ? std::string() : validate_media_code(text, w.fields.at(part));
}

// All parts that the lesson is to have. A part that the form did not name stays.
std::vector<media_part> desired_parts(const media_catalog& media, const lesson_videos_input& w,
    const std::map<std::string, std::optional<std::string>>& subscriptions)
{
    std::vector<media_part> out;
    int last = 0;
    const auto with = [&](int part, const std::string& code) {
        media_part m;
        m.lesson_id = w.lesson_id;
        m.part = part;
        m.boom_media = code;
        if (const auto found = subscriptions.find(code); found != subscriptions.end())
            m.subscription_code = found->second;
        return m;
    };
    for (const auto& m : media.existing) {
        if (m.lesson_id != w.lesson_id)
            continue;
        last = std::max(last, m.part);
        const auto params = w.codes.find(m.part);
        if (params == w.codes.end() || params->second == m.boom_media)
            out.push_back(m);
        else if (!params->second.empty())
            out.push_back(with(m.part, params->second));
    }
    if (const auto more = w.codes.find(0); more != w.codes.end() && !more->second.empty())
        out.push_back(with(last + 1, more->second));
    return out;
}

access_loss_question video_removal_question(
    const page_translator& tr, const media_view& v, std::int64_t lesson_id, int students)
{
    return {students,
        tr.text(say("Remove the video from “{lesson}”?"),
            {{"lesson", require_course_lesson(v, lesson_id).name()}}),
        tr.plural(say("{n} student has this video and will lose it at once."),
            say("{n} students have this video and will lose it at once."), students),
        tr.text(say("Yes, remove video")), path_of_lesson_row(v.course.id, lesson_id)};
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
    return tr.text(say("Stepik lesson ID")) + "\t" + tr.text(say("Part")) + "\t" +
           tr.text(say("Video code")) + "\t" + tr.text(say("Subscription")) + "\t" +
           tr.text(say("Video title")) + "\n" + write_media_table(rows);
}

input::error_message row_error_message(const request_error& error)
{
    input::error_message out;
    if (error.slug() == slug::lesson_not_found)
        out.text = say("This lesson was not found in the course on Stepik.");
    else if (error.kind() == error_kind::not_found)
        out.text = say("Boomstream has no video with this code in the project of this course.");
    else
        out.text = error.field() == "part" ? say("This lesson part is listed twice.")
                                           : say("This video is listed twice.");
    return out;
}

http::response render_media_import(
    gateway& app, const visitor& who, const media_view& v, const std::string& table, const std::string& error)
{
    auto data = course_header_json(app, v.course, v.summary, "lessons", who);
    data["media_path"] = path_of_media(v.course.id);
    data["wrong"] = error;
    data["table"] =
        table.empty() ? media_table_text(page_translator(app.pages, who), v.media.existing) : table;
    return render_admin_page(
        app, who, courses_path, "media_import", std::move(data), error.empty() ? 200 : 422);
}

async::task<http::response> media_import_page(gateway& app, http::request& request, const visitor& who)
{
    const auto id = path_id(request, "course_id");
    require_can_view(who, id);
    const auto v =
        co_await app.db.snapshot([&](db::transaction& tx) { return read_media_view(tx, app, id); });
    co_return render_media_import(app, who, v, "", "");
}

async::task<http::response> lesson_videos_page(gateway& app, http::request& request, const visitor& who)
{
    const auto id = path_id(request, "course_id");
    require_can_view(who, id);
    const auto v =
        co_await app.db.snapshot([&](db::transaction& tx) { return read_media_view(tx, app, id); });
    const edited_lesson edited{path_id(request, "lesson_id")};
    co_return co_await render_lesson_videos(app, who, v, edited);
}

// If Boomstream is down, the course's default subscription applies. Saving is one
// transaction under the course's lock, as for the whole map. Sending the form twice changes nothing more.
async::task<http::response> media_lesson_form(gateway& app, http::request& request, const visitor& who)
{
    const auto id = path_id(request, "course_id");
    require_can_edit(who, id);
    auto f = submitted_form(request, form::signed_in_limits);
    lesson_videos_input params;
    params.lesson_id = f.id("lesson");
    const bool removes_previous = f.text_or("remove_previous", "") == "on";
    const int confirmed = read_confirmed_loss(f);
    read_entered_videos(f, params);
    f.reject_unread_fields();
    const auto v =
        co_await app.db.snapshot([&](db::transaction& tx) { return read_media_view(tx, app, id); });
    std::string wrong;
    int losing = 0;
    auto work = [&]() -> async::task<void> {
        validate_entered_codes(params);
        const auto subscriptions = co_await find_video_subscriptions(app, v, params.codes);
        const auto wanted = desired_parts(v.media, params, subscriptions);
        const auto unlisted = co_await find_unlisted_videos(app, v, wanted);
        const auto planned = plan_media_changes(v.media, wanted, params.lesson_id);
        if (unlisted.missing.empty() && !planned.first_refused()) {
            if (stops_video(v.media, planned, params.lesson_id, removes_previous))
                losing = co_await app.db.snapshot(
                    [&](db::transaction& tx) { return count_video_holders(tx, id, {params.lesson_id}); });
            if (losing > confirmed)
                co_return;
            co_await add_to_subscriptions(app, v, unlisted);
        }
        const auto by = who.as_actor(request);
        co_await app.db.transact([&](db::transaction& tx) {
            const auto c = require_course(tx, id, "course");
            lock_course(tx, id);
            const auto rows = desired_parts(load_media_catalog(tx, c), params, subscriptions);
            const auto plan = put_media(tx, by, c, rows, params.lesson_id, false, false, unlisted.missing);
            if (const auto bad = plan.first_refused())
                wrong =
                    record_refused_video(app, who, v, params, rows[*bad].boom_media, *plan.rows[*bad].reason);
            else if (removes_previous)
                remove_previous_videos(tx, by, id, params.lesson_id);
        });
    };
    const auto error = co_await catch_form_error_text(app.pages, who, work());
    if (losing > confirmed)
        co_return confirm_access_loss(app, request, who, v.course, f,
            video_removal_question(page_translator(app.pages, who), v, params.lesson_id, losing));
    if (wrong.empty())
        wrong = error;
    if (wrong.empty())
        co_return http::response::redirect(path_of_lesson_row(id, params.lesson_id, "videos"));
    const edited_lesson edited{params.lesson_id, wrong};
    co_return co_await render_lesson_videos(app, who, v, edited);
}

} // namespace coursegate::web_gateway

#include "handlers/catalog/media_list.hpp"

#include "domain/catalog/media_table.hpp"
#include "handlers/catalog/course_pages.hpp"
#include "handlers/catalog/unlisted_videos.hpp"
#include "handlers/middleware/admin_menu.hpp"
#include "handlers/middleware/staff_auth.hpp"
#include "storage/catalog/media.hpp"

#include "coursegate/courses/video_view.hpp"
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

std::string subscription_usage_text(const page_translator& tr, const subscription_use& u)
{
    const auto lessons = static_cast<std::int64_t>(u.lessons.size());
    if (lessons == 0)
        return tr.text(say("Not used by any lesson."));
    if (u.kind.empty())
        return tr.text(say("The subscription type is unknown, so its videos cannot be unlocked."));
    if (u.exposed_lesson_count > 0)
        return tr.plural(
            say("One code unlocks all its videos in Boomstream ({n} lesson). Only the player on this site "
                "keeps a lesson locked until it is passed."),
            say("One code unlocks all its videos in Boomstream ({n} lessons). Only the player on this site "
                "keeps a lesson locked until it is passed."),
            u.exposed_lesson_count);
    return tr.text(u.kind == "single" ? say("Each student has a separate code for each video.")
                                      : say("Used by one lesson, so its code unlocks nothing else."));
}

std::string part_field_name(int part)
{
    return "video-" + std::to_string(part);
}

class video_table_builder
{
public:
    video_table_builder(const page_translator& tr, const media_view& v, const media_page_state& what)
        : tr_(tr), v_(v), state_(what)
    {
        for (const auto& m : v.media.existing)
            parts_[m.lesson_id].push_back(&m);
    }

    void add_modules_json(nlohmann::json& data)
    {
        data["modules"] = nlohmann::json::array();
        std::int64_t module = 0;
        int lessons = 0;
        int missing = 0;
        for (const auto& l : v_.media.structure) {
            if (l.is_removed)
                continue;
            if (data["modules"].empty() || l.module_id != module) {
                module = l.module_id;
                data["modules"].push_back({{"module_title", l.module_title}});
            }
            ++lessons;
            missing += parts_.contains(l.id) ? 0 : 1;
            data["modules"].back()["lessons"].push_back(lesson_row(l));
            parts_.erase(l.id);
        }
        data["without_lesson"] = nlohmann::json::array();
        for (const auto& [id, own] : parts_)
            for (const auto* m : own)
                data["without_lesson"].push_back(video_json(*m));
        data["has_without_lesson"] = !data["without_lesson"].empty();
        data["lessons"] = lessons;
        data["with_video"] = lessons - missing;
        data["any_missing"] = missing > 0;
    }

private:
    nlohmann::json video_json(const media_part& m) const
    {
        nlohmann::json out;
        out["code"] = m.boom_media;
        out["video_title"] = m.title;
        out["length"] = m.seconds ? format_video_time(*m.seconds) : std::string();
        out["poster"] = m.poster;
        out["subscription"] = m.subscription_code.value_or("");
        out["lesson_id"] = m.lesson_id;
        out["status"] = tr_.text(label_of(m.status));
        out["is_broken"] = prevents_playback(m.status);
        out["is_replacing"] = m.awaits_replacement();
        if (m.status == courses::video_status::not_in_subscription)
            out["adding_effect"] = tr_.text(effect_of_adding(v_.media, subscription_of(v_.media, m)));
        return out;
    }

    nlohmann::json lesson_row(const lesson& l) const
    {
        nlohmann::json out;
        out["lesson_id"] = l.id;
        out["lesson_title"] = l.name();
        out["videos"] = nlohmann::json::array();
        const auto own = parts_.find(l.id);
        if (own != parts_.end())
            for (const auto* m : own->second)
                out["videos"].push_back(video_json(*m));
        out["missing"] = own == parts_.end();
        out["awaits_video"] = std::ranges::count(v_.lessons_awaiting_video, l.id) > 0;
        out["poster"] = out["missing"] ? std::string() : own->second.front()->poster;
        if (state_.edited && state_.edited->lesson_id == l.id)
            out["editing"] = edit_form_json(l);
        return out;
    }

    nlohmann::json edit_form_json(const lesson& l) const
    {
        const auto& e = *state_.edited;
        nlohmann::json out;
        out["attaching_effect"] = tr_.text(effect_of_adding(v_.media, v_.media.default_subscription));
        out["wrong_video"] = e.error;
        out["fields"] = nlohmann::json::array();
        const auto add = [&](int part, const std::string& otherwise, std::string label) {
            const auto entered = e.entered.find(part);
            out["fields"].push_back({{"field", part_field_name(part)}, {"label", std::move(label)},
                {"typed", entered == e.entered.end() ? otherwise : entered->second}});
        };
        const auto own = parts_.find(l.id);
        if (own != parts_.end())
            for (const auto* m : own->second)
                add(m->part, m->boom_media,
                    tr_.text(say("Part {number}"), {{"number", std::to_string(m->part)}}));
        const auto proposed = match_videos_by_title(v_.media, e.available.videos);
        const auto found = proposed.find(l.id);
        out["is_found"] = found != proposed.end() && !e.entered.contains(0);
        add(0, found == proposed.end() ? std::string() : found->second,
            tr_.text(own == parts_.end() ? say("Boomstream video code or URL") : say("Additional video")));
        std::set<std::string> taken;
        for (const auto& m : v_.media.existing)
            taken.insert(m.boom_media);
        out["offered"] = nlohmann::json::array();
        for (const auto& video : e.available.videos)
            if (!taken.contains(video.code))
                out["offered"].push_back({{"code", video.code}, {"name", video.title}});
        return out;
    }

    const page_translator& tr_;
    const media_view& v_;
    const media_page_state& state_;
    std::map<std::int64_t, std::vector<const media_part*>> parts_;
};

nlohmann::json subscriptions_json(const page_translator& tr, const media_catalog& media)
{
    auto out = nlohmann::json::array();
    for (const auto& u : subscription_uses(media)) {
        nlohmann::json one;
        one["code"] = u.code;
        const auto known = u.kind == "single" ? say("one video per code") : say("one code for all videos");
        one["kind"] = tr.text(u.kind.empty() ? say("type unknown") : known);
        one["is_default"] = u.is_default;
        one["lessons"] =
            tr.plural(say("{n} lesson"), say("{n} lessons"), static_cast<std::int64_t>(u.lessons.size()));
        one["sentence"] = subscription_usage_text(tr, u);
        out.push_back(std::move(one));
    }
    return out;
}

// The form's content: the wanted code per part, empty to remove the part. Part 0 adds a new part.
struct lesson_videos_input
{
    std::int64_t lesson_id = 0;
    std::map<int, std::string> entered;
    std::map<int, std::string> codes;
};

void validate_entered_codes(lesson_videos_input& w)
{
    for (const auto& [part, text] : w.entered)
        w.codes[part] = text.empty() ? std::string() : validate_media_code(text, "video");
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

} // namespace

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

http::response render_media(gateway& g, const visitor& who, const media_view& v, const media_page_state& what)
{
    const page_translator tr(g.pages, who);
    auto data = course_header_json(g, v.course, "media", who);
    data["media_path"] = path_of_media(v.course.id);
    data["wrong"] = what.error;
    data["done"] = what.done;
    data["table"] = what.table.empty() ? media_table_text(tr, v.media.existing) : what.table;
    data["is_pasting"] = !what.error.empty();
    data["no_structure"] = v.media.structure.empty();
    data["may_check"] = v.api_key.has_value();
    video_table_builder(tr, v, what).add_modules_json(data);
    data["subscriptions"] = subscriptions_json(tr, v.media);
    data["has_subscriptions"] = !data["subscriptions"].empty();
    for (const auto& l : lessons_without_videos(v.media))
        data["targets"].push_back({{"target_id", l.id}, {"target_title", l.name()}});
    data["has_targets"] = data.contains("targets");
    data["action_error"] = what.action_error;
    const bool is_wrong =
        !what.error.empty() || !what.action_error.empty() || (what.edited && !what.edited->error.empty());
    return render_admin_page(g, who, courses_path, "course_media", std::move(data), is_wrong ? 422 : 200);
}

async::task<http::response> media_page(gateway& g, http::request& request, const visitor& who)
{
    const auto id = path_id(request, "course_id");
    require_can_view(who, id);
    query_reader query(request);
    const auto done = query.text("done");
    const auto lesson_id = query.id("lesson");
    query.reject_unread_fields();
    auto body = [&](db::transaction& tx) { return read_media_view(tx, g, id); };
    const auto v = co_await g.db.snapshot(body);
    media_page_state what;
    if (done)
        what.done = page_translator(g.pages, who).text(say("Videos saved."));
    if (lesson_id && rights_of(who).can_edit(id)) {
        what.edited.emplace();
        what.edited->lesson_id = *lesson_id;
        what.edited->available = co_await fetch_project_videos(g, v);
    }
    co_return render_media(g, who, v, what);
}

// If Boomstream is down, the course's default subscription applies. Saving is one
// transaction under the course's lock, as for the whole map. Sending the form twice changes nothing more.
async::task<http::response> media_lesson_form(gateway& g, http::request& request, const visitor& who)
{
    const auto id = path_id(request, "course_id");
    require_can_edit(who, id);
    auto f = submitted_form(request, form::signed_in_limits);
    lesson_videos_input params;
    params.lesson_id = f.id("lesson");
    const bool removes_previous = f.text_or("remove_previous", "") == "on";
    for (int part = 0; part <= max_part_number; ++part)
        if (auto text = f.text_if_sent(part_field_name(part).c_str()))
            params.entered.emplace(part, std::move(*text));
    f.reject_unread_fields();
    auto load = [&](db::transaction& tx) { return read_media_view(tx, g, id); };
    const auto v = co_await g.db.snapshot(load);
    std::string wrong;
    auto work = [&]() -> async::task<void> {
        validate_entered_codes(params);
        const auto subscriptions = co_await find_video_subscriptions(g, v, params.codes);
        const auto wanted = desired_parts(v.media, params, subscriptions);
        const auto unlisted = co_await find_unlisted_videos(g, v, wanted);
        if (unlisted.missing.empty() &&
            !plan_media_changes(v.media, wanted, params.lesson_id).first_refused())
            co_await add_to_subscriptions(g, v, unlisted);
        const auto by = who.as_actor(request);
        auto save = [&](db::transaction& tx) {
            const auto c = require_course(tx, id, "course");
            lock_course(tx, id);
            const auto rows = desired_parts(load_media_catalog(tx, c), params, subscriptions);
            const auto plan = put_media(tx, by, c, rows, params.lesson_id, false, false, unlisted.missing);
            if (const auto bad = plan.first_refused())
                wrong = translate_error(g.pages, who.language, row_error_message(*plan.rows[*bad].reason));
            else if (removes_previous)
                remove_previous_videos(tx, by, id, params.lesson_id);
        };
        co_await g.db.transact(save);
    };
    const auto error = co_await catch_form_error_text(g.pages, who, work());
    if (wrong.empty())
        wrong = error;
    if (wrong.empty())
        co_return http::response::redirect(
            path_of_media(id) + "?done=saved#lesson-" + std::to_string(params.lesson_id));
    media_page_state what;
    what.edited.emplace();
    what.edited->lesson_id = params.lesson_id;
    what.edited->entered = params.entered;
    what.edited->error = wrong;
    what.edited->available = co_await fetch_project_videos(g, v);
    co_return render_media(g, who, v, what);
}

} // namespace coursegate::web_gateway

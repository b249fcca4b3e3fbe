#include "handlers/catalog/video_selection_page.hpp"

#include "domain/catalog/video_selection.hpp"
#include "handlers/catalog/boomstream_lookup.hpp"
#include "handlers/catalog/course_pages.hpp"
#include "handlers/catalog/lesson_table.hpp"
#include "handlers/catalog/media_import_pages.hpp"
#include "handlers/catalog/media_view.hpp"
#include "handlers/catalog/video_editors.hpp"
#include "handlers/middleware/staff_auth.hpp"

#include "coursegate/site/page_form.hpp"
#include "coursegate/site/page_translator.hpp"
#include "coursegate/site/request_reader.hpp"
#include "coursegate/site/validation.hpp"

#include <nlohmann/json.hpp>

#include <set>
#include <utility>

namespace coursegate::web_gateway {
namespace {

constexpr std::size_t max_lessons_per_form = 900; // a form has at most 1024 fields
constexpr std::size_t max_options = 20'000;       // of the whole page: 2 MB

nlohmann::json option_json(const std::string& value, const std::string& name, bool is_chosen)
{
    nlohmann::json out;
    out["value"] = value;
    out["name"] = name;
    out["is_chosen"] = is_chosen;
    return out;
}

// The videos on offer for one lesson, with its current or proposed video selected.
class video_options
{
public:
    video_options(const media_catalog& media, const std::vector<available_video>& videos)
        : videos_(videos), first_parts_(first_part_by_lesson(media)),
          proposed_(match_videos_by_title(media, videos)),
          lists_all_(videos.size() * media.structure.size() <= max_options)
    {
        for (const auto& video : videos)
            labels_.emplace(video.code, video_option_label(video, videos));
        for (const auto& m : media.existing)
            taken_.insert(m.boom_media);
        for (const auto& [lesson, code] : proposed_)
            taken_.insert(code);
    }

    std::size_t matched_count() const { return proposed_.size(); }
    bool has_video(std::int64_t lesson) const { return first_parts_.contains(lesson); }
    const media_part* video_of(std::int64_t lesson) const
    {
        return has_video(lesson) ? first_parts_.at(lesson) : nullptr;
    }
    bool is_matched(std::int64_t lesson) const { return proposed_.contains(lesson); }

    nlohmann::json options_for(std::int64_t lesson)
    {
        std::string chosen;
        auto out = nlohmann::json::array();
        if (const auto own = first_parts_.find(lesson); own != first_parts_.end()) {
            const auto& m = *own->second;
            chosen = m.boom_media;
            labels_.emplace(chosen, m.title.empty() ? chosen : m.title); // if Boomstream does not list it
            out.push_back(option_json(chosen, labels_.at(chosen), true));
        }
        const auto found = proposed_.find(lesson);
        const auto proposed = found == proposed_.end() ? std::string() : found->second;
        for (const auto& video : videos_) {
            const bool is_proposed = video.code == proposed;
            const bool is_offered = lists_all_ || (chosen.empty() && !taken_.contains(video.code));
            if (video.code == chosen || !(is_proposed || (is_offered && listed_ < max_options)))
                continue;
            ++listed_;
            const auto value =
                video.subscription.empty() ? video.code : video.code + " " + video.subscription;
            out.push_back(option_json(value, labels_.at(video.code), is_proposed));
        }
        return out;
    }

private:
    const std::vector<available_video>& videos_;
    std::map<std::int64_t, const media_part*> first_parts_;
    std::map<std::int64_t, std::string> proposed_;
    std::set<std::string> taken_;
    std::map<std::string, std::string> labels_; // by code
    bool lists_all_;
    std::size_t listed_ = 0;
};

std::string lesson_field_name(std::int64_t lesson)
{
    return "lesson-" + std::to_string(lesson);
}

// "HOP3CJoH SUBSCRIPTION" or "HOP3CJoH"; nothing where the lesson is to have no video.
std::optional<available_video> parse_selected_video(const std::string& value, const std::string& field)
{
    if (value.empty())
        return std::nullopt;
    const auto end = value.find(' ');
    available_video out;
    out.code = validate_media_code(value.substr(0, end), field);
    if (end != value.npos)
        out.subscription = validate_subscription_code(value.substr(end + 1), field);
    return out;
}

} // namespace

async::task<http::response> media_choice_page(gateway& app, http::request& request, const visitor& viewer)
{
    const auto id = path_id(request, "course_id");
    require_can_edit(viewer, id); // Boomstream is asked with the author's key
    const auto view =
        co_await app.db.snapshot([&](db::transaction& tx) { return read_media_view(tx, app, id); });
    const auto found = co_await fetch_project_videos(app, view);

    const page_translator tr(app.pages, viewer);
    auto data = course_header_json(app, view.course, view.summary, "lessons", viewer);
    data["media_path"] = path_of_media(id);
    if (!view.api_key)
        data["form_error"] = tr.text(msg("This course has no Boomstream API key yet."));
    else if (found.videos.empty())
        data["form_error"] = tr.text(found.problem ? problem_message(*found.problem)
                                                   : msg("No videos found in this Boomstream project."));
    video_options options(view.media, found.videos);
    auto& modules = data["modules"] = nlohmann::json::array();
    std::size_t lesson_count = 0;
    std::size_t without_video_count = 0;
    for (const auto& lesson : view.media.structure) {
        if (lesson.is_removed || ++lesson_count > max_lessons_per_form)
            continue;
        without_video_count += !options.has_video(lesson.id);
        nlohmann::json item;
        item["field"] = lesson_field_name(lesson.id);
        item["lesson_title"] = numbered_lesson_title(lesson);
        const auto* video = options.video_of(lesson.id);
        item["poster"] = video ? video->poster : "";
        item["badge"] = video_badge_json(tr, video);
        item["videos"] = options.options_for(lesson.id);
        item["is_found"] = options.is_matched(lesson.id);
        item["is_missing"] = !options.is_matched(lesson.id) && !options.has_video(lesson.id);
        if (modules.empty() || modules.back()["module_id"] != lesson.module_id)
            modules.push_back(
                {{"module_id", lesson.module_id}, {"module_title", numbered_module_title(lesson)}});
        modules.back()["lessons"].push_back(std::move(item));
    }
    data["may_choose"] = !found.videos.empty() && lesson_count > 0;
    data["found"] = tr.text(msg("Matched by title: {found} of {all}."),
        {{"found", std::to_string(options.matched_count())}, {"all", std::to_string(without_video_count)}});
    data["has_lessons_without_video"] = without_video_count > 0;
    co_return render_admin_page(app, viewer, "/admin/courses", "video_selection", std::move(data));
}

async::task<http::response> media_choice_form(gateway& app, http::request& request, const visitor& viewer)
{
    const auto id = path_id(request, "course_id");
    require_can_edit(viewer, id);
    auto submitted = submitted_form(request, form::signed_in_limits);
    const auto view =
        co_await app.db.snapshot([&](db::transaction& tx) { return read_media_view(tx, app, id); });
    std::map<std::int64_t, std::optional<available_video>> choices;
    for (const auto& lesson : view.media.structure) {
        const auto field = lesson_field_name(lesson.id);
        if (const auto value = submitted.text_if_sent(field.c_str()))
            choices.emplace(lesson.id, parse_selected_video(*value, field));
    }
    submitted.reject_unread_fields();
    auto text =
        media_table_text(page_translator(app.pages, viewer), apply_video_choices(view.media, choices));
    co_return co_await preview_media_changes(app, viewer, id, std::move(text));
}

} // namespace coursegate::web_gateway

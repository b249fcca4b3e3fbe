#include "handlers/catalog/lesson_table.hpp"

#include "handlers/catalog/course_pages.hpp"
#include "handlers/catalog/free_lesson_pages.hpp"
#include "handlers/catalog/rule_pages.hpp"
#include "handlers/catalog/unlisted_videos.hpp"

#include "coursegate/courses/access_trail.hpp"
#include "coursegate/courses/syllabus.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <span>

namespace coursegate::web_gateway {
namespace {

using courses::video_status;

constexpr std::size_t lessons_per_page = 100;

struct lesson_table_row
{
    const web_gateway::lesson* lesson = nullptr;
    std::vector<const media_part*> videos{};
    const media_part* least_ready = nullptr; // its status is the row's
    std::int64_t waiting_students = 0;
    bool is_reported = false; // the Health page lists a problem of this lesson
    bool is_disabled = false; // Stepik hides all its tasks
    bool is_free = false;
    bool fails_for_visitors = false;

    bool needs_attention() const
    {
        return is_reported || fails_for_visitors || (least_ready && prevents_playback(least_ready->status));
    }
};

// In the course's order. Removed lessons that still have videos come last.
std::vector<lesson_table_row> lesson_table_rows(const page_translator& tr, const lesson_table_view& view)
{
    std::map<std::int64_t, lesson_table_row> by_lesson;
    for (const auto& video : view.media.existing) {
        auto& row = by_lesson[video.lesson_id];
        row.videos.push_back(&video);
        if (!row.least_ready ||
            (video.status != video_status::ready && !prevents_playback(row.least_ready->status)))
            row.least_ready = &video;
    }
    for (const auto& problem : view.problems) {
        auto& row = by_lesson[problem.lesson_id];
        row.is_reported = true;
        row.is_disabled |= problem.kind == "lesson_disabled"; // open set
        row.waiting_students = std::max(row.waiting_students, problem.students);
    }
    std::vector<lesson_table_row> out;
    for (const auto& lesson : view.media.structure) {
        auto row = by_lesson[lesson.id];
        row.lesson = &lesson;
        row.is_free = !lesson.is_removed && std::ranges::binary_search(view.free.ticked, lesson.id);
        row.fails_for_visitors = row.is_free && view.course.state != course_state::paused &&
                                 !free_lesson_blocker(tr, view, view.free, lesson).empty();
        if (!lesson.is_removed || row.least_ready)
            out.push_back(std::move(row));
    }
    std::ranges::stable_partition(out, [](const auto& row) { return !row.lesson->is_removed; });
    return out;
}

std::string_view video_badge_text(video_status status)
{
    switch (status) {
    case video_status::ready:
        return msg("Ready");
    case video_status::processing:
        return msg("Being processed");
    case video_status::missing:
        return msg("Missing");
    case video_status::not_in_subscription:
        return msg("Not in subscription");
    case video_status::not_checked:
        break;
    }
    return msg("Not checked");
}

// The badge is red only if students have earned the video and cannot watch it.
nlohmann::json lesson_badge_json(const page_translator& tr, const lesson_table_row& row)
{
    const auto* video = row.least_ready;
    nlohmann::json out{{"label", tr.text(video ? video_badge_text(video->status) : msg("No video"))}};
    if (video && video->status == video_status::ready)
        out.update({{"tone", "open"}, {"icon", "check"}});
    else if (video && prevents_playback(video->status) && row.waiting_students > 0)
        out.update({{"tone", "bad"}, {"icon", "error"}});
    else if (row.needs_attention())
        out.update({{"tone", "warning"}, {"icon", "warning"}});
    return out;
}

// The template key that selects the row's main button. The other actions are in its menu.
const char* main_action_of(const lesson_table_row& row)
{
    if (!row.least_ready)
        return "offers_video";
    if (row.least_ready->status == video_status::not_in_subscription)
        return "offers_subscription";
    if (row.lesson->is_removed)
        return "offers_move";
    if (row.least_ready->status == video_status::missing)
        return "offers_replacement";
    if (row.is_disabled)
        return "offers_rule";
    return row.fails_for_visitors ? "offers_free_fix" : "offers_preview";
}

std::string rule_cell_text(const page_translator& tr, courses::rule_kind rule, const std::optional<int>& days)
{
    switch (rule) {
    case courses::rule_kind::on_pass:
        return tr.text(msg("After passing"));
    case courses::rule_kind::always:
        return tr.text(msg("Everyone signed in"));
    case courses::rule_kind::on_enrollment:
        return tr.text(msg("Everyone enrolled"));
    case courses::rule_kind::with_previous:
        return tr.text(msg("With the previous"));
    case courses::rule_kind::manual:
        return tr.text(msg("Manually only"));
    case courses::rule_kind::after_days:
        break;
    }
    return rule_label(tr, rule, days);
}

// Empty if the scope has no rule of its own.
std::string own_rule_text(
    const page_translator& tr, const lesson_table_view& view, rule_scope scope, std::int64_t id)
{
    for (const auto& r : view.rules)
        if (r.scope == scope && r.scope_id == id)
            return rule_cell_text(tr, r.rule, r.days);
    return {};
}

std::string unlock_date_text(const page_translator& tr, const std::optional<base::time_point>& date)
{
    return date ? tr.text(msg("not before {time}"), {{"time", tr.with_full_dates().format_time(*date)}})
                : std::string();
}

// The course's first lesson has no previous one, so `with_previous` acts as `on_enrollment` there.
courses::rule_kind effective_rule_kind(
    const media_catalog& media, const lesson& lesson, courses::rule_kind rule)
{
    const auto first = std::ranges::find(media.structure, false, &lesson::is_removed);
    const bool is_first = first != media.structure.end() && first->id == lesson.id;
    return is_first && rule == courses::rule_kind::with_previous ? courses::rule_kind::on_enrollment : rule;
}

// Some authors number their titles themselves.
std::string numbered_title(const std::string& number, const std::string& title)
{
    return title.find_first_of("0123456789") == 0 ? title : number + " " + title;
}

nlohmann::json lesson_table_row_json(
    const page_translator& tr, const lesson_table_view& view, const lesson_table_row& row)
{
    const auto& lesson = *row.lesson;
    const auto rule = rule_for(lesson, view.rules);
    nlohmann::json out{{"lesson_id", lesson.id}, {"lesson_title", lesson.name()},
        {"heading", numbered_lesson_title(lesson)},
        {"lesson_path", path_of_course(view.course.id) + "/lessons/" + std::to_string(lesson.id)},
        {"badge", lesson_badge_json(tr, row)}, {main_action_of(row), true},
        {"rule", rule_cell_text(tr, effective_rule_kind(view.media, lesson, rule.rule), rule.days)},
        {"has_own_rule", rule.scope == rule_scope::lesson}, {"is_free", row.is_free},
        {"own_date", unlock_date_text(tr, lesson.is_free ? std::nullopt : lesson.own_date)},
        {"fails_for_visitors", row.fails_for_visitors}, {"is_disabled", row.is_disabled},
        {"awaits_video", row.videos.empty() && row.is_reported}};
    if (out.contains("offers_subscription"))
        out["adding_effect"] =
            tr.text(effect_of_adding(view.media, subscription_of(view.media, *row.least_ready)));
    if (!lesson.is_removed)
        out["link"] = lesson_link_path(view.course.id, lesson.id);
    for (const auto* video : row.videos)
        out["videos"].push_back(
            {{"caption", video_caption(view, *video)}, {"is_replacing", previous_video_plays(view, *video)}});
    if (row.least_ready)
        out.update({{"code", row.least_ready->boom_media}, {"poster", row.videos.front()->poster}});
    else if (row.waiting_students > 0)
        out["waiting"] =
            tr.plural(msg("{n} student is waiting"), msg("{n} students are waiting"), row.waiting_students);
    return out;
}

nlohmann::json lesson_table_modules(
    const page_translator& tr, const lesson_table_view& view, std::span<const lesson_table_row> rows)
{
    auto out = nlohmann::json::array();
    for (const auto& row : rows) {
        const auto& lesson = *row.lesson;
        const auto id = lesson.is_removed ? std::string() : std::to_string(lesson.module_id);
        if (out.empty() || out.back()["module_id"] != id)
            out.push_back({{"module_id", id},
                {"module_rule", own_rule_text(tr, view, rule_scope::module, lesson.module_id)},
                {"module_title", numbered_module_title(lesson)},
                {"module_date", unlock_date_text(tr, lesson.module_date)}});
        out.back()["lessons"].push_back(lesson_table_row_json(tr, view, row));
    }
    return out;
}

nlohmann::json lesson_table_figures(
    const page_translator& tr, const lesson_table_view& view, const std::vector<lesson_table_row>& rows)
{
    const auto ready = std::ranges::count(view.media.existing, video_status::ready, &media_part::status);
    std::vector<std::int64_t> awaiting_video;
    for (const auto& row : rows)
        if (row.videos.empty() && row.is_reported)
            awaiting_video.push_back(row.lesson->id);
    const auto expected = std::ssize(view.media.existing) + std::ssize(awaiting_video);
    nlohmann::json out;
    if (awaiting_video.size() > 1)
        out["without_videos"] = {{"lesson_ids", awaiting_video},
            {"sentence", tr.plural(msg("{n} lesson has no video."), msg("{n} lessons have no video."),
                             std::ssize(awaiting_video))}};
    out["readiness"] =
        expected == 0 ? tr.text(msg("No videos yet"))
                      : tr.plural(msg("{ready} of {n} video is ready"),
                            msg("{ready} of {n} videos are ready"), expected, {{"ready", tr.number(ready)}});
    if (const auto n = std::ranges::count_if(rows, &lesson_table_row::needs_attention); n > 0)
        out["attention"] = tr.plural(msg("{n} lesson needs attention"), msg("{n} lessons need attention"), n);
    out["course_rule"] = own_rule_text(tr, view, rule_scope::course, view.course.id);
    return out;
}

} // namespace

std::string numbered_lesson_title(const lesson& lesson)
{
    const auto number = std::to_string(lesson.module_position) + "." + std::to_string(lesson.position);
    return lesson.is_removed ? lesson.name() : numbered_title(number, lesson.name());
}

std::string numbered_module_title(const lesson& lesson)
{
    return numbered_title(std::to_string(lesson.module_position) + ".", lesson.module_title);
}

nlohmann::json video_badge_json(const page_translator& tr, const media_part* video)
{
    return lesson_badge_json(tr, {.least_ready = video});
}

lesson_table_view read_lesson_table(db::transaction& tx, const gateway& app, std::int64_t course_id)
{
    return {read_media_view(tx, app, course_id), load_access_rules(tx, course_id),
        free_lesson_status_of(tx, course_id), list_lesson_problems(tx, course_id)};
}

std::string lesson_table_query::path_in(std::int64_t course_id) const
{
    auto out = path_of_course(course_id) + (only_problems ? "?show=problems" : "");
    if (lesson_id != 0)
        out += (only_problems ? "&lesson=" : "?lesson=") + std::to_string(lesson_id);
    return out;
}

nlohmann::json lesson_table_json(
    const page_translator& tr, const lesson_table_view& view, const lesson_table_query& query)
{
    auto rows = lesson_table_rows(tr, view);
    auto out = lesson_table_figures(tr, view, rows);
    const bool is_filtered = query.only_problems && out.contains("attention");
    if (is_filtered)
        std::erase_if(rows, [](const auto& row) { return !row.needs_attention(); });
    out["has_move_targets"] = !lessons_without_videos(view.media).empty();
    out["is_filtered"] = is_filtered;

    const auto found =
        std::ranges::find(rows, query.lesson_id, [](const auto& row) { return row.lesson->id; });
    const auto shown = found == rows.end() ? 0 : static_cast<std::size_t>(found - rows.begin());
    for (std::size_t first = 0; first < rows.size(); first += lessons_per_page) {
        const auto size = std::min(lessons_per_page, rows.size() - first);
        const bool is_current = shown >= first && shown < first + size;
        out["pages"].push_back({{"range", std::to_string(first + 1) + "–" + std::to_string(first + size)},
            {"is_current", is_current},
            {"path", lesson_table_query{rows[first].lesson->id, is_filtered}.path_in(view.course.id)}});
        if (is_current)
            out["modules"] = lesson_table_modules(tr, view, std::span(rows).subspan(first, size));
    }
    out["has_pages"] = rows.size() > lessons_per_page;
    return out;
}

} // namespace coursegate::web_gateway

#include "handlers/people/lesson_grid.hpp"

#include "domain/user.hpp"
#include "handlers/middleware/last_seen_format.hpp"
#include "handlers/operations/audit_labels.hpp"

#include "coursegate/courses/access_trail.hpp"
#include "coursegate/courses/progress.hpp"
#include "coursegate/courses/staff_explanation.hpp"
#include "coursegate/courses/video_view.hpp"
#include "coursegate/faults/boomstream_errors.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <array>
#include <numeric>

namespace coursegate::web_gateway {
namespace {

using site::page_translator;
using texts::msg;

// The appearance of a grid cell; `name` selects its CSS style.
struct cell_style
{
    std::string_view name;
    std::string_view label;
};
constexpr cell_style watched_cell{"watched", msg("watched to the end")};
constexpr cell_style unlocked_cell{"open", msg("unlocked")};
constexpr cell_style unlocking_cell{"warning", msg("unlocking")};
constexpr cell_style revoked_cell{"shut", msg("locked manually")};
constexpr cell_style started_cell{"begun", msg("started, not passed")};
constexpr cell_style passed_cell{"locked", msg("passed, video unavailable")}; // the legend has it as locked
constexpr cell_style locked_cell{"locked", msg("locked")};
constexpr std::array cell_styles{watched_cell, unlocked_cell, unlocking_cell, started_cell, revoked_cell,
    locked_cell}; // in the order of the legend

const cell_style& cell_style_of(const visible_lesson& lesson)
{
    if (lesson.state == display_state::open)
        return make_video_view(lesson.trail, /*is_open=*/true).is_watched ? watched_cell : unlocked_cell;
    if (lesson.state == display_state::unlocking)
        return unlocking_cell;
    if (lesson.stage == stage::revoked)
        return revoked_cell;
    if (lesson.trail.progress && lesson.trail.progress->passed)
        return passed_cell;
    return lesson.trail.progress && lesson.trail.progress->steps_passed > 0 ? started_cell : locked_cell;
}

// What is known of the lesson, as short lines.
class lesson_details_builder
{
public:
    explicit lesson_details_builder(const page_translator& tr) : tr_(tr) {}

    nlohmann::json build(const access_trail& trail, const std::optional<trail_progress>& progress)
    {
        if (trail.lesson.gradable_steps > 0)
            add_line(
                msg("Solved on Stepik"), format_fraction(progress ? progress->steps_passed : 0,
                                             progress ? progress->steps_total : trail.lesson.gradable_steps));
        if (progress && progress->passed && progress->latest_passed_at)
            add_line(msg("Lesson passed"), tr_.format_time(*progress->latest_passed_at));
        add_grants(trail);
        const auto seconds = std::accumulate(trail.media.begin(), trail.media.end(), 0,
            [](int sum, const media_part& video) { return sum + video.seconds.value_or(0); });
        if (!trail.watching.empty()) {
            const auto video = make_video_view(trail, /*is_open=*/true);
            add_line(msg("Time watched"),
                video.is_watched ? tr_.text(msg("in full"))
                : seconds > 0    ? format_video_time(video.position) + " / " + format_video_time(seconds)
                                 : format_video_time(video.position));
        }
        return std::move(out_);
    }

private:
    void add_line(std::string_view label, std::string value)
    {
        nlohmann::json line;
        line["detail_label"] = tr_.text(label);
        line["detail_value"] = std::move(value);
        out_.push_back(std::move(line));
    }

    std::string format_fraction(int passed, int total) const
    {
        return tr_.text(
            msg("{passed} of {total}"), {{"passed", tr_.number(passed)}, {"total", tr_.number(total)}});
    }

    void add_grants(const access_trail& trail)
    {
        std::optional<base::time_point> opened;
        std::string refused;
        for (const auto& grant : trail.grants) {
            if (grant.confirmed_at && (!opened || *grant.confirmed_at > *opened))
                opened = grant.confirmed_at;
            if (grant.state != grant_state::confirmed && grant.state != grant_state::revoked &&
                grant.provider_reason)
                refused = *grant.provider_reason;
        }
        if (opened)
            add_line(msg("Video unlocked on"), tr_.format_time(*opened));
        if (!refused.empty())
            add_line(msg("Reason"), translate(tr_, faults::describe_boomstream_error(refused)));
    }

    const page_translator& tr_;
    nlohmann::json out_ = nlohmann::json::array();
};

// The missing steps with their URLs on Stepik. A step with an unknown position has no URL and is left out.
nlohmann::json unsolved_steps_json(std::int64_t lesson_id, const std::optional<trail_progress>& progress)
{
    auto out = nlohmann::json::array();
    if (progress && !progress->passed)
        for (const auto& step : progress->missing)
            if (step.position)
                out.push_back({{"position", *step.position},
                    {"step_url", courses::stepik_step_url(lesson_id, step.position)}});
    return out;
}

std::string manual_decision_reason(
    const page_translator& tr, const manual_decisions_by_lesson& decisions, const access_trail& trail)
{
    const auto decision = decisions.find({trail.course.id, trail.lesson.id});
    if (decision == decisions.end())
        return {};
    return courses::describe_access_change(
        tr, decision->second.open, audit_actor_label(tr, decision->second.by), decision->second.reason);
}

} // namespace

std::optional<selected_lesson> load_selected_lesson(const student_snapshot& snapshot,
    const std::optional<std::int64_t>& course_id, const std::optional<std::int64_t>& lesson_id)
{
    std::optional<selected_lesson> out;
    for (const auto& enrolled_course : snapshot.courses) {
        if (course_id && enrolled_course.course.id != *course_id)
            continue;
        for_each_lesson(snapshot, enrolled_course, [&](const visible_lesson& lesson) {
            if (!out &&
                (lesson_id ? lesson.trail.lesson.id == *lesson_id : lesson.state != display_state::open))
                out =
                    selected_lesson{enrolled_course.course.id, lesson.trail.lesson.id, lesson.trail.progress};
        });
    }
    return out;
}

nlohmann::json lesson_grid_json(const page_translator& tr, const student_snapshot& snapshot,
    const student_course& enrolled_course, const manual_decisions_by_lesson& decisions,
    const std::optional<selected_lesson>& explained)
{
    nlohmann::json out;
    out["course_id"] = enrolled_course.course.id;
    out["course_title"] = enrolled_course.course.name();
    out["closed_on"] =
        enrolled_course.closure ? tr.format_day(enrolled_course.closure->closed_at) : std::string();
    out["modules"] = nlohmann::json::array();
    out["lessons"] = nlohmann::json::array();
    std::int64_t module = 0;
    courses::progress_count progress;
    std::array<bool, cell_styles.size()> is_style_used{};
    for_each_lesson(snapshot, enrolled_course, [&](const visible_lesson& lesson) {
        const auto& details = lesson.trail.lesson;
        if (out["modules"].empty() || details.module_id != module) {
            module = details.module_id;
            out["modules"].push_back({{"module_id", module}, {"module_title", details.module_title}});
        }
        progress.add(lesson);
        const auto& kind = cell_style_of(lesson);
        for (std::size_t i = 0; i < cell_styles.size(); ++i)
            is_style_used[i] = is_style_used[i] || cell_styles[i].name == kind.name;
        const auto kind_label = tr.text(kind.label);
        const bool is_explained = explained && explained->course_id == enrolled_course.course.id &&
                                  explained->lesson_id == details.id;
        auto& module_data = out["modules"].back();
        nlohmann::json square;
        square["lesson_id"] = details.id;
        square["lesson"] = details.name();
        square["kind"] = kind.name;
        square["kind_label"] = kind_label;
        square["chosen"] = is_explained;
        out["lessons"].push_back(square);
        module_data["squares"].push_back(std::move(square));
        if (!is_explained)
            return;
        auto& panel = module_data["panel"];
        panel["lesson_id"] = details.id;
        panel["lesson"] = details.name();
        panel["kind"] = kind.name;
        panel["kind_label"] = kind_label;
        panel["sentence"] = explain_access_to_staff(tr, lesson.trail, lesson.stage);
        panel["manual_decision"] = manual_decision_reason(tr, decisions, lesson.trail);
        panel["facts"] = lesson_details_builder(tr).build(lesson.trail, explained->progress);
        panel["missing"] = unsolved_steps_json(details.id, explained->progress);
        panel["any_missing"] = !panel["missing"].empty();
        panel["is_closed"] =
            lesson.state == display_state::locked && lesson.stage != stage::video_unavailable;
        panel["can_reset"] = lesson.trail.decision || lesson.stage == stage::revoked ||
                             lesson.trail.verdict.basis == courses::reason::stays_open;
    });
    if (progress.passable > 0)
        out["pace"] = {{"passed", progress.passed}, {"lessons", progress.passable},
            {"count", progress.short_count_text(tr)}};
    if (enrolled_course.enrollment)
        out["seen"] = format_last_seen(tr, enrolled_course.enrollment->last_viewed);
    out["legend"] = nlohmann::json::array();
    for (std::size_t i = 0; i < cell_styles.size(); ++i)
        if (is_style_used[i])
            out["legend"].push_back(
                {{"kind", cell_styles[i].name}, {"kind_label", tr.text(cell_styles[i].label)}});
    return out;
}

} // namespace coursegate::web_gateway

#include "handlers/fetch_structure.hpp"

#include <map>

namespace coursegate::stepik_sync {

namespace {

template <class T>
std::map<std::int64_t, const T*> index_by_id(const std::vector<T>& items)
{
    std::map<std::int64_t, const T*> out;
    for (const auto& item : items)
        out[item.id] = &item;
    return out;
}

// Gives each lesson its title and its steps. Returns the ids of all steps.
std::vector<std::int64_t> fill_lessons(
    std::vector<course_lesson>& lessons, const std::vector<lesson_response>& responses)
{
    const auto lessons_by_id = index_by_id(responses);
    std::vector<std::int64_t> step_ids;
    std::set<std::int64_t> seen_step_ids;
    for (auto& lesson : lessons) {
        const auto found = lessons_by_id.find(lesson.id);
        if (found == lessons_by_id.end()) {
            lesson.opaque = true;
            continue;
        }
        const lesson_response& response = *found->second;
        lesson.title = response.title;
        lesson.opaque = response.steps.empty() && !response.is_blank;
        int position = 0;
        for (const auto step_id : response.steps) {
            ++position;
            if (!seen_step_ids.insert(step_id).second)
                continue;
            course_step step;
            step.id = step_id;
            step.position = position;
            lesson.steps.push_back(std::move(step));
            step_ids.push_back(step_id);
        }
    }
    return step_ids;
}

void fill_steps(std::vector<course_lesson>& lessons, const std::vector<step_response>& responses)
{
    const auto steps_by_id = index_by_id(responses);
    for (auto& lesson : lessons)
        for (auto& step : lesson.steps)
            if (const auto found = steps_by_id.find(step.id); found != steps_by_id.end()) {
                const step_response& response = *found->second;
                step.position = response.position.value_or(step.position);
                step.block = response.block;
                step.is_enabled = response.is_enabled;
                step.is_reviewed = response.is_reviewed;
                step.max_submissions = response.has_submission_limit ? response.max_submissions : 0;
            }
}

// A lesson has its module's dates unless it has its own.
open_period period_of(const unit_response& unit, const section_response& section)
{
    return {.begins_at = unit.period.begins_at ? unit.period.begins_at : section.period.begins_at,
        .closes_at = unit.period.closes_at ? unit.period.closes_at : section.period.closes_at};
}

} // namespace

async::task<base::result<structure_facts>> fetch_course_structure(
    stepik_client& stepik, const application& app, const course_response& course)
{
    structure_facts out;
    out.learners_count = course.learners_count;
    out.learners_group = course.learners_group;
    out.is_public = course.is_public && course.is_enabled;
    out.version_tag = course.version_tag;
    auto& modules = out.snapshot.structure.modules;
    auto& lessons = out.snapshot.structure.lessons;

    const auto sections = co_await stepik.fetch_sections(app, course.sections);
    if (!sections.has_value())
        co_return sections.error();
    out.snapshot.skipped_modules = sections->missing;
    const auto sections_by_id = index_by_id(sections->items);
    std::vector<std::int64_t> unit_ids;
    int ordinal = 0;
    for (const auto id : course.sections) {
        ++ordinal;
        const auto found = sections_by_id.find(id);
        if (found == sections_by_id.end())
            continue;
        const section_response& section = *found->second;
        modules.push_back({id, section.position.value_or(ordinal), section.title});
        unit_ids.insert(unit_ids.end(), section.units.begin(), section.units.end());
    }

    const auto units = co_await stepik.fetch_units(app, unit_ids);
    if (!units.has_value())
        co_return units.error();
    out.snapshot.units_incomplete = !units->missing.empty();
    const auto units_by_id = index_by_id(units->items);
    std::vector<std::int64_t> lesson_ids;
    std::set<std::int64_t> placed_lesson_ids;
    for (const auto id : course.sections) {
        const auto section = sections_by_id.find(id);
        if (section == sections_by_id.end())
            continue;
        int position = 0;
        for (const auto unit_id : section->second->units) {
            ++position;
            const auto unit = units_by_id.find(unit_id);
            // A lesson that appears in the course twice keeps its first position.
            if (unit == units_by_id.end() || unit->second->lesson == 0 ||
                !placed_lesson_ids.insert(unit->second->lesson).second)
                continue;
            course_lesson lesson;
            lesson.id = unit->second->lesson;
            lesson.module_id = id;
            lesson.position = unit->second->position.value_or(position);
            lesson.period = period_of(*unit->second, *section->second);
            lessons.push_back(std::move(lesson));
            lesson_ids.push_back(unit->second->lesson);
        }
    }

    const auto details = co_await stepik.fetch_lessons(app, lesson_ids);
    if (!details.has_value())
        co_return details.error();
    const auto step_ids = fill_lessons(lessons, details->items);

    const auto steps = co_await stepik.fetch_steps(app, step_ids);
    if (!steps.has_value())
        co_return steps.error();
    fill_steps(lessons, steps->items);

    if (course.review_summary) {
        // A rating that can't be read must not delay the structure: the last one stays.
        const auto rating = co_await stepik.fetch_rating(app, *course.review_summary);
        if (rating.has_value() && !rating->items.empty())
            out.rating = {rating->items.front().average, rating->items.front().reviews};
    }
    co_return out;
}

} // namespace coursegate::stepik_sync

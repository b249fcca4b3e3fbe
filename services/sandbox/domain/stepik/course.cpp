#include "domain/stepik/course.hpp"

#include "domain/string_helpers.hpp"

#include <algorithm>
#include <stdexcept>

namespace coursegate::sandbox {

namespace {

class course_error_category final : public std::error_category
{
public:
    const char* name() const noexcept override { return "sandbox.course"; }
    std::string message(int code) const override
    {
        switch (static_cast<course_errc>(code)) {
        case course_errc::unknown_section:
            return "no such section in the course";
        case course_errc::unknown_lesson:
            return "no such lesson in the course";
        case course_errc::unknown_position:
            return "position out of range";
        case course_errc::unknown_step:
            return "no such step in the course";
        }
        return "unknown error";
    }
};

std::int64_t parse_integer(std::string_view text, std::string_view line)
{
    const auto value = to_integer(text);
    if (!value)
        throw std::invalid_argument("course data: a number is expected in: " + std::string(line));
    return *value;
}

void renumber_steps(lesson& lesson)
{
    for (std::size_t i = 0; i < lesson.steps.size(); ++i)
        lesson.steps[i].position = static_cast<int>(i) + 1;
}

} // namespace

const std::error_category& course_category() noexcept
{
    static const course_error_category instance;
    return instance;
}

std::error_code make_error_code(course_errc code) noexcept
{
    return {static_cast<int>(code), course_category()};
}

int lesson::slots() const
{
    return static_cast<int>(std::ranges::count_if(steps, [](const step& step) { return step.slot >= 0; }));
}

course course::parse(std::string_view text)
{
    course out;
    for (const auto line : split(text, '\n')) {
        if (line.empty() || line.front() == '#')
            continue;
        const auto cells = split(line, '\t');
        const auto require_cells = [&](std::size_t count) {
            if (cells.size() != count)
                throw std::invalid_argument("course data: " + std::string(line));
        };
        if (cells[0] == "course") {
            require_cells(5);
            out.id = parse_integer(cells[1], line);
            out.owner = parse_integer(cells[2], line);
            out.learners_group = parse_integer(cells[3], line);
            out.title = cells[4];
        }
        else if (cells[0] == "section") {
            require_cells(3);
            out.sections_.push_back({parse_integer(cells[1], line), std::string(cells[2]), {}});
        }
        else if (cells[0] == "lesson" && !out.sections_.empty()) {
            require_cells(4);
            out.sections_.back().lessons.push_back(
                {parse_integer(cells[1], line), parse_integer(cells[2], line), std::string(cells[3]), {}});
        }
        else if (cells[0] == "step" && !out.sections_.empty() && !out.sections_.back().lessons.empty()) {
            require_cells(6);
            step step;
            step.id = parse_integer(cells[1], line);
            step.position = static_cast<int>(parse_integer(cells[2], line));
            step.block = cells[3];
            step.worth = static_cast<int>(parse_integer(cells[4], line));
            step.review = cells[5].contains('r');
            step.giving_finished = cells[5].contains('g');
            step.integer_zero = cells[5].contains('i');
            if (!step.is_theory())
                step.slot = out.slots_++;
            out.sections_.back().lessons.back().steps.push_back(std::move(step));
        }
        else {
            throw std::invalid_argument("course data: " + std::string(line));
        }
    }
    return out;
}

course course::clone(
    std::int64_t new_id, std::int64_t offset, std::int64_t new_learners_group, bool same_lessons) const
{
    course out = *this;
    out.id = new_id;
    out.learners_group = new_learners_group;
    out.revision_ = 1;
    for (auto& s : out.sections_) {
        s.id += offset;
        for (auto& lesson : s.lessons) {
            lesson.unit += offset;
            if (same_lessons)
                continue;
            lesson.id += offset;
            for (auto& step : lesson.steps)
                step.id += offset;
        }
    }
    return out;
}

section* course::find_section(std::int64_t section_id)
{
    const auto at = std::ranges::find(sections_, section_id, &section::id);
    return at == sections_.end() ? nullptr : &*at;
}

lesson* course::find_mutable_lesson(std::int64_t lesson_id)
{
    for (auto& s : sections_)
        for (auto& l : s.lessons)
            if (l.id == lesson_id)
                return &l;
    return nullptr;
}

const lesson* course::find_lesson(std::int64_t lesson_id) const
{
    return const_cast<course*>(this)->find_mutable_lesson(lesson_id);
}

course::step_location course::find_step(std::int64_t step_id) const
{
    for (const auto& section : sections_)
        for (const auto& lesson : section.lessons)
            for (const auto& step : lesson.steps)
                if (step.id == step_id)
                    return {&lesson, &step, &section};
    return {};
}

base::result<std::int64_t> course::insert_step(
    id_source& ids, std::int64_t lesson_id, int position, std::string block, bool in_grades)
{
    auto* const lesson = find_mutable_lesson(lesson_id);
    if (lesson == nullptr)
        return base::fail(course_errc::unknown_lesson, "lesson " + std::to_string(lesson_id));
    if (position < 1 || position > static_cast<int>(lesson->steps.size()) + 1)
        return base::fail(course_errc::unknown_position, "position " + std::to_string(position));
    step step;
    step.id = ids.next();
    step.block = std::move(block);
    if (!step.is_theory()) {
        step.worth = 1;
        if (in_grades)
            step.slot = slots_++;
    }
    const auto id_given = step.id;
    lesson->steps.insert(lesson->steps.begin() + (position - 1), std::move(step));
    renumber_steps(*lesson);
    ++revision_;
    return id_given;
}

base::result<std::int64_t> course::add_lesson(
    id_source& ids, std::int64_t section_id, int position, std::string lesson_title, int steps)
{
    auto* const destination = find_section(section_id);
    if (destination == nullptr)
        return base::fail(course_errc::unknown_section, "section " + std::to_string(section_id));
    if (position < 1 || position > static_cast<int>(destination->lessons.size()) + 1)
        return base::fail(course_errc::unknown_position, "position " + std::to_string(position));
    lesson lesson;
    lesson.id = ids.next();
    lesson.unit = ids.next();
    lesson.title = std::move(lesson_title);
    for (int i = 0; i < std::max(steps, 1); ++i) {
        step step;
        step.id = ids.next();
        step.block = steps == 0 ? "text" : "choice";
        if (steps != 0) {
            step.worth = 1;
            step.slot = slots_++;
        }
        lesson.steps.push_back(std::move(step));
    }
    renumber_steps(lesson);
    const auto id_given = lesson.id;
    destination->lessons.insert(destination->lessons.begin() + (position - 1), std::move(lesson));
    ++revision_;
    return id_given;
}

base::result<void> course::move_lesson(std::int64_t lesson_id, std::int64_t section_id, int position)
{
    auto* const destination = find_section(section_id);
    if (destination == nullptr)
        return base::fail(course_errc::unknown_section, "section " + std::to_string(section_id));
    if (find_mutable_lesson(lesson_id) == nullptr)
        return base::fail(course_errc::unknown_lesson, "lesson " + std::to_string(lesson_id));
    const bool is_same_section = std::ranges::any_of(
        destination->lessons, [&](const lesson& lesson) { return lesson.id == lesson_id; });
    if (position < 1 || position > static_cast<int>(destination->lessons.size()) + (is_same_section ? 0 : 1))
        return base::fail(course_errc::unknown_position, "position " + std::to_string(position));
    for (auto& from : sections_) {
        const auto at = std::ranges::find(from.lessons, lesson_id, &lesson::id);
        if (at == from.lessons.end())
            continue;
        lesson lesson = std::move(*at);
        from.lessons.erase(at);
        destination->lessons.insert(destination->lessons.begin() + (position - 1), std::move(lesson));
        break;
    }
    ++revision_;
    return {};
}

base::result<void> course::enable_step(std::int64_t step_id, bool is_enabled)
{
    const auto* const parent_lesson = find_step(step_id).lesson;
    if (parent_lesson == nullptr)
        return base::fail(course_errc::unknown_step, "step " + std::to_string(step_id));
    std::ranges::find(find_mutable_lesson(parent_lesson->id)->steps, step_id, &step::id)->is_enabled =
        is_enabled;
    return {};
}

base::result<void> course::configure_step(
    std::int64_t step_id, std::optional<bool> review, std::optional<int> max_submissions)
{
    const auto* const parent_lesson = find_step(step_id).lesson;
    if (parent_lesson == nullptr)
        return base::fail(course_errc::unknown_step, "step " + std::to_string(step_id));
    auto& task = *std::ranges::find(find_mutable_lesson(parent_lesson->id)->steps, step_id, &step::id);
    task.review = review.value_or(task.review);
    task.max_submissions = max_submissions.value_or(task.max_submissions);
    ++revision_;
    return {};
}

base::result<void> course::schedule_section(std::int64_t section_id, const section_dates& dates)
{
    auto* const found = find_section(section_id);
    if (found == nullptr)
        return base::fail(course_errc::unknown_section, "section " + std::to_string(section_id));
    found->dates = dates;
    return {};
}

base::result<void> course::remove_step(std::int64_t step_id, bool stays_in_grades)
{
    for (auto& s : sections_)
        for (auto& lesson : s.lessons) {
            const auto at = std::ranges::find(lesson.steps, step_id, &step::id);
            if (at == lesson.steps.end())
                continue;
            if (stays_in_grades && at->slot >= 0)
                leftovers_.push_back({lesson.id, std::move(*at)});
            lesson.steps.erase(at);
            renumber_steps(lesson);
            ++revision_;
            return {};
        }
    const auto is_same_step = [&](const leftover& entry) { return entry.step.id == step_id; };
    if (stays_in_grades ? std::ranges::none_of(leftovers_, is_same_step)
                        : std::erase_if(leftovers_, is_same_step) == 0)
        return base::fail(course_errc::unknown_step, "step " + std::to_string(step_id));
    ++revision_;
    return {};
}

base::result<void> course::remove_lesson(std::int64_t lesson_id, bool stays_in_grades)
{
    for (auto& section : sections_) {
        const auto at = std::ranges::find(section.lessons, lesson_id, &lesson::id);
        if (at == section.lessons.end())
            continue;
        for (auto& step : at->steps)
            if (stays_in_grades && step.slot >= 0)
                leftovers_.push_back({lesson_id, std::move(step)});
        section.lessons.erase(at);
        ++revision_;
        return {};
    }
    return base::fail(course_errc::unknown_lesson, "lesson " + std::to_string(lesson_id));
}

} // namespace coursegate::sandbox

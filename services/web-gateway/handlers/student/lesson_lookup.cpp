#include "handlers/student/lesson_lookup.hpp"

#include "domain/errors.hpp"

#include "coursegate/courses/lesson_successor.hpp"

#include <algorithm>
#include <charconv>

namespace coursegate::web_gateway {
namespace {

request_error lesson_not_found_error()
{
    return request_error(
        error_kind::not_found, slug::lesson_not_found, "You do not have access to this lesson.", "id");
}

std::int64_t parse_id_or_not_found(std::string_view text)
{
    std::int64_t out = 0;
    const auto* end = text.data() + text.size();
    const auto [parsed_end, ec] = std::from_chars(text.data(), end, out);
    if (ec != std::errc() || parsed_end != end || out <= 0)
        throw lesson_not_found_error();
    return out;
}

} // namespace

std::optional<found_lesson> find_lesson(
    const student_snapshot& snapshot, const student_course& enrolled_course, std::int64_t lesson_id)
{
    std::optional<found_lesson> out;
    std::optional<lesson> last;
    const auto evaluate = [&](const visible_lesson& lesson) {
        if (out && !out->after)
            out->after = {lesson.trail, lesson.stage, lesson.state};
        if (!out && lesson.trail.lesson.id == lesson_id) {
            out.emplace();
            out->trail = lesson.trail;
            out->current_stage = lesson.stage;
            out->state = lesson.state;
            out->unlocks_with_previous = lesson.unlocks_with_previous;
            out->before = last;
        }
        last = lesson.trail.lesson;
    };
    for_each_lesson(snapshot, enrolled_course, evaluate, lesson_id);
    return out;
}

std::optional<found_lesson> find_lesson(
    const student_snapshot& snapshot, std::int64_t course_id, std::int64_t lesson_id)
{
    for (const auto& own : snapshot.courses)
        if (own.course.id == course_id)
            return find_lesson(snapshot, own, lesson_id);
    return std::nullopt;
}

std::vector<found_lesson> require_lesson_matches(
    const student_snapshot& snapshot, std::int64_t lesson_id, std::optional<std::int64_t> course_id)
{
    std::vector<found_lesson> out;
    for (const auto& c : snapshot.courses)
        if (!course_id || c.course.id == *course_id)
            if (auto found = find_lesson(snapshot, c, courses::lesson_or_successor(*c.syllabus, lesson_id)))
                out.push_back(std::move(*found));
    if (out.empty())
        throw lesson_not_found_error();
    // A lesson that was removed from one course may be in another course now.
    const auto is_gone = [](const found_lesson& found) {
        return found.current_stage == stage::not_in_course;
    };
    if (!std::all_of(out.begin(), out.end(), is_gone))
        std::erase_if(out, is_gone);
    return out;
}

std::int64_t lesson_id_of(const http::request& request)
{
    return parse_id_or_not_found(request.path_parameters.at("id"));
}

std::optional<std::int64_t> course_id_of(const http::request& request)
{
    const auto named = request.query.get("course");
    return named ? std::optional(parse_id_or_not_found(*named)) : std::nullopt;
}

std::string path_of_lesson(std::int64_t lesson_id, std::int64_t course_id)
{
    return "/lessons/" + std::to_string(lesson_id) + "?course=" + std::to_string(course_id);
}

} // namespace coursegate::web_gateway

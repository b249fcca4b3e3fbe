#include "storage/exams/exam_queries.hpp"

#include "domain/exams/question_validation.hpp"
#include "storage/exams/question_json.hpp"

#include "coursegate/db/rows.hpp"
#include "coursegate/site/request_error.hpp"
#include "coursegate/texts/catalogue.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>

namespace coursegate::rewards {
namespace {

constexpr db::statement select_one_exam{"rewards.select_one_exam", R"(
    select e.*, (select count(*) from rewards.questions q where q.exam_id = e.exam_id) as question_count
    from rewards.exams e where e.exam_id = $1)"};

constexpr db::statement select_exams_of_courses{"rewards.select_exams_of_courses", R"(
    select e.*, (select count(*) from rewards.questions q where q.exam_id = e.exam_id) as question_count
    from rewards.exams e where $1::bigint[] is null or e.course_id = any ($1) order by e.created_at, e.exam_id)"};

constexpr db::statement select_questions_of_exam{"rewards.select_questions_of_exam",
    "select to_jsonb(q)::text as question from rewards.questions q where exam_id = $1 order by position"};

constexpr db::statement select_exam_lessons{"rewards.select_exam_lessons", R"(
    select lesson_id, format('%s.%s %s', module_position, lesson_position, lesson_title) as title
    from learning.v_structure where course_id = $1 and not is_removed order by module_position, lesson_position)"};

} // namespace

std::optional<exam> find_exam(db::transaction& tx, const base::uuid& exam_id)
{
    return db::read_first<exam>(tx.exec(select_one_exam, exam_id));
}

std::vector<exam> list_exams(db::transaction& tx, const std::optional<std::vector<std::int64_t>>& courses)
{
    return db::read_all<exam>(tx.exec(select_exams_of_courses, courses));
}

std::vector<question> list_questions(db::transaction& tx, const base::uuid& exam_id)
{
    std::vector<question> out;
    for (const auto& text : db::column<std::string>(tx.exec(select_questions_of_exam, exam_id), "question"))
        out.push_back(question_from_json(nlohmann::json::parse(text)));
    return out;
}

std::vector<exam_lesson> list_exam_lessons(db::transaction& tx, const exam& exam)
{
    return db::read_all<exam_lesson>(tx.exec(select_exam_lessons, exam.course_id));
}

void validate_exam_lesson(db::transaction& tx, const exam& exam, std::optional<std::int64_t> lesson_id)
{
    if (lesson_id &&
        std::ranges::count(list_exam_lessons(tx, exam), *lesson_id, &exam_lesson::lesson_id) == 0)
        throw site::invalid(
            "lesson_id", error_message(texts::msg("Select a lesson from the course of this exam.")));
}

} // namespace coursegate::rewards

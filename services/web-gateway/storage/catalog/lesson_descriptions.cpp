#include "storage/catalog/lesson_descriptions.hpp"

#include "storage/audit_log.hpp"

#include "coursegate/db/transaction.hpp"
#include "coursegate/site/markdown.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::web_gateway {
namespace {

constexpr std::size_t max_lesson_description_length = 2000;

constexpr db::statement select_lesson_description{"catalog.select_lesson_description",
    "select description from catalog.lesson_descriptions where course_id = $1 and lesson_id = $2"};

constexpr db::statement upsert_lesson_description{"catalog.upsert_lesson_description", R"(
    insert into catalog.lesson_descriptions as d (course_id, lesson_id, description) values ($1, $2, $3)
    on conflict (course_id, lesson_id) do update set description = $3 where d.description <> $3)"};

} // namespace

std::string load_lesson_description(db::transaction& tx, std::int64_t course_id, std::int64_t lesson_id)
{
    const auto found = tx.exec(select_lesson_description, course_id, lesson_id);
    return found.empty() ? std::string() : db::get<std::string>(found[0], "description");
}

std::string put_lesson_description(db::transaction& tx, const site::actor& by, std::int64_t course_id,
    std::int64_t lesson_id, const std::string& entered)
{
    auto text = site::validate_markdown(entered, "description", max_lesson_description_length);
    if (tx.exec(upsert_lesson_description, course_id, lesson_id, text).affected_rows() > 0)
        write_audit(tx, by, "course.lesson_description", "course/" + std::to_string(course_id), nullptr,
            {{"lesson_id", lesson_id}});
    return text;
}

} // namespace coursegate::web_gateway

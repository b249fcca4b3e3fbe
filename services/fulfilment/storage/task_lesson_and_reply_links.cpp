#include "storage/task_lesson_and_reply_links.hpp"

#include "coursegate/db/rows.hpp"
#include "coursegate/site/request_error.hpp"
#include "coursegate/texts/catalogue.hpp"

#include <algorithm>

namespace coursegate::fulfilment {

BOOST_DESCRIBE_STRUCT(course_lesson, (), (lesson_id, title))

namespace {

constexpr db::statement select_lessons{"fulfilment.select_lessons", R"(
    select lesson_id, coalesce(nullif(lesson_title, ''), lesson_id::text) as title from learning.v_structure
    where course_id = $1 and not is_removed order by module_position, lesson_position)"};

constexpr db::statement insert_topic{"fulfilment.insert_topic",
    "insert into fulfilment.task_topics (task_id, lesson_id, lesson_title, reply_to) values ($1, $2, $3, $4)"};

constexpr db::statement update_address{
    "fulfilment.update_address", "update fulfilment.tasks set address = $2 where task_id = $1"};

} // namespace

std::vector<course_lesson> lessons_of(db::transaction& tx, std::int64_t course_id)
{
    return db::read_all<course_lesson>(tx.exec(select_lessons, course_id));
}

task load_reviewed_task(
    db::transaction& tx, const base::uuid& user_id, const base::uuid& package_id, const base::uuid& task_id)
{
    auto found = find_own_task(tx, user_id, task_id);
    if (!found || found->package_id != package_id || found->state != task_state::done)
        throw site::invalid("reply_to",
            input::error_message{
                std::string(texts::msg("You can reply after your submission has been reviewed.")), {}});
    return std::move(*found);
}

void save_task_topic(db::transaction& tx, const base::uuid& task_id, const base::uuid& user_id,
    const package& package, const submission& content)
{
    if (content.reply_to) {
        const auto earlier = load_reviewed_task(tx, user_id, package.package_id, *content.reply_to);
        tx.exec(
            insert_topic, task_id, earlier.lesson_id, earlier.lesson_title.value_or(""), content.reply_to);
        if (content.address.empty() && content.file_name.empty())
            tx.exec(update_address, task_id, earlier.address);
    }
    else if (content.lesson_id) {
        const auto all = lessons_of(tx, package.course_id);
        const auto found = std::ranges::find(all, *content.lesson_id, &course_lesson::lesson_id);
        if (found == all.end())
            throw site::invalid(
                "lesson_id", input::error_message{
                                 std::string(texts::msg("This lesson was not found in the course.")), {}});
        tx.exec(insert_topic, task_id, content.lesson_id, found->title, content.reply_to);
    }
}

} // namespace coursegate::fulfilment

#include "storage/faq_and_support_messages.hpp"

#include "coursegate/db/rows.hpp"

namespace coursegate::telegram_bot {

BOOST_DESCRIBE_STRUCT(faq_entry, (), (entry_id, question, answer, course_id))
BOOST_DESCRIBE_STRUCT(question_message, (), (question_id, is_answer, writer, text, first_text, bot))

namespace {

constexpr db::statement select_faq{"telegram.select_faq", R"(
    select entry_id, question, answer, case when breadth = 0 then course_id else 0 end as course_id from (
      select distinct on (entry_id) * from accounts.v_faq where course_id is null or course_id = any ($1::bigint[])) shown
    order by breadth, list, position limit $2)"};

constexpr db::statement select_faq_entry{"telegram.select_faq_entry", R"(
    select entry_id, question, answer, case when breadth = 0 then course_id else 0 end as course_id
    from accounts.v_faq where entry_id = $1 limit 1)"};

constexpr db::statement select_question_message{
    "telegram.select_question_message", "select * from accounts.v_question_messages where message_id = $1"};

} // namespace

std::vector<faq_entry> list_faq_entries(
    db::transaction& tx, const std::vector<std::int64_t>& courses, int limit)
{
    return db::read_all<faq_entry>(tx.exec(select_faq, courses, limit));
}

std::optional<faq_entry> find_faq_entry(db::transaction& tx, const base::uuid& entry_id)
{
    return db::read_first<faq_entry>(tx.exec(select_faq_entry, entry_id));
}

std::optional<question_message> find_question_message(
    db::transaction& tx, const std::string& deduplication_key)
{
    constexpr std::string_view prefix = "question/";
    if (!deduplication_key.starts_with(prefix))
        return std::nullopt;
    const auto id = base::parse_uuid(deduplication_key.substr(prefix.size()));
    return id.has_value() ? db::read_first<question_message>(tx.exec(select_question_message, *id))
                          : std::nullopt;
}

} // namespace coursegate::telegram_bot

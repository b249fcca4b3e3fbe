#include "storage/free_and_purchased_lessons.hpp"

#include "coursegate/db/rows.hpp"

namespace coursegate::telegram_bot {
namespace {

constexpr db::statement select_free_lessons{
    "telegram.select_free_lessons", "select course_id, lesson_id from access.v_free_lessons"};

// A null lesson_id covers the whole course. If the purchase follows the unlock rules, the pass ($5, null if there is
// none) must have come before it.
constexpr db::statement select_with_purchase{"telegram.select_with_purchase", R"(
    select from access.v_entitlements where cause = 'bought' and user_id = $1 and course_id = $2
      and coalesce(lesson_id = $3, true) and $4::timestamptz between since and since + interval '10 minutes'
      and (not follows_unlock_rules or coalesce($5::timestamptz <= since, true)) limit 1)"};

} // namespace

BOOST_DESCRIBE_STRUCT(free_lesson, (), (course_id, lesson_id))

std::vector<free_lesson> read_free_lessons(db::transaction& tx)
{
    return db::read_all<free_lesson>(tx.exec(select_free_lessons));
}

bool is_unlocked_by_purchase(db::transaction& tx, const events::grant_issued& event)
{
    return event.cause != events::grant_cause::manual &&
           !tx.exec(select_with_purchase, event.user_id, event.course_id, event.lesson_id, event.queued_at,
                  event.seen_at)
                .empty();
}

} // namespace coursegate::telegram_bot

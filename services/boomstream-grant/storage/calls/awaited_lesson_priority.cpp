#include "storage/calls/awaited_lesson_priority.hpp"

#include "coursegate/db/transaction.hpp"
#include "storage/students/dirty_students.hpp"

namespace coursegate::boomstream_grant {

namespace {

// A lesson's page stores its request with the kind 'devices'. Locked buyers are skipped, because a worker is about to
// send their calls anyway.
constexpr db::statement prioritize_awaited{"access.prioritize_awaited", R"(
    update buyers
    set priority = 'fresh',
        rank = 'awaited'
    where buyer_id in (
      select b.buyer_id
      from accounts.v_requests r
      join grants g on g.user_id = r.user_id and g.course_id = r.course_id and g.lesson_id = r.lesson_id
      join buyers b
        on b.user_id = g.user_id
        and b.subscription_code = g.subscription_code
        and b.scope = any (g.scopes)
      where r.kind = 'devices'
        and not r.is_automatic
        and r.user_id = any (array(select unnest($1::uuid[])))
        and r.requested_at > now() - interval '1 minute'
        and (b.state = 'live' or b.state = 'pending' and b.scope <> all (g.playable_scopes))
        and b.due_at <= clock_timestamp()
      for update of b skip locked
    ))"};

constexpr db::statement select_lesson_request{"access.select_lesson_request",
    "select is_waiting, is_automatic from accounts.v_requests where request_id = $1"};

} // namespace

void prioritize_awaited_lessons(db::transaction& tx, const std::vector<base::uuid>& user_ids)
{
    if (tx.exec(prioritize_awaited, user_ids).affected_rows() > 0)
        tx.wake_after_commit(fresh_topic);
}

lesson_request load_lesson_request(db::transaction& tx, const base::uuid& request_id)
{
    const auto row = tx.exec(select_lesson_request, request_id).at(0);
    if (db::get<bool>(row, "is_waiting"))
        return lesson_request::awaits_grant;
    return db::get<bool>(row, "is_automatic") ? lesson_request::automatic_repair
                                              : lesson_request::requested_repair;
}

} // namespace coursegate::boomstream_grant

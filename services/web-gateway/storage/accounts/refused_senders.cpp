#include "storage/accounts/refused_senders.hpp"

#include "coursegate/db/transaction.hpp"

namespace coursegate::web_gateway {
namespace {

constexpr db::statement select_refused{"accounts.has_refused_senders", R"(
    select n.senders <@ array(select sender from accounts.refused_senders r where r.user_id = n.user_id) as is_refused
    from telegram.v_unasked_notices n join accounts.users u on u.id = n.user_id
    where n.token = $1 and u.deleted_at is null)"};

constexpr db::statement insert_refused{"accounts.refuse_senders", R"(
    insert into accounts.refused_senders (user_id, sender)
    select n.user_id, unnest(n.senders) from telegram.v_unasked_notices n join accounts.users u on u.id = n.user_id
    where n.token = $1 and u.deleted_at is null on conflict do nothing)"};

constexpr db::statement select_refused_courses{"accounts.refused_courses", R"(
    select r.sender, coalesce(nullif(c.title, ''), substr(r.sender, 8)) as title from accounts.refused_senders r
    left join catalog.courses c on 'course/' || c.course_id = r.sender
    where r.user_id = $1 and r.sender like 'course/%' order by 2, 1)"};

// An author belongs to a course by having the role now, or by having been refused together with the course.
constexpr db::statement delete_refused{"accounts.allow_sender", R"(
    delete from accounts.refused_senders r where r.user_id = $1 and (r.sender = $2 or r.sender like 'user/%' and not exists (
      select from accounts.refused_senders c where c.user_id = $1 and c.sender like 'course/%' and c.sender <> $2
        and (c.refused_at = r.refused_at or exists (select from accounts.user_roles a
          where a.role = 'author' and 'course/' || a.course_id = c.sender and 'user/' || a.user_id = r.sender)))))"};

} // namespace

std::optional<bool> has_refused_senders(db::transaction& tx, const base::uuid& token)
{
    const auto rows = tx.exec(select_refused, token);
    return rows.empty() ? std::nullopt : std::optional(db::get<bool>(rows[0], "is_refused"));
}

void refuse_senders(db::transaction& tx, const base::uuid& token)
{
    tx.exec(insert_refused, token);
}

std::vector<refused_course> refused_courses(db::transaction& tx, const base::uuid& user_id)
{
    std::vector<refused_course> out;
    for (const auto& r : tx.exec(select_refused_courses, user_id))
        out.push_back({db::get<std::string>(r, "sender"), db::get<std::string>(r, "title")});
    return out;
}

void allow_sender(db::transaction& tx, const base::uuid& user_id, const std::string& sender)
{
    tx.exec(delete_refused, user_id, sender);
}

} // namespace coursegate::web_gateway

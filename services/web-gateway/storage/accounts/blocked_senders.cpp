#include "storage/accounts/blocked_senders.hpp"

#include "coursegate/db/rows.hpp"

namespace coursegate::web_gateway {

BOOST_DESCRIBE_STRUCT(message_sender, (), (courses, people, is_refused, is_email_invitation))

namespace {

constexpr db::statement select_blocked{"accounts.select_blocked", R"(
    select is_refused, is_email_invitation,
      (select coalesce(string_agg(c.title, ', ' order by c.title), '') from catalog.courses c
        where 'course/' || c.course_id = any (t.senders) and c.title <> '') as courses,
      (select coalesce(string_agg(nullif(trim(u.first_name || ' ' || u.last_name), ''), ', ' order by u.id), '')
        from unnest(t.senders) sender join accounts.users u
          on u.id = substring(sender from '^user/([0-9a-f-]{36})$')::uuid and u.deleted_at is null) as people
    from (select n.senders, false as is_email_invitation,
        n.senders <@ array(select sender from accounts.blocked_senders r where r.user_id = n.user_id) as is_refused
      from telegram.v_unsolicited_notifications n join accounts.users u on u.id = n.user_id
      where n.token = $1 and u.deleted_at is null
      union all select senders, true, is_refused from accounts.invitation_emails where token = $1) t)"};

constexpr db::statement block_by_email{
    "accounts.block_by_email", "update accounts.invitation_emails set is_refused = true where token = $1"};

constexpr db::statement insert_blocked{"accounts.insert_blocked", R"(
    insert into accounts.blocked_senders (user_id, sender)
    select n.user_id, unnest(n.senders) from telegram.v_unsolicited_notifications n join accounts.users u on u.id = n.user_id
    where n.token = $1 and u.deleted_at is null on conflict do nothing)"};

// Only an account that has verified its address sees and lifts the other blocks of its mailbox.
constexpr db::statement select_blocked_courses{"accounts.select_blocked_courses", R"(
    select r.sender, coalesce(nullif(c.title, ''), substr(r.sender, 8)) as title
    from (select sender from accounts.blocked_senders where user_id = $1
      union select sender from accounts.v_blocked_senders join accounts.v_emails using (user_id)
      where user_id = $1 and verified_at is not null) r
    left join catalog.courses c on 'course/' || c.course_id = r.sender
    where r.sender like 'course/%' order by 2, 1)"};

constexpr db::statement select_accounts_of_mailbox{"accounts.select_accounts_of_mailbox", R"(
    select o.id from accounts.users u join accounts.users o using (delivery_mailbox_id)
    where u.id = $1 and (o.id = u.id or u.email_verified_at is not null) order by o.id)"};

constexpr db::statement allow_invitations{"accounts.allow_invitations", R"(
    update accounts.invitation_emails set is_refused = false where is_refused and $2 = any (senders)
      and mailbox_id = (select delivery_mailbox_id from accounts.users where id = $1 and email_verified_at is not null))"};

// An author belongs to a course by having the role now, or by having been blocked together with the course.
constexpr db::statement delete_blocked{"accounts.delete_blocked", R"(
    delete from accounts.blocked_senders r where r.user_id = $1 and (r.sender = $2 or r.sender like 'user/%' and not exists (
      select from accounts.blocked_senders c where c.user_id = $1 and c.sender like 'course/%' and c.sender <> $2
        and (c.refused_at = r.refused_at or exists (select from accounts.user_roles a
          where a.role = 'author' and 'course/' || a.course_id = c.sender and 'user/' || a.user_id = r.sender)))))"};

} // namespace

std::optional<message_sender> find_sender_by_token(db::transaction& tx, const base::uuid& token)
{
    return db::read_first<message_sender>(tx.exec(select_blocked, token));
}

void block_senders(db::transaction& tx, const base::uuid& token)
{
    tx.exec(insert_blocked, token);
    tx.exec(block_by_email, token);
}

std::vector<blocked_course> list_blocked_courses(db::transaction& tx, const base::uuid& user_id)
{
    std::vector<blocked_course> out;
    for (const auto& r : tx.exec(select_blocked_courses, user_id))
        out.push_back({db::get<std::string>(r, "sender"), db::get<std::string>(r, "title")});
    return out;
}

void unblock_sender(db::transaction& tx, const base::uuid& user_id, const std::string& sender)
{
    for (const auto& account : db::column<base::uuid>(tx.exec(select_accounts_of_mailbox, user_id), "id"))
        tx.exec(delete_blocked, account, sender);
    tx.exec(allow_invitations, user_id, sender);
}

} // namespace coursegate::web_gateway

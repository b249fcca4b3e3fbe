#include "storage/people/invitation_emails.hpp"

#include "coursegate/db/rows.hpp"
#include "coursegate/site/limit_reached.hpp"
#include "coursegate/site/request_error.hpp"
#include "coursegate/texts/catalogue.hpp"

namespace coursegate::web_gateway {

BOOST_DESCRIBE_STRUCT(invitation_counts, (), (sent, waiting))
BOOST_DESCRIBE_STRUCT(due_invitation, (), (email, language, host, course, is_guest, token))

namespace {

// The senders are the host, the course $4 or else all the host's courses, and these courses' authors.
constexpr db::statement insert_invitation_emails{"accounts.insert_invitation_emails", R"(
    with courses as (select $4::bigint as course_id where $4 is not null
      union select course_id from accounts.user_roles where $4 is null and user_id = $2 and role = 'author')
    insert into accounts.invitation_emails (invitee_id, host_id, import_id, course_id, senders)
    select id, $2, $3, (select min(course_id) from courses having count(*) = 1),
      array(select 'user/' || $2::uuid union select 'course/' || course_id from courses
        union select 'user/' || user_id from accounts.user_roles join courses using (course_id) where role = 'author')
    from (select distinct unnest($1::uuid[]) as id) invited where not accounts.has_signed_in(id) order by id
    on conflict (invitee_id) do update set import_id = excluded.import_id)"};

constexpr db::statement count_waiting_invitations{"accounts.count_waiting_invitations",
    "select count(*) as n from accounts.invitation_emails where host_id = $1 and sent_at is null"};

constexpr db::statement select_awaited_guest{"accounts.select_awaited_guest",
    "select course_id from accounts.v_pending_invitations where invitation_id = $1"};

constexpr db::statement count_invitations_of_import{"accounts.count_invitations_of_import", R"(
    select count(sent_at) as sent, count(*) - count(sent_at) as waiting
    from accounts.invitation_emails where import_id = $1)"};

// One gateway at a time counts and sends.
constexpr db::statement lock_invitation_emails{"accounts.lock_invitation_emails", R"(
    select from (select from accounts.invitation_emails where sent_at is null limit 1) waiting
    where pg_try_advisory_xact_lock(hashtextextended('accounts.invitation_emails', 0)))"};

// Claims the next email, skipping those of senders who have reached the daily limit $1. Guests go before imported
// students. `email` is empty if the email must no longer be sent.
constexpr db::statement take_invitation_email{"accounts.take_invitation_email", R"(
    with taken as (
      update accounts.invitation_emails set sent_at = now() where invitee_id = (
        select invitee_id from accounts.invitation_emails where sent_at is null and not senders && array(
          select sender from accounts.invitation_emails, unnest(senders) sender
          where sent_at > now() - interval '1 day' group by sender having count(*) >= $1::int)
        order by import_id is not null, requested_at, invitee_id limit 1)
      returning *)
    select l.token, l.import_id is null as is_guest, coalesce(c.title, '') as course,
      coalesce(trim(h.first_name || ' ' || h.last_name), '') as host, coalesce(u.locale, h.locale, 'en') as language,
      case when h.id is not null then coalesce(lower(coalesce(g.email, u.email)), '') else '' end as email
    from taken l left join accounts.users h on h.id = l.host_id and h.deleted_at is null
    left join catalog.courses c using (course_id)
    left join accounts.v_pending_invitations g on g.invitation_id = l.invitee_id
    left join accounts.users u on u.id = l.invitee_id and u.deleted_at is null and not accounts.has_signed_in(u.id))"};

// Updates no row if the mailbox has blocked one of the senders, or has had an invitation to this course already.
constexpr db::statement admit_invitation_email{"accounts.admit_invitation_email", R"(
    update accounts.invitation_emails l set mailbox_id = m.id from (select md5(accounts.normalize_mailbox($2))::uuid as id) m
    where token = $1 and $2::text not like '%.invalid'
      and not exists (select from accounts.invitation_emails o where o.mailbox_id = m.id and o.senders && l.senders
        and (o.is_refused or o.course_id is not distinct from l.course_id))
      and not exists (select from accounts.users u join accounts.blocked_senders r on r.user_id = u.id
        where u.delivery_mailbox_id = m.id and r.sender = any (l.senders)))"};

constexpr db::statement delete_invitation_emails{"accounts.delete_invitation_emails", R"(
    delete from accounts.invitation_emails where invitee_id in (select invitee_id from accounts.invitation_emails
      where sent_at < now() - interval '365 days' and not is_refused limit $1))"};

void require_queue_capacity(db::transaction& tx, const base::uuid& host_id)
{
    if (db::get<std::int64_t>(tx.exec(count_waiting_invitations, host_id)[0], "n") > max_queued_invitations)
        throw site::limit_reached("emails",
            {std::string(
                 texts::msg("Up to {max} invitations can be queued. Please send the message yourself.")),
                {{"max", std::to_string(max_queued_invitations)}}});
}

} // namespace

void invite_imported_students(db::transaction& tx, const base::uuid& host_id, const base::uuid& import_id,
    const std::vector<base::uuid>& accounts)
{
    tx.exec(insert_invitation_emails, accounts, host_id, import_id, std::optional<std::int64_t>());
    require_queue_capacity(tx, host_id);
}

std::int64_t request_guest_invitation_email(
    db::transaction& tx, const site::visitor& host, const base::uuid& guest_id)
{
    const auto course_id = db::get_first<std::int64_t>(tx.exec(select_awaited_guest, guest_id), "course_id");
    if (!course_id || !site::rights_of(host).can_view(*course_id))
        throw site::not_found("Guest not found.", "id");
    site::require_can_edit(host, *course_id);
    const std::vector<base::uuid> guest_ids{guest_id};
    tx.exec(insert_invitation_emails, guest_ids, host.user_id, std::optional<base::uuid>(), course_id);
    require_queue_capacity(tx, host.user_id);
    return *course_id;
}

invitation_counts count_import_invitations(db::transaction& tx, const base::uuid& import_id)
{
    return db::read<invitation_counts>(tx.exec(count_invitations_of_import, import_id)[0]);
}

std::vector<due_invitation> claim_due_invitation_emails(db::transaction& tx)
{
    std::vector<due_invitation> out;
    if (tx.exec(lock_invitation_emails).empty())
        return out;
    for (int i = 0; i < max_invitation_emails_per_day; ++i) {
        auto due =
            db::read_first<due_invitation>(tx.exec(take_invitation_email, max_invitation_emails_per_day));
        if (!due)
            break;
        if (!due->email.empty() &&
            tx.exec(admit_invitation_email, due->token, due->email).affected_rows() == 1)
            out.push_back(std::move(*due));
    }
    return out;
}

int purge_invitation_emails(db::transaction& tx, int limit)
{
    return static_cast<int>(tx.exec(delete_invitation_emails, limit).affected_rows());
}

} // namespace coursegate::web_gateway

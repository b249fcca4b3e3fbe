#include "storage/guests.hpp"

#include "storage/links.hpp"

#include "coursegate/db/rows.hpp"
#include "coursegate/events/entitlement_changed.hpp"
#include "coursegate/events/notification_requested.hpp"
#include "coursegate/outbox/outbox.hpp"
#include "coursegate/site/audit.hpp"
#include "coursegate/site/json_of.hpp"
#include "coursegate/site/limit_reached.hpp"
#include "coursegate/site/request_error.hpp"
#include "coursegate/texts/catalogue.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>

namespace coursegate::guest_list {

namespace {

constexpr std::string_view service = "guest-list";

constexpr db::statement select_guests{"guests.select_guests", R"(
    select guest_id, course_id, email, user_id, user_id is not null as has_account, until, invited_at,
      (user_id, course_id) in (select user_id, course_id from accounts.v_course_closures) is true as is_closed
    from guests.guests where $1::bigint[] is null or course_id = any ($1) order by invited_at desc, guest_id)"};

constexpr db::statement select_guest{"guests.select_guest", R"(
    select guest_id, course_id, email, user_id, user_id is not null as has_account, until, invited_at
    from guests.guests where guest_id = $1 for update)"};

constexpr db::statement upsert_guest{"guests.upsert_guest", R"(
    insert into guests.guests (guest_id, course_id, email, until, invited_by) values ($1, $2, $3, $4, $5)
    on conflict (course_id, lower(email)) do update set until = excluded.until, invited_by = excluded.invited_by
    returning guest_id, course_id, email, user_id, user_id is not null as has_account, until, invited_at)"};

// Matches the pending invitations of account $1, or invitation $2, or all of them. `is_owner`: the address was not
// merely entered by another author. `grants_access`: the user is visible to the inviter, or has verified the address
// since.
// With $2 the inviter waits for the response, so nothing is written about a user hidden from them.
constexpr db::statement match_guests{"guests.match_guests", R"(
    update guests.guests g set email_owner_id = m.user_id, user_id = case when m.grants_access then m.user_id end
    from (select distinct on (w.guest_id) w.guest_id, p.user_id, t.is_owner, o.grants_access
      from guests.guests w join accounts.v_emails p on lower(p.email) = lower(w.email)
      cross join lateral (select p.written_by is null or p.written_by = w.invited_by as is_owner) t
      cross join lateral (select t.is_owner and (w.invited_by not like 'user/%'
        or w.invited_by in (p.made_by, 'user/' || p.user_id) or p.verified_at >= w.invited_at
        or exists (select from accounts.v_staff_permissions r
          where 'user/' || r.user_id = w.invited_by and r.can_view @> '{students}' and (r.course_id is null
          or exists (select from accounts.v_user_enrollments e
            where e.user_id = p.user_id and e.course_id = r.course_id)))) is true as grants_access) o
      where w.user_id is null and (o.grants_access or not p.has_duplicate_email) and ($2::uuid is null or w.guest_id = $2)
        and ($1::uuid is null or lower(w.email) = (select lower(email) from accounts.v_emails where user_id = $1))
      order by w.guest_id, o.grants_access desc, p.has_duplicate_email) m
    where g.guest_id = m.guest_id and g.user_id is null
      and (m.grants_access or ($2::uuid is null and g.email_owner_id is distinct from m.user_id))
    returning g.guest_id, g.course_id, m.user_id, m.grants_access, m.is_owner and coalesce(g.until > now(), true) as may_accept)",
    db::plan_each_call};

constexpr db::statement delete_guest{"guests.delete_guest", "delete from guests.guests where guest_id = $1"};

constexpr db::statement transfer_guests{"guests.transfer_guests", R"(
    update guests.guests set email_owner_id = $2, user_id = case when user_id is not null then $2::uuid end
    where coalesce(user_id, email_owner_id) = $1 returning course_id, user_id is not null as is_guest)"};

constexpr db::statement delete_user_guests{
    "guests.delete_user_guests", "delete from guests.guests where coalesce(user_id, email_owner_id) = $1"};

constexpr db::statement select_own{"guests.select_own", R"(
    select g.guest_id, g.course_id, coalesce(c.title, '') as title, g.until, g.user_id is null as is_pending
    from guests.guests g left join catalog.v_course_titles c using (course_id)
    where coalesce(g.user_id, g.email_owner_id) = $1 and (g.until is null or g.until > now())
      and (g.user_id is not null or exists (select from accounts.v_emails p
        where p.user_id = $1 and lower(p.email) = lower(g.email) and p.written_by is null))
    union all
    select g.guest_id, l.course_id, coalesce(c.title, ''), l.until, false
    from guests.link_guests g join guests.links l using (link_id) left join catalog.v_course_titles c using (course_id)
    where g.user_id = $1 and g.state = 'in' and (l.until is null or l.until > now()) order by 3, 2)"};

constexpr db::statement accept_own{"guests.accept_own", R"(
    update guests.guests set user_id = $2, accepted_at = now() where guest_id = $1 and user_id is null
    returning guest_id, course_id, email, user_id, user_id is not null as has_account, until, invited_at)"};

constexpr db::statement accept_with_link{"guests.accept_with_link", R"(
    update guests.guests set user_id = $2, email_owner_id = $2, accepted_at = now()
    where guest_id = $1 and user_id is null and (until is null or until > now())
    returning guest_id, course_id, email, user_id, user_id is not null as has_account, until, invited_at)"};

constexpr db::statement select_account_label{"guests.select_account_label", R"(
    select concat_ws(', ', nullif(trim(u.first_name || ' ' || u.last_name), ''),
      case when e.email not like '%.invalid' then e.email end) as label
    from guests.guests g join accounts.v_users u using (user_id) join accounts.v_emails e using (user_id)
    where g.guest_id = $1)"};

constexpr db::statement select_email_status{"guests.select_email_status", R"(
    select case when sent_at is null then 'waits' else 'sent' end as state
    from accounts.v_invitation_emails where invitee_id = $1)"};

constexpr db::statement delete_own{"guests.delete_own", R"(
    delete from guests.guests where guest_id = $1
    returning guest_id, course_id, email, user_id, user_id is not null as has_account, until, invited_at)"};

constexpr std::int64_t max_guests = 10'000; // of one course

constexpr db::statement count_guests{"guests.count_guests",
    "select count(*) as n from guests.guests where course_id = $1 and lower(email) <> lower($2)"};

constexpr db::statement select_title{
    "guests.select_title", "select title from catalog.v_course_titles where course_id = $1"};

std::string course_title_or_id(std::int64_t course_id, const std::string& title)
{
    return title.empty() ? std::to_string(course_id) : title;
}

guest read_guest(const pqxx::row& row)
{
    auto out = db::read<guest>(row);
    out.user_id = db::get_optional<base::uuid>(row, "user_id");
    return out;
}

std::string audit_target(const guest& guest)
{
    return "course/" + std::to_string(guest.course_id) + "/guest/" + base::to_string(guest.guest_id);
}

// What the audit log keeps of a guest. It stores no email address, because the log outlives deleted accounts and no
// database login may change it.
nlohmann::json guest_audit_json(const std::optional<base::uuid>& user_id)
{
    return {{"user_id", site::json_of(user_id)}};
}

void publish_entitlement_change(
    db::transaction& tx, const base::uuid& user_id, std::int64_t course_id, const events::cause& cause)
{
    events::entitlement_changed event;
    event.user_id = user_id;
    event.course_id = course_id;
    outbox::add(tx, service, event, cause);
}

// A person gets one notification for each course, however often the invitation is made, changed or revoked.
std::string notification_dedup_key(std::int64_t course_id)
{
    return "guest/course/" + std::to_string(course_id);
}

void notify_access_granted(db::transaction& tx, const base::uuid& user_id, std::int64_t course_id)
{
    using texts::msg;
    const auto found = tx.exec(select_title, course_id);
    const auto title = found.empty() ? std::string() : db::get<std::string>(found[0], "title");
    events::notification_requested notification(events::sender::course(course_id), user_id,
        notification_dedup_key(course_id), msg("You have guest access to “{course}”"),
        msg("All its videos are unlocked, regardless of your progress on Stepik."),
        {{"course", course_title_or_id(course_id, title)}});
    notification.set_link("/invitations", msg("View invitation"));
    notification.course_id = course_id;
    outbox::add(tx, service, notification);
    publish_entitlement_change(tx, user_id, course_id, {});
}

// The notification has no `course_id`, so nothing of it reaches that course's authors.
void notify_pending_invitation(db::transaction& tx, const base::uuid& user_id, std::int64_t course_id)
{
    using texts::msg;
    const auto found = tx.exec(select_title, course_id);
    const auto title = found.empty() ? std::string() : db::get<std::string>(found[0], "title");
    events::notification_requested notification(events::sender::course(course_id), user_id,
        notification_dedup_key(course_id), msg("You are invited to “{course}”"),
        msg("If you accept, the course videos are unlocked and the author can see your name."),
        {{"course", course_title_or_id(course_id, title)}});
    notification.set_link("/invitations", msg("View invitation"));
    outbox::add(tx, service, notification);
}

// Returns an account that has become a guest.
std::optional<base::uuid> match_invitations(
    db::transaction& tx, const std::optional<base::uuid>& user_id, const std::optional<base::uuid>& guest_id)
{
    std::optional<base::uuid> out;
    for (const auto& row : tx.exec(match_guests, user_id, guest_id)) {
        const auto owner_id = db::get<base::uuid>(row, "user_id");
        const auto course_id = db::get<std::int64_t>(row, "course_id");
        if (db::get<bool>(row, "grants_access")) {
            notify_access_granted(tx, owner_id, course_id);
            out = owner_id;
        }
        else if (db::get<bool>(row, "may_accept"))
            notify_pending_invitation(tx, owner_id, course_id);
    }
    return out;
}

void require_own_invitation(db::transaction& tx, const base::uuid& user_id, const base::uuid& guest_id)
{
    const bool exists = !tx.exec(select_guest, guest_id).empty(); // locks it
    const auto invitations = list_user_invitations(tx, user_id);
    if (!exists || std::ranges::find(invitations, guest_id, &own_invitation::guest_id) == invitations.end())
        throw site::not_found("Invitation not found.", "id");
}

void record_acceptance(
    db::transaction& tx, const site::actor& by, const base::uuid& user_id, const pqxx::result& accepted)
{
    for (const auto& invitee : db::read_all<guest>(accepted)) {
        site::write_audit(
            tx, service, by, "guest.accept", audit_target(invitee), nullptr, guest_audit_json(user_id));
        publish_entitlement_change(tx, user_id, invitee.course_id, site::cause_of(by));
    }
}

} // namespace

std::vector<guest> list_guests(db::transaction& tx, const site::staff_rights& permissions)
{
    std::vector<guest> out;
    for (const auto& r : tx.exec(select_guests, permissions.viewable_courses())) {
        out.push_back(read_guest(r));
        out.back().is_closed = db::get<bool>(r, "is_closed");
    }
    return out;
}

guest require_visible_guest(
    db::transaction& tx, const site::staff_rights& permissions, const base::uuid& guest_id)
{
    const auto found = tx.exec(select_guest, guest_id);
    if (found.empty() || !permissions.can_view(db::get<std::int64_t>(found[0], "course_id")))
        throw site::not_found("Guest not found.", "id");
    return read_guest(found[0]);
}

std::string guest_account_label(db::transaction& tx, const base::uuid& guest_id)
{
    return db::get_first<std::string>(tx.exec(select_account_label, guest_id), "label").value_or("");
}

email_status invitation_email_status(db::transaction& tx, const base::uuid& guest_id)
{
    return db::get_first<email_status>(tx.exec(select_email_status, guest_id), "state")
        .value_or(email_status::unasked);
}

guest invite_guest(db::transaction& tx, const site::actor& by, const invitation& invitation)
{
    if (tx.exec(select_title, invitation.course_id).empty())
        throw site::request_error(site::error_kind::not_found, site::slug::course_not_found,
            "Course " + std::to_string(invitation.course_id) + " is not connected.", "course");
    if (db::get<std::int64_t>(tx.exec(count_guests, invitation.course_id, invitation.email)[0], "n") >=
        max_guests)
        throw site::limit_reached(
            "email", {std::string(texts::msg(
                          "A course can have up to {max} guests. Remove guests who no longer need access.")),
                         {{"max", std::to_string(max_guests)}}});
    const auto row = tx.exec(upsert_guest, base::new_uuid(), invitation.course_id, invitation.email,
        invitation.until, by.principal)[0];
    auto out = db::read<guest>(row);
    auto account = db::get_optional<base::uuid>(row, "user_id");
    if (account)
        publish_entitlement_change(tx, *account, out.course_id, site::cause_of(by));
    else {
        account = match_invitations(tx, std::nullopt, out.guest_id);
        out.has_account = account.has_value();
    }
    auto details = guest_audit_json(account);
    details["until"] = site::json_of(out.until);
    site::write_audit(tx, service, by, "guest.invite", audit_target(out), nullptr, details);
    return out;
}

void remove_guest(db::transaction& tx, const site::actor& by, const site::staff_rights& permissions,
    const base::uuid& guest_id)
{
    const auto found = tx.exec(select_guest, guest_id);
    if (found.empty() || !permissions.can_view(db::get<std::int64_t>(found[0], "course_id")))
        throw site::not_found("Guest not found.", "id");
    const auto invitee = db::read<guest>(found[0]);
    site::require_can_edit(permissions, invitee.course_id);
    tx.exec(delete_guest, guest_id);
    site::write_audit(tx, service, by, "guest.remove", audit_target(invitee),
        guest_audit_json(db::get_optional<base::uuid>(found[0], "user_id")), nullptr);
    if (invitee.has_account)
        publish_entitlement_change(
            tx, db::get<base::uuid>(found[0], "user_id"), invitee.course_id, site::cause_of(by));
}

std::vector<own_invitation> list_user_invitations(db::transaction& tx, const base::uuid& user_id)
{
    std::vector<own_invitation> out;
    for (const auto& row : tx.exec(select_own, user_id))
        out.push_back({db::get<base::uuid>(row, "guest_id"),
            course_title_or_id(db::get<std::int64_t>(row, "course_id"), db::get<std::string>(row, "title")),
            db::get_optional<base::time_point>(row, "until"), db::get<bool>(row, "is_pending")});
    return out;
}

void accept_invitation(
    db::transaction& tx, const site::actor& by, const base::uuid& user_id, const base::uuid& guest_id)
{
    require_own_invitation(tx, user_id, guest_id);
    record_acceptance(tx, by, user_id, tx.exec(accept_own, guest_id, user_id));
}

void accept_by_link(
    db::transaction& tx, const site::actor& by, const base::uuid& user_id, const base::uuid& guest_id)
{
    record_acceptance(tx, by, user_id, tx.exec(accept_with_link, guest_id, user_id));
}

void decline_invitation(
    db::transaction& tx, const site::actor& by, const base::uuid& user_id, const base::uuid& guest_id)
{
    if (decline_link_access(tx, by, user_id, guest_id))
        return;
    require_own_invitation(tx, user_id, guest_id);
    const auto invitee = db::read<guest>(tx.exec(delete_own, guest_id)[0]);
    if (!invitee.has_account) { // the audit row must not name the user, whom the course's authors do not know
        site::actor system_actor;
        system_actor.principal = service;
        site::write_audit(
            tx, service, system_actor, "guest.decline", audit_target(invitee), guest_audit_json({}), nullptr);
        return;
    }
    site::write_audit(
        tx, service, by, "guest.decline", audit_target(invitee), guest_audit_json(user_id), nullptr);
    publish_entitlement_change(tx, user_id, invitee.course_id, site::cause_of(by));
}

void match_user_invitations(db::transaction& tx, const base::uuid& user_id)
{
    match_invitations(tx, user_id, std::nullopt);
}

void match_invitations_to_accounts(db::transaction& tx)
{
    match_invitations(tx, std::nullopt, std::nullopt);
}

void transfer_invitations(db::transaction& tx, const base::uuid& from, const base::uuid& to)
{
    for (const auto& r : tx.exec(transfer_guests, from, to))
        if (db::get<bool>(r, "is_guest"))
            publish_entitlement_change(tx, to, db::get<std::int64_t>(r, "course_id"), {});
    reassign_invite_links(tx, from, to);
}

void delete_user_invitations(db::transaction& tx, const base::uuid& user_id)
{
    tx.exec(delete_user_guests, user_id);
    erase_user_from_links(tx, user_id);
}

} // namespace coursegate::guest_list

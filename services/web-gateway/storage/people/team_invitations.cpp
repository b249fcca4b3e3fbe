#include "storage/people/team_invitations.hpp"

#include "domain/errors.hpp"
#include "storage/audit_log.hpp"
#include "storage/catalog/courses.hpp"

#include "coursegate/db/rows.hpp"
#include "coursegate/events/notification_requested.hpp"
#include "coursegate/outbox/outbox.hpp"
#include "coursegate/site/display_name.hpp"
#include "coursegate/site/limit_reached.hpp"
#include "coursegate/texts/catalogue.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::web_gateway {
namespace {

constexpr db::statement insert_team_invitation{"accounts.insert_team_invitation", R"(
    insert into accounts.team_invitations (invitation_id, course_id, token_hash, permissions, invited_by, expires_at)
    values ($1, $2, $3, $4, $5, now() + interval '2 days'))"};

// Finds one invitation by its token $1, or the pending ones of the course $2. The unused parameter is empty or 0.
constexpr db::statement select_team_invitations{"accounts.select_team_invitations", R"(
    select i.*, btrim(u.first_name || ' ' || u.last_name) as name, u.email,
      case when u.email_verified_at is not null then u.email else u.google_email end as verified_email,
      case when u.telegram_verified_at is not null then u.telegram_username else '' end as telegram_username,
      case when u.stepik_verified_at is not null then u.stepik_user_id end as stepik_user_id
    from accounts.team_invitations i left join accounts.users u on u.id = i.accepted_by
    where (i.token_hash = $1 or (i.course_id = $2 and not i.is_approved_by_owner)) and i.expires_at > now()
    order by i.invitation_id)"};

// `recipient_id` is who gets notified: the inviter, or the course's first author if the inviter may no longer confirm.
constexpr db::statement update_team_accepted{"accounts.update_team_accepted", R"(
    update accounts.team_invitations i set accepted_by = $2, expires_at = now() + interval '7 days'
    where token_hash = $1 and accepted_by is null and expires_at > now()
    returning (select r.user_id from accounts.user_roles r
      where r.course_id = i.course_id or (r.role = 'admin' and r.user_id = i.invited_by)
      order by r.user_id is distinct from i.invited_by, r.given_at limit 1) as recipient_id)"};

constexpr db::statement update_team_confirmed{"accounts.update_team_confirmed", R"(
    update accounts.team_invitations set is_approved_by_owner = true
    where course_id = $1 and invitation_id = $2 and accepted_by is not null and not is_approved_by_owner and expires_at > now()
    returning accepted_by, permissions)"};

constexpr db::statement delete_team_invitation{"accounts.delete_team_invitation",
    "delete from accounts.team_invitations where course_id = $1 and invitation_id = $2 and not is_approved_by_owner"};

constexpr db::statement delete_ended_team_invitations{"accounts.delete_ended_team_invitations", R"(
    delete from accounts.team_invitations where invitation_id in
      (select invitation_id from accounts.team_invitations where expires_at < now() limit $1))"};

std::vector<team_invitation> read_team_invitations(
    db::transaction& tx, const std::string& token_hash, std::int64_t course_id)
{
    std::vector<team_invitation> out;
    for (const auto& row : tx.exec(select_team_invitations, db::bytea_param(token_hash), course_id)) {
        auto& invitation = out.emplace_back();
        invitation.id = db::get<base::uuid>(row, "invitation_id");
        invitation.course_id = db::get<std::int64_t>(row, "course_id");
        invitation.permissions =
            permissions_from_names(db::get<std::vector<std::string>>(row, "permissions"));
        invitation.expires_at = db::get<base::time_point>(row, "expires_at");
        invitation.is_approved_by_owner = db::get<bool>(row, "is_approved_by_owner");
        if (const auto user_id = db::get_optional<base::uuid>(row, "accepted_by"))
            invitation.accepted_by = team_applicant{*user_id,
                name_or_email(db::get<std::string>(row, "name"), db::get<std::string>(row, "email")),
                db::get<std::string>(row, "verified_email"), db::get<std::string>(row, "telegram_username"),
                db::get_optional<std::int64_t>(row, "stepik_user_id")};
    }
    return out;
}

void audit_team_invitation(db::transaction& tx, const actor& by, std::string_view action,
    std::int64_t course_id, const base::uuid& id, nlohmann::json after = {})
{
    after["invitation_id"] = base::to_string(id);
    write_audit(tx, by, action, "course/" + std::to_string(course_id), nullptr, after);
}

} // namespace

team_invitation invite_to_team(db::transaction& tx, const actor& by, const std::optional<base::uuid>& manager,
    std::int64_t course_id, const std::set<right>& rights, const std::string& token_hash)
{
    lock_team(tx, course_id);
    if (std::ssize(list_pending_team_invitations(tx, course_id)) >= max_team_invitations)
        throw limit_reached("permissions",
            {std::string(texts::msg("A team can have up to {max} pending invitations. Revoke one first.")),
                {{"max", std::to_string(max_team_invitations)}}});
    const auto id = base::new_uuid();
    tx.exec(insert_team_invitation, id, course_id, db::bytea_param(token_hash), permission_names(rights),
        manager);
    audit_team_invitation(tx, by, "team.invite", course_id, id, {{"permissions", permission_names(rights)}});
    return find_team_invitation(tx, token_hash).value();
}

std::optional<team_invitation> find_team_invitation(db::transaction& tx, const std::string& token_hash)
{
    const auto found = read_team_invitations(tx, token_hash, /*course_id=*/0);
    return found.empty() ? std::nullopt : std::optional(found.front());
}

std::vector<team_invitation> list_pending_team_invitations(db::transaction& tx, std::int64_t course_id)
{
    return read_team_invitations(tx, {}, course_id);
}

void accept_team_invitation(
    db::transaction& tx, const actor& by, const std::string& token_hash, const base::uuid& user_id)
{
    using texts::msg;
    const auto taken = tx.exec(update_team_accepted, db::bytea_param(token_hash), user_id);
    if (taken.empty())
        return;
    const auto invitation = find_team_invitation(tx, token_hash).value();
    audit_team_invitation(tx, by, "team.accept", invitation.course_id, invitation.id);
    const auto recipient_id = db::get_optional<base::uuid>(taken[0], "recipient_id");
    if (!recipient_id)
        return;
    events::notification_requested notification(events::sender::school(), *recipient_id,
        "team_accepted/" + base::to_string(invitation.id), msg("Your team invitation was accepted"),
        msg("{name} wants to join the “{course}” team. Check their identity and confirm."),
        {{"name", invitation.accepted_by->name},
            {"course", require_course(tx, invitation.course_id, "course").name()}});
    notification.set_link(
        "/admin/courses/" + std::to_string(invitation.course_id) + "/team", msg("View team"));
    notification.course_id = invitation.course_id;
    notification.about_user_id = invitation.accepted_by->user_id;
    notification.until = invitation.expires_at;
    outbox::add(tx, service_name, notification);
}

bool confirm_team_invitation(db::transaction& tx, const actor& by, const base::uuid& manager,
    std::int64_t course_id, const base::uuid& id)
{
    using texts::msg;
    const auto rows = tx.exec(update_team_confirmed, course_id, id);
    if (rows.empty())
        return false;
    const auto user_id = db::get<base::uuid>(rows[0], "accepted_by");
    set_member_permissions(tx, by, manager, course_id, user_id,
        permissions_from_names(db::get<std::vector<std::string>>(rows[0], "permissions")),
        non_member_policy::add);
    events::notification_requested notification(events::sender::school(), user_id,
        "team_joined/" + base::to_string(id), msg("You have joined the team"),
        msg("The author of “{course}” added you to the team."),
        {{"course", require_course(tx, course_id, "course").name()}});
    notification.set_link("/admin", msg("Manage"));
    notification.course_id = course_id;
    outbox::add(tx, service_name, notification);
    return true;
}

bool revoke_team_invitation(
    db::transaction& tx, const actor& by, std::int64_t course_id, const base::uuid& id)
{
    if (tx.exec(delete_team_invitation, course_id, id).affected_rows() == 0)
        return false;
    audit_team_invitation(tx, by, "team.revoke_invitation", course_id, id);
    return true;
}

int purge_team_invitations(db::transaction& tx, int limit)
{
    return static_cast<int>(tx.exec(delete_ended_team_invitations, limit).affected_rows());
}

} // namespace coursegate::web_gateway

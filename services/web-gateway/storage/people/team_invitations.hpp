// accounts.team_invitations: a link for one person, who accepts it and is then confirmed by the owner. The
// database stores the SHA-256 of the link's token. Every change leaves its audit row in the caller's transaction.
#pragma once

#include "storage/accounts/teams.hpp"

#include "coursegate/base/clock.hpp"

namespace coursegate::web_gateway {

// Identifies the applicant to the course owner. Only the name is unverified.
struct team_applicant
{
    base::uuid user_id{};
    std::string name;
    std::string verified_email; // these three are empty unless the person has verified them
    std::string telegram_username;
    std::optional<std::int64_t> stepik_user_id{};
};

struct team_invitation
{
    base::uuid id{};
    std::int64_t course_id = 0;
    std::set<right> permissions;
    base::time_point expires_at{};
    std::optional<team_applicant> accepted_by{};
    bool is_approved_by_owner = false;
};

// The link is good for two days. Throws `request_error` (limit_reached; not_found for the course).
team_invitation invite_to_team(db::transaction& tx, const actor& by, const std::optional<base::uuid>& manager,
    std::int64_t course_id, const std::set<right>& rights, const std::string& token_hash);

// Nothing for a token that is unknown, withdrawn or too old.
std::optional<team_invitation> find_team_invitation(db::transaction& tx, const std::string& token_hash);
// Those that wait for a person or for the owner, the oldest first.
std::vector<team_invitation> list_pending_team_invitations(db::transaction& tx, std::int64_t course_id);

// Asks for a notification to the inviter, who has a week to confirm. Of several people only the first accepts; for the
// others nothing changes.
void accept_team_invitation(
    db::transaction& tx, const actor& by, const std::string& token_hash, const base::uuid& user_id);

// The person who has accepted joins, and gets a notification. False: nobody has accepted this invitation, or it is no
// longer open. Throws as set_member_permissions().
bool confirm_team_invitation(db::transaction& tx, const actor& by, const base::uuid& manager,
    std::int64_t course_id, const base::uuid& id);

// False: the course has no such open invitation.
bool revoke_team_invitation(
    db::transaction& tx, const actor& by, std::int64_t course_id, const base::uuid& id);

// Deletes up to `limit` invitations that have ended; returns how many.
int purge_team_invitations(db::transaction& tx, int limit);

} // namespace coursegate::web_gateway

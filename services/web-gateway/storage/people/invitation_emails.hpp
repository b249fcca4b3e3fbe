// accounts.invitation_emails: emails that staff have asked for, to imported students and guests who have not signed
// in yet.
//
// The request is only recorded. A timer decides later whether an email goes out, and counts the email as sent either
// way. So no response tells the inviter who has an account or has blocked them.
#pragma once

#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/site/visitor.hpp"

#include <cstdint>
#include <string>
#include <vector>

namespace coursegate::web_gateway {

inline constexpr int max_invitation_emails_per_day = 50; // per inviter, and per course across all its staff
inline constexpr int max_queued_invitations = 1000;      // per inviter

// Requests an email for each of the `accounts` of an import that is unclaimed. Idempotent. Throws `request_error`
// (limit_reached) if too many emails would wait.
void invite_imported_students(db::transaction& tx, const base::uuid& host_id, const base::uuid& import_id,
    const std::vector<base::uuid>& accounts);

// The same for a guest. Throws `request_error` if the guest has already joined, or `host` may not change the course.
// Returns the guest's course.
std::int64_t request_guest_invitation_email(
    db::transaction& tx, const site::visitor& host, const base::uuid& guest_id);

struct invitation_counts
{
    std::int64_t sent = 0;
    std::int64_t waiting = 0;
};
invitation_counts count_import_invitations(db::transaction& tx, const base::uuid& import_id);

struct due_invitation
{
    std::string email;
    std::string language;
    std::string host;   // a name; may be empty
    std::string course; // a title; empty: no single course
    bool is_guest = false;
    base::uuid token{};
};
// Marks the next emails within the daily limits as sent, and returns those that are to go out: not those to an address
// that has blocked a sender or has had this invitation, nor to a person who has joined or been removed meanwhile. The
// caller queues them in the same transaction.
std::vector<due_invitation> claim_due_invitation_emails(db::transaction& tx);

// Deletes up to `limit` emails that are a year old and have blocked nobody; returns how many.
int purge_invitation_emails(db::transaction& tx, int limit);

} // namespace coursegate::web_gateway

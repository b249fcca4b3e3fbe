// accounts.blocked_senders: authors and courses whose invitations and gifts a person has blocked. telegram-bot reads
// the table before it sends such a notification, and puts the token into that notification.
#pragma once

#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"

#include <optional>
#include <string>
#include <vector>

namespace coursegate::web_gateway {

struct message_sender
{
    std::string courses;     // titles, with commas between; may be empty
    std::string people;      // names, likewise
    bool is_refused = false; // by the message's reader
    // An invitation to an address (storage/people/invitation_emails.hpp), not to an account.
    bool is_email_invitation = false;
};
// Nullopt: no notification or invitation has the token.
std::optional<message_sender> find_sender_by_token(db::transaction& tx, const base::uuid& token);

// Changes nothing if the token is unknown, or was used already.
void block_senders(db::transaction& tx, const base::uuid& token);

struct blocked_course
{
    std::string sender; // "course/<id>"
    std::string title;
};
std::vector<blocked_course> list_blocked_courses(db::transaction& tx, const base::uuid& user_id); // by title

// Unblocks a course, and the authors that belong to no other blocked course. Idempotent.
void unblock_sender(db::transaction& tx, const base::uuid& user_id, const std::string& sender);

} // namespace coursegate::web_gateway

// accounts.refused_senders: authors and courses whose invitations and gifts a person never wants to hear of.
// telegram-bot reads the table before it sends such a notice, and puts the token into that notice.
#pragma once

#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"

#include <optional>
#include <string>
#include <vector>

namespace coursegate::web_gateway {

struct sender_of_message
{
    std::string courses;     // titles, with commas between; may be empty
    std::string people;      // names, likewise
    bool is_refused = false; // by the message's reader
    bool is_of_letter =
        false; // an invitation to an address (storage/people/invitation_letters.hpp), not to an account
};
// Nothing: no notice or invitation has the token.
std::optional<sender_of_message> sender_of_token(db::transaction& tx, const base::uuid& token);

// Changes nothing if the token is unknown, or was used already.
void refuse_senders(db::transaction& tx, const base::uuid& token);

struct refused_course
{
    std::string sender; // "course/<id>"
    std::string title;
};
std::vector<refused_course> refused_courses(db::transaction& tx, const base::uuid& user_id); // by title

// Takes back the refusal of a course, and of the authors that belong to no other refused course. Idempotent.
void allow_sender(db::transaction& tx, const base::uuid& user_id, const std::string& sender);

} // namespace coursegate::web_gateway

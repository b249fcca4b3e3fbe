// What people decide about themselves: how they are called, how they hear from us, what we know of them, and
// that they leave. Every write is one change with its audit row, in the caller's transaction.
#pragma once

#include "domain/names.hpp"

#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/site/principal.hpp"

#include <optional>
#include <string>

namespace coursegate::web_gateway {

struct own_profile
{
    std::string first_name;
    std::string last_name;
    std::string language;
    std::string time_zone;
};

struct notice_settings
{
    bool by_telegram = true;
    bool by_email = true;
    std::optional<std::string> quiet_from{}; // "22:00", in the person's time zone; both or neither
    std::optional<std::string> quiet_to{};

    bool operator==(const notice_settings&) const = default;
};

// Until the transaction ends nobody else changes the person.
void lock_person(db::transaction& tx, const base::uuid& user_id);

// Nothing for somebody who has left.
std::optional<own_profile> profile_of(db::transaction& tx, const base::uuid& user_id);
notice_settings notices_of(db::transaction& tx, const base::uuid& user_id);

// Nothing different: no audit row.
void change_profile(db::transaction& tx, const actor& by, const base::uuid& user_id, const own_profile& wish);
void change_language(
    db::transaction& tx, const actor& by, const base::uuid& user_id, const std::string& language);
void change_notices(
    db::transaction& tx, const actor& by, const base::uuid& user_id, const notice_settings& wish);

// Everything about the person here, as JSON text; no secret of theirs or ours.
std::string all_about(db::transaction& tx, const base::uuid& user_id);

// Whether the text says an e-mail, a name or a phone number of theirs.
bool is_named_in(db::transaction& tx, const base::uuid& user_id, const std::string& text);

// Takes out of an account whatever was the person's, and asks to close what was open; returns how much. By `by`
// and for its reason, which then stands at each lesson: it should tell nothing of the person.
struct emptied
{
    std::size_t lessons = 0;
    int sessions = 0;
};
emptied empty_account(db::transaction& tx, const actor& by, const base::uuid& user_id);

// The person leaves: nothing stays in accounts but an empty row under the id, which the audit log and the
// other slices point to. Sessions and roles end, the code and links to other services go, and closing is
// requested for what was open (boomstream-grant takes the buyer out of Boomstream). Without a reason in `by` it was the owner.
void delete_account(db::transaction& tx, actor by, const base::uuid& user_id);

// The bot has forgotten these by now; returns how many.
int purge_left_chats(db::transaction& tx, int most);

} // namespace coursegate::web_gateway

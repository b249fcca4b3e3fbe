// Profile storage: name, notification settings, data export and account deletion. Every write stores its audit row in
// the caller's transaction.
#pragma once

#include "domain/site_namespace.hpp"

#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/site/actor.hpp"

#include <optional>
#include <set>
#include <string>

namespace coursegate::web_gateway {

struct user_profile
{
    std::string first_name;
    std::string last_name;
    std::string language;
    std::string time_zone;
};

struct notification_settings
{
    bool by_telegram = true;
    bool by_email = true;
    std::optional<std::string> quiet_from{}; // "22:00", in the person's time zone; both or neither
    std::optional<std::string> quiet_to{};
    bool wants_offers = false; // by email; the later of the choices in the profile and in an order
    std::set<std::string> muted_topics{};

    bool operator==(const notification_settings&) const = default;
};

// Locks the user's row until the transaction ends.
void lock_user_row(db::transaction& tx, const base::uuid& user_id);

// Nothing for a deleted account.
std::optional<user_profile> load_profile(db::transaction& tx, const base::uuid& user_id);
notification_settings load_notification_settings(db::transaction& tx, const base::uuid& user_id);
// The sellers whose offers the person has agreed to in an order. Empty if the profile's consent covers all authors.
std::vector<std::string> list_sellers_with_consent(db::transaction& tx, const base::uuid& user_id);

// Writes no audit row if nothing changes.
void save_profile(
    db::transaction& tx, const actor& by, const base::uuid& user_id, const user_profile& params);
void save_language(
    db::transaction& tx, const actor& by, const base::uuid& user_id, const std::string& language);
// `marketing_consent_text`: the marketing consent text as the user saw it; stored if consent is newly given.
void save_notification_settings(db::transaction& tx, const actor& by, const base::uuid& user_id,
    const notification_settings& params, const std::string& marketing_consent_text = {});

// All data about the person, as JSON text. It holds no secrets, neither the person's nor ours. Staff notes are left
// out if staff can be behind `session_id`: they would read those of other courses.
std::string export_personal_data(
    db::transaction& tx, const base::uuid& user_id, const base::uuid& session_id = {});

// Whether the text contains the person's email, name or phone number.
bool contains_personal_data(db::transaction& tx, const base::uuid& user_id, const std::string& text);

// Removes all personal data from an account, and returns how many unlocked lessons and sessions it had. The audit rows
// carry `by` and its reason, so that should reveal nothing about the person.
struct anonymize_result
{
    int lessons = 0;
    int sessions = 0;
};
anonymize_result anonymize_account(db::transaction& tx, const actor& by, const base::uuid& user_id);

// Deletes an account. Only an empty row with the ID stays, because the audit log and the other slices refer to it.
// Sessions and roles end, the code and the linked accounts are removed, and boomstream-grant deletes its buyers and its
// unlocks. If `by` has no reason, the owner is the one who deletes.
void delete_account(db::transaction& tx, actor by, const base::uuid& user_id);

// Deletes the rows of unlinked_chats that the bot has processed by now; returns how many.
int purge_unlinked_chats(db::transaction& tx, int limit);

} // namespace coursegate::web_gateway

// The recipients of a broadcast: who they are, how each is reached, and what is kept about them. The rules are the SQL
// functions `delivery_routes` and `resolve_recipients`.
#pragma once

#include "domain/broadcast_audience_and_pacing.hpp"
#include "storage/broadcasts.hpp"

#include <optional>
#include <string>
#include <vector>

namespace coursegate::telegram_bot {

// How many messages one author may send in 24 hours to people who have neither signed in nor paid. Invitations are
// counted separately (unsolicited_notification_limits.hpp): their count reveals who has an account, while this count is
// shown to authors.
inline constexpr int daily_cold_message_limit = 50;

// The transports that this daemon can send by.
struct transports
{
    std::vector<std::string> bots; // the preferred one first
    bool has_mail = false;
};

struct recipient_counts
{
    int by_telegram = 0;
    int by_email = 0;
    // No address, notifications off, no consent to offers, or the sender is blocked. Authors are not told which.
    int unreachable = 0;
    int limited = 0;         // over daily_cold_message_limit
    int notified_before = 0; // have had a message for the same trigger

    int reachable() const { return by_telegram + by_email; }
    int total() const { return reachable() + unreachable + limited; }
};

// One recipient, with all that a message needs.
struct recipient
{
    base::uuid user_id{};
    std::int64_t course_id = 0;
    std::string bot; // empty: by email
    std::int64_t chat_id = 0;
    std::optional<base::uuid> email_id{}; // by email: the id for the mail queue
    std::optional<base::uuid> token{};    // for the unsubscribe link; nullopt in a preview
    std::string locale;
    std::string time_zone;
    std::optional<int> quiet_from{}, quiet_to{}; // minutes since midnight, by the clock of `time_zone`
    std::string first_name;
    std::string course_title;
    std::string contact;  // as catalog.courses has it; empty: no reply address
    std::string reply_to; // an email, or empty
    // The next lesson; nullopt if all are passed, or the message needs none.
    std::optional<std::int64_t> lesson_id{};
    std::string lesson_title;
};

// `audience` in these courses, for a caller that has checked the rights. `audience` is not audience::kind::one.
site::audience audience_in_courses(const audience& audience, const std::vector<std::int64_t>& courses);

// What sending `broadcast` now would do. Changes nothing.
struct broadcast_preview
{
    telegram_bot::recipient_counts reach;
    recipient example;       // a recipient's name and lesson; only the course's facts if nobody is reached
    int without_account = 0; // students of its courses; 0 if the audience could not include them anyway
};
broadcast_preview preview_broadcast(db::transaction& tx, const broadcast& broadcast, const transports& by);

int count_students_without_account(db::transaction& tx, const std::vector<std::int64_t>& courses);

struct recipient_profile
{
    std::int64_t course_id = 0;
    std::string name;
    std::optional<audience::kind> need{}; // set if the student is stuck or away
};
// Finds the course, among `courses`, about which `writer` may write to this person: the person is a student or contact
// or has a video there, or has an unclaimed account that `writer` created. With `can_see_all_accounts`, any account
// qualifies. Returns nullopt for everybody else, just as for an unknown id.
std::optional<recipient_profile> find_recipient_profile(db::transaction& tx, const base::uuid& user_id,
    const std::vector<std::int64_t>& courses, const base::uuid& writer, bool can_see_all_accounts);

// Stores the current audience of an accepted broadcast as its recipients, and sets it to "sending". Recipients who get
// no message come first and are settled at once; an automated message leaves them out. This takes seconds for 50,000
// people, so it must not run in an update handler. A broadcast that was stopped meanwhile stays "stopping".
void snapshot_recipients(db::transaction& tx, const broadcast& broadcast, const transports& by);

// Chooses the transport for the recipients at `positions`, and returns those that have one. The others are settled as
// `outcome`, and counted in `broadcast`. The caller must queue the messages in the same transaction:
// Telegram messages under broadcast_message_key, emails under `email_id`.
std::vector<recipient> assign_recipient_transports(db::transaction& tx, broadcast& broadcast,
    const std::vector<std::int64_t>& positions, const transports& by, settled_as outcome);

// Takes back the Telegram messages that wait for quiet hours to end, if their recipients have unsubscribed meanwhile,
// and counts them in `broadcast`. An email is checked when it goes out.
void withdraw_unwanted_messages(db::transaction& tx, broadcast& broadcast, const transports& by);

// The headers of a queued email, read when it goes out; nullopt if its recipient no longer wants it.
struct email_headers
{
    std::string email;
    std::string reply_to;
    base::uuid token{};
};
std::optional<email_headers> load_email_headers(
    db::transaction& tx, const base::uuid& user_id, const base::uuid& email_id);

// API: RecipientOutcome.
BOOST_DEFINE_ENUM_CLASS(
    delivery_outcome, waiting, by_telegram, by_email, unreachable, limited, failed, withdrawn)

constexpr std::string_view api_name(delivery_outcome outcome)
{
    return outcome == delivery_outcome::withdrawn ? "stopped" : base::name_of(outcome);
}

struct recipient_outcome
{
    base::uuid user_id{};
    std::string email; // empty: there is none, or the account is gone
    delivery_outcome outcome = delivery_outcome::waiting;
};
// The first `limit` recipients after `skipped`; those who got no message come first.
std::vector<recipient_outcome> list_recipient_outcomes(
    db::transaction& tx, const base::uuid& broadcast_id, int skipped, int limit);

// The hooks of runtime::register_account_hooks.
void merge_recipients(db::transaction& tx, const base::uuid& from, const base::uuid& to);
void erase_recipient(db::transaction& tx, const base::uuid& user_id);

} // namespace coursegate::telegram_bot

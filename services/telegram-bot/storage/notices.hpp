// Opened lessons and the notices about them: telegram.openings, listeners and notices.
//
// Locks are taken in this order: a notice, then the listener, then the listener's openings.
#pragma once

#include "domain/notice.hpp"

#include "coursegate/base/clock.hpp"
#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/mail/queue.hpp"
#include "coursegate/texts/voice.hpp"

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace coursegate::telegram_bot {

// pool::on_commit topic: a listener may be due.
inline constexpr const char* openings_topic = "telegram.openings";

// ---- What opened ----

struct new_opening
{
    base::uuid user_id{};
    std::int64_t course_id = 0;
    std::int64_t lesson_id = 0;
    bool is_backfill = false;
    base::time_point confirmed_at{};
};
// Idempotent: a repeat is the same opening, and only makes its listener due again.
void note_opening(db::transaction& tx, const new_opening& o);
// Makes the person's listener due, after `pause` at the latest.
void call_listener(
    db::transaction& tx, const base::uuid& user_id, bool is_urgent, std::chrono::milliseconds pause);

// ---- Whom to tell ----

struct listener
{
    base::uuid user_id{};
    base::time_point now{};                    // the database's clock, used for all decisions here
    std::optional<base::time_point> told_at{}; // the last notice
    bool is_here = false;                      // the account exists; the fields below come from it
    texts::listener speaks{};
    std::int64_t telegram_id = 0; // 0: none is linked
    bool by_telegram = false;
    bool by_email = false;
    bool has_email = false;                           // regardless of by_email
    std::optional<std::chrono::minutes> quiet_from{}; // since midnight, on the student's own clock
    std::optional<std::chrono::minutes> quiet_to{};
};

// The most urgent due listener, locked until the transaction ends; nullopt if none is due.
std::optional<listener> take_listener(db::transaction& tx);
// A person's notice settings, whether or not they are due; `is_here` says whether the account exists.
listener listener_of(db::transaction& tx, const base::uuid& user_id);
// The time until the next listener is due; nullopt if none waits.
std::optional<std::chrono::microseconds> until_next_listener(db::transaction& tx);

std::vector<opening> waiting_openings(db::transaction& tx, const base::uuid& user_id);
void drop_opening(db::transaction& tx, const base::uuid& user_id, const opening& o, const std::string& why);
// Sets when the listener is due next. `told`: this transaction creates a notice.
void schedule_listener(db::transaction& tx, const base::uuid& user_id, std::optional<base::time_point> at,
    bool is_urgent, bool told);

// Those of `bots` that the student has talked to and not blocked.
std::vector<std::string> bots_that_reach(
    db::transaction& tx, const std::vector<std::string>& bots, std::int64_t telegram_id);

// ---- What they are told ----

struct new_notice
{
    base::uuid id{};
    base::uuid user_id{};
    std::string bot; // the bot that sends the message 'notice/<id>'; empty: a letter
    std::string subject;
    std::string text;
    std::vector<opening> of{};
    bool is_urgent = false;                  // sent at any hour, and even to people who want no letters
    std::optional<base::time_point> until{}; // not sent after this time
};
std::string message_key(const base::uuid& notice_id);
// False: the notice already exists, and nothing changes.
bool write_notice(db::transaction& tx, const new_notice& n);

// The delays from a lesson's opening to its notice, without backfill.
struct notice_delays
{
    std::string channel;
    std::vector<base::duration> delays;
};

// Collects the outcomes of notices sent by Telegram, at most 500 at once. A sent message marks its notice as
// told; a notice that Telegram refused is retried by mail.
struct settled
{
    int notices = 0;
    std::vector<notice_delays> told;
};
settled settle_messages(db::transaction& tx);

// The letter's current address; nullopt if the account is gone or wants no more letters.
std::optional<std::string> address_for(db::transaction& tx, const base::uuid& notice_id);
// The sender's name in letters: the school's name, or else "Coursegate".
std::string name_of_school(db::transaction& tx);
// Stores a letter's outcome with its notice, and publishes notice_sent if the letter was sent.
std::vector<notice_delays> letter_has_ended(
    db::transaction& tx, const base::uuid& notice_id, mail::ending how);

struct waiting_notices
{
    std::int64_t openings = 0; // without a notice yet
    std::int64_t notices = 0;  // on their way
};
waiting_notices count_waiting_notices(db::transaction& tx);

} // namespace coursegate::telegram_bot

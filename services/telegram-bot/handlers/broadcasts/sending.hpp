// Addressing and sending a letter: the steps that the site, the API, the bot and automatic letters share.
#pragma once

#include "domain/letter.hpp"
#include "handlers/conversation/turn.hpp"
#include "storage/automatic_letters.hpp"
#include "storage/broadcast_readers.hpp"

#include "coursegate/site/visitor.hpp"

namespace coursegate::telegram_bot {

// `preferred`: the bot to use where a reader talks to several; may be empty.
means means_of(const tools& with, const std::string& preferred = {});

// Whom a person wants to write to.
struct address
{
    audience to{};
    std::optional<std::int64_t> course_id{}; // nullopt: all courses whose students the person may write to
    std::optional<base::uuid> student{};     // takes the place of `to`
};
// An empty name is everybody. Throws site::refused naming `field`.
audience checked_audience(std::string_view name, const std::string& field);
audience::kind checked_occasion(std::string_view name, const std::string& field);

struct addressed_letter
{
    broadcast draft; // without words; no courses: the person has none
    std::optional<known_reader> reader{};
};
// Throws site::refused for a course that `who` may not write in, and the same not_found for a student whom `who` does
// not see as for an id that nobody has. The fields are named "course_id" and "user_id".
addressed_letter address_letter(db::transaction& tx, const site::visitor& who, const address& wish);

// Stores `b` with its recipients and wakes the broadcaster. Changes nothing if `b.id` was sent before. A crash before
// COMMIT sends nothing; after it, any instance delivers the letters (broadcaster.hpp).
void send_broadcast(db::transaction& tx, const tools& with, const site::actor& by, broadcast b);

// A sent broadcast, all of whose courses `may` sees. Throws site::refused (not_found).
broadcast seen_broadcast(db::transaction& tx, const site::staff_rights& may, const base::uuid& id);
bool may_stop(const site::staff_rights& may, const broadcast& b);
// Throws site::refused (not_found, forbidden).
void stop_seen_broadcast(
    db::transaction& tx, const site::visitor& who, const site::actor& by, const base::uuid& id);

// The broadcast that `a` would send now, with its ready words in `language`.
broadcast as_broadcast(const tools& with, const automatic_letter& a, std::string_view language);
// Stores `a` with these words; ready ones are not stored. If `a` is on, the first letters go out with this transaction.
void set_automatic_letter(db::transaction& tx, const tools& with, const site::actor& by, automatic_letter a,
    const letter_words& words);
// A timer. One transaction notes each reader's occasion together with the broadcast: after a crash before COMMIT the
// next check finds the same readers, and after it no instance finds them again.
async::task<void> send_automatic_letters(tools& with);

} // namespace coursegate::telegram_bot

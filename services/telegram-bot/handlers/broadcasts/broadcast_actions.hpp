// Addressing and sending a message: the steps that the site, the API, the bot and automated messages share.
#pragma once

#include "domain/message_templates.hpp"
#include "handlers/conversation/update_context.hpp"
#include "storage/automated_messages.hpp"
#include "storage/broadcast_recipients.hpp"

#include "coursegate/site/visitor.hpp"

namespace coursegate::telegram_bot {

// `preferred`: the bot to use where a recipient talks to several; may be empty.
transports available_transports(const bot_context& ctx, const std::string& preferred = {});

// The intended recipients of a broadcast.
struct broadcast_target
{
    audience target_audience{};
    std::optional<std::int64_t> course_id{}; // nullopt: all courses whose students the person may write to
    std::optional<base::uuid> student{};     // overrides `target_audience`
};
// An empty name is everybody. Throws site::request_error naming `field`.
audience validate_audience(std::string_view name, const std::string& field);
// Throws site::request_error naming `field` unless the time is ahead, and within 90 days.
base::time_point validate_send_time(base::time_point time, const std::string& field);
audience::kind validate_trigger(std::string_view name, const std::string& field);

struct targeted_draft
{
    broadcast draft; // without content; no courses: the person has none
    std::optional<recipient_profile> profile{};
};
// Throws site::request_error for a course that `viewer` may not write in, and the same not_found for a student whom
// `viewer` does not see as for an id that nobody has. The fields are named "course_id" and "user_id".
targeted_draft resolve_broadcast_target(
    db::transaction& tx, const site::visitor& viewer, const broadcast_target& target);

// Stores `broadcast` with its recipients and wakes the broadcaster. Changes nothing if `broadcast.id` was sent before.
// A crash before COMMIT sends nothing; after it, any instance delivers the messages (broadcaster.hpp). The recipients
// of a scheduled broadcast are chosen when it is due.
void send_broadcast(db::transaction& tx, const bot_context& ctx, const site::actor& by, broadcast broadcast);

// A sent or scheduled broadcast, whose courses and audience `viewer` may see. Throws site::request_error (not_found).
broadcast load_visible_broadcast(db::transaction& tx, const site::visitor& viewer, const base::uuid& id);
bool can_stop_broadcast(const site::staff_rights& rights, const broadcast& broadcast);
// Throws site::request_error (not_found, forbidden).
void authorize_and_stop(
    db::transaction& tx, const site::visitor& viewer, const site::actor& by, const base::uuid& id);

// The broadcast that `automated` would send now, with its default content in `language`.
broadcast as_broadcast(const bot_context& ctx, const automated_message& automated, std::string_view language);
// Stores `automated` with this content; default content is not stored. If `automated` is on, the first messages go out
// with this transaction.
void set_automated_message(db::transaction& tx, const bot_context& ctx, const site::actor& by,
    automated_message automated, const message_content& content);
// A timer. One transaction records each recipient's trigger together with the broadcast: after a crash before COMMIT
// the next check finds the same recipients, and after it no instance finds them again.
async::task<void> send_automated_messages(bot_context& ctx);

} // namespace coursegate::telegram_bot

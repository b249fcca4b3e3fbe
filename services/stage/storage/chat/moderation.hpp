// Chat participants and moderation. Each change is audited.
//
// The viewer may have paid for the video, so a ban applies only to the course's chats.
#pragma once

#include "domain/streams/stream.hpp"
#include "storage/chat/messages.hpp"

#include "coursegate/site/visitor.hpp"

#include <boost/describe/class.hpp>

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace coursegate::stage {

inline constexpr int max_slow_mode_seconds = 600;

// Staff see a banned user only by the name shown in the chat.
struct chat_ban
{
    base::uuid ban_id{};
    std::optional<std::string> name{};
    int speaker = 0;
    base::time_point banned_at{};
};
BOOST_DESCRIBE_STRUCT(chat_ban, (), (ban_id, name, speaker, banned_at))

// nullopt: `viewer` may not watch the show.
std::optional<chat_participant> find_participant(
    db::transaction& tx, const stream& stream, const site::visitor& viewer);

// `slow_mode_seconds` is the minimum time between two messages of a viewer; 0: no slow mode.
void set_chat_rules(db::transaction& tx, const site::actor& by, const stream& stream,
    std::int64_t slow_mode_seconds, bool is_questions_only);

// Throws `request_error` (not_found) if the chat has no such message.
void hide_message(db::transaction& tx, const site::actor& by, const stream& stream, std::int64_t number);

// Replaces the pinned message; nullopt unpins. Throws `request_error` if there is no such visible message of the staff.
void pin_message(
    db::transaction& tx, const site::actor& by, const stream& stream, std::optional<std::int64_t> number);

// Bans the message's sender from all chats of the course, and hides their messages in this chat. They can still watch.
// Throws `request_error` if there is no such message, or staff wrote it.
chat_ban ban_sender(db::transaction& tx, const site::actor& by, const stream& stream, std::int64_t number);

// The viewer who wrote the message. Throws `request_error` (not_found) for staff, an anonymous tip or a deleted
// account.
base::uuid message_sender(db::transaction& tx, const stream& stream, std::int64_t number);

// Does nothing if the course has no such ban. Hidden messages stay hidden.
void lift_ban(db::transaction& tx, const site::actor& by, const stream& stream, const base::uuid& ban_id);

// The newest 1,000, the newest first.
std::vector<chat_ban> list_chat_bans(db::transaction& tx, std::int64_t course_id);

} // namespace coursegate::stage

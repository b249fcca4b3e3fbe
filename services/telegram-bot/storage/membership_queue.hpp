// telegram.channel_members as a queue of steps. The rules are in 060_channel_members.sql, which compares
// members with rights, chooses each call and settles it.
#pragma once

#include "domain/update.hpp"

#include "coursegate/base/enums.hpp"
#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace coursegate::telegram_bot {

// A topic for transaction::wake_after_commit: a step may be due.
inline const std::string members_topic = "telegram.members";

// Both change nothing for a chat that is not one of this bot's channels.
void record_join_request(db::transaction& tx, const std::string& bot, const update& update);
// `is_by_bot`: the bot itself has made the change.
void record_membership(db::transaction& tx, const std::string& bot, const update& update, bool is_by_bot);

// Compares the members of the channels that are due with their rights, for about a second. True: more may be due.
bool reconcile_channel_members(db::transaction& tx);
// Applies account deletions and merges, and deletes old rows of people who are outside.
void purge_members(db::transaction& tx);

// A step that calls Telegram has the name of the Bot API method.
BOOST_DEFINE_ENUM_CLASS(member_step_kind, getChatMember, approveChatJoinRequest, banChatMember,
    unbanChatMember, getChatMemberCount, createChatInviteLink, editChatInviteLink, notify_waiting,
    notify_removed)

constexpr bool is_notification_step(member_step_kind kind)
{
    switch (kind) {
    case member_step_kind::notify_waiting:
    case member_step_kind::notify_removed:
        return true;
    case member_step_kind::getChatMember:
    case member_step_kind::approveChatJoinRequest:
    case member_step_kind::banChatMember:
    case member_step_kind::unbanChatMember:
    case member_step_kind::getChatMemberCount:
    case member_step_kind::createChatInviteLink:
    case member_step_kind::editChatInviteLink:
        break;
    }
    return false;
}

struct member_step
{
    member_step_kind step{};
    base::uuid channel_id{};
    std::string bot;
    std::int64_t chat_id = 0;
    std::int64_t telegram_id = 0; // 0: the step is about the whole channel
    std::string claim;
    std::int64_t ban_until = 0; // Unix seconds
    std::string invite_link;    // never log it
};
// Claims up to `limit` steps for 12 seconds. A notification step counts as done, so queue its message in this
// transaction.
std::vector<member_step> claim_member_steps(
    db::transaction& tx, const std::vector<std::string>& bots, int limit);

// Without `result` and `refusal` the outcome is unknown.
struct member_call_result
{
    std::optional<std::string> result{};  // JSON
    std::optional<std::string> refusal{}; // Telegram's description
    std::chrono::seconds retry_after{0};  // pauses all of the bot's calls about members
};
void record_member_step_result(
    db::transaction& tx, const member_step& step, const member_call_result& call_result);

// Why a member has lost the channel. The SQL function access_loss_reason() decides.
BOOST_DEFINE_ENUM_CLASS(access_loss, never_had, erased, unlinked, ended, revoked, refunded, course_closed,
    show_over, show_cancelled, ticket_gone)

constexpr access_loss fallback_of(access_loss)
{
    return access_loss::revoked;
}

// What a message to the step's person needs.
struct member_details
{
    std::string title; // of the channel
    std::int64_t course_id = 0;
    std::optional<access_loss> access_loss_cause{}; // nullopt: the person has the channel, or never had it
    std::optional<base::uuid> product_id{};         // sells the channel
    // The page of the event whose ticket gave access, if that ticket is gone.
    std::optional<std::string> show_path{};
    std::string language_code; // Telegram's
};
member_details load_member_details(db::transaction& tx, const member_step& step);

} // namespace coursegate::telegram_bot

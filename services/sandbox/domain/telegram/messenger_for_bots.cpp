// Bot actions; user actions are in messenger.cpp.
#include "domain/telegram/messenger.hpp"

#include "coursegate/base/encoding.hpp"
#include "domain/string_helpers.hpp"
#include "domain/telegram/api_error.hpp"

#include <algorithm>

namespace coursegate::sandbox::telegram {
namespace {

constexpr std::chrono::hours delete_window{48};
constexpr std::chrono::seconds chat_action_duration{5};
constexpr int max_answer_length = 200; // characters

// `right` covers everybody's messages. In a channel, the bot's own posts need the right to post.
bool can_modify_message(
    const member& membership, const bot& bot, const message& message, std::string_view right)
{
    return membership.has_right(right) ||
           (message.from == bot.id && (!message.is_channel_post || membership.has_right("post_messages")));
}

} // namespace

chat& messenger::require_chat_access(bot& bot, const std::string& chat_id, access needed)
{
    if (chat_id.empty())
        throw bad_request("chat_id is empty");
    const auto id = to_integer(chat_id);
    auto* const chat = id > 0 ? find_chat(*id, bot) : find_group(chat_id);
    if (chat == nullptr && id && shares_group(*id, bot))
        throw forbidden("bot can't initiate conversation with a user");
    if (chat == nullptr)
        throw bad_request("chat not found");
    check_access(bot, *chat, needed);
    return *chat;
}

void messenger::check_access(const bot& bot, const chat& chat, access needed) const
{
    const auto membership = member_of(chat, bot.id);
    if (chat.kind == chat_kind::private_chat) {
        if (needed == access::read)
            return;
        if (accounts_.at(chat.id).is_deactivated)
            throw forbidden("user is deactivated");
        if (membership.status == member_status::kicked)
            throw forbidden("bot was blocked by the user");
        if (chat.is_unstarted && !has_recent_join_request(chat.id, bot))
            throw forbidden("bot can't initiate conversation with a user");
        return;
    }
    if (chat.username.empty() && !chat.members.contains(bot.id))
        throw bad_request("chat not found");
    if (chat.upgraded_to != 0 && needed == access::write) {
        auto moved = bad_request("group chat was upgraded to a supergroup chat");
        moved.migrate_to = chat.upgraded_to;
        throw moved;
    }
    const auto kind = std::string(to_string(chat.kind)) + " chat";
    if (membership.status == member_status::kicked)
        throw forbidden("bot was kicked from the " + kind);
    if (membership.status == member_status::left && (needed == access::write || chat.username.empty()))
        throw forbidden("bot is not a member of the " + kind);
}

const message& messenger::send_bot_message(bot& bot, chat& chat, draft outgoing)
{
    if (chat.kind == chat_kind::channel && !member_of(chat, bot.id).has_right("post_messages"))
        throw bad_request("need administrator rights in the channel chat");
    message message;
    message.from = bot.id;
    message.preview = std::move(outgoing.preview);
    message.text = prepare_message_text(std::move(outgoing.text), outgoing.file || outgoing.invoice);
    message.file = std::move(outgoing.file);
    message.invoice = std::move(outgoing.invoice);
    if (message.invoice && outgoing.markup.buttons.empty())
        outgoing.markup.buttons = {{{"Pay ⭐️" + std::to_string(message.invoice->stars), "pay", "", ""}}};
    validate_markup(outgoing.markup, chat.kind == chat_kind::private_chat, settings_.telegram_local,
        message.invoice != nullptr);
    message.buttons = std::move(outgoing.markup.buttons);
    const bool has_original = outgoing.reply_to != 0 && chat.find_message(outgoing.reply_to) != nullptr;
    if (outgoing.reply_to != 0 && !has_original && !outgoing.may_lack_reply)
        throw bad_request("message to be replied not found");
    message.reply_to = has_original ? outgoing.reply_to : 0;
    enforce_rate_limit(bot, chat);

    if (outgoing.markup.keyboard)
        chat.keyboard = std::move(outgoing.markup.keyboard);
    else if (outgoing.markup.removes_keyboard)
        chat.keyboard.reset();
    chat.action.clear();
    const auto& sent = add_message(chat, &bot, std::move(message));
    record_in_ledger(
        bot_action::sent, bot, chat.id, sent.id, sent.invoice ? sent.invoice->title : sent.text.plain);
    return sent;
}

const message& messenger::edit_bot_message(bot& bot, chat& chat, std::int32_t id,
    std::optional<telegram::text> new_text, const markup& buttons, const link_preview& preview)
{
    auto* const old = chat.find_message(id);
    if (old == nullptr)
        throw bad_request("message to edit not found");
    if (!can_modify_message(member_of(chat, bot.id), bot, *old, old->is_channel_post ? "edit_messages" : ""))
        throw bad_request("message can't be edited");
    if (new_text && old->file)
        throw bad_request("there is no text in the message to edit");
    if (buttons.keyboard || buttons.removes_keyboard)
        throw bad_request("inline keyboard expected");
    validate_markup(buttons, chat.kind == chat_kind::private_chat, settings_.telegram_local);
    const auto changed_text =
        new_text ? prepare_message_text(std::move(*new_text), /*is_caption=*/false) : old->text;
    const auto changed_preview = new_text ? preview : old->preview;
    if (changed_text == old->text && buttons.buttons == old->buttons && changed_preview == old->preview)
        throw bad_request(
            "message is not modified: specified new message content and reply markup are exactly "
            "the same as a current content and reply markup of the message");
    enforce_rate_limit(bot, chat);

    old->text = changed_text;
    old->buttons = buttons.buttons;
    old->preview = changed_preview;
    old->edited_at = now();
    notify_chat_changed(chat);
    record_in_ledger(bot_action::edited, bot, chat.id, id, old->text.plain);
    return *old;
}

void messenger::delete_bot_message(bot& bot, chat& chat, std::int32_t id)
{
    auto* const message = chat.find_message(id);
    if (message == nullptr)
        throw bad_request("message to delete not found");
    const bool is_allowed = chat.kind == chat_kind::private_chat ||
                            can_modify_message(member_of(chat, bot.id), bot, *message, "delete_messages");
    if (!is_allowed || now() >= message->at + delete_window)
        throw bad_request("message can't be deleted");
    erase_message(chat, id);
    record_in_ledger(bot_action::deleted, bot, chat.id, id, "");
}

void messenger::answer_callback(
    bot& bot, const std::string& press_id, std::string text, std::string url, bool is_alert)
{
    const auto at = presses_.find(press_id);
    const auto timeout = std::chrono::seconds(settings_.telegram_callback_seconds);
    if (at == presses_.end() || at->second.bot != bot.id || now() >= at->second.at + timeout)
        throw bad_request("query is too old and response timeout expired or query ID is invalid");
    if (measure_text(text)->code_points > max_answer_length)
        throw bad_request("MESSAGE_TOO_LONG");
    if (!url.empty() && !url.starts_with("https://t.me/") && !url.starts_with("t.me/"))
        throw bad_request("URL_INVALID");
    auto& press = at->second;
    press.answered_at = now();
    press.text = std::move(text);
    press.url = std::move(url);
    press.is_alert = is_alert;
    record_in_ledger(bot_action::answered, bot, press.person, 0, press.text);
    if (auto* const c = find_chat(press.person, bot))
        notify_chat_changed(*c);
}

void messenger::show_chat_action(chat& chat, std::string action)
{
    chat.action = std::move(action);
    chat.action_until = now() + chat_action_duration;
    notify_chat_changed(chat);
}

void messenger::profile_changed(bot& bot)
{
    ++bot.changes;
    if (on_change)
        on_change();
}

std::shared_ptr<const file> messenger::store_file(telegram::file upload)
{
    // An image sent to thousands of people is stored once.
    upload.unique_id = base::to_hex(base::sha256(upload.name + '\n' + upload.bytes)).substr(0, 20);
    upload.id = "SBX" + upload.unique_id;
    auto& stored = files_[upload.id];
    if (!stored)
        stored = std::make_shared<const file>(std::move(upload));
    return stored;
}

std::shared_ptr<const file> messenger::find_file(const std::string& id) const
{
    const auto at = files_.find(id);
    return at == files_.end() ? nullptr : at->second;
}

const button_press* messenger::last_press(std::int64_t person, std::int64_t bot) const
{
    const auto at = last_presses_.find({person, bot});
    return at == last_presses_.end() ? nullptr : find_press(at->second);
}

const button_press* messenger::find_press(const std::string& id) const
{
    const auto at = presses_.find(id);
    return at == presses_.end() ? nullptr : &at->second;
}

} // namespace coursegate::sandbox::telegram

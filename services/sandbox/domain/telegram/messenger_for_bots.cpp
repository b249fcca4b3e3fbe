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
bool can_modify_message(const member& is, const bot& b, const message& m, std::string_view right)
{
    return is.has_right(right) || (m.from == b.id && (!m.is_channel_post || is.has_right("post_messages")));
}

} // namespace

chat& messenger::require_chat_access(bot& b, const std::string& chat_id, access a)
{
    if (chat_id.empty())
        throw bad_request("chat_id is empty");
    const auto id = to_integer(chat_id);
    auto* const c = id > 0 ? find_chat(*id, b) : find_group(chat_id);
    if (c == nullptr && id && shares_group(*id, b))
        throw forbidden("bot can't initiate conversation with a user");
    if (c == nullptr)
        throw bad_request("chat not found");
    check_access(b, *c, a);
    return *c;
}

void messenger::check_access(const bot& b, const chat& c, access a) const
{
    const auto is = member_of(c, b.id);
    if (c.kind == chat_kind::private_chat) {
        if (a == access::read)
            return;
        if (accounts_.at(c.id).is_deactivated)
            throw forbidden("user is deactivated");
        if (is.status == member_status::kicked)
            throw forbidden("bot was blocked by the user");
        if (c.is_unstarted && !has_recent_join_request(c.id, b))
            throw forbidden("bot can't initiate conversation with a user");
        return;
    }
    if (c.username.empty() && !c.members.contains(b.id))
        throw bad_request("chat not found");
    if (c.upgraded_to != 0 && a == access::write) {
        auto moved = bad_request("group chat was upgraded to a supergroup chat");
        moved.migrate_to = c.upgraded_to;
        throw moved;
    }
    const auto kind = std::string(to_string(c.kind)) + " chat";
    if (is.status == member_status::kicked)
        throw forbidden("bot was kicked from the " + kind);
    if (is.status == member_status::left && (a == access::write || c.username.empty()))
        throw forbidden("bot is not a member of the " + kind);
}

const message& messenger::send_bot_message(bot& b, chat& to, draft d)
{
    if (to.kind == chat_kind::channel && !member_of(to, b.id).has_right("post_messages"))
        throw bad_request("need administrator rights in the channel chat");
    message m;
    m.from = b.id;
    m.preview = std::move(d.preview);
    m.text = prepare_message_text(std::move(d.text), d.file || d.invoice);
    m.file = std::move(d.file);
    m.invoice = std::move(d.invoice);
    if (m.invoice && d.markup.buttons.empty())
        d.markup.buttons = {{{"Pay ⭐️" + std::to_string(m.invoice->stars), "pay", "", ""}}};
    validate_markup(
        d.markup, to.kind == chat_kind::private_chat, settings_.telegram_local, m.invoice != nullptr);
    m.buttons = std::move(d.markup.buttons);
    const bool has_original = d.reply_to != 0 && to.find_message(d.reply_to) != nullptr;
    if (d.reply_to != 0 && !has_original && !d.may_lack_reply)
        throw bad_request("message to be replied not found");
    m.reply_to = has_original ? d.reply_to : 0;
    enforce_rate_limit(b, to);

    if (d.markup.keyboard)
        to.keyboard = std::move(d.markup.keyboard);
    else if (d.markup.removes_keyboard)
        to.keyboard.reset();
    to.action.clear();
    const auto& sent = add_message(to, &b, std::move(m));
    record_in_ledger(
        bot_action::sent, b, to.id, sent.id, sent.invoice ? sent.invoice->title : sent.text.plain);
    return sent;
}

const message& messenger::edit_bot_message(bot& b, chat& in, std::int32_t id, std::optional<telegram::text> t,
    const markup& m, const link_preview& preview)
{
    auto* const old = in.find_message(id);
    if (old == nullptr)
        throw bad_request("message to edit not found");
    if (!can_modify_message(member_of(in, b.id), b, *old, old->is_channel_post ? "edit_messages" : ""))
        throw bad_request("message can't be edited");
    if (t && old->file)
        throw bad_request("there is no text in the message to edit");
    if (m.keyboard || m.removes_keyboard)
        throw bad_request("inline keyboard expected");
    validate_markup(m, in.kind == chat_kind::private_chat, settings_.telegram_local);
    const auto changed_text = t ? prepare_message_text(std::move(*t), false) : old->text;
    const auto changed_preview = t ? preview : old->preview;
    if (changed_text == old->text && m.buttons == old->buttons && changed_preview == old->preview)
        throw bad_request(
            "message is not modified: specified new message content and reply markup are exactly "
            "the same as a current content and reply markup of the message");
    enforce_rate_limit(b, in);

    old->text = changed_text;
    old->buttons = m.buttons;
    old->preview = changed_preview;
    old->edited_at = now();
    notify_chat_changed(in);
    record_in_ledger(bot_action::edited, b, in.id, id, old->text.plain);
    return *old;
}

void messenger::delete_bot_message(bot& b, chat& in, std::int32_t id)
{
    auto* const m = in.find_message(id);
    if (m == nullptr)
        throw bad_request("message to delete not found");
    const bool may = in.kind == chat_kind::private_chat ||
                     can_modify_message(member_of(in, b.id), b, *m, "delete_messages");
    if (!may || now() >= m->at + delete_window)
        throw bad_request("message can't be deleted");
    erase_message(in, id);
    record_in_ledger(bot_action::deleted, b, in.id, id, "");
}

void messenger::answer_callback(
    bot& b, const std::string& press_id, std::string text, std::string url, bool is_alert)
{
    const auto at = presses_.find(press_id);
    const auto timeout = std::chrono::seconds(settings_.telegram_callback_seconds);
    if (at == presses_.end() || at->second.bot != b.id || now() >= at->second.at + timeout)
        throw bad_request("query is too old and response timeout expired or query ID is invalid");
    if (measure_text(text)->code_points > max_answer_length)
        throw bad_request("MESSAGE_TOO_LONG");
    if (!url.empty() && !url.starts_with("https://t.me/") && !url.starts_with("t.me/"))
        throw bad_request("URL_INVALID");
    auto& p = at->second;
    p.answered_at = now();
    p.text = std::move(text);
    p.url = std::move(url);
    p.is_alert = is_alert;
    record_in_ledger(bot_action::answered, b, p.person, 0, p.text);
    if (auto* const c = find_chat(p.person, b))
        notify_chat_changed(*c);
}

void messenger::show_chat_action(chat& in, std::string action)
{
    in.action = std::move(action);
    in.action_until = now() + chat_action_duration;
    notify_chat_changed(in);
}

void messenger::profile_changed(bot& b)
{
    ++b.changes;
    if (on_change)
        on_change();
}

std::shared_ptr<const file> messenger::store_file(telegram::file f)
{
    // An image sent to thousands of people is stored once.
    f.unique_id = base::to_hex(base::sha256(f.name + '\n' + f.bytes)).substr(0, 20);
    f.id = "SBX" + f.unique_id;
    auto& kept = files_[f.id];
    if (!kept)
        kept = std::make_shared<const file>(std::move(f));
    return kept;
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

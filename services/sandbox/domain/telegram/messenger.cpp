#include "domain/telegram/messenger.hpp"

#include "coursegate/base/encoding.hpp"
#include "domain/string_helpers.hpp"
#include "domain/telegram/api_error.hpp"

#include <algorithm>
#include <cstring>

namespace coursegate::sandbox::telegram {

namespace {

constexpr std::chrono::hours message_update_ttl{24};     // in a bot's queue
constexpr std::chrono::seconds callback_update_ttl{150}; // in a bot's queue

// True for "/start" and "/start@this_bot"; false for a command addressed to another bot.
bool is_command_for(const text& formatted, const account& bot)
{
    if (!formatted.plain.starts_with('/'))
        return false;
    const auto word = formatted.plain.substr(0, formatted.plain.find_first_of(" \n"));
    const auto sign = word.find('@');
    return sign == std::string::npos || word.substr(sign + 1) == bot.username;
}

} // namespace

message* chat::find_message(std::int32_t message_id)
{
    const auto at = std::ranges::lower_bound(messages, message_id, {}, &message::id);
    return at == messages.end() || at->id != message_id ? nullptr : &*at;
}

messenger::messenger(const base::clock& clock, const sandbox::settings& settings)
    : clock_(clock), settings_(settings)
{
    reset();
}

void messenger::reset()
{
    accounts_.clear();
    bots_.clear();
    private_chats_.clear();
    groups_.clear();
    presses_.clear();
    last_presses_.clear();
    files_.clear();
    invoices_.clear();
    checkouts_.clear();
    gifts = default_gifts();
    ledger.clear();
    limits_ = {};
    next_person_ = first_person;
    account account;
    account.id = first_bot;
    account.first_name = "Sandbox";
    account.username = "sandbox_bot";
    add_bot(std::move(account), std::string(first_bot_token), /*reads_groups=*/false);
    if (on_change)
        on_change();
}

// --- Accounts and chats ---

account& messenger::add_account(account account)
{
    while (account.id == 0 && accounts_.contains(next_person_))
        ++next_person_;
    if (account.id == 0)
        account.id = next_person_++;
    const auto id = account.id;
    return accounts_.insert_or_assign(id, std::move(account)).first->second;
}

const account* messenger::find_account(std::int64_t id) const
{
    const auto at = accounts_.find(id);
    return at == accounts_.end() ? nullptr : &at->second;
}

bot& messenger::add_bot(account account, std::string token, bool reads_groups)
{
    account.is_bot = true;
    const auto id = account.id;
    add_account(std::move(account));
    auto& bot = bots_[id];
    bot.id = id;
    bot.token = std::move(token);
    bot.reads_groups = reads_groups;
    return bot;
}

bot* messenger::find_bot(std::int64_t id)
{
    const auto at = bots_.find(id);
    return at == bots_.end() ? nullptr : &at->second;
}

bot* messenger::find_bot(std::string_view token)
{
    const auto id = to_integer(token.substr(0, token.find(':')));
    auto* const b = id ? find_bot(*id) : nullptr;
    return b != nullptr && b->token == token ? b : nullptr;
}

chat* messenger::find_chat(std::int64_t person, const bot& peer_bot)
{
    auto& chats = private_chats_[peer_bot.id];
    const auto at = chats.find(person);
    return at == chats.end() ? nullptr : &at->second;
}

chat* messenger::find_group(std::int64_t id)
{
    const auto at = groups_.find(id);
    return at == groups_.end() ? nullptr : &at->second;
}

// --- User actions ---

chat& messenger::ensure_private_chat(const account& person, const bot& bot)
{
    auto& chat = private_chats_[bot.id][person.id];
    if (chat.id == 0) {
        chat.id = person.id;
        chat.instance = new_id();
        chat.members[bot.id] = {member_status::member};
    }
    return chat;
}

const message& messenger::send_user_message(
    chat& chat, const account& person, std::string text, std::int32_t reply_to)
{
    message message;
    message.from = person.id;
    message.text.plain = std::move(text);
    message.text = prepare_message_text(std::move(message.text), /*is_caption=*/false);
    message.reply_to = reply_to;
    if (chat.keyboard && chat.keyboard->one_time)
        chat.keyboard.reset();
    return add_message(chat, nullptr, std::move(message));
}

const message& messenger::send_formatted_message(
    chat& chat, const account& person, std::string rich_message, std::string checklist)
{
    message message;
    message.from = person.id;
    message.rich_message = std::move(rich_message);
    message.checklist = std::move(checklist);
    return add_message(chat, nullptr, std::move(message));
}

const message& messenger::share_contact(chat& chat, const account& person)
{
    message message;
    message.from = person.id;
    message.contact = telegram::contact{person.phone, person.first_name, person.last_name, person.id};
    if (chat.keyboard && chat.keyboard->one_time)
        chat.keyboard.reset();
    return add_message(chat, nullptr, std::move(message));
}

const button_press& messenger::press_button(
    chat& chat, const account& person, const message& button_message, const std::string& data)
{
    callback_query pressed;
    pressed.id = new_id();
    pressed.from = person.id;
    pressed.button_message = button_message;
    pressed.data = data;
    pressed.chat_instance = chat.instance;

    auto& bot = bots_.at(button_message.from);
    auto& press = presses_[pressed.id];
    press.id = pressed.id;
    press.bot = bot.id;
    press.person = person.id;
    press.at = now();
    last_presses_[{person.id, bot.id}] = press.id;

    update update;
    update.payload = std::move(pressed);
    update.expires_at = now() + callback_update_ttl;
    enqueue_update(bot, std::move(update));
    notify_chat_changed(chat);
    return press;
}

void messenger::set_blocked(chat& chat, const account& person, bool is_blocked)
{
    set_member(chat, chat.members.begin()->first,
        {is_blocked ? member_status::kicked : member_status::member}, person.id);
}

void messenger::erase_message(chat& chat, std::int32_t message_id)
{
    std::erase_if(chat.messages, [&](const message& message) { return message.id == message_id; });
    notify_chat_changed(chat);
}

// --- Internals ---

message& messenger::add_message(chat& chat, bot* sender, message message)
{
    const bool is_private = chat.kind == chat_kind::private_chat;
    auto& last = is_private ? bots_.at(chat.members.begin()->first).last_message : chat.last_message;
    message.id = ++last;
    message.chat = chat.id;
    message.at = now();
    message.is_channel_post = chat.kind == chat_kind::channel;
    chat.is_unstarted = chat.is_unstarted && sender != nullptr;
    auto& stored = chat.messages.emplace_back(std::move(message));
    if (sender == nullptr)
        notify_bots(chat, stored);
    notify_chat_changed(chat);
    return stored;
}

void messenger::notify_bots(chat& chat, const message& message)
{
    const bool is_service = message.new_member != 0 || message.migrate_to != 0 || message.migrate_from != 0 ||
                            !message.new_title.empty();
    const auto* const original = message.reply_to == 0 ? nullptr : chat.find_message(message.reply_to);
    for (auto& [id, bot] : bots_) {
        const auto membership = member_of(chat, id);
        const bool receives_message = chat.kind == chat_kind::private_chat || bot.reads_groups ||
                                      membership.is_administrator() || is_service ||
                                      is_command_for(message.text, accounts_.at(id)) ||
                                      (original != nullptr && original->from == id);
        if (membership.is_in_chat() && receives_message)
            enqueue_update(bot, message);
    }
}

void messenger::enqueue_update(bot& bot, update update)
{
    // A bot must ask for chat_member by name.
    if (bot.allowed ? std::ranges::count(*bot.allowed, update.type()) == 0 : update.type() == "chat_member")
        return;
    bot.updates.push(std::move(update), now());
    if (on_update)
        on_update(bot);
}

void messenger::enqueue_update(bot& bot, update::content content)
{
    enqueue_update(bot, update{0, std::move(content), now() + message_update_ttl});
}

void messenger::enforce_rate_limit(bot& bot, const chat& chat)
{
    limit_settings limits;
    limits.per_second = settings_.telegram_per_second;
    limits.chat_per_second = settings_.telegram_chat_per_second;
    limits.chat_burst = settings_.telegram_chat_at_once;
    limits.group_per_minute = settings_.telegram_group_per_minute;
    limits.time_scale = settings_.telegram_time_scale;
    const auto verdict =
        limits_.try_acquire(bot.id, chat.id, chat.kind != chat_kind::private_chat, now(), limits);
    if (verdict.retry_after == 0)
        return;
    record_in_ledger(bot_action::refused, bot, chat.id, 0, "");
    ledger.back().retry_after = verdict.retry_after;
    ledger.back().is_early_retry = verdict.is_early_retry;
    throw too_many_requests(verdict.retry_after);
}

void messenger::record_in_ledger(
    bot_action action, const bot& bot, std::int64_t chat_id, std::int32_t message_id, std::string text)
{
    ledger_entry entry;
    entry.at = now();
    entry.action = action;
    entry.bot = bot.id;
    entry.chat = chat_id;
    entry.message = message_id;
    entry.text = std::move(text);
    ledger.push_back(std::move(entry));
}

void messenger::notify_chat_changed(chat& chat)
{
    ++chat.changes;
    if (on_change)
        on_change();
}

// A random int64 in a string, like Telegram's ids.
std::string messenger::new_id()
{
    std::uint64_t random_value = 0;
    std::memcpy(&random_value, base::random_bytes(sizeof random_value).data(), sizeof random_value);
    return std::to_string(static_cast<std::int64_t>(random_value >> 1U));
}

} // namespace coursegate::sandbox::telegram

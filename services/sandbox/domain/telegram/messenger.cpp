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
bool is_command_for(const text& t, const account& bot)
{
    if (!t.plain.starts_with('/'))
        return false;
    const auto word = t.plain.substr(0, t.plain.find_first_of(" \n"));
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
    account a;
    a.id = first_bot;
    a.first_name = "Sandbox";
    a.username = "sandbox_bot";
    add_bot(std::move(a), std::string(first_bot_token), false);
    if (on_change)
        on_change();
}

// --- Accounts and chats ---

account& messenger::add_account(account a)
{
    while (a.id == 0 && accounts_.contains(next_person_))
        ++next_person_;
    if (a.id == 0)
        a.id = next_person_++;
    const auto id = a.id;
    return accounts_.insert_or_assign(id, std::move(a)).first->second;
}

const account* messenger::find_account(std::int64_t id) const
{
    const auto at = accounts_.find(id);
    return at == accounts_.end() ? nullptr : &at->second;
}

bot& messenger::add_bot(account a, std::string token, bool reads_groups)
{
    a.is_bot = true;
    const auto id = a.id;
    add_account(std::move(a));
    auto& b = bots_[id];
    b.id = id;
    b.token = std::move(token);
    b.reads_groups = reads_groups;
    return b;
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

chat& messenger::ensure_private_chat(const account& person, const bot& b)
{
    auto& c = private_chats_[b.id][person.id];
    if (c.id == 0) {
        c.id = person.id;
        c.instance = new_id();
        c.members[b.id] = {member_status::member};
    }
    return c;
}

const message& messenger::send_user_message(
    chat& in, const account& person, std::string text, std::int32_t reply_to)
{
    message m;
    m.from = person.id;
    m.text.plain = std::move(text);
    m.text = prepare_message_text(std::move(m.text), false);
    m.reply_to = reply_to;
    if (in.keyboard && in.keyboard->one_time)
        in.keyboard.reset();
    return add_message(in, nullptr, std::move(m));
}

const message& messenger::share_contact(chat& in, const account& person)
{
    message m;
    m.from = person.id;
    m.contact = telegram::contact{person.phone, person.first_name, person.last_name, person.id};
    if (in.keyboard && in.keyboard->one_time)
        in.keyboard.reset();
    return add_message(in, nullptr, std::move(m));
}

const button_press& messenger::press_button(
    chat& in, const account& person, const message& under, const std::string& data)
{
    callback_query pressed;
    pressed.id = new_id();
    pressed.from = person.id;
    pressed.under = under;
    pressed.data = data;
    pressed.chat_instance = in.instance;

    auto& b = bots_.at(under.from);
    auto& p = presses_[pressed.id];
    p.id = pressed.id;
    p.bot = b.id;
    p.person = person.id;
    p.at = now();
    last_presses_[{person.id, b.id}] = p.id;

    update u;
    u.what = std::move(pressed);
    u.expires_at = now() + callback_update_ttl;
    enqueue_update(b, std::move(u));
    notify_chat_changed(in);
    return p;
}

void messenger::set_blocked(chat& in, const account& person, bool is_blocked)
{
    set_member(in, in.members.begin()->first, {is_blocked ? member_status::kicked : member_status::member},
        person.id);
}

void messenger::erase_message(chat& in, std::int32_t message_id)
{
    std::erase_if(in.messages, [&](const message& m) { return m.id == message_id; });
    notify_chat_changed(in);
}

// --- Internals ---

message& messenger::add_message(chat& to, bot* sender, message m)
{
    const bool is_private = to.kind == chat_kind::private_chat;
    auto& last = is_private ? bots_.at(to.members.begin()->first).last_message : to.last_message;
    m.id = ++last;
    m.chat = to.id;
    m.at = now();
    m.is_channel_post = to.kind == chat_kind::channel;
    to.is_unstarted = to.is_unstarted && sender != nullptr;
    auto& kept = to.messages.emplace_back(std::move(m));
    if (sender == nullptr)
        notify_bots(to, kept);
    notify_chat_changed(to);
    return kept;
}

void messenger::notify_bots(chat& in, const message& m)
{
    const bool is_service =
        m.new_member != 0 || m.migrate_to != 0 || m.migrate_from != 0 || !m.new_title.empty();
    const auto* const original = m.reply_to == 0 ? nullptr : in.find_message(m.reply_to);
    for (auto& [id, b] : bots_) {
        const auto is = member_of(in, id);
        const bool hears = in.kind == chat_kind::private_chat || b.reads_groups || is.is_administrator() ||
                           is_service || is_command_for(m.text, accounts_.at(id)) ||
                           (original != nullptr && original->from == id);
        if (is.is_in_chat() && hears)
            enqueue_update(b, m);
    }
}

void messenger::enqueue_update(bot& b, update u)
{
    // A bot must ask for chat_member by name.
    if (b.allowed ? std::ranges::count(*b.allowed, u.type()) == 0 : u.type() == "chat_member")
        return;
    b.updates.push(std::move(u), now());
    if (on_update)
        on_update(b);
}

void messenger::enqueue_update(bot& b, update::content what)
{
    enqueue_update(b, update{0, std::move(what), now() + message_update_ttl});
}

void messenger::enforce_rate_limit(bot& b, const chat& to)
{
    limit_settings s;
    s.per_second = settings_.telegram_per_second;
    s.chat_per_second = settings_.telegram_chat_per_second;
    s.chat_burst = settings_.telegram_chat_at_once;
    s.group_per_minute = settings_.telegram_group_per_minute;
    s.time_scale = settings_.telegram_time_scale;
    const auto verdict = limits_.try_acquire(b.id, to.id, to.kind != chat_kind::private_chat, now(), s);
    if (verdict.retry_after == 0)
        return;
    record_in_ledger(bot_action::refused, b, to.id, 0, "");
    ledger.back().retry_after = verdict.retry_after;
    ledger.back().is_early_retry = verdict.is_early_retry;
    throw too_many_requests(verdict.retry_after);
}

void messenger::record_in_ledger(
    bot_action action, const bot& b, std::int64_t chat_id, std::int32_t message_id, std::string text)
{
    ledger_entry e;
    e.at = now();
    e.action = action;
    e.bot = b.id;
    e.chat = chat_id;
    e.message = message_id;
    e.text = std::move(text);
    ledger.push_back(std::move(e));
}

void messenger::notify_chat_changed(chat& c)
{
    ++c.changes;
    if (on_change)
        on_change();
}

// A random int64 in a string, like Telegram's ids.
std::string messenger::new_id()
{
    std::uint64_t any = 0;
    std::memcpy(&any, base::random_bytes(sizeof any).data(), sizeof any);
    return std::to_string(static_cast<std::int64_t>(any >> 1U));
}

} // namespace coursegate::sandbox::telegram

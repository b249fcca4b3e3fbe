// An in-memory model of Telegram: people, bots, chats and messages. Knows no HTTP and no JSON. Lives on one executor;
// not thread safe.
//
// A bot's rejected operation throws `api_error` with Telegram's message and changes nothing. A person's operations
// come from a test or a page through the control API, which checks them.
#pragma once

#include "coursegate/base/clock.hpp"
#include "domain/simulation_settings.hpp"
#include "domain/telegram/bot_action_ledger.hpp"
#include "domain/telegram/member.hpp"
#include "domain/telegram/message.hpp"
#include "domain/telegram/rate_limits.hpp"
#include "domain/telegram/update_queue.hpp"
#include "domain/telegram/webhook_scheduler.hpp"

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

namespace coursegate::sandbox::telegram {

struct command
{
    std::string name, description;
};

struct menu_button
{
    std::string type = "default"; // "commands", "web_app"
    std::string text, url;
};

struct star_transaction
{
    telegram::receipt receipt; // empty for a gift
    std::int64_t person = 0;   // or a gift's channel
    base::time_point at{};
    std::shared_ptr<const bought_gift> gift{};
};

struct star_subscription
{
    std::shared_ptr<const telegram::invoice> invoice;
    std::int64_t person = 0;
    std::string first_charge;
    base::time_point expires_at{};
    subscription_state state = subscription_state::active;
};

struct bot
{
    std::int64_t id = 0;
    std::string token;
    bool reads_groups = false; // gets every message of a group, not only those addressed to it
    std::int32_t last_message = 0;
    std::optional<base::time_point> awake_since; // its first call, or its first call after `close`
    base::time_point logged_out_until{};

    update_queue updates;
    std::optional<std::vector<std::string>> allowed; // types of updates; nullopt: the usual ones
    telegram::polling polling;
    std::optional<telegram::webhook> webhook;
    base::time_point webhook_set_at{};

    // by (scope, language) and by (field, language); a language may be empty
    std::map<std::pair<std::string, std::string>, std::vector<command>> commands;
    std::map<std::pair<std::string, std::string>, std::string> profile_texts;
    std::map<std::int64_t, menu_button> menu_buttons; // by chat; 0: the default
    std::int64_t changes = 0; // counts profile changes, for pages that show the profile

    std::vector<star_transaction> stars; // the oldest first
    std::vector<star_subscription> subscriptions;
    std::int64_t granted_stars = 0; // by the control API, without a transaction
    std::int64_t balance() const;

    // Calls whose connection was dropped, and which take effect at this time (fault_kind::drop_late).
    std::multimap<base::time_point, std::function<void(bot&)>> late_calls;
};

enum class chat_kind
{
    private_chat, // private: one person and one bot
    group,
    supergroup,
    channel,
};

std::string_view to_string(chat_kind kind); // the Bot API's "type"

struct chat
{
    std::int64_t id = 0; // a person's own id in a private chat
    chat_kind kind = chat_kind::private_chat;
    std::string title;
    std::string username; // of a public channel or supergroup
    std::string instance; // the chat_instance of buttons pressed in this chat
    std::vector<message> messages;
    std::int32_t last_message = 0; // for groups; private chats share their bot's counter
    std::int64_t upgraded_to = 0;
    std::int64_t owner = 0;
    std::map<std::int64_t, member> members; // people and bots; in a private chat only the bot
    std::vector<invite_link> links;
    std::map<std::int64_t, join_request> requests; // by person; those without an answer
    bool is_unstarted = false; // private: the person has asked to join a chat, but has never written here

    // What the person sees besides messages
    std::optional<reply_keyboard> keyboard;
    std::string action; // "typing" …
    base::time_point action_until{};
    std::int64_t changes = 0;

    message* find_message(std::int32_t message_id);
    invite_link* find_link(std::string_view url); // by the secret, whatever the host
};

// A pressed button, and the bot's answer.
struct button_press
{
    std::string id;
    std::int64_t bot = 0, person = 0;
    base::time_point at{};
    std::optional<base::time_point> answered_at;
    std::string text, url;
    bool is_alert = false;
};

// A pending checkout is cancelled after ten seconds without an answer.
BOOST_DEFINE_ENUM_CLASS(checkout_state, pending, paid, refused)

// A person's attempt to pay an invoice; the bot must confirm it first.
struct checkout
{
    std::string id;
    std::int64_t person = 0;
    std::shared_ptr<const telegram::invoice> invoice;
    base::time_point at{};
    std::optional<base::time_point> answered_at;
    checkout_state state = checkout_state::pending;
    std::string error; // what the person reads
};

class messenger
{
public:
    // A bot that always exists, with a public token.
    static constexpr std::int64_t first_bot = 8'090'000'001;
    static constexpr std::string_view first_bot_token = "8090000001:sandbox-bot-token-known-to-everyone";

    messenger(const base::clock& clock, const sandbox::settings& settings);
    void reset();

    // Callbacks: a bot's queue has a new update; something that people see has changed.
    std::function<void(const bot&)> on_update;
    std::function<void()> on_change;

    // --- Accounts and chats ---
    account& add_account(account account); // assigns an id if it is 0; replaces an account with that id
    const account* find_account(std::int64_t id) const;
    const std::map<std::int64_t, account>& accounts() const { return accounts_; }

    bot& add_bot(account account, std::string token, bool reads_groups);
    bot* find_bot(std::int64_t id);
    bot* find_bot(std::string_view token);
    const std::map<std::int64_t, bot>& bots() const { return bots_; }

    // The chat of a person with a bot; nullptr: they have never spoken.
    chat* find_chat(std::int64_t person, const bot& peer_bot);
    // Groups include channels.
    chat* find_group(std::int64_t id);
    chat* find_group(const std::string& name);       // "@name", or the id
    chat* find_chat_by_link(const std::string& url); // an invite link, or https://t.me/<name>
    // `left` for non-members and after a ban's end
    member member_of(const chat& chat, std::int64_t user_id) const;
    const std::map<std::int64_t, chat>& groups() const { return groups_; }

    // --- User actions ---
    chat& ensure_private_chat(const account& person, const bot& bot); // creates the chat if needed
    const message& send_user_message(
        chat& chat, const account& person, std::string text, std::int32_t reply_to = 0);
    const message& send_formatted_message(
        chat& chat, const account& person, std::string rich_message, std::string checklist);
    const message& share_contact(chat& chat, const account& person);
    const button_press& press_button(
        chat& chat, const account& person, const message& button_message, const std::string& data);
    void set_blocked(chat& chat, const account& person, bool is_blocked);
    void erase_message(chat& chat, std::int32_t message_id);
    const checkout& start_checkout(
        const account& person, const std::shared_ptr<const telegram::invoice>& invoice);

    // Channels and groups: messenger_for_chats.cpp ----------------------------------------------------------
    chat& add_chat(chat_kind kind, std::string title, std::int64_t owner, std::int64_t id = 0); // 0: a new id
    void set_member(chat& chat, std::int64_t user_id, member membership, std::int64_t by); // checks no rights
    void rename_chat(chat& chat, std::string title);
    chat& upgrade_to_supergroup(chat& group, const account& by);
    // The person opens a link to `chat`. Returns "member", "requested", or "expired" (also for a banned person).
    std::string_view join_by_link(chat& chat, const account& person, const std::string& url);
    // These check the rights of the person or bot that acts.
    void resolve_join_request(chat& chat, std::int64_t by, std::int64_t person, bool is_approved);
    const invite_link& add_invite_link(chat& chat, invite_link link); // appends the secret to `link.url`
    const invite_link& revoke_link(chat& chat, std::int64_t by, const std::string& url);
    void ban(bot& bot, chat& from, std::int64_t person, base::time_point until);
    void unban(bot& bot, chat& chat, std::int64_t person, bool only_if_banned); // else a member is removed

    // --- Bot actions ---
    enum class access
    {
        read,
        write,
    };
    chat& require_chat_access(bot& bot, const std::string& chat_id, access needed);

    struct draft
    {
        telegram::text text;
        std::shared_ptr<const telegram::file> file;
        std::shared_ptr<const telegram::invoice> invoice;
        telegram::markup markup;
        link_preview preview;
        std::int32_t reply_to = 0;
        bool may_lack_reply = false;
    };
    const message& send_bot_message(bot& bot, chat& chat, draft outgoing);
    // Without a text only the buttons change.
    const message& edit_bot_message(bot& bot, chat& chat, std::int32_t id,
        std::optional<telegram::text> new_text, const markup& buttons, const link_preview& preview);
    void delete_bot_message(bot& bot, chat& chat, std::int32_t id);
    void answer_callback(
        bot& bot, const std::string& press_id, std::string text, std::string url, bool is_alert);
    void show_chat_action(chat& chat, std::string action);
    void profile_changed(bot& bot);

    // Stars: messenger_for_stars.cpp
    // Assigns its link.
    std::shared_ptr<const telegram::invoice> store_invoice(bot& bot, telegram::invoice invoice);
    void answer_checkout(bot& bot, const std::string& id, bool is_approved, std::string error);
    void refund_stars(bot& bot, std::int64_t person, const std::string& charge);
    void cancel_subscription(bot& bot, std::int64_t person, const std::string& first_charge);
    void cancel_own_subscriptions(const account& person);
    // Charges each subscription that has expired. Those of the people in `without_stars` fail.
    void renew_subscriptions(const std::vector<std::int64_t>& without_stars);

    // Gifts: messenger_for_gifts.cpp
    // Fills in the gift and the transaction.
    void send_gift(bot& bot, const std::string& gift_id, bought_gift order);
    std::vector<gift> gifts;

    std::shared_ptr<const telegram::file> store_file(telegram::file upload); // assigns its ids
    std::shared_ptr<const telegram::file> find_file(const std::string& id) const;

    const button_press* last_press(std::int64_t person, std::int64_t bot) const;
    const button_press* find_press(const std::string& id) const;
    std::shared_ptr<const telegram::invoice> find_invoice(const std::string& slug) const;
    const checkout* find_checkout(const std::string& id) const;

    std::vector<ledger_entry> ledger;

private:
    base::time_point now() const { return clock_.now(); }
    message& add_message(chat& chat, bot* sender, message message); // no sender: a person
    void notify_bots(chat& chat, const message& message);
    void enqueue_update(bot& bot, update update);
    void enqueue_update(bot& bot, update::content content); // the update lasts a day
    void check_access(const bot& bot, const chat& chat, access needed) const;
    void check_removable(const bot& bot, const chat& from, std::int64_t person) const;
    bool has_recent_join_request(std::int64_t person, const bot& bot) const;
    bool shares_group(std::int64_t person, const bot& bot) const;
    void enforce_rate_limit(bot& bot, const chat& chat);
    void record_in_ledger(
        bot_action action, const bot& bot, std::int64_t chat_id, std::int32_t message_id, std::string text);
    void notify_chat_changed(chat& chat);
    void write_receipt(bot& bot, std::int64_t person, telegram::receipt receipt);
    void check_gift_receiver(bot& bot, const bought_gift& order);
    static std::string new_id();

    const base::clock& clock_;
    const sandbox::settings& settings_;
    std::map<std::int64_t, account> accounts_;
    std::map<std::int64_t, bot> bots_;
    std::map<std::int64_t, std::unordered_map<std::int64_t, chat>> private_chats_; // by bot, by person
    std::map<std::int64_t, chat> groups_;
    std::unordered_map<std::string, button_press> presses_;
    std::map<std::pair<std::int64_t, std::int64_t>, std::string> last_presses_;
    std::unordered_map<std::string, std::shared_ptr<const telegram::file>> files_;
    std::unordered_map<std::string, std::shared_ptr<const telegram::invoice>> invoices_; // by slug
    std::unordered_map<std::string, checkout> checkouts_;
    telegram::rate_limiter limits_;
    static constexpr std::int64_t first_person = 7'000'000'001;
    std::int64_t next_person_ = first_person;
};

} // namespace coursegate::sandbox::telegram

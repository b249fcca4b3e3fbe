// An update_context describes one update of one chat; a response holds the replies and writes for it. Handlers are
// functions from an update to a response; handlers/routes.cpp maps commands, buttons and prompts to handlers.
//
// A response takes effect exactly once: its replies go into the send queue and its writes into the database in the
// transaction that marks the update as handled. Before that, a handler may read anything and may ask the gateway for
// changes, with update_context::idempotency_key as Idempotency-Key, because after a crash the handler runs again from
// the start.
#pragma once

#include "domain/bot.hpp"
#include "domain/message.hpp"
#include "domain/update.hpp"
#include "handlers/conversation/integration_hooks.hpp"
#include "storage/chat_prompts.hpp"
#include "storage/student_account_lookup.hpp"

#include "coursegate/async/task.hpp"
#include "coursegate/base/keyring.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/site/student_tabs.hpp"
#include "coursegate/texts/localizer.hpp"

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace coursegate::courses {
class snapshot_loader;
}

namespace coursegate::telegram_bot {

class gateway_client;

// The handlers' dependencies. Made once in main; outlives the handlers.
struct bot_context
{
    db::pool& db;
    gateway_client& gateway;
    const texts::catalogue& texts;
    std::string site; // APP_URL: the site's URL without a slash at its end; empty: there is none
    std::vector<bot> bots;

    // Telegram opens a Mini App only over https; the local sandbox also opens it over http.
    bool has_mini_app = false;
    // Other daemons' pages that the Mini App also has, below /app: "/tickets/{id}".
    std::vector<std::string> app_pages{};
    // Batches the reads of students' views when thousands press a button at once; nullptr: each view is read
    // alone.
    courses::snapshot_loader* view_batch = nullptr;
    std::vector<site::student_tab> tabs = site::student_tabs();

    // Asks Telegram to label the menu button of the update's chat in this language. Runs in the background: the update
    // does not wait, and on failure the button stays as it was. bot_profile implements it.
    std::function<void(const update_context&, const std::string& language)> localize_menu_button =
        [](const update_context&, const std::string&) {};

    const base::keyring* keys = nullptr; // encrypt sign-in links while they wait to be sent
    bool has_mail = false;               // a mail server is set up
    integration_hooks hooks{};
};

struct update_context
{
    const telegram_bot::bot& bot;
    telegram_bot::update update;
    std::optional<student> account{};    // the linked account; nullopt: not linked
    std::optional<chat_prompt> prompt{}; // the active prompt, if any
    texts::localizer tr;                 // their language and time zone
    std::string argument;                // after the command: "/start lesson_5" → "lesson_5"
    std::string idempotency_key() const { return "telegram/" + bot.name + "/" + std::to_string(update.id); }
};

// One message to the update's chat. Replies are sent in order.
struct reply
{
    telegram_bot::message content;
    std::int64_t edited_message_id = 0; // id of our message to edit; 0: send a new message
    // The message's key in the send queue, for editing it later (storage/outgoing_messages.hpp); empty: derived from
    // the update.
    std::string key{};
};

struct response
{
    std::vector<reply> replies;
    std::vector<std::function<void(db::transaction&)>> writes{};

    response() = default;
    explicit response(telegram_bot::message content) { replies.push_back({std::move(content)}); }
    // Edits the message whose button was pressed, or sends a new message if no button was pressed.
    static response edit_or_send(const update_context& update, telegram_bot::message content)
    {
        response out;
        out.replies.push_back({std::move(content),
            update.update.kind == update_kind::button_pressed ? update.update.message_id : 0});
        return out;
    }
};

} // namespace coursegate::telegram_bot

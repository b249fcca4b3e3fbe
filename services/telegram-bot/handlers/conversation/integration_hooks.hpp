// What integrations add to the bot's screens. Each integrations/<module>/register.cpp fills in its part before the
// daemon starts. Without modules everything here is empty.
#pragma once

#include "domain/callback_data.hpp"
#include "domain/message.hpp"
#include "domain/update.hpp"

#include "coursegate/async/task.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/site/staff_rights.hpp"
#include "coursegate/texts/localizer.hpp"

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace coursegate::telegram_bot {

struct lesson_card;
struct response;
struct bot_context;
struct update_context;

// Throws base::dependency_down if a required dependency is unavailable. The update is then retried, and the person is
// notified if that takes long.
using update_handler = async::task<response> (*)(bot_context&, const update_context&);
using staff_screen = async::task<response> (*)(bot_context&, const update_context&, const callback_args&);

struct command_route
{
    std::string_view name;        // without the slash
    std::string_view description; // a translation key, for /help and Telegram's list of commands
    update_handler handle;
};

struct button_route
{
    std::string_view name; // the button's data before the first _
    update_handler handle;
};

struct menu_screen
{
    std::string_view word; // after "staff_"
    staff_screen show;
    site::right permission;
};

// A product in a new user's greeting, in the new user's language.
struct offered_product
{
    std::int64_t course_id = 0;
    std::string html;        // one line
    std::string label;       // of its button
    std::string short_label; // replaces the label if nothing else is offered
    std::string path;        // a page of the Mini App
};

struct checkout_decision
{
    std::string_view rejection; // a translation key; empty: the person may pay
    std::string language{};     // of the payer's account; empty: unknown
};

struct integration_hooks
{
    std::vector<command_route> commands;
    std::vector<button_route> buttons;
    std::vector<menu_screen> staff_screens;

    // These add buttons to a lesson's card, to the first screen of /admin, and to a notification.
    std::vector<async::task<void> (*)(bot_context&, const update_context&, const lesson_card&, message&)>
        on_lesson_card;
    std::vector<async::task<void> (*)(bot_context&, const update_context&, message&)> on_staff_menu;
    std::vector<void (*)(const texts::localizer&, std::string_view deduplication_key, message&)>
        on_notification;

    // Null: nothing is offered, and every checkout is rejected.
    std::vector<offered_product> (*list_products)(db::transaction&, const update_context&) = nullptr;
    checkout_decision (*decide_checkout)(db::transaction&, const update&) = nullptr;

    // For the staff's pages about channels.
    std::string products_path;    // empty: channels are not sold
    std::string new_product_path; // takes the channel's id as the parameter `item`
    bool sends_posts = false;
};

} // namespace coursegate::telegram_bot

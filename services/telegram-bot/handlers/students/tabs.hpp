// The site's tabs in the bot: the last rows of buttons on each main screen.
#pragma once

#include "handlers/conversation/update_context.hpp"

#include "coursegate/courses/library.hpp"

namespace coursegate::telegram_bot {

// `current` is the name of the tab to mark. Catalog opens the Mini App at once; the others change the message.
void add_tabs(message& out, const bot_context& ctx, const update_context& update, std::string_view current);

// A paragraph and a button for each of the most pressing items. Empty in a group, where others would read it.
message now_and_next_message(
    const bot_context& ctx, const update_context& update, const std::vector<courses::library_item>& items);

// For a command that opens a page of the Mini App: the sentence, a button to the page, and the tabs. Both texts are
// translation keys.
response page_link_response(const bot_context& ctx, const update_context& update, const std::string& path,
    std::string_view sentence, std::string_view label);

} // namespace coursegate::telegram_bot

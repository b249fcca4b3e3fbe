// Buttons that lead to a page of the site.
#pragma once

#include "handlers/conversation/update_context.hpp"

#include "coursegate/courses/access_trail.hpp"
#include "coursegate/slices/routes.hpp"

#include <algorithm>
#include <string>
#include <utility>

namespace coursegate::telegram_bot {

// For a page that the Mini App is known to have. Groups have no Mini App, and get the site's page.
inline button mini_app_button(
    const bot_context& ctx, const std::string& path, std::string text, bool is_group = false)
{
    if (ctx.has_mini_app && !is_group)
        return {std::move(text), button::kind::web_app, ctx.site + "/app" + path};
    return {std::move(text), button::kind::link, ctx.site + path};
}

// `path` begins with a slash. If the Mini App has the page, the button opens it there, without a sign-in;
// groups have no Mini App.
inline button site_page_button(
    const bot_context& ctx, const std::string& path, std::string text, bool is_group = false)
{
    const auto page = path.substr(0, path.find('?'));
    // Telegram's browser is not signed in, so opening this page there would create a second account.
    if (page == courses::connect_stepik_path)
        return {std::move(text), button::kind::callback, "link_stepik"};
    const bool is_in_app = ctx.has_mini_app && !is_group &&
                           std::ranges::any_of(ctx.app_pages,
                               [&](const auto& pattern) { return slices::patterns_overlap(pattern, page); });
    return {std::move(text), is_in_app ? button::kind::web_app : button::kind::link,
        ctx.site + (is_in_app ? "/app" : "") + path};
}

// The URL at which the recipient of a notification or an email blocks its senders
// (storage/unsolicited_notification_limits.hpp).
inline std::string block_sender_url(const bot_context& ctx, const base::uuid& token)
{
    return ctx.site + "/block-sender?token=" + base::to_string(token);
}

} // namespace coursegate::telegram_bot

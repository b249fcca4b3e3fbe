// Buttons that lead to a page of the site.
#pragma once

#include "handlers/conversation/turn.hpp"

#include "coursegate/slices/routes.hpp"

#include <algorithm>
#include <string>
#include <utility>

namespace coursegate::telegram_bot {

// For a page that the Mini App is known to have. Groups have no Mini App, and get the site's page.
inline button in_app(const tools& with, const std::string& path, std::string text, bool is_group = false)
{
    if (with.has_mini_app && !is_group)
        return {std::move(text), button::kind::web_app, with.site + "/app" + path};
    return {std::move(text), button::kind::link, with.site + path};
}

// `path` begins with a slash. If the Mini App has the page, the button opens it there, without a sign-in;
// groups have no Mini App.
inline button leading_to(const tools& with, const std::string& path, std::string text, bool is_group = false)
{
    const auto page = path.substr(0, path.find('?'));
    const bool is_in_app =
        with.has_mini_app && !is_group &&
        std::ranges::any_of(with.app_pages, [&](const auto& one) { return slices::meet(one, page); });
    return {std::move(text), is_in_app ? button::kind::web_app : button::kind::link,
        with.site + (is_in_app ? "/app" : "") + path};
}

// Where the reader of a notice or a letter refuses its senders (storage/unasked_notices.hpp).
inline std::string refusal_url(const tools& with, const base::uuid& token)
{
    return with.site + "/block-sender?token=" + base::to_string(token);
}

} // namespace coursegate::telegram_bot

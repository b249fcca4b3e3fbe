// Helpers shared by the gift pages: the layout, and formatting of gifts, rules and reasons.
#pragma once

#include "domain/gifts/planner_input.hpp"
#include "handlers/context.hpp"
#include "storage/gifts/bot_spending_access.hpp"

#include "coursegate/site/contact_links.hpp"
#include "coursegate/site/page_translator.hpp"

#include <nlohmann/json.hpp>

#include <string>

namespace coursegate::rewards::gifts {

using page_response = async::task<http::response>;

// A page of the admin area. With `data["error"]` the status is 422.
http::response render_admin_page(
    const context& ctx, const visitor& viewer, std::string_view page, nlohmann::json data);

std::string admin_page_path(const bot& app);   // the bot's page; ends in a query
std::string admin_page_path(const rule& rule); // the rule's page

// "💝 15 ⭐"
std::string format_gift_label(const texts::localizer& tr, const gift& gift);
// "On course completion: 💝 15 ⭐ to the student"
std::string format_gift_label(
    const texts::localizer& tr, const rule& rule, const std::vector<gift>& catalogue);
// Whether the rule requires approval or is automatic, or why it has stopped.
std::string rule_status_text(const texts::localizer& tr, const rule& rule);
// The student's name, or the new gift.
std::string occasion_label(const texts::localizer& tr, const occasion& occasion);
// "The bot has 210 ⭐.", or that the balance is not known.
std::string format_star_balance(const texts::localizer& tr, const bot_snapshot& snapshot);

// For the part gift_skip_reasons: the occasions that get nothing from the rule number `ordinal` of `run`, by reason.
nlohmann::json skip_reasons_data(const texts::localizer& tr, const planner_input& planning,
    const dry_run& run, std::size_t ordinal, const site::contact_links& links);

} // namespace coursegate::rewards::gifts

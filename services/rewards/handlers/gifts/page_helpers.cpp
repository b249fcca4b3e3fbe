#include "handlers/gifts/page_helpers.hpp"

#include "coursegate/base/encoding.hpp"

#include <algorithm>
#include <map>

namespace coursegate::rewards::gifts {

using texts::msg;

http::response render_admin_page(
    const context& ctx, const visitor& viewer, std::string_view page, nlohmann::json data)
{
    auto part = ctx.pages.render_content(page, data, site::reader_of(viewer));
    part.is_wide = true;
    if (data.contains("catalogue"))
        part.scripts = {ctx.pages.asset_path("gifts.js")};
    return site::to_response(part, data.value("error", "").empty() ? 200 : 422);
}

std::string admin_page_path(const bot& app)
{
    return "/admin/gifts?bot=" + base::percent_encode(app.name);
}

std::string admin_page_path(const rule& rule)
{
    return "/admin/gifts/rules/" + base::to_string(rule.rule_id);
}

std::string format_gift_label(const texts::localizer& tr, const gift& gift)
{
    return gift.emoji + "\u00a0" + tr.number(gift.stars) + "\u00a0⭐";
}

std::string format_gift_label(
    const texts::localizer& tr, const rule& rule, const std::vector<gift>& catalogue)
{
    auto gift_label = tr.text(msg("a matching gift"));
    if (rule.gift_id) {
        const auto listed = std::ranges::find(catalogue, *rule.gift_id, &gift::gift_id);
        gift_label = format_gift_label(
            tr, gift{"", listed == catalogue.end() ? "🎁" : listed->emoji, rule.max_price_stars.value_or(0)});
    }
    const texts::values arguments{{"gift", gift_label}, {"channel", rule.channel.value_or("")}};
    if (rule.occasion == occasion_kind::new_gift)
        return tr.text(msg("Send each new matching gift to {channel}"), arguments);
    return tr.text(rule.channel ? msg("On course completion: {gift} to {channel}")
                                : msg("On course completion: {gift} to the student"),
        arguments);
}

std::string rule_status_text(const texts::localizer& tr, const rule& rule)
{
    if (rule.stop_reason)
        return translate(tr,
            {describe_skip_reason({reason_code::rule_stopped}), describe_skip_reason({*rule.stop_reason})});
    return tr.text(rule.requires_approval ? msg("This rule requires your approval.")
                                          : msg("This rule sends gifts automatically."));
}

std::string occasion_label(const texts::localizer& tr, const occasion& occasion)
{
    return occasion.user_id ? occasion.name : tr.text(msg("New gift {gift}"), {{"gift", occasion.name}});
}

std::string format_star_balance(const texts::localizer& tr, const bot_snapshot& snapshot)
{
    return snapshot.balance
               ? tr.text(msg("The bot has {stars} ⭐."), {{"stars", tr.number(*snapshot.balance)}})
               : translate(tr, describe_skip_reason({reason_code::balance_unknown}));
}

nlohmann::json skip_reasons_data(const texts::localizer& tr, const planner_input& planning,
    const dry_run& run, std::size_t ordinal, const site::contact_links& links)
{
    constexpr std::size_t max_names = 20;
    std::map<std::string, std::vector<const occasion*>> by_sentence;
    for (const auto& decision : run.decisions) {
        if (decision.rule != ordinal || !decision.skip_reason)
            continue;
        // Manual sending has no creation date, so `before_rule` only means that the student finished too long ago. Such
        // students are not listed.
        if (!run.rules[ordinal].rule_id.is_nil() || decision.skip_reason->code != reason_code::before_rule)
            by_sentence[translate(tr, describe_skip_reason(*decision.skip_reason))].push_back(
                &planning.occasions[decision.occasion]);
    }
    auto out = nlohmann::json::array();
    for (const auto& [sentence, occasions] : by_sentence) {
        auto& item = out.emplace_back(nlohmann::json{{"sentence", sentence}});
        for (std::size_t i = 0; i < std::min(occasions.size(), max_names); ++i)
            links.add_to(item["names"].emplace_back(nlohmann::json{{"is_first_name", i == 0}}),
                occasions[i]->user_id, occasion_label(tr, *occasions[i]));
        if (occasions.size() > max_names)
            item["count"] = tr.number(std::ssize(occasions));
    }
    return out;
}

} // namespace coursegate::rewards::gifts

#include "domain/season_passes/season_pass.hpp"

#include "domain/required_text.hpp"

#include "coursegate/site/choice.hpp"
#include "coursegate/site/limit_reached.hpp"
#include "coursegate/site/money_input.hpp"
#include "coursegate/site/text_validation.hpp"
#include "coursegate/texts/catalogue.hpp"

namespace coursegate::box_office {

using texts::msg;

void normalize_season(season_pass& season)
{
    season.title = validate_required_text(season.title, "title", 100);
    if (season.amount <= 0)
        throw site::validation_error("amount", msg("The price of a season pass must be greater than 0."));
    if (season.currency == "XTR")
        throw site::validation_error("currency", msg("Telegram allows Stars only for online events."));
}

void require_seller_permission(const site::staff_rights& rights, const std::vector<std::int64_t>& courses)
{
    if (courses.empty())
        throw site::validation_error(
            "covers", msg("This course has no seller yet. Set up your shop under “Sales” first."));
    for (const auto id : courses)
        if (!rights.can_edit(id))
            throw site::validation_error(
                "covers", msg("You need the sales permission in every course from this seller."));
}

void validate_season_update(const season_pass& before, const season_pass& desired)
{
    if (before.term != desired.term || before.covers != desired.covers)
        throw site::invalid(before.term != desired.term ? "term" : "covers",
            "This field cannot be changed. Create a new season pass.");
}

void reject_giveaway_season_price(const std::optional<season_pass>& before, const season_pass& desired)
{
    const bool is_cheaper = !before || !before->is_enabled || before->currency != desired.currency ||
                            desired.amount < before->amount;
    if (desired.is_enabled && is_cheaper &&
        site::is_nominal_price({desired.amount, base::parse_currency(desired.currency).value()}))
        throw site::validation_error("amount",
            msg("This price makes the ticket almost free, which requires permission from the course owner."));
}

site::request_error season_limit_error()
{
    return site::limit_reached("title",
        {std::string(msg("A course can have up to 20 season passes. Edit one that you no longer sell.")),
            {}});
}

} // namespace coursegate::box_office

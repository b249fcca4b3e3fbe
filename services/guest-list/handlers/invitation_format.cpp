#include "handlers/invitation_format.hpp"

#include "coursegate/site/local_dates.hpp"
#include "coursegate/site/request_error.hpp"

namespace coursegate::guest_list {

using texts::msg;

std::string invitation_headline(const site::page_translator& tr, const invitation_card& card)
{
    if (card.host.empty())
        return tr.text(msg("You are invited to “{course}”"), {{"course", card.course}});
    return tr.text(msg("{host} invited you to “{course}”"), {{"host", card.host}, {"course", card.course}});
}

std::string format_end_date(const site::page_translator& tr, const std::optional<base::time_point>& end)
{
    return end ? tr.format_last_day(*end) : std::string();
}

std::optional<base::time_point> parse_end_date(const std::string& day, const site::visitor& viewer,
    const std::string& field, std::string_view error_text)
{
    if (day.empty())
        return std::nullopt;
    const auto span = site::parse_day_range(day, reader_of(viewer));
    if (!span || span->to <= base::now())
        throw site::invalid(field, input::error_message{std::string(error_text)});
    return span->to;
}

std::optional<base::time_point> parse_end_date(const std::string& day, const site::visitor& viewer)
{
    return parse_end_date(day, viewer, "until", msg("The access end date must be today or later."));
}

} // namespace coursegate::guest_list

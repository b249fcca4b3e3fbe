#include "handlers/shows/show_form_values.hpp"

#include "coursegate/base/text.hpp"
#include "coursegate/input/number.hpp"
#include "coursegate/site/choice.hpp"
#include "coursegate/site/money_input.hpp"
#include "coursegate/site/text_validation.hpp"
#include "coursegate/site/validation.hpp"
#include "coursegate/texts/catalogue.hpp"

#include <algorithm>
#include <chrono>
#include <optional>

namespace coursegate::box_office {
namespace {

using texts::msg;

int parse_count(const std::string& text, const std::string& field, int limit, int min_value = 1)
{
    const auto count = input::parse_integer(text).value;
    if (!count || *count < min_value || *count > limit)
        throw site::validation_error(field,
            min_value == 0 ? msg("Enter a whole number from 0 to {max}.")
                           : msg("Enter a whole number from 1 to {max}."),
            {{"max", std::to_string(limit)}});
    return static_cast<int>(*count);
}

std::optional<int> parse_capacity(const std::string& text, const std::string& field)
{
    if (base::trimmed(text).empty())
        return std::nullopt;
    return parse_count(text, field, 1'000'000);
}

std::optional<int> parse_recording_days(const std::string& text, const std::string& field)
{
    if (base::trimmed(text).empty())
        return std::nullopt;
    return parse_count(text, field, max_recording_days, 0);
}

std::string ticket_type_input_name(std::size_t row, const char* member)
{
    return "ticket_types[" + std::to_string(row) + "]." + member;
}

} // namespace

show_form_values to_form_values(const site::multipart& form)
{
    const auto names = form.names();
    const auto has = [&](const std::string& name) { return std::ranges::count(names, name) > 0; };
    const auto text = [&](const std::string& name) { return has(name) ? form.text(name) : std::string(); };
    show_form_values out{text("version"), text("course_id"), text("title"), text("description"),
        text("starts_at"), text("repeat"), text("time_zone"), text("minutes"), text("where"), text("venue"),
        text("join_url"), text("capacity"), text("audience"), text("currency"), text("recording_days"),
        text("host")};
    out.copy_of = text("copy_of");
    out.opens_studio = text("opens_studio");
    for (std::size_t row = 0; row < max_ticket_types && has(ticket_type_input_name(row, "title")); ++row)
        out.ticket_types.push_back(
            {text(ticket_type_input_name(row, "ticket_type_id")), text(ticket_type_input_name(row, "title")),
                text(ticket_type_input_name(row, "amount")), text(ticket_type_input_name(row, "capacity")),
                text(ticket_type_input_name(row, "remove")), text(ticket_type_input_name(row, "admits_to")),
                text(ticket_type_input_name(row, "recording_days"))});
    return out;
}

show_form_values to_form_values(const show& show, const std::vector<ticket_type>& ticket_types)
{
    const auto number = [](std::optional<int> n) { return n ? std::to_string(*n) : std::string(); };
    const auto* where =
        show.is_online ? (show.is_live ? "stream" : "online") : (show.is_live ? "hall_and_stream" : "hall");
    const auto start = site::to_time_input(show.starts_at, show.time_zone);
    show_form_values out{std::to_string(show.version), std::to_string(show.course_id), show.title,
        show.description, start.local, start.repeat_text(), show.time_zone,
        std::to_string((show.ends_at - show.starts_at) / std::chrono::minutes(1)), where, show.venue,
        show.join_url, number(show.capacity), std::string(base::name_of(show.audience)), {},
        number(show.recording_days), show.host};
    for (const auto& type : ticket_types) {
        if (!type.is_enabled)
            continue;
        out.currency = type.currency;
        auto amount = base::to_decimal_string({type.amount, base::parse_currency(type.currency).value()});
        if (amount.ends_with(".00"))
            amount.resize(amount.size() - 3);
        out.ticket_types.push_back(
            {base::to_string(type.ticket_type_id), type.title, amount, number(type.capacity), {},
                std::string(base::name_of(type.admits_to)), number(type.recording_days)});
    }
    return out;
}

show_input parse_show_form(const show_form_values& form_values, std::vector<std::size_t>& rows)
{
    show_input out;
    out.version = static_cast<int>(site::validate_number(form_values.version, "version", 0, 1'000'000'000));
    auto& show = out.details;
    show.course_id = site::validate_stepik_id(form_values.course_id, "course_id");
    show.title = form_values.title;
    show.description = form_values.description;
    show.starts_at = site::validate_time_input(form_values.start(), "starts_at");
    show.ends_at =
        show.starts_at + std::chrono::minutes(parse_count(form_values.minutes, "minutes", 14 * 24 * 60));
    show.time_zone = form_values.time_zone;
    show.is_online = form_values.where == "online" || form_values.where == "stream";
    show.is_live = form_values.where == "stream" || form_values.where == "hall_and_stream";
    if (show.is_live)
        show.recording_days =
            parse_recording_days(form_values.recording_days, "recording_days").value_or(show.recording_days);
    show.venue = form_values.venue;
    show.host = form_values.host;
    show.join_url = form_values.join_url;
    show.capacity = parse_capacity(form_values.capacity, "capacity");
    show.audience = site::validate_choice<show_audience>(form_values.audience, "audience");
    for (std::size_t row = 0; row < form_values.ticket_types.size() && !show.is_for_course(); ++row) {
        const auto& fields = form_values.ticket_types[row];
        if (!fields.remove.empty() || base::trimmed(fields.title + fields.amount + fields.capacity).empty())
            continue;
        const auto currency = base::parse_currency(form_values.currency);
        if (!currency)
            throw site::invalid("currency", "Unsupported currency.");
        const bool is_free_webinar = show.is_online && show.is_live && fields.ticket_type_id.empty() &&
                                     base::trimmed(fields.amount).empty();
        if (base::trimmed(fields.amount).empty() && !is_free_webinar)
            throw site::validation_error(
                ticket_type_input_name(row, "amount"), msg("Enter a price, or 0 for a free ticket."));
        ticket_type type;
        if (!fields.ticket_type_id.empty())
            type.ticket_type_id =
                site::validate_uuid(fields.ticket_type_id, ticket_type_input_name(row, "ticket_type_id"));
        type.title = fields.title;
        type.currency = form_values.currency;
        if (!is_free_webinar)
            type.amount =
                site::parse_money_input(fields.amount, *currency, ticket_type_input_name(row, "amount"))
                    .amount.parts;
        type.capacity = parse_capacity(fields.capacity, ticket_type_input_name(row, "capacity"));
        if (!fields.admits_to.empty())
            type.admits_to = site::validate_choice<admission_scope>(
                fields.admits_to, ticket_type_input_name(row, "admits_to"));
        if (show.is_live)
            type.recording_days =
                parse_recording_days(fields.recording_days, ticket_type_input_name(row, "recording_days"));
        out.ticket_types.push_back(std::move(type));
        rows.push_back(row);
    }
    return out;
}

} // namespace coursegate::box_office

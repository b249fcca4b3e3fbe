#include "handlers/shows/show_form_values.hpp"

#include "coursegate/base/text.hpp"
#include "coursegate/input/number.hpp"
#include "coursegate/site/money_input.hpp"
#include "coursegate/site/text_validation.hpp"
#include "coursegate/site/validation.hpp"
#include "coursegate/texts/catalogue.hpp"

#include <algorithm>
#include <chrono>
#include <optional>

namespace coursegate::box_office {
namespace {

using texts::say;

int parse_count(const std::string& text, const std::string& field, int limit, int min_value = 1)
{
    const auto n = input::parse_integer(text).value;
    if (!n || *n < min_value || *n > limit)
        throw site::validation_error(field,
            min_value == 0 ? say("Enter a whole number from 0 to {max}.")
                           : say("Enter a whole number from 1 to {max}."),
            {{"max", std::to_string(limit)}});
    return static_cast<int>(*n);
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

show_form_values to_form_values(const show& s, const std::vector<ticket_type>& ticket_types)
{
    const auto number = [](std::optional<int> n) { return n ? std::to_string(*n) : std::string(); };
    const auto* where =
        s.is_online ? (s.is_live ? "stream" : "online") : (s.is_live ? "hall_and_stream" : "hall");
    const auto start = site::to_time_input(s.starts_at, s.time_zone);
    show_form_values out{std::to_string(s.version), std::to_string(s.course_id), s.title, s.description,
        start.local, start.repeat, s.time_zone,
        std::to_string((s.ends_at - s.starts_at) / std::chrono::minutes(1)), where, s.venue, s.join_url,
        number(s.capacity), s.audience, {}, number(s.recording_days), s.host};
    for (const auto& k : ticket_types) {
        if (!k.is_enabled)
            continue;
        out.currency = k.currency;
        auto amount = base::to_decimal_string({k.amount, base::parse_currency(k.currency).value()});
        if (amount.ends_with(".00"))
            amount.resize(amount.size() - 3);
        out.ticket_types.push_back({base::to_string(k.ticket_type_id), k.title, amount, number(k.capacity),
            {}, k.admits_to, number(k.recording_days)});
    }
    return out;
}

show_input parse_show_form(const show_form_values& entered, std::vector<std::size_t>& rows)
{
    show_input out;
    out.version = static_cast<int>(site::validate_number(entered.version, "version", 0, 1'000'000'000));
    auto& s = out.details;
    s.course_id = site::validate_stepik_id(entered.course_id, "course_id");
    s.title = entered.title;
    s.description = entered.description;
    s.starts_at = site::validate_time_input(entered.start(), "starts_at");
    s.ends_at = s.starts_at + std::chrono::minutes(parse_count(entered.minutes, "minutes", 14 * 24 * 60));
    s.time_zone = entered.time_zone;
    s.is_online = entered.where == "online" || entered.where == "stream";
    s.is_live = entered.where == "stream" || entered.where == "hall_and_stream";
    if (s.is_live)
        s.recording_days =
            parse_recording_days(entered.recording_days, "recording_days").value_or(s.recording_days);
    s.venue = entered.venue;
    s.host = entered.host;
    s.join_url = entered.join_url;
    s.capacity = parse_capacity(entered.capacity, "capacity");
    s.audience = entered.audience;
    for (std::size_t row = 0; row < entered.ticket_types.size() && !s.is_for_course(); ++row) {
        const auto& t = entered.ticket_types[row];
        if (!t.remove.empty() || base::trimmed(t.title + t.amount + t.capacity).empty())
            continue;
        const auto currency = base::parse_currency(entered.currency);
        if (!currency)
            throw site::invalid("currency", "Unsupported currency.");
        const bool is_free_webinar =
            entered.where == "stream" && t.ticket_type_id.empty() && base::trimmed(t.amount).empty();
        if (base::trimmed(t.amount).empty() && !is_free_webinar)
            throw site::validation_error(
                ticket_type_input_name(row, "amount"), say("Enter a price, or 0 for a free ticket."));
        ticket_type k;
        if (!t.ticket_type_id.empty())
            k.ticket_type_id =
                site::validate_uuid(t.ticket_type_id, ticket_type_input_name(row, "ticket_type_id"));
        k.title = t.title;
        k.currency = entered.currency;
        if (!is_free_webinar)
            k.amount = site::parse_money_input(t.amount, *currency, ticket_type_input_name(row, "amount"))
                           .amount.parts;
        k.capacity = parse_capacity(t.capacity, ticket_type_input_name(row, "capacity"));
        if (!t.admits_to.empty())
            k.admits_to = t.admits_to;
        if (s.is_live)
            k.recording_days =
                parse_recording_days(t.recording_days, ticket_type_input_name(row, "recording_days"));
        out.ticket_types.push_back(std::move(k));
        rows.push_back(row);
    }
    return out;
}

} // namespace coursegate::box_office

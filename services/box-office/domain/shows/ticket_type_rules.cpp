#include "domain/shows/ticket_type_rules.hpp"

#include "domain/required_text.hpp"

#include "coursegate/site/choice.hpp"
#include "coursegate/site/limit_reached.hpp"
#include "coursegate/site/money_input.hpp"
#include "coursegate/site/text_validation.hpp"
#include "coursegate/texts/catalogue.hpp"

#include <algorithm>
#include <set>

namespace coursegate::box_office {
namespace {

using texts::msg;

constexpr int max_ticket_types_ever = 50; // tests/lint/storage-bounds.tsv

std::string ticket_type_field_name(std::size_t index, const std::string& member)
{
    return "ticket_types[" + std::to_string(index) + "]." + member;
}

} // namespace

void normalize_ticket_types(show_input& desired)
{
    if (desired.details.is_for_course() && !desired.ticket_types.empty())
        throw site::invalid("ticket_types", "An event for enrolled students cannot have ticket types.");
    if (!desired.details.is_for_course() && desired.ticket_types.empty())
        throw site::validation_error(ticket_type_field_name(0, "amount"),
            msg("Add at least one ticket type with a price. Enter 0 for a free ticket."));
    if (desired.ticket_types.size() > max_ticket_types)
        throw site::invalid("ticket_types", "An event can have up to 8 ticket types.");
    std::set<std::string> titles;
    std::set<bool>
        free_scopes; // by takes_seat(): the venue and the stream may each have one free ticket type
    for (std::size_t i = 0; i < desired.ticket_types.size(); ++i) {
        auto& type = desired.ticket_types[i];
        type.title = validate_required_text(type.title, ticket_type_field_name(i, "title"), 40);
        if (!titles.insert(type.title).second)
            throw site::validation_error(
                ticket_type_field_name(i, "title"), msg("Two ticket types have this name."));
        if (!desired.details.has_venue_and_stream())
            type.admits_to = admission_scope::both;
        if (!recording_days_of(desired.details, type))
            type.recording_days.reset();
        if (type.amount == 0 && !free_scopes.insert(takes_seat(type.admits_to)).second)
            throw site::validation_error(ticket_type_field_name(i, "amount"),
                msg("Only one ticket type can be free, so that no one gets two free seats."));
        if (type.currency != desired.ticket_types.front().currency)
            throw site::invalid(ticket_type_field_name(i, "currency"),
                "All ticket types of an event must use the same currency.");
        if (type.currency == "XTR" && type.amount > 0 && !desired.details.is_online &&
            takes_seat(type.admits_to))
            throw site::validation_error(
                ticket_type_field_name(i, "currency"), msg("Telegram allows Stars only for online events."));
    }
}

void validate_capacity(const seat_counter& taken_seats, const std::optional<base::uuid>& ticket_type_id,
    std::optional<int> before, std::optional<int> capacity, const std::string& field)
{
    if (!capacity || capacity == before)
        return;
    const auto taken = taken_seats(ticket_type_id);
    if (*capacity < taken)
        throw site::validation_error(field,
            msg("Seats already sold or reserved: {taken}. The limit cannot be lower than that."),
            {{"taken", std::to_string(taken)}});
}

std::vector<ticket_type> merge_ticket_types(
    const seat_counter& taken_seats, const show_input& desired, std::vector<ticket_type> all)
{
    for (auto& type : all) {
        type.is_enabled = false;
        if (!desired.details.has_venue_and_stream())
            type.admits_to = admission_scope::both;
    }
    for (std::size_t i = 0; i < desired.ticket_types.size(); ++i) {
        auto requested = desired.ticket_types[i];
        auto stored = std::ranges::find_if(all, [&](const ticket_type& type) {
            if (!requested.ticket_type_id.is_nil())
                return type.ticket_type_id == requested.ticket_type_id && !type.is_enabled;
            return type.title == requested.title &&
                   std::ranges::count(
                       desired.ticket_types, type.ticket_type_id, &ticket_type::ticket_type_id) == 0;
        });
        if (stored == all.end()) {
            // With a version, the type may have been deleted by a concurrent edit, which save_show() reports.
            if (!requested.ticket_type_id.is_nil() && !desired.version)
                throw site::invalid(
                    ticket_type_field_name(i, "ticket_type_id"), "Unknown or duplicate ticket type.");
            ticket_type added;
            added.ticket_type_id = base::new_uuid();
            added.number = all.empty() ? 1 : all.back().number + 1;
            if (added.number > max_ticket_types_ever)
                throw site::limit_reached(ticket_type_field_name(i, "title"),
                    {std::string(msg(
                         "This event has reached the limit of 50 ticket types. Rename an existing one instead.")),
                        {}});
            stored = all.insert(all.end(), added);
        }
        validate_capacity(taken_seats, stored->ticket_type_id, stored->capacity, requested.capacity,
            ticket_type_field_name(i, "capacity"));
        requested.ticket_type_id = stored->ticket_type_id;
        requested.number = stored->number;
        requested.is_enabled = true;
        *stored = requested;
    }
    return all;
}

void reject_sold_ticket_downgrade(const seat_counter& taken_seats, const show& before,
    const show_input& desired, const std::vector<ticket_type>& types_before,
    const std::vector<ticket_type>& ticket_types)
{
    const auto& show = desired.details;
    for (std::size_t i = 0; i < types_before.size(); ++i) {
        const auto &old = types_before[i], &type = ticket_types[i];
        const auto days = recording_days_of(show, type), sold_days = recording_days_of(before, old);
        const bool loses_days = days.value_or(-1) < sold_days.value_or(-1);
        // A sold ticket neither loses its seat nor gets one that the venue may not have.
        const bool changes_seat = show.has_venue_and_stream() && !before.is_online &&
                                  takes_seat(type.admits_to) != takes_seat(old.admits_to);
        if ((!loses_days && !changes_seat) || taken_seats(type.ticket_type_id) == 0)
            continue;
        if (!show.is_live)
            throw site::validation_error("is_live",
                msg("The live stream cannot be removed because tickets that include it have been sold."));
        const auto row = static_cast<std::size_t>(
            std::ranges::find(desired.ticket_types, type.title, &ticket_type::title) -
            desired.ticket_types.begin());
        if (changes_seat || !days)
            throw site::validation_error(ticket_type_field_name(row, "admits_to"),
                msg("“{kind}” tickets have been sold, so their admission cannot be changed. Stop selling them "
                    "and add a new ticket type."),
                {{"kind", old.title}});
        throw site::validation_error(type.is_enabled && (type.recording_days || old.recording_days)
                                         ? ticket_type_field_name(row, "recording_days")
                                         : "recording_days",
            msg("“{kind}” tickets have been sold with recording access. The number of days must be at "
                "least {days}."),
            {{"kind", old.title}, {"days", std::to_string(*sold_days)}});
    }
}

void reject_giveaway_prices(
    const show_input& desired, const std::vector<ticket_type>& before, const std::vector<ticket_type>& after)
{
    if (std::ranges::none_of(before, [](const ticket_type& type) { return type.amount > 0; }))
        return;
    for (const auto& type : after) {
        const auto old = std::ranges::find(before, type.ticket_type_id, &ticket_type::ticket_type_id);
        const bool is_cheaper = old == before.end() || !old->is_enabled || old->currency != type.currency ||
                                type.amount < old->amount;
        if (!type.is_enabled || !is_cheaper ||
            !site::is_nominal_price({type.amount, base::parse_currency(type.currency).value()}))
            continue;
        const auto row = std::ranges::find(desired.ticket_types, type.title, &ticket_type::title) -
                         desired.ticket_types.begin();
        throw site::validation_error(ticket_type_field_name(static_cast<std::size_t>(row), "amount"),
            msg("This price makes the ticket almost free, which requires permission from the course owner."));
    }
}

} // namespace coursegate::box_office

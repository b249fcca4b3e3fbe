#include "domain/shows/free_admission.hpp"

#include "coursegate/site/money_input.hpp"

#include <algorithm>

namespace coursegate::box_office {
namespace {

bool is_almost_free(const ticket_type& type)
{
    return site::is_nominal_price({type.amount, base::parse_currency(type.currency).value()});
}

bool is_capacity_raised(std::optional<int> before, std::optional<int> after)
{
    return before && (!after || *after > *before);
}

// Tickets of a type that is no longer sold stay valid, so they can gain admission, too.
bool ticket_type_gives_more(
    const show& before, const ticket_type& old, const show& after, const ticket_type& type)
{
    return (type.is_enabled && (!old.is_enabled || is_capacity_raised(old.capacity, type.capacity))) ||
           (old.admits_to != admission_scope::both && type.admits_to != old.admits_to) ||
           recording_days_of(after, type) > recording_days_of(before, old);
}

} // namespace

std::optional<std::string> field_extending_free_admission(const show& before, const show& after,
    const std::vector<ticket_type>& types_before, const std::vector<ticket_type>& ticket_types,
    bool has_channel)
{
    if (!has_channel && std::ranges::all_of(types_before, is_almost_free))
        return std::nullopt;
    bool has_free_guests = after.is_for_course();
    bool has_unlimited_free_seats = has_free_guests;
    for (const auto& type : ticket_types) {
        const auto old = std::ranges::find(types_before, type.ticket_type_id, &ticket_type::ticket_type_id);
        const bool is_new = old == types_before.end();
        if (!is_almost_free(type) && (is_new || !is_almost_free(*old)))
            continue;
        // Pricing a free type counts, too: its free tickets would look paid, and escape the `ends_at` check below.
        if (is_new || (has_channel && !is_almost_free(type)) ||
            ticket_type_gives_more(before, *old, after, type))
            return "ticket_types";
        has_free_guests = true;
        has_unlimited_free_seats |= type.is_enabled && !type.capacity && takes_seat(type.admits_to);
    }
    if (has_unlimited_free_seats && is_capacity_raised(before.capacity, after.capacity))
        return "capacity";
    if (has_channel && has_free_guests && after.ends_at > before.ends_at)
        return "ends_at";
    return std::nullopt;
}

} // namespace coursegate::box_office

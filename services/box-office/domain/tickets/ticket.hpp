// A ticket admits one person to one show.
#pragma once

#include "coursegate/base/clock.hpp"
#include "coursegate/base/enums.hpp"
#include "coursegate/base/uuid.hpp"

#include <cstdint>
#include <optional>
#include <string>

namespace coursegate::box_office {

// Column: tickets.tickets.state. API: ChangedTicket.state.
BOOST_DEFINE_ENUM_CLASS(ticket_state, valid, returned)

// The database and the API write `none` as an empty text, which db::get reads through the fallback.
BOOST_DEFINE_ENUM_CLASS(refund_request_state, none, requested, declined)

constexpr refund_request_state fallback_of(refund_request_state)
{
    return refund_request_state::none;
}

constexpr std::string_view api_name(refund_request_state state)
{
    return state == refund_request_state::none ? "" : base::name_of(state);
}

// A row of the view `ticket_facts`.
struct ticket
{
    base::uuid ticket_id{};
    int number = 0;
    base::uuid show_id{};
    int show_number = 0;
    std::string show_title;
    std::int64_t course_id = 0;
    base::time_point starts_at{};
    base::time_point ends_at{};
    base::uuid ticket_type_id{};
    int kind_number = 0; // ticket_type::number
    std::string ticket_type_title;
    base::uuid order_id{};
    int ordinal = 0;                      // among the order's tickets of this type, from 1
    std::optional<base::uuid> buyer_id{}; // nullopt, here and for the holder: the account was deleted
    std::optional<base::uuid> holder_id{};
    std::string holder_name; // of a companion; empty: the holder comes in person
    int issue = 0;           // the version of the QR code; each transfer increments it
    ticket_state state = ticket_state::valid;
    base::time_point created_at{};
    std::optional<base::time_point> scanned_at{}; // when an entrance first admitted the ticket
    bool is_cancelled = false;                    // the show is cancelled
    bool has_pending_transfer = false;            // a transfer link is active
    refund_request_state request = refund_request_state::none;
    bool can_transfer = false; // also whether the attendee name can be set
    bool can_return = false;
    bool has_entrance = false;                    // admits to a venue, so it has a QR code
    std::optional<int> recording_days{};          // nullopt: the ticket has no stream
    std::optional<base::time_point> watched_at{}; // when its holder began to watch with it
    bool may_watch = false;                       // the stream or its recording, now or later
    std::string time_zone = "UTC";                // the show is cancelled's

    bool is_used() const { return scanned_at || watched_at; }
};

} // namespace coursegate::box_office

// A show and its ticket types. The interface calls a show an "event".
//
// Sales stop at the announced end, but a stream may run over. Students and season pass holders reserve a place at a
// venue, or in an online show with limited capacity, by ordering the show's "pass": a hidden free ticket type.
#pragma once

#include "coursegate/base/clock.hpp"
#include "coursegate/base/enums.hpp"
#include "coursegate/base/uuid.hpp"
#include "coursegate/texts/localizer.hpp"

#include <cstdint>
#include <optional>
#include <string>

namespace coursegate::box_office {

// Column: tickets.shows.state. API: ShowDetails.state.
BOOST_DEFINE_ENUM_CLASS(show_state, draft, announced, cancelled)

// Who may attend: anybody with a ticket, or the course's students without tickets.
// Column: tickets.shows.audience.
BOOST_DEFINE_ENUM_CLASS(show_audience, tickets, course)

// A row of `shows`. `join_url` is for attendees only, so a public response must not be json_of() this.
struct show
{
    base::uuid show_id{};
    int number = 0; // encoded in the QR code
    std::int64_t course_id = 0;
    std::string title;
    std::string description; // Markdown
    base::time_point starts_at{};
    base::time_point ends_at{};
    std::string time_zone; // IANA name of the zone in which the author typed the time
    bool is_online = false;
    std::string venue;             // the venue address; empty for an online show
    std::string join_url;          // of an online show that is not streamed here; may still be empty
    std::optional<int> capacity{}; // excludes stream-only tickets; nullopt: unlimited
    show_audience audience = show_audience::tickets;
    show_state state = show_state::draft;
    int sequence = 0; // increments with each change that people are notified of
    int version = 0;  // increments with each change
    base::time_point updated_at{};
    std::optional<base::uuid> poster_id{};
    bool is_live = false;   // streamed here, by stage
    int recording_days = 7; // from the end of the stream; 0: viewers get no recording
    std::string host{};     // who presents it; may be empty

    texts::event_zone zone() const { return {time_zone, !is_online}; }
    bool has_venue_and_stream() const { return is_live && !is_online; }
    bool has_studio() const { return is_live && !is_draft(); } // stage does not see drafts
    bool is_draft() const { return state == show_state::draft; }
    bool is_cancelled() const { return state == show_state::cancelled; }
    bool is_for_course() const { return audience == show_audience::course; }
    bool is_over(base::time_point now) const { return ends_at <= now; }

    std::string path() const { return "/events/" + base::to_string(show_id); }
    std::string staff_path() const { return "/admin" + path(); }
    std::string live_path() const { return "/live/" + base::to_string(show_id); }
    // Empty if the show has no poster.
    std::string poster_path() const
    {
        return poster_id ? path() + "/posters/" + base::to_string(*poster_id) : std::string();
    }
};

// What a ticket admits to. It is `both` unless the show has a venue and a stream.
// Column: tickets.ticket_types.admits_to.
BOOST_DEFINE_ENUM_CLASS(admission_scope, entrance, stream, both)

// Whether such a ticket counts against the show's capacity, and is admitted at its entrances.
constexpr bool takes_seat(admission_scope scope)
{
    switch (scope) {
    case admission_scope::entrance:
    case admission_scope::both:
        return true;
    case admission_scope::stream:
        break;
    }
    return false;
}

// A row of `ticket_types` that belongs to a show. `ticket_type_id` is also billing's item and product.
struct ticket_type
{
    base::uuid ticket_type_id{};
    int number = 0; // within its show; encoded in the QR code
    std::string title;
    std::string currency;
    std::int64_t amount = 0;       // in minor currency units
    std::optional<int> capacity{}; // nullopt: only the show's limit applies
    bool is_enabled = true;        // false: no longer sold; its tickets stay valid
    admission_scope admits_to = admission_scope::both;
    std::optional<int> recording_days{}; // nullopt: the show's default
};

// For how many days a ticket of this ticket type gives access to the recording. nullopt: the ticket has no stream.
inline std::optional<int> recording_days_of(const show& show, const ticket_type& type)
{
    if (!show.is_live || type.admits_to == admission_scope::entrance)
        return std::nullopt;
    return type.recording_days.value_or(show.recording_days);
}

} // namespace coursegate::box_office

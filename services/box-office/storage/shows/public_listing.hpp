// Queries for the public event pages: visible shows, tickets on sale, and the visitor's admission.
#pragma once

#include "storage/shows/show_queries.hpp"

#include <boost/describe/class.hpp>

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace coursegate::box_office {

// Published shows that are not over, the next one first, and then those that the person can still watch; at most 100.
// A nil `user_id` is an anonymous visitor.
std::vector<show> list_visible_shows(db::transaction& tx, const base::uuid& user_id);

// Until when the person can watch each recording, by show.
std::map<base::uuid, base::time_point> list_recording_ends(db::transaction& tx, const base::uuid& user_id);

// nullopt: there is no such show, or it is hidden from the visitor.
std::optional<show> find_visible_show(
    db::transaction& tx, const site::visitor& viewer, const base::uuid& show_id);

// A ticket type on sale, as billing knows it now.
struct ticket_offer
{
    base::uuid ticket_type_id{};
    std::string title;
    std::string currency;
    std::int64_t amount = 0;         // in minor currency units
    std::optional<int> seats_left{}; // nullopt: no limit
    bool can_be_ordered = false;
    std::optional<base::uuid> open_order_id{};        // the visitor's unpaid order, or offer of the waitlist
    std::optional<base::time_point> reserved_until{}; // if that order holds seats
    std::optional<int> waitlist_position{};
    admission_scope admits_to = admission_scope::both;
    std::optional<int> recording_days{}; // nullopt: the ticket has no stream
};
BOOST_DESCRIBE_STRUCT(ticket_offer, (),
    (ticket_type_id, title, currency, amount, seats_left, can_be_ordered, open_order_id, reserved_until,
        waitlist_position, admits_to, recording_days))

// The pass comes first, for a person who may order it (storage/season_passes).
std::vector<ticket_offer> list_ticket_offers(
    db::transaction& tx, const base::uuid& show_id, const base::uuid& user_id);

// A cheaper version for the list of shows. It omits the pass, `can_be_ordered`, `open_order_id` and `recording_days`.
std::vector<ticket_offer> list_ticket_prices(
    db::transaction& tx, const base::uuid& show_id, const base::uuid& user_id);

// The valid tickets that the person holds.
std::int64_t count_held_tickets(db::transaction& tx, const base::uuid& show_id, const base::uuid& user_id);

struct admission
{
    std::int64_t tickets = 0; // valid ones that the visitor holds
    bool is_admitted = false; // by a ticket, as a student or as staff: may see the link
    // Set if the visitor may watch the stream or its recording now or later: the days of recording.
    std::optional<int> recording_days{};
    bool is_stream_only = false; // the visitor, who is not just staff, may watch but has no seat at a venue
};
admission load_admission(db::transaction& tx, const base::uuid& show_id, const base::uuid& user_id);

// The JPEG. No permission check: knowing both ids implies having seen the show.
std::optional<std::string> find_poster(
    db::transaction& tx, const base::uuid& show_id, const base::uuid& poster_id);

} // namespace coursegate::box_office

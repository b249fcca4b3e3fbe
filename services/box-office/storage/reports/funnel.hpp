// The funnel of a show: clicks, registrations, attendees, buyers and money. People are counted from the views of
// the audiences, so each figure is the length of its list. Money is as in billing.v_paid_orders.
#pragma once

#include "domain/shows/show.hpp"

#include "coursegate/base/money.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/site/staff_rights.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace coursegate::box_office {

// From `clicked` to `bought`, each count is a subset of the one before.
struct funnel_counts
{
    int clicked = 0; // also those who registered without a counted click, such as guests
    int registered = 0;
    int attended = 0;
    int bought = 0;
    int bought_without_attending = 0;
};

struct revenue_part
{
    int orders = 0;
    std::vector<base::money> sums{}; // one for each currency
};

struct funnel_figures
{
    std::string title; // of the show
    funnel_counts people{};
    revenue_part tickets{};
    revenue_part tips{};
    revenue_part products{};
    revenue_part offered{}; // the part of `products` that came by the stream's offer
};

// The links of one post are one source.
struct event_source
{
    std::string title; // from billing.v_sources, or else the ?from= tag; empty: the link had none
    std::string note;
    std::string path;
    std::optional<base::time_point> event_starts_at{};
    int clicks = 0;
    int seats = 0;
    std::vector<base::money> revenue{}; // of tickets
};

struct event_funnel
{
    // Other products are the seller's, so they need the sales right in all of the seller's courses. Without it,
    // buyers and `products` are 0.
    bool has_purchases = false;
    funnel_figures current{};
    std::optional<funnel_figures> previous{}; // the course's last show that began before this one
    std::vector<event_source> sources{};      // the 50 with the most seats, and then clicks
};
// `may_sell`: the reader's rights where `sales` is needed.
event_funnel load_event_funnel(db::transaction& tx, const show& show, const site::staff_rights& may_sell);

} // namespace coursegate::box_office

// Post analytics: clicks, and the paid orders of the post's own seller.
#pragma once

#include "domain/analytics/variant_comparison.hpp"
#include "storage/analytics/tracking_links_and_clicks.hpp"

#include "coursegate/base/clock.hpp"
#include "coursegate/base/uuid.hpp"
#include "coursegate/db/transaction.hpp"

#include <boost/describe/class.hpp>

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace coursegate::publisher {

struct conversion_stats
{
    std::int64_t clicks = 0;
    std::int64_t orders = 0;                     // paid, and not refunded in full
    std::int64_t registrations = 0;              // free orders
    std::int64_t buyers = 0;                     // who paid or registered, once for each link
    std::map<std::string, std::int64_t> money{}; // by currency, in its smallest unit, net of refunds

    conversion_stats& operator+=(const conversion_stats& other);
    conversion as_conversion() const { return {clicks, buyers}; }
};

struct link_stats
{
    std::string code;
    int text_variant_number = 1;
    link_platform platform = link_platform::telegram;
    std::optional<base::uuid> channel_id;
    std::string channel; // its title; empty if it is no longer connected
    conversion_stats totals{};
};

struct post_stats
{
    base::uuid post_id{};
    std::string series; // equal for posts with one subject and the same texts
    std::int64_t course_id = 0;
    std::string title;
    base::time_point send_at{};
    std::vector<link_stats> links{};
    conversion_stats totals{};
    // By variant (1 and 2) over the series, because variants are also split across days.
    std::map<int, conversion_stats> by_variant{};
};

// Both list only links that are published, and posts that have such a link.
std::optional<post_stats> find_post_stats(db::transaction& tx, const base::uuid& post_id);
// The posts that were published or were copied within `days`, the newest first; at most 2,000. `courses`: nullopt for
// all.
std::vector<post_stats> list_post_stats(
    db::transaction& tx, const std::optional<std::vector<std::int64_t>>& courses, int days);

// What the people who got a ticket through this post have bought since, as the event's funnel counts it. nullopt: the
// post is not about an event, or its seller has a course outside `courses` (nullopt for all).
std::optional<conversion_stats> load_later_purchases(
    db::transaction& tx, const base::uuid& post_id, const std::optional<std::vector<std::int64_t>>& courses);

struct hourly_clicks
{
    base::time_point hour{};
    std::int64_t clicks = 0;
};
BOOST_DESCRIBE_STRUCT(hourly_clicks, (), (hour, clicks))
std::vector<hourly_clicks> clicks_by_hour(db::transaction& tx, const base::uuid& post_id); // of 90 days

} // namespace coursegate::publisher

// Stream analytics: viewers by minute, offers, revenue and the viewer list.
//
// They are computed on each request, so a refund lowers the minute of its order. A recording's minutes are estimated
// from the player's requests.
#pragma once

#include "domain/streams/stream.hpp"
#include "storage/analytics/ratings.hpp"

#include "coursegate/base/money.hpp"
#include "coursegate/db/pool.hpp"

#include <boost/describe/class.hpp>

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace coursegate::stage {

// Counts of people, without staff.
struct audience_totals
{
    std::int64_t eligible_viewer_count = 0; // may watch now, or have watched
    std::int64_t total_viewer_count = 0;    // live or the recording
    std::int64_t live_viewer_count = 0;
    std::int64_t recording_viewer_count = 0;
    std::int64_t live_seconds = 0;
    std::int64_t recording_seconds = 0;
    std::int64_t offer_viewer_count = 0;
    std::int64_t buyer_count = 0; // a product that was offered
    std::int64_t viewers_now = 0;
};
BOOST_DESCRIBE_STRUCT(audience_totals, (),
    (eligible_viewer_count, total_viewer_count, live_viewer_count, recording_viewer_count, live_seconds,
        recording_seconds, offer_viewer_count, buyer_count, viewers_now))

// Paid orders, less refunds. Each list has a sum for each currency.
struct stream_revenue
{
    std::int64_t orders = 0; // without tips
    std::vector<base::money> sales{};
    std::vector<base::money> tip{};

    void add(const stream_revenue& other);
};
BOOST_DESCRIBE_STRUCT(stream_revenue, (), (orders, sales, tip))

struct stream_minute
{
    base::time_point minute{};
    std::string clock;        // "19:05" in the show's zone
    std::int64_t viewers = 0; // who saw the video within this minute
    std::string offer;        // the title of the product below the video; empty: none
    stream_revenue revenue_totals{};
};
BOOST_DESCRIBE_STRUCT(stream_minute, (), (minute, clock, viewers, offer, revenue_totals))

struct offer_analytics
{
    std::int64_t offer_id = 0;
    std::string title;
    base::time_point shown_at{};
    std::optional<base::time_point> hidden_at{};
    std::string clock;               // of `shown_at`
    std::int64_t viewers = 0;        // who saw the video in a minute of the offer
    stream_revenue revenue_totals{}; // of this product, until it was offered again
};
BOOST_DESCRIBE_STRUCT(
    offer_analytics, (), (offer_id, title, shown_at, hidden_at, clock, viewers, revenue_totals))

struct stream_analytics
{
    audience_totals audience{};
    std::int64_t peak_viewer_count = 0;   // peak viewers per minute
    stream_revenue revenue_totals{};      // also what was paid before the first and after the last minute
    std::vector<stream_minute> minutes{}; // each from the beginning to the end, or to now
    std::vector<offer_analytics> offers{};
    std::vector<std::int64_t> stars{}; // five counts: the ratings with one star come first
    std::vector<rating> comments{};    // the last 20 ratings that have a comment
};
BOOST_DESCRIBE_STRUCT(
    stream_analytics, (), (audience, peak_viewer_count, revenue_totals, minutes, offers, stars, comments))

// Computed on each call from the recorded watch time and billing's orders.
stream_analytics load_stream_analytics(db::transaction& tx, const stream& stream);

// The course's last stream that began before this one.
struct previous_stream
{
    std::string title;
    std::vector<std::int64_t> viewers; // by minute; empty: there is no such stream
};
previous_stream load_previous_stream(db::transaction& tx, const stream& stream);

struct listed_viewer
{
    std::string name;                        // may be empty
    std::string email;                       // may be empty
    std::optional<base::time_point> since{}; // nullopt: has not watched
    std::int64_t live_seconds = 0;
    std::int64_t recording_seconds = 0;
    bool has_seen_offer = false;
    std::optional<bool> has_bought{}; // nullopt: the reader may not see sales
    std::optional<int> stars{};
    std::string comment;
};
BOOST_DESCRIBE_STRUCT(listed_viewer, (),
    (name, email, since, live_seconds, recording_seconds, has_seen_offer, has_bought, stars, comment))

BOOST_DEFINE_ENUM_CLASS(viewer_group, all, watched, absent, offer, bought, rated)

struct viewer_search
{
    viewer_group only = viewer_group::all;
    bool with_sales = false;
    int offset = 0;
    std::optional<int> limit{};
};
// Sorted by watch time, longest first. Excludes deleted accounts.
std::vector<listed_viewer> list_viewers(
    db::transaction& tx, const base::uuid& show_id, const viewer_search& search);

} // namespace coursegate::stage

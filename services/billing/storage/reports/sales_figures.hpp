// The figures of the sales overview. They come from billing.v_paid_orders, as those of Today, events and posts do.
#pragma once

#include "domain/money.hpp"
#include "domain/provider_kind.hpp"

#include "coursegate/base/clock.hpp"
#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace coursegate::billing {

// Where orders came from: a row of billing.v_sources, or else a ?from= tag that is its own title.
struct order_source
{
    std::string title; // empty: the link had no tag
    std::string note;  // what it is, as a translatable text; empty for a mere tag
    std::string path;
    std::optional<base::time_point> event_starts_at{};
};
// Only the seller's own posts and events have a title: anybody can put any tag into a link.
order_source find_order_source(
    db::transaction& tx, const base::uuid& seller_id, const std::string& tracking_tag);

// The stream that a buyer with this tag came from. Empty if there is none.
std::string find_return_path(
    db::transaction& tx, const base::uuid& seller_id, const std::string& tracking_tag);

struct sales_totals
{
    int orders = 0;             // paid, and not refunded in full
    int refunded_orders = 0;    // in full
    int free_registrations = 0; // whatever their currency
    std::int64_t revenue = 0;   // net of refunds
};

struct sales_figures
{
    struct product_sales
    {
        base::uuid product_id{};
        std::string title;
        sales_totals totals;
    };
    struct source_sales
    {
        order_source source;
        sales_totals totals;
    };
    struct provider_sales
    {
        provider_kind provider{};
        std::int64_t arrived = 0; // from the ledger, net of fees and refunds
    };
    sales_totals totals;
    std::vector<std::int64_t> revenue_by_bar;
    int unpaid_orders = 0;
    // Of the products that cost money. An order without a counted view, such as one from the bot, counts as a view.
    int views = 0;
    std::vector<product_sales> products; // the highest revenue first
    std::vector<source_sales> sources;   // the first twenty, in the same order
    std::vector<provider_sales> providers;

    int placed_orders() const { return totals.orders + totals.refunded_orders + unpaid_orders; }
};
// `bounds` are those of a site::report_period. An order belongs to the time of its payment, or else of its placement.
sales_figures load_sales_figures(db::transaction& tx, const base::uuid& seller_id, currency currency,
    const std::vector<base::time_point>& bounds);

struct recent_sales
{
    std::int64_t today = 0; // revenue
    bool has_sold = false;  // within 30 days
};
recent_sales load_recent_sales(
    db::transaction& tx, const base::uuid& seller_id, currency currency, base::time_point midnight);

} // namespace coursegate::billing

// The site's one chart component. Its data goes into templates/chart.part.html, and the page links chart.css.
#pragma once

#include "coursegate/base/money.hpp"
#include "coursegate/site/page_translator.hpp"

#include <nlohmann/json_fwd.hpp>

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

namespace coursegate::site {

// What the values measure. A scale must not outlive the translator that made it.
struct chart_scale
{
    std::function<std::string(std::int64_t)> format;
    std::vector<std::int64_t> steps; // the distances that gridlines may have, ascending
};
chart_scale count_scale(const page_translator& tr);
chart_scale money_scale(const page_translator& tr, base::currency in);          // minor units
chart_scale duration_scale(const pages& site_pages, const page_translator& tr); // milliseconds
chart_scale percent_scale();

// `part` in whole per cent of `total`, which may be 0. Only nothing is 0%, and only everything is 100%.
std::int64_t percent_of(std::int64_t part, std::int64_t total);
// "12%", or a dash if `total` is 0.
std::string format_share(std::int64_t part, std::int64_t total);

// A position on the horizontal axis.
struct chart_point
{
    std::string label;  // below the axis: a few characters
    std::string title;  // in the tooltip and the table
    std::string path{}; // of the list behind the point
};

// A chart has at most one series of each style, so that the legend is unambiguous.
enum class chart_style
{
    bars,
    line,
    comparison, // a dashed line: the previous period, event or cohort
    band,       // shades the points whose value is above 0
};

struct chart_series
{
    std::string name;
    chart_style style = chart_style::bars;
    std::vector<std::optional<std::int64_t>> values{}; // by point, not negative; missing ones leave a gap
    std::vector<std::string> texts{};                  // by point, where the formatted value says too little
};

// A numbered highlight that reaches from the top of a bar of the first series up to `up_to`.
struct chart_mark
{
    std::size_t point = 0;
    std::int64_t up_to = 0;
};

struct chart
{
    std::string id; // unique within the page
    std::string title;
    std::string axis; // what the points are: "Day", "Lesson"
    chart_scale scale;
    std::vector<chart_point> points{};
    std::vector<chart_series> series{};
    std::vector<chart_mark> marks{};
    std::string marks_name{};
    bool highlights_last = false; // the last point is the present: its bar stands out, with its value
};

// A series without any value above 0 is left out, unless it is the first.
nlohmann::json chart_json(const chart& graph);

// One row of a horizontal chart: a step of a funnel, or a part of a whole.
struct chart_row
{
    std::string title;
    std::int64_t count = 0;
    std::optional<std::int64_t> compared{}; // the count of the previous period or event
    std::string path{};                     // of the list behind the count
};

struct row_chart
{
    std::string title;
    std::vector<chart_row> rows;
    std::string name{};          // of the counts, for the legend
    std::string compared_name{}; // empty: no comparison
};

// Each row also says what share of the row above it is. The caller counts so that no row exceeds the one above.
nlohmann::json funnel_json(const page_translator& tr, const row_chart& graph);
// Each row also says what share of all rows it is.
nlohmann::json distribution_json(const page_translator& tr, const row_chart& graph);

} // namespace coursegate::site

// The period of a report in the reader's time zone, and the equally long period before it, with which it is compared.
#pragma once

#include "coursegate/site/chart.hpp"
#include "coursegate/site/request_reader.hpp"

#include <nlohmann/json_fwd.hpp>

#include <string>
#include <vector>

namespace coursegate::site {

inline constexpr int default_period_days = 30;

// `?days=`: 1, 7, 30, 90 or 365. Throws `request_error` for any other value.
int read_period_days(query_reader& query);

struct report_period
{
    // The last `days` days, including today.
    report_period(int days, base::time_point now, const reader& viewer);

    int days;
    // The start of each bar, followed by the end of the last. A bar is an hour of one day, a week of a year, and
    // otherwise a day. The first week is the short one.
    std::vector<base::time_point> bounds;
    std::vector<base::time_point> previous_bounds;
};

// A chart with a point for each bar of `period`, and no series yet.
chart period_chart(const page_translator& tr, const report_period& period, std::string id, std::string title,
    chart_scale scale);

// `periods` for templates/period_selector.part.html. `path` is the page's, with its other parameters.
nlohmann::json period_options_json(const page_translator& tr, int chosen_days, const std::string& path);

// One of the `metrics` of templates/metrics.part.html. `path` leads to the list behind the value.
nlohmann::json metric_json(
    std::string title, std::string value, std::string note = "", std::string path = "");
// "Previous period: 1,200 ₽", as the note of a metric.
std::string previous_period_note(const page_translator& tr, const std::string& value);

} // namespace coursegate::site

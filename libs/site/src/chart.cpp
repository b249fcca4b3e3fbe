#include "coursegate/site/chart.hpp"

#include "coursegate/site/local_dates.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <array>
#include <cmath>

namespace coursegate::site {
namespace {

// The plot is drawn in a box that the browser stretches. Labels lie outside it, so they keep their size on a phone.
constexpr std::int64_t point_width = 10;
constexpr std::int64_t plot_height = 1000;
constexpr std::int64_t min_bar_height = 6; // so that no value above 0 vanishes
constexpr std::int64_t max_gridlines = 5;
constexpr std::size_t max_axis_labels = 7; // a narrow chart shows every second one

constexpr std::array<std::string_view, 4> style_names{"bars", "line", "comparison", "band"};

std::vector<std::int64_t> round_steps(std::int64_t unit)
{
    std::vector<std::int64_t> out;
    for (auto power = unit; power < 100'000'000'000'000'000; power *= 10)
        out.insert(out.end(), {power, 2 * power, 5 * power});
    return out;
}

struct value_axis
{
    value_axis(const chart_scale& scale, std::int64_t largest)
    {
        const auto fits = [&](std::int64_t s) { return s * max_gridlines >= largest; };
        const auto found = std::ranges::find_if(scale.steps, fits);
        step = found != scale.steps.end() ? *found : largest;
        top = std::max<std::int64_t>(1, (largest + step - 1) / step) * step;
    }

    // `value` as a length, where the whole axis is `axis_length` long.
    std::int64_t length(std::int64_t value, std::int64_t axis_length) const
    {
        return std::llround(
            static_cast<double>(value) / static_cast<double>(top) * static_cast<double>(axis_length));
    }

    std::int64_t step = 1;
    std::int64_t top = 1;
};

// An SVG length, from tenths of a per cent.
std::string svg_percent(std::int64_t tenths)
{
    return std::to_string(tenths / 10) + "." + std::to_string(tenths % 10) + "%";
}

std::optional<std::int64_t> value_at(const chart_series& series, std::size_t point)
{
    return point < series.values.size() ? series.values[point] : std::nullopt;
}

std::int64_t left_of(std::size_t point)
{
    return static_cast<std::int64_t>(point) * point_width;
}

// In tenths of a per cent of the plot's width.
std::int64_t centre_of(std::size_t point, const chart& graph)
{
    return (left_of(point) + point_width / 2) * 1000 / left_of(graph.points.size());
}

std::string band_path(std::size_t point)
{
    return "M" + std::to_string(left_of(point)) + " 0v" + std::to_string(plot_height) + "h" +
           std::to_string(point_width) + "V0z";
}

std::string series_path(const chart& graph, const chart_series& series, const value_axis& axis)
{
    std::string out;
    for (std::size_t i = 0; i < graph.points.size(); ++i) {
        const auto value = value_at(series, i);
        if (!value)
            continue;
        const auto height = axis.length(*value, plot_height);
        if (series.style == chart_style::line || series.style == chart_style::comparison) {
            // "h0" has round caps drawn, so that a value between two gaps is a dot.
            const bool continues = i > 0 && value_at(series, i - 1);
            out += (continues ? "L" : "M") + std::to_string(left_of(i) + point_width / 2) + " " +
                   std::to_string(plot_height - height) + (continues ? "" : "h0");
        }
        else if (*value > 0)
            out += band_path(i);
    }
    return out;
}

// Bars lie outside the stretched box, which would distort their round corners.
nlohmann::json bar_json(const chart& graph, std::size_t point, std::int64_t from, std::int64_t to)
{
    const auto share = [&](double points) {
        const auto percent = std::to_string(points * 100 / static_cast<double>(graph.points.size()));
        return percent.substr(0, percent.find('.') + 3) + "%";
    };
    // A few bars stay slim.
    const double width = std::min(0.64, 0.06 * static_cast<double>(graph.points.size()));
    return {{"x", share(static_cast<double>(point) + (1 - width) / 2)}, {"width", share(width)},
        {"y", svg_percent(std::max<std::int64_t>(plot_height - to, 0))}, {"height", svg_percent(to - from)},
        {"current", false}};
}

nlohmann::json shape_json(const chart& graph, const chart_series& series, const value_axis& axis)
{
    nlohmann::json out{{"style", style_names.at(static_cast<std::size_t>(series.style))}, {"d", ""},
        {"bars", nlohmann::json::array()}};
    if (series.style != chart_style::bars) {
        out["d"] = series_path(graph, series, axis);
        return out;
    }
    for (std::size_t i = 0; i < graph.points.size(); ++i) {
        const auto value = value_at(series, i).value_or(0);
        if (value == 0)
            continue;
        auto bar = bar_json(graph, i, 0, std::max(axis.length(value, plot_height), min_bar_height));
        if (graph.highlights_last && i + 1 == graph.points.size())
            bar["current"] = {
                {"centre", svg_percent(centre_of(i, graph))}, {"value", graph.scale.format(value)}};
        out["bars"].push_back(std::move(bar));
    }
    return out;
}

void add_marks(nlohmann::json& out, const chart& graph, const value_axis& axis)
{
    // In a plot on a phone, in tenths of a per cent.
    constexpr std::int64_t badge_width = 90, badge_height = 130;
    auto bars = nlohmann::json::array();
    std::vector<std::pair<std::int64_t, std::int64_t>> badges;
    for (const auto& mark : graph.marks) {
        const auto from = axis.length(value_at(graph.series.front(), mark.point).value_or(0), plot_height);
        const auto to = std::max(axis.length(mark.up_to, plot_height), from + min_bar_height);
        bars.push_back(bar_json(graph, mark.point, from, to));
        const auto mark_x = centre_of(mark.point, graph);
        auto mark_y = std::max<std::int64_t>(plot_height - to, 0);
        const auto overlaps = [&](const auto& other) {
            return std::abs(other.first - mark_x) < badge_width &&
                   std::abs(other.second - mark_y) < badge_height;
        };
        while (std::ranges::any_of(badges, overlaps))
            mark_y += badge_height / 2;
        badges.emplace_back(mark_x, mark_y);
        out["marks"].push_back(
            {{"x", svg_percent(mark_x)}, {"y", svg_percent(mark_y)}, {"number", badges.size()}});
    }
    if (graph.marks.empty())
        return;
    out["shapes"].push_back({{"style", "mark"}, {"d", ""}, {"bars", bars}});
    out["legend"].push_back({{"style", "mark"}, {"name", graph.marks_name}});
}

// The tooltips, and the rows of the table. The table leaves out the points at which nothing happened.
void add_points(
    nlohmann::json& out, const chart& graph, const std::vector<const chart_series*>& visible_series)
{
    const auto stride = (graph.points.size() + max_axis_labels - 1) / max_axis_labels;
    for (std::size_t i = 0; i < graph.points.size(); ++i) {
        const auto& point = graph.points[i];
        const auto position = graph.highlights_last ? graph.points.size() - 1 - i : i;
        if (position % stride == 0)
            out["labels"].push_back({{"x", svg_percent(centre_of(i, graph))}, {"label", point.label},
                {"is_minor", position / stride % 2 == 1},
                {"is_current", graph.highlights_last && position == 0}});
        auto tooltip = point.title;
        auto cells = nlohmann::json::array();
        bool is_notable = std::ranges::count(graph.marks, i, &chart_mark::point) > 0;
        for (const auto* series : visible_series) {
            const auto value = value_at(*series, i);
            const auto text = i < series->texts.size() ? series->texts[i]
                              : value                  ? graph.scale.format(*value)
                                                       : "";
            is_notable = is_notable || value.value_or(0) > 0;
            if (!text.empty())
                tooltip += "\n" + series->name + ": " + text;
            cells.push_back({{"text", text}, {"path", cells.empty() && value > 0 ? point.path : ""}});
        }
        out["tooltips"].push_back({{"x", left_of(i)}, {"text", tooltip}});
        if (is_notable)
            out["table"].push_back({{"point", point.title}, {"cells", std::move(cells)}});
    }
}

nlohmann::json rows_json(const page_translator& tr, const row_chart& graph,
    const std::function<std::string(std::size_t)>& share_of)
{
    const bool compares = !graph.compared_name.empty();
    std::int64_t largest = 0;
    for (const auto& row : graph.rows)
        largest = std::max({largest, row.count, compares ? row.compared.value_or(0) : 0});
    const value_axis axis(count_scale(tr), largest);
    const auto width = [&](std::int64_t n) {
        return svg_percent(n > 0 ? std::max<std::int64_t>(axis.length(n, 1000), 3) : 0);
    };
    nlohmann::json out{{"plot", false}, {"has_legend", compares}, {"legend", nlohmann::json::array()}};
    if (compares)
        out["legend"] = {{{"style", "bars"}, {"name", graph.name}},
            {{"style", "compared"}, {"name", graph.compared_name}}};
    out["chart_title"] = graph.title;
    auto& list = out["row_list"];
    for (std::size_t i = 0; i < graph.rows.size(); ++i) {
        const auto& row = graph.rows[i];
        const bool is_compared = compares && row.compared;
        list["rows"].push_back({{"row", row.title}, {"count", tr.number(row.count)},
            {"path", row.count > 0 ? row.path : ""}, {"share", share_of(i)}, {"width", width(row.count)},
            {"compared", is_compared ? tr.number(*row.compared) : ""},
            {"compared_width", width(row.compared.value_or(0))}});
    }
    for (std::int64_t value = 0; value <= axis.top; value += axis.step)
        list["labels"].push_back({{"x", svg_percent(axis.length(value, 1000))}, {"label", tr.number(value)},
            {"is_minor", value > 0 && value < axis.top}});
    return out;
}

} // namespace

chart_scale count_scale(const page_translator& tr)
{
    return {[&tr](std::int64_t n) { return tr.number(n); }, round_steps(1)};
}

chart_scale money_scale(const page_translator& tr, base::currency in)
{
    return {[&tr, in](std::int64_t parts) { return base::format_money({parts, in}, tr.language()); },
        round_steps(std::llround(std::pow(10, base::decimals_of(in))))};
}

chart_scale duration_scale(const pages& site_pages, const page_translator& tr)
{
    constexpr std::int64_t second = 1000, minute = 60 * second, hour = 60 * minute;
    // Each multiple of a step is one that format_duration() writes exactly.
    std::vector<std::int64_t> steps{100, 200, 500, second, 2 * second, 5 * second, 10 * second, 20 * second,
        minute, 2 * minute, 5 * minute, 10 * minute, 20 * minute};
    for (const auto step : round_steps(hour))
        steps.push_back(step);
    return {[&site_pages, &tr](std::int64_t ms) {
                return ms == 0 ? "0"
                               : format_duration(std::chrono::milliseconds(ms), site_pages, tr.page_reader);
            },
        std::move(steps)};
}

chart_scale percent_scale()
{
    return {[](std::int64_t n) { return std::to_string(n) + "%"; }, {1, 2, 5, 10, 20}};
}

std::int64_t percent_of(std::int64_t part, std::int64_t total)
{
    if (part <= 0 || total <= 0)
        return 0;
    const auto rounded = std::llround(100.0 * static_cast<double>(part) / static_cast<double>(total));
    return part < total ? std::clamp<std::int64_t>(rounded, 1, 99) : rounded;
}

std::string format_share(std::int64_t part, std::int64_t total)
{
    return total > 0 ? std::to_string(percent_of(part, total)) + "%" : "—";
}

nlohmann::json chart_json(const chart& graph)
{
    std::vector<const chart_series*> visible_series;
    std::int64_t largest = 0;
    for (const auto& series : graph.series) {
        std::int64_t peak = 0;
        for (std::size_t i = 0; i < graph.points.size(); ++i)
            peak = std::max(peak, value_at(series, i).value_or(0));
        if (peak > 0 || visible_series.empty())
            visible_series.push_back(&series);
        if (series.style != chart_style::band)
            largest = std::max(largest, peak);
    }
    for (const auto& mark : graph.marks)
        largest = std::max(largest, mark.up_to);
    const value_axis axis(graph.scale, largest);

    // Every name is set, because a template would find a missing one in the page around the chart.
    nlohmann::json plot{{"id", graph.id}, {"axis", graph.axis}, {"width", left_of(graph.points.size())},
        {"names_axis", !graph.highlights_last}};
    for (const auto* list : {"legend", "columns", "shapes", "marks", "labels", "tooltips", "table"})
        plot[list] = nlohmann::json::array();
    for (auto value = axis.top; value >= 0; value -= axis.step)
        plot["gridlines"].push_back({{"y", svg_percent(plot_height - axis.length(value, plot_height))},
            {"label", graph.scale.format(value)}});
    for (const auto* series : visible_series) {
        const auto style = style_names.at(static_cast<std::size_t>(series->style));
        plot["legend"].push_back({{"style", style}, {"name", series->name}});
        plot["columns"].push_back({{"name", series->name}});
        auto& shapes = plot["shapes"];
        shapes.insert(series->style == chart_style::band ? shapes.begin() : shapes.end(),
            shape_json(graph, *series, axis));
    }
    add_marks(plot, graph, axis);
    add_points(plot, graph, visible_series);
    const bool repeats_title =
        plot["legend"].size() == 1 && graph.title.starts_with(graph.series.front().name);
    nlohmann::json out{{"chart_title", graph.title}, {"has_legend", !repeats_title}, {"row_list", false}};
    out["legend"] = std::move(plot["legend"]);
    out["plot"] = std::move(plot);
    return out;
}

nlohmann::json funnel_json(const page_translator& tr, const row_chart& graph)
{
    return rows_json(tr, graph, [&](std::size_t i) {
        return i > 0 && graph.rows[i - 1].count > 0
                   ? format_share(graph.rows[i].count, graph.rows[i - 1].count)
                   : "";
    });
}

nlohmann::json distribution_json(const page_translator& tr, const row_chart& graph)
{
    std::int64_t all = 0;
    for (const auto& row : graph.rows)
        all += row.count;
    return rows_json(tr, graph, [&](std::size_t i) { return format_share(graph.rows[i].count, all); });
}

} // namespace coursegate::site

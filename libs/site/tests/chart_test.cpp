#include "coursegate/site/chart.hpp"
#include "coursegate/site/local_dates.hpp"
#include "coursegate/site/report_period.hpp"

#include <catch2/catch.hpp>
#include <nlohmann/json.hpp>

using namespace coursegate;
using namespace coursegate::site;
using namespace std::chrono_literals;

namespace {

std::vector<std::string> members_of(const nlohmann::json& list, const char* name)
{
    std::vector<std::string> out;
    for (const auto& element : list)
        out.push_back(element.at(name));
    return out;
}

chart sample_chart()
{
    return {"id", "Title", "Lesson", percent_scale(), {{"1", "One"}, {"2", "Two", "/two"}, {"3", "Three"}},
        {{"All", chart_style::bars, {0, 37, 1}}}};
}

} // namespace

TEST_CASE("a chart's scale starts at zero, has round steps and covers every value and mark")
{
    auto graph = sample_chart();
    CHECK(members_of(chart_json(graph)["plot"]["gridlines"], "label") ==
          std::vector<std::string>{"40%", "30%", "20%", "10%", "0%"});
    graph.marks = {{1, 100}};
    CHECK(chart_json(graph)["plot"]["gridlines"][0]["label"] == "100%");
    graph = sample_chart();
    graph.series.front().values = {0, 0, 0};
    CHECK(
        members_of(chart_json(graph)["plot"]["gridlines"], "label") == std::vector<std::string>{"1%", "0%"});
}

TEST_CASE("a chart's legend names exactly what is drawn, and its table has the values")
{
    auto graph = sample_chart();
    // Longer than the chart.
    graph.series.push_back({"Before", chart_style::comparison, {std::nullopt, 5, 9, 99}});
    graph.series.push_back({"Nothing", chart_style::line, {0, 0}});
    graph.marks = {{1, 40}};
    graph.marks_name = "Drops";
    const auto data = chart_json(graph);
    CHECK(members_of(data["legend"], "name") == std::vector<std::string>{"All", "Before", "Drops"});
    CHECK(members_of(data["legend"], "style") == members_of(data["plot"]["shapes"], "style"));
    CHECK(data["plot"]["shapes"][1]["d"] == "M15 875h0L25 775");
    const auto& table = data["plot"]["table"];
    CHECK(members_of(table, "point") == std::vector<std::string>{"Two", "Three"});
    CHECK(members_of(table[0]["cells"], "text") == std::vector<std::string>{"37%", "5%"});
    CHECK(members_of(table[0]["cells"], "path") == std::vector<std::string>{"/two", ""});
}

TEST_CASE("a chart that ends at the present labels its last point, and shows that value")
{
    auto graph = sample_chart();
    graph.points.resize(30);
    graph.points.back().label = "Today";
    graph.series.front().values.resize(30, 20);
    graph.highlights_last = true;
    const auto plot = chart_json(graph)["plot"];
    CHECK(plot["labels"].back()["label"] == "Today");
    const auto& bars = plot["shapes"][0]["bars"];
    REQUIRE(bars.size() == 29); // a zero has none
    CHECK(bars.front()["current"] == false);
    CHECK(bars.back()["current"]["value"] == "20%");
    CHECK(bars.back()["height"] == "50.0%");
}

TEST_CASE("a share is 0% only of nothing, and 100% only of everything")
{
    CHECK(format_share(1, 1000) == "1%");
    CHECK(format_share(999, 1000) == "99%");
    CHECK(format_share(2, 3) == "67%");
    CHECK(format_share(0, 3) == "0%");
    CHECK(format_share(0, 0) == "—");
}

TEST_CASE("a period and the one before it meet at the reader's midnight, also when the clocks change")
{
    reader viewer;
    viewer.time_zone = "Europe/Berlin";
    const auto now = base::parse_iso8601("2026-10-25T22:30:00Z").value(); // 23:30 on a day of 25 hours
    const report_period today(1, now, viewer), week(7, now, viewer), year(365, now, viewer);
    CHECK(today.bounds.size() == 26);
    CHECK(today.previous_bounds.size() == 25);
    CHECK(format_date_time(week.bounds.front(), viewer) == "2026-10-19 00:00:00");
    CHECK(format_date_time(week.previous_bounds.front(), viewer) == "2026-10-12 00:00:00");
    CHECK(format_iso_date(year.bounds.front(), viewer) == "2025-10-26");
    CHECK(year.bounds.size() == 54);
    for (const auto& period : {today, week, year}) {
        CHECK(period.previous_bounds.back() == period.bounds.front());
        CHECK(period.bounds.back() == now + 30min);
    }
}

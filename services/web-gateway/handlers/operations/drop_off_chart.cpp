#include "handlers/operations/drop_off_chart.hpp"

#include "domain/lesson_drop_off.hpp"

#include "coursegate/site/chart.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::web_gateway {
namespace {

using texts::msg;

constexpr std::size_t max_named_drops = 3;

class drop_off_chart
{
public:
    drop_off_chart(const site::page_translator& tr, std::int64_t course_id,
        const std::vector<lesson_stats>& all, const std::vector<last_passed>& furthest)
        : tr_(tr), course_id_(course_id), furthest_(furthest)
    {
        for (const auto& lesson : all)
            if (lesson.passable) {
                lessons_.push_back(&lesson);
                numbers_.push_back(std::to_string(&lesson - all.data() + 1));
                ids_.push_back(lesson.lesson_id);
            }
        everybody_ = reach_of(&last_passed::people);
    }

    nlohmann::json to_json() const
    {
        if (everybody_.empty() || everybody_.front().reached == 0)
            return nullptr;
        site::chart chart{"drop-off", tr_.text(msg("Where students drop off")), tr_.text(msg("Lesson")),
            site::percent_scale()};
        for (std::size_t i = 0; i < lessons_.size(); ++i)
            chart.points.push_back({numbers_[i], title_of(i)});
        chart.series = {series(msg("All students"), site::chart_style::bars, &last_passed::people),
            series(msg("Enrolled in this period"), site::chart_style::line, &last_passed::joined_now),
            series(msg("Enrolled in the previous period"), site::chart_style::comparison,
                &last_passed::joined_before)};
        chart.marks_name = tr_.text(msg("Largest drops"));
        nlohmann::json out{{"drops", nlohmann::json::array()}};
        for (const auto i : largest_drops(everybody_, max_named_drops)) {
            chart.marks.push_back({i, site::percent_of(everybody_[i].reached, everybody_.front().reached)});
            out["drops"].push_back(drop_json(i));
        }
        out["chart"] = site::chart_json(chart);
        return out;
    }

private:
    std::vector<lesson_reach> reach_of(int last_passed::* group) const
    {
        std::map<std::int64_t, int> by_furthest;
        for (const auto& f : furthest_)
            by_furthest[f.lesson_id] = f.*group;
        return reach_by_lesson(ids_, by_furthest);
    }

    // In per cent of the group, so that groups of different sizes can be compared.
    site::chart_series series(std::string_view name, site::chart_style style, int last_passed::* group) const
    {
        const auto reach = reach_of(group);
        const auto size = reach.front().reached;
        site::chart_series out{tr_.text(name) + " (" + tr_.number(size) + ")", style};
        for (const auto& r : reach) {
            out.values.emplace_back(site::percent_of(r.went_on(), size));
            out.texts.push_back(tr_.number(r.went_on()) + " (" + site::format_share(r.went_on(), size) + ")");
        }
        return out;
    }

    std::string title_of(std::size_t i) const { return numbers_[i] + ". " + lessons_[i]->name(); }

    nlohmann::json drop_json(std::size_t i) const
    {
        const auto& row = everybody_[i];
        const auto inactive = reach_of(&last_passed::inactive)[i].stopped;
        const auto unknown = reach_of(&last_passed::without_account)[i].stopped;
        return {{"lesson_title", title_of(i)}, {"module_title", lessons_[i]->module_title},
            {"stopped", tr_.number(row.stopped)}, {"reached", tr_.number(row.reached)},
            {"share", site::format_share(row.stopped, row.reached)},
            {"inactive", inactive > 0 ? tr_.number(inactive) : ""},
            {"without_account", unknown > 0 ? tr_.number(unknown) : ""},
            {"count", unknown < row.stopped ? tr_.number(row.stopped - unknown) : ""},
            {"audience",
                "audience=stopped_at:" + std::to_string(ids_[i]) + "&course=" + std::to_string(course_id_)}};
    }

    const site::page_translator& tr_;
    std::int64_t course_id_;
    const std::vector<last_passed>& furthest_;
    std::vector<const lesson_stats*> lessons_; // those with tasks
    std::vector<std::string> numbers_;         // among all lessons, as students see them
    std::vector<std::int64_t> ids_;
    std::vector<lesson_reach> everybody_;
};

} // namespace

nlohmann::json drop_off_json(const site::page_translator& tr, std::int64_t course_id,
    const std::vector<lesson_stats>& lessons, const std::vector<last_passed>& furthest)
{
    return drop_off_chart(tr, course_id, lessons, furthest).to_json();
}

} // namespace coursegate::web_gateway

#include "commands/grant_output.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

namespace coursegate::ctl {
namespace {

std::optional<base::time_point> time_field(const nlohmann::json& data, const char* name)
{
    const auto found = data.find(name);
    if (found == data.end() || !found->is_string())
        return std::nullopt;
    const auto parsed = base::parse_iso8601(found->get<std::string>());
    return parsed.has_value() ? std::optional(*parsed) : std::nullopt;
}

std::string format_elapsed(
    const std::optional<base::time_point>& from, const std::optional<base::time_point>& to)
{
    if (!from || !to)
        return "–";
    return fmt::format("{:.0f} ms", std::chrono::duration<double, std::milli>(*to - *from).count());
}

} // namespace

std::string format_grant_line(const nlohmann::json& issued, const display_names& known,
    const std::optional<base::time_point>& passed_at)
{
    const auto user = issued.value("user_id", std::string{});
    const auto lesson = issued.value("lesson_id", std::int64_t{0});
    const auto student = known.students.find(user);
    const auto title = known.lessons.find(lesson);
    const auto seen = time_field(issued, "seen_at");
    const auto requested = time_field(issued, "requested_at");
    const auto confirmed = time_field(issued, "confirmed_at");
    const auto passed = passed_at ? passed_at : time_field(issued, "latest_passed_at");
    const auto what = fmt::format("{:<22} {:<34}", student == known.students.end() ? user : student->second,
        title == known.lessons.end() ? std::to_string(lesson) : title->second);
    if (!passed) { // bought, given, or open by rule
        const auto queued = time_field(issued, "queued_at");
        return fmt::format("{} {}: queued →({}) requested →({}) confirmed   {} total", what,
            issued.value("cause", std::string{}), format_elapsed(queued, requested),
            format_elapsed(requested, confirmed), format_elapsed(queued, confirmed));
    }
    return fmt::format("{} passed →({}{}) detected →({}) requested →({}) confirmed   {} total", what,
        passed_at ? "" : "at most ", format_elapsed(passed, seen), format_elapsed(seen, requested),
        format_elapsed(requested, confirmed), format_elapsed(passed, confirmed));
}

} // namespace coursegate::ctl

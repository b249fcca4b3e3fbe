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

std::string format_grant_line(const nlohmann::json& issued, const display_names& names,
    const std::optional<base::time_point>& passed_at)
{
    const auto user = issued.value("user_id", std::string{});
    const auto lesson = issued.value("lesson_id", std::int64_t{0});
    const auto student = names.students.find(user);
    const auto title = names.lessons.find(lesson);
    const auto seen_at = time_field(issued, "seen_at");
    const auto requested = time_field(issued, "requested_at");
    const auto confirmed = time_field(issued, "confirmed_at");
    const auto passed = passed_at ? passed_at : time_field(issued, "latest_passed_at");
    const auto subject =
        fmt::format("{:<22} {:<34}", student == names.students.end() ? user : student->second,
            title == names.lessons.end() ? std::to_string(lesson) : title->second);
    if (!passed) { // bought, given, or open by rule
        const auto queued = time_field(issued, "queued_at");
        return fmt::format("{} {}: queued →({}) requested →({}) confirmed   {} total", subject,
            issued.value("cause", std::string{}), format_elapsed(queued, requested),
            format_elapsed(requested, confirmed), format_elapsed(queued, confirmed));
    }
    return fmt::format("{} passed →({}{}) detected →({}) requested →({}) confirmed   {} total", subject,
        passed_at ? "" : "at most ", format_elapsed(passed, seen_at), format_elapsed(seen_at, requested),
        format_elapsed(requested, confirmed), format_elapsed(passed, confirmed));
}

} // namespace coursegate::ctl

// Formats a new grant for the terminal: student, lesson, and the milliseconds of each step.
#pragma once

#include "coursegate/base/clock.hpp"

#include <nlohmann/json_fwd.hpp>

#include <map>
#include <optional>
#include <string>

namespace coursegate::ctl {

struct display_names
{
    std::map<std::string, std::string> students; // user id -> email or name
    std::map<std::int64_t, std::string> lessons; // lesson id -> title
};

// `passed_at` is when the student passed on Stepik, if that is known to the millisecond (the sandbox reports
// it). Without it the line says "at most", from the interval that Stepik lets us see. A grant without a pass
// shows its cause instead.
std::string format_grant_line(const nlohmann::json& issued, const display_names& names,
    const std::optional<base::time_point>& passed_at);

} // namespace coursegate::ctl

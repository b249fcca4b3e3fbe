#include "coursegate/testkit/captured_log.hpp"

#include <algorithm>
#include <mutex>

namespace coursegate::testkit {
namespace {

std::mutex capturing;
std::vector<std::string> captured_lines;

void capture_line(std::string_view line)
{
    const std::lock_guard lock(capturing);
    captured_lines.emplace_back(line);
}

} // namespace

captured_log::captured_log(log::level lowest) : level_before_(log::current_level())
{
    {
        const std::lock_guard lock(capturing);
        captured_lines.clear();
    }
    sink_before_ = log::set_sink(&capture_line);
    log::set_level(lowest);
}

captured_log::~captured_log()
{
    log::set_level(level_before_);
    log::set_sink(sink_before_);
}

std::vector<std::string> captured_log::lines() const
{
    const std::lock_guard lock(capturing);
    return captured_lines;
}

std::ptrdiff_t captured_log::count(std::string_view part) const
{
    const auto contains_part = [&](const std::string& line) { return line.contains(part); };
    return std::ranges::count_if(lines(), contains_part);
}

} // namespace coursegate::testkit

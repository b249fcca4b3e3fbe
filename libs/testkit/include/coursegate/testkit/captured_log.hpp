// While it lives, captures the log lines of all threads instead of writing them to standard error. Only one
// instance at a time.
#pragma once

#include "coursegate/log/log.hpp"

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

namespace coursegate::testkit {

class captured_log
{
public:
    explicit captured_log(log::level lowest = log::level::info);
    ~captured_log();
    captured_log(const captured_log&) = delete;

    std::vector<std::string> lines() const;            // each a JSON object
    std::ptrdiff_t count(std::string_view part) const; // lines that contain `part`
    bool has(std::string_view part) const { return count(part) > 0; }

private:
    log::sink sink_before_;
    log::level level_before_;
};

} // namespace coursegate::testkit

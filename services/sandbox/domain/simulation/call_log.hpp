// The call log: counters by path and status, the peak load, and the latest calls.
#pragma once

#include "coursegate/base/clock.hpp"
#include "domain/simulation/fault_rules.hpp"

#include <array>
#include <cstdint>
#include <deque>
#include <map>
#include <string>
#include <string_view>
#include <tuple>

namespace coursegate::sandbox {

// "/api/lessons/1852228" → "/api/lessons/{id}": the form of a path in counters and recent calls. It hides a
// bot's token: "/bot{token}/sendMessage".
std::string path_pattern(std::string_view path);

struct call
{
    sandbox::target target = sandbox::target::stepik;
    std::string method;
    std::string path;    // pattern
    std::string detail;  // the call's subject; never contains a key or a code
    int status = 0;      // 0: no response
    std::string fault;   // the injected fault; empty if none
    bool failed = false; // Boomstream: Status Failed
    base::time_point at{};
    std::int64_t micros = 0; // until the response was passed to the server
};

class call_log
{
public:
    // A call arrives. False: over `per_second` calls within the last second (0: no limit).
    bool try_begin_call(target service, base::time_point now, int per_second);
    void record_finished_call(call finished);
    void clear();

    struct key
    {
        sandbox::target target;
        std::string path;
        int status;
        std::string fault;
        auto operator<=>(const key&) const = default;
    };
    struct call_count
    {
        std::int64_t calls = 0;
        std::int64_t failed = 0; // Boomstream: with Status Failed
    };
    const std::map<key, call_count>& counts() const { return counts_; }
    std::int64_t total_calls(target service) const;
    const std::deque<call>& recent() const { return recent_; } // newest first

    struct load
    {
        int in_flight = 0;
        int peak_in_flight = 0;
        int peak_per_second = 0; // in any window of one second
    };
    const load& load_of(target service) const { return meters_[static_cast<std::size_t>(service)].load; }

private:
    struct meter
    {
        sandbox::call_log::load load;
        std::deque<base::time_point> last_second;
    };
    std::map<key, call_count> counts_;
    std::deque<call> recent_;
    std::array<meter, base::enumerators<target>.size()> meters_{};
};

} // namespace coursegate::sandbox

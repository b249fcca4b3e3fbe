#include "domain/simulation/call_log.hpp"

#include "domain/string_helpers.hpp"

#include <algorithm>

namespace coursegate::sandbox {

namespace {
constexpr std::size_t max_recent_calls = 200;
}

std::string path_pattern(std::string_view path)
{
    std::string out;
    auto parts = split(path, '/');
    for (std::size_t i = 1; i < parts.size(); ++i) {
        const auto part = parts[i];
        const bool player = i == 1 && part.size() == 8 &&
                            std::ranges::all_of(part, [](unsigned char c) { return std::isalnum(c) != 0; });
        if (player)
            out += "/{code}";
        else if (part.starts_with("bot") && part.contains(':'))
            out += "/bot{token}";
        else if (to_integer(part) || (part.size() == 36 && part[8] == '-')) // a UUID
            out += "/{id}";
        else if (part.starts_with("cs_") || part.starts_with("re_")) // Stripe's
            out += "/{id}";
        else
            out.append("/").append(part);
    }
    return out;
}

bool call_log::try_begin_call(target service, base::time_point now, int per_second)
{
    auto& meter = meters_[static_cast<std::size_t>(service)];
    while (!meter.last_second.empty() && meter.last_second.front() + std::chrono::seconds(1) <= now)
        meter.last_second.pop_front();
    meter.last_second.push_back(now);
    const auto in_window = static_cast<int>(meter.last_second.size());
    meter.load.peak_per_second = std::max(meter.load.peak_per_second, in_window);
    ++meter.load.in_flight;
    meter.load.peak_in_flight = std::max(meter.load.peak_in_flight, meter.load.in_flight);
    return per_second <= 0 || in_window <= per_second;
}

void call_log::record_finished_call(call finished)
{
    auto& m = meters_[static_cast<std::size_t>(finished.target)];
    m.load.in_flight = std::max(0, m.load.in_flight - 1);
    auto& t = counts_[{finished.target, finished.path, finished.status, finished.fault}];
    ++t.calls;
    t.failed += finished.failed ? 1 : 0;
    recent_.push_front(std::move(finished));
    if (recent_.size() > max_recent_calls)
        recent_.pop_back();
}

void call_log::clear()
{
    counts_.clear();
    recent_.clear();
    for (auto& meter : meters_) {
        meter.last_second.clear();
        meter.load.peak_in_flight = meter.load.in_flight;
        meter.load.peak_per_second = 0;
    }
}

std::int64_t call_log::total_calls(target service) const
{
    std::int64_t out = 0;
    for (const auto& [k, v] : counts_)
        if (k.target == service)
            out += v.calls;
    return out;
}

} // namespace coursegate::sandbox

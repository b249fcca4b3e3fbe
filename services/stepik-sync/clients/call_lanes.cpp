#include "clients/call_lanes.hpp"

#include <utility>

namespace coursegate::stepik_sync {

budget::settings stepik_budget(double per_second, int at_once, std::string holder)
{
    using std::chrono::seconds;
    budget::settings out;
    out.provider = "stepik";
    out.holder = std::move(holder);
    out.per_second = per_second;
    out.at_once = out.at_once_in_all = at_once;
    out.recovery = std::chrono::minutes(10);
    out.lanes.resize(3); // in the order of the enum
    out.lanes[0].name = "sweep";
    // Well below 30 s: a queue that makes no progress for that long makes the daemon unready.
    out.lanes[0].patience = seconds(15);
    out.lanes[1].name = "structure";
    out.lanes[1].patience = seconds(120);
    out.lanes[2].name = "urgent";
    out.lanes[2].is_urgent = true;
    out.lanes[2].longest_quiet = seconds(2); // don't keep a person waiting
    return out;
}

} // namespace coursegate::stepik_sync

#include "coursegate/site/replay_guard.hpp"

#include "coursegate/site/signed_caller.hpp"

#include <functional>

namespace coursegate::site {

bool replay_guard::is_first_use(std::string_view header, base::time_point signed_at, base::time_point now)
{
    const auto second_of = [](base::time_point t) {
        return std::chrono::floor<std::chrono::seconds>(t.time_since_epoch());
    };
    // One second more, because read_caller() has looked at the clock a moment earlier.
    used_signatures_.erase(used_signatures_.begin(),
        used_signatures_.lower_bound(second_of(now - signature_ttl) - std::chrono::seconds(1)));
    // A hash is enough: only the gateway can make a header, and a collision refuses a request.
    return signed_at >= started_at_ &&
           used_signatures_[second_of(signed_at)].insert(std::hash<std::string_view>{}(header)).second;
}

} // namespace coursegate::site

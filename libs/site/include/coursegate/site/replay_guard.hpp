// Replay protection: accepts each request signed by web-gateway only once. The signature covers the request's id and
// the microsecond of signing, so no two requests share one.
#pragma once

#include "coursegate/base/clock.hpp"

#include <chrono>
#include <cstddef>
#include <map>
#include <string_view>
#include <unordered_set>

namespace coursegate::site {

// Lives on one executor. Keeps about 40 bytes for each request until its signature has expired. A crash loses
// this memory, so the next guard refuses whatever was signed before it began. Each process has its own guard:
// another instance of the daemon does not know what this one has seen.
class replay_guard
{
public:
    explicit replay_guard(base::time_point started_at = base::now()) : started_at_(started_at) {}

    // `header` is a Coursegate-Caller that read_caller() has accepted, `signed_at` what it read there.
    bool is_first_use(
        std::string_view header, base::time_point signed_at, base::time_point now = base::now());

private:
    base::time_point started_at_;
    // By the second of signing.
    std::map<std::chrono::seconds, std::unordered_set<std::size_t>> used_signatures_;
};

} // namespace coursegate::site

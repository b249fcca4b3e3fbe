// A connected course as web-gateway publishes it in catalog.v_courses: which course to read, and with which
// application.
#pragma once

#include "coursegate/base/clock.hpp"

#include <chrono>
#include <cstdint>
#include <string>

namespace coursegate::stepik_sync {

struct course_row
{
    std::int64_t course_id = 0;
    bool is_connected = false; // false: paused, or not in the catalogue at all
    std::string client_id;
    std::string secret_ciphertext;       // encrypted, see base::keyring
    std::chrono::seconds sweep_every{0}; // 0: use the daemon's setting
    base::time_point as_of{};            // when its author changed it last
};

} // namespace coursegate::stepik_sync

// A fixed moment for tests of pure functions.
#pragma once

#include "coursegate/base/clock.hpp"

namespace coursegate::testkit {

inline const base::time_point noon = base::parse_iso8601("2026-01-02T12:00:00Z").value();

} // namespace coursegate::testkit

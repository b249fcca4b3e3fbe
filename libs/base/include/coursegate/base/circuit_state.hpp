// The state of a circuit breaker. libs/http keeps it for each host, and libs/budget obeys and stores it.
#pragma once

#include "coursegate/base/enums.hpp"

namespace coursegate::base {

enum class circuit_state
{
    closed,
    open,  // calls fail at once
    trial, // one call tests whether the host is back
};
BOOST_DESCRIBE_ENUM(circuit_state, closed, open, trial)

constexpr circuit_state fallback_of(circuit_state)
{
    return circuit_state::open;
}

} // namespace coursegate::base

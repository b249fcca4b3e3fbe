// An optional value as JSON for API responses: null when it is empty.
#pragma once

#include "coursegate/base/clock.hpp"

#include <nlohmann/json.hpp>

#include <optional>
#include <type_traits>

namespace coursegate::site {

template <class T>
nlohmann::json json_of(const std::optional<T>& v)
{
    if (!v)
        return nullptr;
    if constexpr (std::is_same_v<T, base::time_point>)
        return base::to_iso8601(*v);
    else
        return *v;
}

} // namespace coursegate::site

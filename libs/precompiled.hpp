// What nearly every file includes; see the top CMakeLists.txt. Nothing may rely on it: include what you use.
#pragma once

#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/awaitable.hpp>
#include <boost/system/result.hpp>
#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

// Compiled once, in precompiled.cpp. Otherwise each file compiles a parser, a writer and a string for itself,
// which is a sixth of its compile time. The standard library does the same for its strings, but only up to
// C++17.
#define COURSEGATE_PARSE(TEXT)                                                                               \
    template <>                                                                                              \
    template <>                                                                                              \
    nlohmann::json nlohmann::json::parse(TEXT, parser_callback_t, bool, bool);
COURSEGATE_PARSE(const std::string&)
COURSEGATE_PARSE(std::string&)
COURSEGATE_PARSE(std::string&&)
COURSEGATE_PARSE(const std::string_view&)
COURSEGATE_PARSE(std::string_view&)
COURSEGATE_PARSE(std::string_view&&)
#undef COURSEGATE_PARSE
template <>
std::string nlohmann::json::dump(int, char, bool, error_handler_t) const;

#define COURSEGATE_TEMPLATE extern template
#include "precompiled_templates.hpp"
#undef COURSEGATE_TEMPLATE

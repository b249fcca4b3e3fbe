// When a lesson unlocks. An enumerator's name is also its value in the API and in the database. Decide by a `switch`
// without `default`, so that a new rule fails the build wherever it needs a decision.
#pragma once

#include <boost/describe/enum.hpp>
#include <boost/describe/enumerators.hpp>

#include <array>
#include <optional>
#include <string_view>

namespace coursegate::courses {

// API: RuleName.
BOOST_DEFINE_ENUM_CLASS(rule_kind, on_pass, always, on_enrollment, with_previous, after_days, manual)

// In the order in which authors see them.
inline constexpr auto rule_kinds = []<template <class...> class List, class... Each>(List<Each...>) {
    return std::array{Each::value...};
}(boost::describe::describe_enumerators<rule_kind>());

std::string_view to_string(rule_kind rule);
std::optional<rule_kind> parse_rule_kind(std::string_view name);

struct rule_properties
{
    std::string_view label; // translatable; it completes "Unlock …"
    bool needs_days = false;
    bool is_admin_only = false; // it unlocks lessons for other authors' students, too
};
rule_properties properties_of(rule_kind rule);

} // namespace coursegate::courses

#include "coursegate/courses/rule_kind.hpp"

#include "coursegate/texts/catalogue.hpp"

#include <boost/describe/enum_to_string.hpp>

#include <stdexcept>

namespace coursegate::courses {

std::string_view to_string(rule_kind rule)
{
    return boost::describe::enum_to_string(rule, "");
}

std::optional<rule_kind> parse_rule_kind(std::string_view name)
{
    for (const auto rule : rule_kinds)
        if (to_string(rule) == name)
            return rule;
    return std::nullopt;
}

rule_properties properties_of(rule_kind rule)
{
    switch (rule) {
    case rule_kind::on_pass:
        return {.label = texts::msg("when the lesson is passed")};
    case rule_kind::always:
        return {.label = texts::msg("for everyone with an account"), .is_admin_only = true};
    case rule_kind::on_enrollment:
        return {.label = texts::msg("for all enrolled students")};
    case rule_kind::with_previous:
        return {.label = texts::msg("with the previous lesson")};
    case rule_kind::after_days:
        return {.label = texts::msg("a set number of days after enrollment"), .needs_days = true};
    case rule_kind::manual:
        return {.label = texts::msg("manually only")};
    }
    throw std::logic_error("unknown access rule");
}

} // namespace coursegate::courses

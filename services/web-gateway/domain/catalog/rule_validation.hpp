// Validation of access rules and course settings.
//
// Who may set which rule is in domain/staff_permissions.hpp.
#pragma once

#include "domain/course.hpp"

#include <vector>

namespace coursegate::web_gateway {

// Throws `request_error` naming scope.
rule_scope validate_rule_scope(const std::string& name);

// Throws `request_error` naming rule.
courses::rule_kind validate_rule_kind(const std::string& name);

// Checks the rule's name and days and fills in scope_id for the scope `course`. Throws `request_error` naming
// scope_id, rule or days. The caller must check that the module or lesson exists.
access_rule validate_rule(std::int64_t course_id, rule_scope scope, std::optional<std::int64_t> scope_id,
    const std::string& rule, std::optional<std::int64_t> days);

// Throws `request_error` naming scope_id; returns the scope's id.
std::int64_t validate_scope_id(
    std::int64_t course_id, rule_scope scope, std::optional<std::int64_t> scope_id);

// An author may not change a value that the environment gives, because the next start would restore it. Throws
// `request_error` (set_by_environment) naming the field. Sending the same value is not a change.
void reject_env_overrides(const course_settings& desired, const course_settings& from_env);

// The source of the keys of the course in `desired`: `environment` for the environment's course (after the check
// above), else `admin`.
course_source credentials_source(
    const course_settings& desired, const std::optional<course_settings>& from_env);

} // namespace coursegate::web_gateway

// The errors specific to this service; the rest are in coursegate/site/request_error.hpp.
#pragma once

#include "domain/site_namespace.hpp"

#include "coursegate/site/request_error.hpp"

#include <array>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace coursegate::web_gateway {

// Public: listed in proto-schemas/http/openapi.yaml (a test compares).
namespace slug {
using namespace site::slug;

inline constexpr std::string_view course_ambiguous = "course_ambiguous";
inline constexpr std::string_view set_by_environment = "set_by_environment";
inline constexpr std::string_view has_another_account = "has_another_account";
inline constexpr std::string_view lesson_not_found = "lesson_not_found";
inline constexpr std::string_view module_not_found = "module_not_found";
inline constexpr std::string_view no_stepik_account = "no_stepik_account";
inline constexpr std::string_view proof_not_found = "proof_not_found";
inline constexpr std::string_view request_not_found = "request_not_found";
inline constexpr std::string_view rule_not_found = "rule_not_found";
inline constexpr std::string_view structure_unknown = "structure_unknown";
inline constexpr std::string_view too_many_keys = "too_many_keys";
inline constexpr std::string_view user_not_found = "user_not_found";
inline constexpr std::string_view wrong_code = "wrong_code";

inline constexpr std::array own{course_ambiguous, set_by_environment, has_another_account, lesson_not_found,
    module_not_found, no_stepik_account, proof_not_found, request_not_found, rule_not_found,
    structure_unknown, too_many_keys, user_not_found, wrong_code};
} // namespace slug

// The error for a lesson id that more than one course contains.
inline request_error ambiguous_course_error(const std::vector<std::int64_t>& ids)
{
    std::string names;
    for (const auto id : ids)
        names += (names.empty() ? "" : ", ") + std::to_string(id);
    return request_error(error_kind::conflict, slug::course_ambiguous,
        "This lesson is in several courses; specify one of them: " + names + ".", "course");
}

} // namespace coursegate::web_gateway

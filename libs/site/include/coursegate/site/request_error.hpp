// The rejection of a user's input: what was wrong and in which field, in words that the user understands.
//
// It is an exception, not a result, because it must roll back the transaction that it is thrown in, including
// earlier writes, and no code between the throw and the route's boundary has anything to decide.
#pragma once

#include "coursegate/input/error_message.hpp"

#include <array>
#include <stdexcept>
#include <string>
#include <string_view>
#include <utility>

namespace coursegate::site {

// What clients switch on. Public: listed in proto-schemas/http/openapi.yaml. A service adds its own.
namespace slug {
inline constexpr std::string_view course_not_found = "course_not_found";
inline constexpr std::string_view database_unavailable = "database_unavailable";
inline constexpr std::string_view duplicate = "duplicate";
inline constexpr std::string_view forbidden = "forbidden";
inline constexpr std::string_view idempotency_key_reused = "idempotency_key_reused";
inline constexpr std::string_view invalid_json = "invalid_json";
inline constexpr std::string_view invalid_value = "invalid_value";
inline constexpr std::string_view missing_field = "missing_field";
inline constexpr std::string_view not_found = "not_found";
inline constexpr std::string_view outcome_unknown = "outcome_unknown";
inline constexpr std::string_view outdated = "outdated";
inline constexpr std::string_view too_many_requests = "too_many_requests";
inline constexpr std::string_view unauthorized = "unauthorized";
inline constexpr std::string_view unavailable = "unavailable";
inline constexpr std::string_view unknown_field = "unknown_field";
inline constexpr std::string_view wrong_type = "wrong_type";

inline constexpr std::array general{course_not_found, database_unavailable, duplicate, forbidden,
    idempotency_key_reused, invalid_json, invalid_value, missing_field, not_found, outcome_unknown, outdated,
    too_many_requests, unauthorized, unavailable, unknown_field, wrong_type};
} // namespace slug

enum class error_kind
{
    invalid,      // the input itself is wrong
    unauthorized, // no token or key, or not one of ours
    forbidden,    // authenticated, but not allowed
    not_found,    // the input names something that does not exist
    conflict,     // the input is well-formed, but conflicts with existing data
    outdated,     // the input was based on a version that has since changed
};

class request_error : public std::runtime_error
{
public:
    // `field` as the client wrote it: "email", "parts[1].boom_media"; a query or path parameter by its name.
    request_error(error_kind kind, std::string_view slug, std::string message, std::string field = {})
        : std::runtime_error(std::move(message)), kind_(kind), slug_(slug), field_(std::move(field))
    {}

    error_kind kind() const { return kind_; }
    const std::string& slug() const { return slug_; }
    const std::string& field() const { return field_; }
    std::string message() const { return what(); }

    // The translatable message for pages, if there is one. Its placeholder {field} is filled with the field's
    // label.
    const input::error_message& user_message() const { return user_message_; }
    void set_user_message(input::error_message message) { user_message_ = std::move(message); }

private:
    error_kind kind_;
    std::string slug_;
    std::string field_;
    input::error_message user_message_{};
};

// The most frequent request error.
inline request_error invalid(std::string field, std::string message)
{
    return request_error(error_kind::invalid, slug::invalid_value, std::move(message), std::move(field));
}

inline request_error invalid(std::string field, input::error_message message)
{
    auto out = invalid(std::move(field), message.in_english());
    out.set_user_message(std::move(message));
    return out;
}

inline request_error not_found(std::string message, std::string field = {})
{
    return request_error(error_kind::not_found, slug::not_found, std::move(message), std::move(field));
}

} // namespace coursegate::site

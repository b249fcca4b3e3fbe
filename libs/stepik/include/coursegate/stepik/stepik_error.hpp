// Errors of calls to Stepik. The detail is a message without secrets. From the response body it quotes at most the
// first 160 characters of Stepik's `detail` or `error`.
#pragma once

#include "coursegate/base/result.hpp"

namespace coursegate::stepik {

enum class stepik_errc
{
    unreachable = 1, // no whole response: resolver, connection, deadline, open circuit
    server_error,    // 5xx
    rate_limited,    // 429 (or 497 from the token endpoint), or a pause after one
    busy,            // no permit was available in time; Stepik was not asked
    wrong_secret,    // the token endpoint does not know the application
    unreadable_key,  // the stored secret can't be decrypted
    token_refused,   // 401 with a fresh token
    forbidden,       // 403
    not_found,       // 404
    refused,         // another 4xx
    bad_response,    // not what the API is documented to return
    not_connected,   // the student has no token that Stepik accepts
};

const std::error_category& stepik_category() noexcept;
std::error_code make_error_code(stepik_errc code) noexcept;

// True if the error may concern only the requested object, and not the course or its application.
bool is_object_specific_error(const base::error& error);

// True when asking again soon may help.
bool is_transient_error(const base::error& error);

} // namespace coursegate::stepik

template <>
struct std::is_error_code_enum<coursegate::stepik::stepik_errc> : std::true_type
{};

// The outcome of a call to a provider that speaks JSON over HTTP.
#pragma once

#include "coursegate/base/clock.hpp"
#include "coursegate/http/client.hpp"

#include <nlohmann/json.hpp>

#include <optional>
#include <string>

namespace coursegate::billing {

struct provider_reply
{
    int status = 0; // 0: no response, or an unreadable one
    nlohmann::json body{};
    std::string problem{}; // the provider's error code, or our own description
    std::optional<base::time_point> retry_at{};

    bool is_ok() const { return status == 200; }
    // A definite rejection: the call had no effect and will have none. After 429 or 5xx the outcome is unknown, so we
    // retry the same request.
    bool is_rejected() const { return status >= 400 && status < 500 && status != 429; }
    bool is_auth_error() const { return status == 401 || status == 403; }
};

// Parses the response, and counts the call in the metrics.
provider_reply parse_provider_reply(base::result<http::client_response> result, const std::string& provider);

// The response for a call whose outcome is unknown.
template <class Response>
Response unknown_outcome_response(const provider_reply& reply)
{
    Response out;
    out.is_known = false;
    out.detail = reply.problem;
    out.next_poll_at = reply.retry_at;
    if (reply.is_auth_error())
        out.last_error = reply.problem;
    return out;
}

} // namespace coursegate::billing

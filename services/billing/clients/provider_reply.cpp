#include "clients/provider_reply.hpp"

#include "coursegate/metrics/metrics.hpp"

namespace coursegate::billing {

provider_reply parse_provider_reply(base::result<http::client_response> result, const std::string& provider)
{
    provider_reply out;
    if (result.has_value()) {
        out.status = result->status;
        out.body = nlohmann::json::parse(result->body, nullptr, false);
        if (const auto pause = result->retry_after())
            out.retry_at = base::now() + *pause;
        if (!out.is_ok())
            out.problem = "status " + std::to_string(out.status);
        else if (!out.body.is_object())
            out.status = 0;
    }
    else
        out.problem = result.error().detail;
    metrics::get_counter("coursegate_payment_calls_total", "Requests to payment providers, by result",
        {{"provider", provider}, {"status", std::to_string(out.status)}})
        .increment();
    return out;
}

} // namespace coursegate::billing

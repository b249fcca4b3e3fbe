#include "handlers/middleware/sign_in_log.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/base/text.hpp"
#include "coursegate/http/trusted_proxies.hpp"
#include "coursegate/input/email.hpp"
#include "coursegate/input/text_cleanup.hpp"
#include "coursegate/metrics/metrics.hpp"

namespace coursegate::web_gateway {
namespace {

// Enough bytes to tell accounts apart and to find the lines about one account.
constexpr std::size_t logged_hmac_length = 8;

std::string account_fingerprint(const gateway& app, std::string_view account)
{
    if (account.empty())
        return {};
    const auto email = input::parse_email(account);
    const auto hmac = app.keys.hmac(
        "tried_account", base::to_lower(email.value ? *email.value : input::normalize_ascii(account)));
    return base::to_hex(std::string_view(hmac).substr(0, logged_hmac_length));
}

} // namespace

void log_failed_sign_in(const gateway& app, const http::request& request, std::string_view method,
    sign_in_failure failure, std::string_view account, std::string_view detail)
{
    const auto outcome = base::name_of(failure);
    metrics::get_counter("coursegate_sign_ins_total", "Website sign-in attempts, by outcome",
        {{"outcome", std::string(outcome)}, {"method", std::string(method)}})
        .increment();
    const auto network = http::anonymize_address(request.remote_address);
    const auto kind = network + " " + std::string(method) + " " + std::string(outcome);
    app.failed_sign_ins->write(kind, request.log, log::level::warning, "sign-in failed",
        {{"method", method}, {"outcome", outcome}, {"network", network},
            {"account", account_fingerprint(app, account)}, {"detail", detail}});
}

void add_caller_to_log(http::request& request, const std::string& caller)
{
    request.log = request.log.with({{"caller", caller}});
}

} // namespace coursegate::web_gateway

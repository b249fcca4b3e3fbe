#include "handlers/middleware/api_caller.hpp"

#include "domain/errors.hpp"
#include "handlers/middleware/api_key_lookup.hpp"
#include "handlers/middleware/daemon_caller.hpp"
#include "storage/accounts/users.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/site/handler_responses.hpp"

namespace coursegate::web_gateway {
namespace {

async::task<http::response> run_and_map_errors(const api_work& work, std::optional<rate_limit_status>& quota)
{
    try {
        co_return co_await work(quota);
    }
    catch (const db::constraint_violation& violation) {
        // Two concurrent requests wrote the same unique value, and the other request won.
        const auto field = field_of_constraint(violation.constraint);
        if (!field)
            throw;
        throw request_error(
            error_kind::conflict, slug::duplicate, "This value was just assigned to another user.", *field);
    }
}

} // namespace

std::optional<std::string> bearer_token(const http::request& request)
{
    constexpr std::string_view bearer = "Bearer ";
    const auto header = request.headers.get("Authorization");
    if (!header || !header->starts_with(bearer))
        return std::nullopt;
    return header->substr(bearer.size());
}

async::task<std::optional<key_caller>> identify_key_caller(gateway& app, const http::request& request)
{
    const auto bearer = bearer_token(request).value_or("");
    auto daemon = co_await find_daemon_caller(app, request, bearer);
    if (daemon)
        co_return daemon;
    if (!is_api_key(bearer))
        co_return std::nullopt;
    key_caller out;
    out.key_hash = base::sha256(bearer);
    auto owner = co_await look_up_api_key(app, request, out.key_hash);
    if (!owner)
        co_return std::nullopt;
    out.owner = std::move(*owner);
    co_return out;
}

async::task<std::optional<key_caller>> find_key_caller(gateway& app, const http::request& request)
{
    auto caller = co_await identify_key_caller(app, request);
    if (!caller || !caller->daemon.empty())
        co_return caller;
    auto out = std::move(*caller);
    if (app.api_limits.is_enabled())
        out.quota = app.api_limits.try_acquire(base::to_string(out.owner.key_id), rate_limiter::clock::now());
    if (out.owner.should_record_use) {
        co_await app.db.transact([&](db::transaction& tx) { record_api_key_used(tx, out.owner.key_id); });
    }
    co_return out;
}

http::response too_many_requests(const rate_limit_status& quota)
{
    auto out = http::response::error(429, std::string(slug::too_many_requests),
        "Rate limit exceeded for this API key: " + std::to_string(quota.limit) +
            " requests per minute are allowed.");
    out.headers.set("Retry-After", std::to_string(quota.retry_after.count()));
    return out;
}

async::task<http::response> run_api_call(http::request& request, api_work work)
{
    std::optional<rate_limit_status> quota;
    const response_factory make = [&] { return run_and_map_errors(work, quota); };
    auto out = co_await respond_with_json(request, make);
    if (quota) {
        out.headers.set("RateLimit-Limit", std::to_string(quota->limit));
        out.headers.set("RateLimit-Remaining", std::to_string(quota->remaining));
        out.headers.set("RateLimit-Reset", std::to_string(quota->reset_after.count()));
    }
    co_return out;
}

} // namespace coursegate::web_gateway

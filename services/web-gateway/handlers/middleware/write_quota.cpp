#include "handlers/middleware/write_quota.hpp"

#include "storage/daily_limits.hpp"

#include "coursegate/site/limit_reached.hpp"
#include "coursegate/site/request_error.hpp"
#include "coursegate/texts/catalogue.hpp"

#include <algorithm>
#include <array>
#include <string_view>

namespace coursegate::web_gateway {
namespace {

constexpr std::size_t max_tracked_users = 100'000;

bool is_exempt_from_quota(const http::request& request)
{
    constexpr auto account_security_paths = std::to_array<std::string_view>(
        {"/login/", "/logout", "/profile/sessions/", "/profile/api-keys/revoke", "/profile/password",
            "/profile/delete", "/v1/me/sessions", "/v1/me/api-keys/"});
    return request.method == "GET" || request.method == "HEAD" ||
           std::ranges::any_of(
               account_security_paths, [&](std::string_view path) { return request.path.starts_with(path); });
}

} // namespace

void write_quota::set_limit(db::pool& db, std::int64_t bytes_a_day)
{
    db_ = &db;
    bytes_per_day_ = bytes_a_day;
    people_.clear();
}

async::task<void> write_quota::enforce(std::string person, const http::request& request)
{
    if (bytes_per_day_ == 0 || is_exempt_from_quota(request))
        co_return;
    if (people_.size() >= max_tracked_users)
        people_.clear();
    const auto now = std::chrono::steady_clock::now();
    auto& usage = people_[person];
    bool is_exceeded = usage.exceeded_at.has_value();
    if (is_exceeded ? now - *usage.exceeded_at > std::chrono::minutes(1)
                    : ++usage.writes >= writes_between_checks)
    {
        usage.writes = 0;
        const auto principal = "user/" + person;
        const auto bytes = co_await db_->read_once(
            [&principal](db::transaction& tx) { return daily_audit_usage(tx, principal); });
        is_exceeded = bytes > bytes_per_day_;
        // Look the person up again: another request may have cleared the map during the query.
        people_[person].exceeded_at = is_exceeded ? std::optional(now) : std::nullopt;
    }
    if (is_exceeded)
        throw site::limit_reached(
            {}, {std::string(texts::msg(
                     "You have made too many changes in the last 24 hours. Try again later. Your earlier "
                     "changes are saved.")),
                    {}});
}

} // namespace coursegate::web_gateway

#include "coursegate/site/body_announcement.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/site/signed_caller.hpp"

#include <charconv>
#include <chrono>
#include <cstdint>
#include <string>

namespace coursegate::site {
namespace {

constexpr std::string_view body_header = "Coursegate-Body";

std::int64_t unix_second_of(base::time_point time)
{
    return std::chrono::floor<std::chrono::seconds>(time.time_since_epoch()).count();
}

// <second>.<hex of HMAC-SHA256>. No signed part contains a blank, so the concatenation is unambiguous.
std::string sign_body_announcement(const base::secret& token, std::int64_t second, std::string_view method,
    std::string_view target, std::size_t bytes)
{
    const auto timestamp = std::to_string(second);
    const auto all =
        timestamp + " " + std::string(method) + " " + std::string(target) + " " + std::to_string(bytes);
    return timestamp + "." +
           base::to_hex(base::hmac_sha256(base::hmac_sha256(token.expose(), "coursegate body"), all));
}

} // namespace

void announce_body(
    const base::secret& token, std::string_view target, http::client_request& request, base::time_point now)
{
    if (request.body.size() > http::unchecked_body)
        request.headers.set(std::string(body_header),
            sign_body_announcement(token, unix_second_of(now), request.method, target, request.body.size()));
}

bool is_body_announced(
    const base::secret& token, const http::request& request, std::size_t bytes, base::time_point now)
{
    const auto announcement = request.headers.get(body_header).value_or("");
    std::int64_t second = 0; // stays 0, which is long ago, if the header begins with no number
    std::from_chars(announcement.data(), announcement.data() + announcement.size(), second);
    const auto current_second = unix_second_of(now);
    if (token.empty() || second < current_second - signature_ttl.count() ||
        second > current_second + signature_ttl.count())
        return false;
    return base::equal_in_constant_time(
        announcement, sign_body_announcement(token, second, request.method, request.target, bytes));
}

} // namespace coursegate::site

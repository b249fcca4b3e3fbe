#include "domain/sign_in/telegram_widget.hpp"

#include "domain/errors.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/site/validation.hpp"

#include <charconv>
#include <limits>
#include <map>

namespace coursegate::web_gateway {
namespace {

constexpr std::size_t max_fields = 20;

std::int64_t parse_integer_field(const std::map<std::string, std::string>& fields, const std::string& name)
{
    const auto it = fields.find(name);
    std::int64_t out = 0;
    const auto* begin = it == fields.end() ? nullptr : it->second.data();
    const auto* end = it == fields.end() ? nullptr : begin + it->second.size();
    const auto parsed = std::from_chars(begin, end, out);
    if (begin == end || parsed.ec != std::errc() || parsed.ptr != end || out <= 0)
        throw invalid(name, "Telegram sign-in data is missing a numeric field.");
    return out;
}

} // namespace

widget_login verify_widget_login(const std::vector<std::pair<std::string, std::string>>& fields,
    const base::secret& bot_token, base::time_point now)
{
    std::map<std::string, std::string> sorted;
    if (fields.size() > max_fields)
        throw invalid({}, "Telegram sign-in data has too many fields.");
    for (const auto& [name, value] : fields) {
        if (has_control_chars(name) || has_control_chars(value))
            throw invalid({}, "Telegram sign-in data contains control characters.");
        if (!sorted.emplace(name, value).second)
            throw invalid(name, "Telegram sign-in data has a duplicate field.");
    }
    widget_login out;
    out.signature = sorted["hash"];
    sorted.erase("hash");
    std::string signed_text;
    for (const auto& [name, value] : sorted)
        signed_text += (signed_text.empty() ? "" : "\n") + name + "=" + value;
    const auto expected = base::to_hex(base::hmac_sha256(base::sha256(bot_token.expose()), signed_text));
    if (!base::equal_in_constant_time(out.signature, expected))
        throw invalid("hash", "Telegram sign-in data has an invalid signature.");

    const auto seconds = std::chrono::duration_cast<std::chrono::seconds>(now.time_since_epoch()).count();
    const auto auth_date = parse_integer_field(sorted, "auth_date");
    constexpr std::int64_t clock_skew = 60;
    if (auth_date > seconds + clock_skew)
        throw invalid("auth_date", "Telegram sign-in data has a timestamp in the future.");
    if (auth_date < seconds - std::chrono::seconds(widget_ttl).count())
        throw invalid("auth_date", "Telegram sign-in data has expired.");
    out.telegram_id = parse_integer_field(sorted, "id");
    if (const auto name = sorted.find("username"); name != sorted.end())
        out.username = name->second;
    return out;
}

} // namespace coursegate::web_gateway

#include "domain/sign_in/telegram_init_data.hpp"

#include "domain/errors.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/site/form.hpp"
#include "coursegate/site/validation.hpp"

#include <algorithm>
#include <charconv>
#include <map>

namespace coursegate::web_gateway {
namespace {

using field_map = std::map<std::string, std::string>;

request_error invalid_init_data(const char* reason)
{
    return invalid("init_data", std::string("Invalid Telegram Mini App init data: ") + reason + ".");
}

field_map parse_fields(std::string_view text)
{
    if (text.size() > init_data::max_bytes)
        throw invalid_init_data("too long");
    field_map out;
    while (!text.empty()) {
        const auto end = text.find('&');
        const auto pair = text.substr(0, end);
        text = end == text.npos ? std::string_view{} : text.substr(end + 1);
        const auto equals = pair.find('=');
        if (equals == pair.npos || equals == 0)
            throw invalid_init_data("a field has no name");
        auto name = decode_form_text(pair.substr(0, equals));
        auto value = decode_form_text(pair.substr(equals + 1));
        if (has_control_chars(name) || has_control_chars(value))
            throw invalid_init_data("a field contains control characters");
        if (!out.emplace(std::move(name), std::move(value)).second)
            throw invalid_init_data("duplicate field");
        if (out.size() > init_data::max_fields)
            throw invalid_init_data("too many fields");
    }
    return out;
}

std::string extract_field(field_map& fields, const char* name)
{
    const auto it = fields.find(name);
    if (it == fields.end())
        return {};
    auto out = std::move(it->second);
    fields.erase(it);
    return out;
}

// Every bot is tried, so that the time taken does not tell which one it was.
bool has_valid_signature(
    const std::string& hash, const std::string& signed_text, const std::vector<base::secret>& bot_tokens)
{
    bool out = false;
    for (const auto& token : bot_tokens) {
        const auto key = base::hmac_sha256("WebAppData", token.expose());
        const auto expected = base::to_hex(base::hmac_sha256(key, signed_text));
        if (base::equal_in_constant_time(hash, expected))
            out = true;
    }
    return out;
}

// Some clients reuse the same launch data for a day.
bool is_auth_date_expired(const field_map& fields, base::time_point now)
{
    const auto it = fields.find("auth_date");
    if (it == fields.end())
        throw invalid_init_data("auth_date is missing");
    const auto& text = it->second;
    std::int64_t date = 0;
    const auto* end = text.data() + text.size();
    const auto [stopped, ec] = std::from_chars(text.data(), end, date);
    if (ec != std::errc() || stopped != end || date <= 0)
        throw invalid_init_data("auth_date is invalid");
    const auto seconds = std::chrono::duration_cast<std::chrono::seconds>(now.time_since_epoch()).count();
    constexpr std::int64_t clock_skew = 60;
    if (date > seconds + clock_skew)
        throw invalid_init_data("auth_date is in the future");
    return date < seconds - std::chrono::seconds(init_data_ttl).count();
}

} // namespace

init_data verify_init_data(
    std::string_view text, const std::vector<base::secret>& bot_tokens, base::time_point now)
{
    auto fields = parse_fields(text);
    init_data out;
    out.hash = extract_field(fields, "hash");
    // The hash covers all other fields, including `signature` (Telegram's signature for third parties).
    std::string signed_text;
    for (const auto& [name, value] : fields)
        signed_text += (signed_text.empty() ? "" : "\n") + name + "=" + value;
    if (!has_valid_signature(out.hash, signed_text, bot_tokens))
        throw invalid_init_data("the signature does not match any configured bot");
    out.is_expired = is_auth_date_expired(fields, now);
    out.signed_at = base::time_point(std::chrono::seconds(std::stoll(fields.at("auth_date"))));
    out.user = extract_field(fields, "user");
    out.start_param = extract_field(fields, "start_param");
    if (out.user.empty())
        throw invalid_init_data("the user is missing");
    return out;
}

} // namespace coursegate::web_gateway

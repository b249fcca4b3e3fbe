#include "handlers/sign_in/totp.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/base/text.hpp"
#include "coursegate/images/qr_code.hpp"
#include "coursegate/input/text_cleanup.hpp"
#include "coursegate/site/school_branding.hpp"

#include <liboath/oath.h>

#include <cstdlib>
#include <memory>
#include <stdexcept>

namespace coursegate::web_gateway {
namespace {

constexpr std::size_t secret_bytes = 20;
constexpr std::size_t recovery_bytes = 5; // 8 letters and digits: 40 bits, behind a limit on guesses
constexpr int recovery_code_count = 10;
constexpr unsigned step_seconds = 30;
constexpr std::size_t allowed_step_drift = 1; // clocks differ

void init_liboath()
{
    static const int started = oath_init();
    if (started != OATH_OK)
        throw std::runtime_error("could not initialize liboath");
}

std::string base32(const std::string& bytes)
{
    init_liboath();
    char* text = nullptr;
    std::size_t length = 0;
    if (oath_base32_encode(bytes.data(), bytes.size(), &text, &length) != OATH_OK)
        throw std::runtime_error("liboath could not encode base32");
    const std::unique_ptr<char, decltype(&std::free)> owner(text, std::free);
    std::string out(text, length);
    out.erase(out.find_last_not_of('=') + 1);
    return out;
}

std::string group_characters(const std::string& text, char separator)
{
    std::string out;
    for (std::size_t position = 0; position < text.size(); position += 4)
        out += (position == 0 ? std::string() : std::string(1, separator)) + text.substr(position, 4);
    return out;
}

} // namespace

base::secret generate_totp_secret()
{
    return base::secret(base::random_bytes(secret_bytes));
}

std::string format_totp_secret(const base::secret& secret)
{
    return group_characters(base32(secret.expose()), ' ');
}

totp_qr_code make_totp_qr_code(const base::secret& secret, const std::string& account)
{
    auto name = site::name_of_school();
    std::erase(name, ':'); // a colon separates issuer and account
    const auto issuer = base::percent_encode(name);
    totp_qr_code out;
    out.uri = "otpauth://totp/" + issuer + ":" + base::percent_encode(account) +
              "?secret=" + base32(secret.expose()) + "&issuer=" + issuer;
    const auto code = images::make_qr_code(out.uri);
    out.size = code.side;
    out.path = images::svg_path_of(code);
    return out;
}

std::optional<std::int64_t> verify_totp_code(
    const base::secret& secret, const std::string& digits, base::time_point now)
{
    init_liboath();
    if (digits.size() != 6 || digits.find_first_not_of("0123456789") != digits.npos)
        return std::nullopt;
    const auto& key = secret.expose();
    const auto seconds = std::chrono::system_clock::to_time_t(now);
    int step_offset = 0;
    if (oath_totp_validate2(key.data(), key.size(), seconds, step_seconds, 0, allowed_step_drift,
            &step_offset, digits.c_str()) < 0)
        return std::nullopt;
    return std::optional<std::int64_t>(seconds / step_seconds + step_offset);
}

std::vector<std::string> generate_recovery_codes()
{
    std::vector<std::string> out;
    for (int i = 0; i < recovery_code_count; ++i)
        out.push_back(group_characters(base::to_lower(base32(base::random_bytes(recovery_bytes))), '-'));
    return out;
}

std::string normalize_recovery_code(std::string_view entered)
{
    return base::to_lower(input::strip_digit_separators(entered));
}

} // namespace coursegate::web_gateway

// The six digits that an authenticator app shows, new every 30 seconds (TOTP, RFC 6238, by liboath), and how
// the app gets the site's secret: from a QR code (by libqrencode) or by typing.
#pragma once

#include "coursegate/base/clock.hpp"
#include "coursegate/base/secret.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace coursegate::web_gateway {

base::secret generate_totp_secret(); // 20 random bytes

// "JBSW Y3DP …": as people type it.
std::string format_totp_secret(const base::secret& secret);

struct totp_qr_code
{
    int size = 0;     // in squares, including the quiet border
    std::string path; // the SVG path of the dark squares
    std::string uri;  // the otpauth URL, which an app on the same device can open
};
// The app labels the entry with the school's name and `account`.
totp_qr_code make_totp_qr_code(const base::secret& secret, const std::string& account);

// The 30-second step that `digits` belong to: the current one, the previous or the next. Nullopt: the digits are
// wrong.
std::optional<std::int64_t> verify_totp_code(
    const base::secret& secret, const std::string& digits, base::time_point now);

// Ten single-use codes for a person who has lost the device. They are split into groups for copying.
std::vector<std::string> generate_recovery_codes();
// Normalises a typed recovery code for comparison.
std::string normalize_recovery_code(std::string_view entered);

} // namespace coursegate::web_gateway

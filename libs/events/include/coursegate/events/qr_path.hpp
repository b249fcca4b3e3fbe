// The values of notice_wanted::qr_codes. A QR code admits its bearer, so it is encrypted on its way through the outbox,
// the broker and the bot's queue.
#pragma once

#include "coursegate/base/keyring.hpp"

#include <optional>
#include <string>

namespace coursegate::events {

// Returns base64.
std::string encrypt_qr_path(const base::keyring& keys, const std::string& path);
// Nullopt if the text is no such ciphertext, or its key has left SECRET_KEY.
std::optional<std::string> decrypt_qr_path(const base::keyring& keys, const std::string& encrypted);

} // namespace coursegate::events

// The values of notification_requested::qr_codes and notification_requested::attachments. A ticket admits its bearer, so they are
// encrypted on their way through the outbox, the broker and the bot's queue.
#pragma once

#include "coursegate/base/keyring.hpp"

#include <optional>
#include <string>

namespace coursegate::events {

inline constexpr std::size_t max_attachments = 20;
inline constexpr std::size_t max_attachment_bytes = 1'000'000; // of all files together, before encryption

// Returns base64.
std::string encrypt_attachment(const base::keyring& keys, const std::string& content);
// Nullopt if the text is no such ciphertext, or its key has left SECRET_KEY.
std::optional<std::string> decrypt_attachment(const base::keyring& keys, const std::string& encrypted);

} // namespace coursegate::events

#include "coursegate/events/attachment.hpp"

#include "coursegate/base/encoding.hpp"

namespace coursegate::events {
namespace {

constexpr base::encryption_context attachment_context{"notification_requested", "attachments", "content"};

} // namespace

std::string encrypt_attachment(const base::keyring& keys, const std::string& content)
{
    return base::to_base64(keys.encrypt(attachment_context, base::secret(content)));
}

std::optional<std::string> decrypt_attachment(const base::keyring& keys, const std::string& encrypted)
{
    const auto ciphertext = base::from_base64(encrypted);
    if (!ciphertext.has_value())
        return std::nullopt;
    const auto content = keys.decrypt(attachment_context, *ciphertext);
    return content.has_value() ? std::optional(content->expose()) : std::nullopt;
}

} // namespace coursegate::events

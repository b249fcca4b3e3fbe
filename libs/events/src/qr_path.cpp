#include "coursegate/events/qr_path.hpp"

#include "coursegate/base/encoding.hpp"

namespace coursegate::events {
namespace {

constexpr base::encryption_context qr_context{"notice_wanted", "qr_codes", "path"};

} // namespace

std::string encrypt_qr_path(const base::keyring& keys, const std::string& path)
{
    return base::to_base64(keys.encrypt(qr_context, base::secret(path)));
}

std::optional<std::string> decrypt_qr_path(const base::keyring& keys, const std::string& encrypted)
{
    const auto box = base::from_base64(encrypted);
    if (!box.has_value())
        return std::nullopt;
    const auto path = keys.decrypt(qr_context, *box);
    return path.has_value() ? std::optional(path->expose()) : std::nullopt;
}

} // namespace coursegate::events

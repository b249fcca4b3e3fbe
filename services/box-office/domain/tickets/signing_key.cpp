#include "domain/tickets/signing_key.hpp"

#include "domain/tickets/signature.hpp"

#include "coursegate/base/encoding.hpp"

#include <algorithm>
#include <stdexcept>

namespace coursegate::box_office {

signing_key generate_signing_key(const base::keyring& keys, int number)
{
    const base::secret key(base::random_bytes(32));
    return {derive_public_key(key),
        keys.encrypt({"tickets.keys", "private_key_ciphertext", std::to_string(number)}, key)};
}

std::string signed_ticket_code(
    const base::keyring& keys, int number, std::string_view encrypted_private_key, const ticket& ticket)
{
    const auto key = keys.decrypt(
        {"tickets.keys", "private_key_ciphertext", std::to_string(number)}, encrypted_private_key);
    if (!key.has_value())
        throw std::runtime_error("SECRET_KEY cannot decrypt the signing key " + std::to_string(number));
    return sign_ticket_code(
        {static_cast<std::uint8_t>(number), static_cast<std::uint32_t>(ticket.show_number),
            static_cast<std::uint32_t>(ticket.number), static_cast<std::uint8_t>(ticket.kind_number),
            static_cast<std::uint8_t>(ticket.issue)},
        *key);
}

bool is_authentic_code(std::string_view code, const std::vector<public_key>& accepted)
{
    const auto payload = parse_ticket_code(code);
    return payload && std::ranges::any_of(accepted, [&](const public_key& k) {
        return k.number == payload->key && is_signed_by(code, k.key);
    });
}

} // namespace coursegate::box_office

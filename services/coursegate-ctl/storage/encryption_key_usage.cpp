#include "storage/encryption_key_usage.hpp"

#include "coursegate/base/keyring.hpp"
#include "coursegate/slices/key_rotation.hpp"

#include <sstream>

namespace coursegate::ctl {

secret_counts count_encrypted_secrets(db::session& owner, const std::string& keys)
{
    auto by_key_prefix = owner.transact(slices::count_encrypted_by_key);
    secret_counts out;
    std::istringstream list(keys);
    bool is_first = true;
    for (std::string key; std::getline(list, key, ','); is_first = false) {
        const auto found = by_key_prefix.extract(base::keyring{base::secret{key}}.current_key_prefix());
        if (found.empty())
            continue;
        out.all += found.mapped();
        out.with_old_key += is_first ? 0 : found.mapped();
    }
    for (const auto& [key_prefix, ciphertext_count] : by_key_prefix)
        out.undecryptable += ciphertext_count;
    out.all += out.undecryptable;
    return out;
}

} // namespace coursegate::ctl

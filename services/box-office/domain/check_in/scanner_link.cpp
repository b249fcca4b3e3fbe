#include "domain/check_in/scanner_link.hpp"

#include "coursegate/base/encoding.hpp"

namespace coursegate::box_office {

std::string derive_scanner_secret(const base::keyring& keys, const base::uuid& entrance_id)
{
    return base::to_hex(keys.hmac("entrance", base::to_string(entrance_id)).substr(0, 16));
}

std::string scanner_link_path(const base::keyring& keys, const base::uuid& entrance_id)
{
    return "/entrance/" + derive_scanner_secret(keys, entrance_id);
}

} // namespace coursegate::box_office

// The staff's pages and API of designs and certificates.
#pragma once

#include "handlers/context.hpp"

#include <string>
#include <vector>

namespace coursegate::rewards {

std::vector<site::inner_route> design_pages(const context& d);
std::vector<site::inner_route> holder_list_pages(const context& d);
std::vector<site::inner_route> certificates_staff_api(const context& d);

inline std::string design_path(const base::uuid& design_id)
{
    return "/admin/rewards/designs/" + base::to_string(design_id);
}

// The one field that a change of a certificate sends: "name" to …/name, "reason" to …/withdraw, and none (empty)
// to …/restore.
std::string field_of_holder_change(const http::request& request);
// Checks the right, and makes the change that `field` stands for. Throws site::refused.
void change_holder(db::transaction& tx, const context& d, const visitor& who, const site::actor& by,
    const base::uuid& certificate_id, const std::string& field, const std::string& typed);

// Gives the design the picture in `file` as its signature; an empty `file` removes the signature. Only the pixels
// are kept. Throws site::refused naming "picture", or as lock_own_design(); async::busy. One transaction writes.
async::task<void> change_signature(
    const context& d, const visitor& who, site::actor by, base::uuid design_id, std::string file);

} // namespace coursegate::rewards

// The staff's pages and API of templates and certificates.
//
// The form shows how many certificates would be issued by enabling the template or changing its courses or exam. If
// that number has grown when the form is submitted, nothing is saved and the new number is shown. API clients use
// `dry_run`.
//
// The preview uses a real student's name only for staff who may view students. Its PDF is marked as a sample.
#pragma once

#include "handlers/context.hpp"

#include <string>
#include <vector>

namespace coursegate::rewards {

std::vector<site::inner_route> template_page_routes(const context& ctx);
std::vector<site::inner_route> holder_list_routes(const context& ctx);
std::vector<site::inner_route> certificate_admin_api_routes(const context& ctx);

inline std::string template_editor_path(const base::uuid& template_id)
{
    return "/admin/rewards/templates/" + base::to_string(template_id);
}

// The one field that a change of a certificate sends: "name" to …/name, "reason" to …/revoke, and none (empty)
// to …/restore.
std::string certificate_action_field(const http::request& request);
// Checks the permission, and makes the change that `field` stands for. Throws site::request_error.
void apply_certificate_action(db::transaction& tx, const context& ctx, const visitor& viewer,
    const site::actor& by, const base::uuid& certificate_id, const std::string& field,
    const std::string& field_value);

// Gives the template the image in `file` as its signature; an empty `file` removes the signature. Only the pixels are
// kept. Throws site::request_error naming "picture", or as lock_own_template(), or async::busy if too many images are
// being converted.
async::task<void> update_signature_image(
    const context& ctx, const visitor& viewer, site::actor by, base::uuid template_id, std::string file);

} // namespace coursegate::rewards

// Certificate routes for students and the public, and their shared helpers.
#pragma once

#include "domain/certificates/certificate.hpp"
#include "handlers/context.hpp"

#include <nlohmann/json_fwd.hpp>

#include <string>
#include <vector>

namespace coursegate::rewards {

std::vector<site::inner_route> holder_page_routes(const context& ctx); // /certificates, sharing, the name
std::vector<site::inner_route> public_certificate_routes(const context& ctx); // the page, the PDF, the check
std::vector<site::inner_route> holder_api_routes(const context& ctx);         // /v1/me/certificates

// The certificate that the path's {code} names. Throws site::request_error (not_found) unless it is `viewer`'s own.
certificate load_own_certificate(db::transaction& tx, const http::request& request, const visitor& viewer);

// "/certificates/CODE/certificate.pdf"
std::string certificate_pdf_path(const std::string& code);

// LinkedIn's form for a new certificate, filled in.
std::string linkedin_add_certificate_url(const certificate_document& document, const std::string& site_url);

// The data of certificate_actions.part.html: the holder's buttons. `certificate` is issued or revoked.
nlohmann::json holder_actions_data(const context& ctx, const certificate& certificate, const visitor& viewer);

// A name that was rejected, for the form that comes back.
struct rejected_name
{
    std::string value{};
    std::string error{};
};

// The page of the path's {code}; 422 with a `rejected_name`. Throws site::request_error (not_found) alike for an
// unknown code and for a page that is closed to `viewer`.
async::task<http::response> render_certificate_page(
    const context& ctx, http::request& request, const visitor& viewer, const rejected_name& error);

} // namespace coursegate::rewards

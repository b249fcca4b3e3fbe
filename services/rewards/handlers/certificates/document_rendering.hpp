// Renders a certificate as a PDF, as HTML and as an image, in the certificate's language.
//
// PDFs are deterministic, so they are not stored. The layout exists in Cairo and in certificate_document.css; change
// both.
#pragma once

#include "domain/certificates/document_content.hpp"

#include "coursegate/texts/catalogue.hpp"

#include <nlohmann/json_fwd.hpp>

#include <string>
#include <string_view>

namespace coursegate::rewards {

// The data of certificate_document.part.html: data["paper"] = document_view_data(…), then {{#paper}}{{>
// certificate_document}}{{/paper}}. The part fills the width that it is given. Its signature comes from GET
// /certificates/signatures/{sha256}. `site_url` is the site's public URL, for the QR code.
nlohmann::json document_view_data(
    const texts::catalogue& translations, const certificate_document& document, const std::string& site_url);

// The bytes of the PDF: one page of A4, landscape, and the same bytes for the same arguments. `signature_png` is the
// image that document.signature names; empty: none. Takes milliseconds, so a handler calls it through
// context::pdf_threads. Throws std::runtime_error when Cairo fails.
std::string render_certificate_pdf(const texts::catalogue& translations, const certificate_document& document,
    const std::string& site_url, std::string_view signature_png);

// The JPEG of 1200 × 630 pixels that messengers and social networks show with a link. They show it small, so it has
// only the main lines, in large type. Runs and throws like render_certificate_pdf().
std::string render_certificate_preview(
    const texts::catalogue& translations, const certificate_document& document);

} // namespace coursegate::rewards

// The public certificate page, its PDF and preview image, and the verification of a signed file.
#include "handlers/certificates/document_rendering.hpp"
#include "handlers/certificates/student_and_public_routes.hpp"
#include "storage/certificates/certificates.hpp"
#include "storage/certificates/student_certificates.hpp"
#include "storage/certificates/verification.hpp"

#include "coursegate/site/multipart.hpp"
#include "coursegate/site/page_form.hpp"
#include "coursegate/site/page_translator.hpp"

#include <nlohmann/json.hpp>

#include <optional>

namespace coursegate::rewards {
namespace {

using texts::msg;

// Nullopt: the holder's account was deleted. A private page gets the same error as an unknown one.
std::optional<certificate> find_readable_certificate(
    db::transaction& tx, const http::request& request, const visitor& viewer)
{
    const auto& code = request.path_parameters.at("code");
    auto found = find_certificate_by_code(tx, code);
    if (found && found->newest && may_read_certificate(tx, *found, viewer))
        return found;
    if (!found && is_erased_code(tx, code))
        return std::nullopt;
    throw site::not_found("Certificate not found.", "code");
}

http::response certificate_gone_response(const context& ctx, const visitor& viewer, std::string_view reason)
{
    const site::page_translator tr(ctx.pages, viewer);
    auto part = ctx.pages.message_page(tr.text(msg("This certificate no longer exists")), tr.text(reason),
        site::home_path(tr.page_reader), tr.page_reader);
    part.is_unlisted = true;
    return site::to_response(part, 410);
}

async::task<http::response> erased_certificate_response(
    const context& ctx, const http::request& request, const visitor& viewer)
{
    const bool was_revoked = co_await ctx.db.snapshot([&](db::transaction& tx) {
        return was_revoked_before_erasure(tx, request.path_parameters.at("code"));
    });
    co_return certificate_gone_response(ctx, viewer,
        was_revoked
            ? msg("The school revoked this certificate. The account of its holder was deleted later.")
            : msg("The certificate was deleted along with the account of its holder. It was not revoked."));
}

// The data of certificate_details.part.html: all that the document says, in the reader's language.
nlohmann::json certificate_details_data(
    const context& ctx, const certificate_document& document, const site::page_translator& tr)
{
    // The date is formatted in the holder's time zone, as on the document.
    const texts::localizer holder_localizer(ctx.pages.translations(), {tr.language(), document.time_zone});
    nlohmann::json out{{"holder", document.name}, {"document_language", document.language},
        {"document_text", document.text}, {"document_title", document.title},
        {"document_school", document.school}, {"date", holder_localizer.format_day(document.date)},
        {"number", document.code},
        {"signer", document.signer + (document.signer.empty() || document.signer_role.empty() ? "" : ", ") +
                       document.signer_role}};
    for (const auto& c : document.courses)
        out["finished"].push_back({{"course", c.title},
            {"lessons", tr.plural(msg("{n} lesson completed"), msg("{n} lessons completed"), c.lessons)}});
    if (document.exam)
        out["exam"] = {{"exam_title", document.exam->title}, {"percent", document.exam->percent},
            {"needed", document.exam->pass_percent}};
    return out;
}

struct verified_certificate
{
    std::optional<certificate> found{};
    authenticity verdict = authenticity::forged;
    nlohmann::json course_links = nlohmann::json::array(); // the courses, each with its enrollment link
};

async::task<http::response> certificate_page(
    const context& ctx, http::request& request, const visitor& viewer)
{
    const rejected_name none;
    co_return co_await render_certificate_page(ctx, request, viewer, none);
}

// One thread renders all PDFs, and yields to the threads that serve pages. web-gateway allows two concurrent requests
// per client network here, and eight for all anonymous visitors, so a holder waits for a few documents at most.
async::task<http::response> download_certificate_pdf(
    const context& ctx, http::request& request, const visitor& viewer)
{
    std::string png;
    const auto certificate = co_await ctx.db.snapshot([&](db::transaction& tx) {
        auto found = find_readable_certificate(tx, request, viewer);
        if (found && found->newest->signature)
            png = load_signature_png(tx, *found->newest->signature);
        return found;
    });
    if (!certificate)
        co_return co_await erased_certificate_response(ctx, request, viewer);
    if (certificate->revoked_at)
        co_return certificate_gone_response(
            ctx, viewer, msg("The school has revoked this certificate, so the PDF is no longer available."));
    const auto render = [&ctx, document = *certificate->newest, png] {
        return render_certificate_pdf(ctx.pages.translations(), document, ctx.site_url, png);
    };
    auto file = co_await ctx.pdf_threads->run(render);
    auto out = http::response::text(200, std::move(file), "application/pdf");
    out.headers.set(
        "Content-Disposition", "attachment; filename=\"certificate-" + certificate->code + ".pdf\"");
    out.headers.set("X-Robots-Tag", "noindex");
    co_return out;
}

// Not cached here, so that the image disappears at once when the page becomes private or the certificate is revoked.
async::task<http::response> serve_certificate_preview(
    const context& ctx, http::request& request, const visitor& viewer)
{
    const auto certificate = co_await ctx.db.snapshot(
        [&](db::transaction& tx) { return find_readable_certificate(tx, request, viewer); });
    if (!certificate || certificate->revoked_at)
        throw site::not_found("Image not found.", "code");
    const auto render = [&ctx, document = *certificate->newest] {
        return render_certificate_preview(ctx.pages.translations(), document);
    };
    auto file = co_await ctx.pdf_threads->run(render);
    auto out = http::response::text(200, std::move(file), "image/jpeg");
    out.headers.set("X-Robots-Tag", "noindex");
    co_return out;
}

// Needs no permission: a visitor who knows the hash has seen the document.
async::task<http::response> serve_signature_image(const context& ctx, http::request& request, const visitor&)
{
    auto png = co_await ctx.db.read_once(
        [&](db::transaction& tx) { return load_signature_png(tx, request.path_parameters.at("sha256")); });
    if (png.empty())
        throw site::not_found("Image not found.", "sha256");
    auto out = http::response::text(200, std::move(png), "image/png");
    out.headers.set("Cache-Control", "private, max-age=86400");
    out.headers.set("X-Robots-Tag", "noindex");
    co_return out;
}

async::task<http::response> verification_page(const context& ctx, http::request&, const visitor& viewer)
{
    co_return site::to_response(
        ctx.pages.render_content("certificate_check", nlohmann::json::object(), reader_of(viewer)));
}

// The uploaded file, else the pasted text.
std::string read_submitted_jws(const http::request& request)
{
    const auto type = request.headers.get("Content-Type").value_or("");
    if (!site::is_multipart_type(type))
        return site::submitted_form(request, site::form::signed_in_limits).text_or("jws", "");
    const auto form = site::multipart::parse(type, request.body);
    return std::string(form.content(form.content("file").empty() ? "jws" : "file"));
}

// Reveals only the submitted file's content and status, never the newer name on a private page.
async::task<http::response> handle_verify_certificate(
    const context& ctx, http::request& request, const visitor& viewer)
{
    const site::page_translator tr(ctx.pages, viewer);
    const auto jws = read_submitted_jws(request);
    nlohmann::json data;
    if (jws.find_first_not_of(" \t\r\n") == jws.npos) {
        data["error"] = tr.text(msg("Select the certificate file or paste its contents."));
        co_return site::to_response(ctx.pages.render_content("certificate_check", data, tr.page_reader), 422);
    }
    const auto checked = co_await ctx.db.snapshot([&](db::transaction& tx) { return verify_jws(tx, jws); });
    data["verdict"][std::string(base::name_of(checked.verdict))] = true;
    if (checked.signed_document)
        data["facts"] = certificate_details_data(ctx, *checked.signed_document, tr);
    if (checked.found && checked.found->revoked_at)
        data["withdrawn_on"] = tr.format_day(*checked.found->revoked_at);
    if (checked.found && checked.found->shared_at)
        data["page"] = certificate_path(checked.found->code);
    co_return site::to_response(ctx.pages.render_content("certificate_check", data, tr.page_reader));
}

} // namespace

async::task<http::response> render_certificate_page(
    const context& ctx, http::request& request, const visitor& viewer, const rejected_name& error)
{
    const auto checked = co_await ctx.db.snapshot([&](db::transaction& tx) {
        verified_certificate out{find_readable_certificate(tx, request, viewer)};
        if (!out.found)
            return out;
        out.verdict = verify_jws(tx, out.found->jws).verdict;
        for (const auto& c : out.found->newest->courses)
            out.course_links.push_back({{"course", c.title}, {"path", course_enrollment_url(tx, c.course_id)},
                {"is_second", !out.course_links.empty()}});
        return out;
    });
    if (!checked.found)
        co_return co_await erased_certificate_response(ctx, request, viewer);
    const auto& certificate = *checked.found;
    const auto& document = *certificate.newest;
    const site::page_translator tr(ctx.pages, viewer);
    nlohmann::json data{{"holder", document.name}, {"document_title", document.title},
        {"facts", certificate_details_data(ctx, document, tr)},
        {"withdrawn_on", certificate.revoked_at ? tr.format_day(*certificate.revoked_at) : ""},
        {"is_shared", certificate.shared_at.has_value()}, {"version", certificate.version},
        {"is_reissued", certificate.version > 1}, {"credential", credential_path(certificate.code)},
        {"pdf", certificate_pdf_path(certificate.code)}, {"course_links", checked.course_links}};
    data["verdict"][std::string(base::name_of(checked.verdict))] = true;
    if (checked.verdict == authenticity::genuine)
        data["paper"] = document_view_data(ctx.pages.translations(), document, ctx.site_url);
    if (certificate.user_id == viewer.user_id) {
        auto& own = data["own"] = holder_actions_data(ctx, certificate, viewer);
        own.update({{"typed", error.error.empty() ? document.name : error.value}, {"error", error.error}});
        for (const auto* share_method : {"link", "pdf", "linkedin"})
            own["then"][share_method] =
                certificate.shared_at && !certificate.revoked_at && request.query.get("then") == share_method;
    }
    auto part = ctx.pages.render_content("certificate", data, tr.page_reader);
    part.is_unlisted = true;
    part.summary = certificate.revoked_at
                       ? tr.text(msg("This certificate has been revoked"))
                       : document.name + " " + document.text + " " + document.title + " · " + document.school;
    // Social networks keep an image by its URL, so a corrected name needs a new one.
    if (checked.verdict == authenticity::genuine)
        part.image = ctx.site_url + certificate_path(certificate.code) +
                     "/preview.jpg?v=" + std::to_string(certificate.version);
    co_return site::to_response(part, error.error.empty() ? 200 : 422);
}

std::vector<site::inner_route> public_certificate_routes(const context& ctx)
{
    const auto by = site::with_context(ctx);
    return {
        {"GET", "/certificates/{code}", by(certificate_page)},
        {"GET", "/certificates/{code}/certificate.pdf", by(download_certificate_pdf)},
        {"GET", "/certificates/{code}/preview.jpg", by(serve_certificate_preview)},
        {"GET", "/certificates/signatures/{sha256}", by(serve_signature_image)},
        {"GET", "/certificates/check", by(verification_page)},
        {"POST", "/certificates/check", by(handle_verify_certificate)},
    };
}

} // namespace coursegate::rewards

// A student's own certificates: the list, what is still missing, sharing, and the name.
#include "handlers/certificates/document_rendering.hpp"
#include "handlers/certificates/student_and_public_routes.hpp"
#include "storage/certificates/certificates.hpp"
#include "storage/certificates/issuance_queue.hpp"
#include "storage/certificates/student_certificates.hpp"
#include "storage/sales/product_offer_lookup.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/site/local_dates.hpp"
#include "coursegate/site/page_form.hpp"
#include "coursegate/site/page_translator.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <map>

namespace coursegate::rewards {
namespace {

using texts::msg;

// One line for each thing that the template requires. The first line that is not done has the button.
nlohmann::json requirement_checklist(const pending_certificate& pending, const site::page_translator& tr)
{
    const auto lacks = [&](requirement r) { return std::ranges::count(pending.missing, r) > 0; };
    auto out = nlohmann::json::array();
    bool has_next = false;
    const auto add = [&](const std::string& label, const std::string& facts, bool is_done,
                         const std::string& path, std::string_view button) {
        out.push_back({{"requirement", label}, {"facts", facts}, {"is_done", is_done}, {"path", path},
            {"button", is_done || has_next ? std::string() : tr.text(button)}});
        has_next = has_next || !is_done;
    };
    for (const auto& course : pending.courses)
        add(tr.text(msg("Pass all lessons in “{course}” on Stepik"), {{"course", course.title}}),
            tr.text(msg("Passed: {passed} of {total}"),
                {{"passed", tr.number(course.passed)}, {"total", tr.number(course.passable)}}),
            !lacks(requirement::lessons) || (course.passable > 0 && course.passed == course.passable),
            "/dashboard?course=" + std::to_string(course.course_id), msg("Go to lessons"));
    if (pending.for_template.exam_id)
        add(tr.text(msg("Pass the exam")), "", !lacks(requirement::exam),
            "/exams/" + base::to_string(*pending.for_template.exam_id), msg("Go to exam"));
    if (pending.for_template.is_sold) {
        const bool is_unavailable = lacks(requirement::purchase) && pending.shop_path.empty();
        add(tr.text(msg("Pay for the certificate")),
            is_unavailable ? tr.text(msg("The certificate is not on sale right now.")) : "",
            !lacks(requirement::purchase), is_unavailable ? "/help" : pending.shop_path,
            is_unavailable ? msg("Get help") : msg("Buy certificate"));
    }
    return out;
}

// `error` is the name that was rejected for the earned certificate of the path's {code}.
async::task<http::response> render_own_certificates(
    const context& ctx, http::request& request, const visitor& viewer, const rejected_name& error)
{
    std::map<std::string, std::string> shop_paths; // by the codes of refunded certificates
    const auto certificates = co_await ctx.db.transact([&](db::transaction& tx) {
        auto out = load_own_certificates(tx, viewer.user_id);
        for (const auto& c : out.held)
            if (c.is_refunded())
                shop_paths[c.code] = find_best_product_for_item(tx, c.template_id).shop_path();
        // Changing the name in the profile publishes no event.
        if (std::ranges::any_of(out.pending_certificates,
                [](const pending_certificate& pending) { return pending.missing.empty(); }))
            enqueue_user_for_issuance(tx, viewer.user_id);
        return out;
    });
    const site::page_translator tr(ctx.pages, viewer);
    nlohmann::json data{{"is_empty", certificates.held.empty() && certificates.pending_certificates.empty() &&
                                         certificates.revoked_titles.empty()}};
    for (const auto& title : certificates.revoked_titles)
        data["revoked"].push_back({{"document_title", title}});
    for (const auto& certificate : certificates.held) {
        auto item = holder_actions_data(ctx, certificate, viewer);
        item["document_title"] = certificate.newest->title;
        if (!certificate.revoked_at)
            item["paper"] = document_view_data(ctx.pages.translations(), *certificate.newest, ctx.site_url);
        item["shop_path"] = shop_paths[certificate.code];
        item["order_id"] = certificate.order_id ? base::to_string(*certificate.order_id) : "";
        item["is_second"] = data.contains("held");
        data["held"].push_back(std::move(item));
    }
    for (const auto& pending : certificates.pending_certificates) {
        const bool is_refused = !error.error.empty() && pending.code == request.path_parameters["code"];
        const bool asks_name =
            pending.code && (is_refused || pending.missing == std::vector{requirement::name});
        const bool is_second = data.contains("held") || data.contains("unearned");
        data["unearned"].push_back({{"template_id", base::to_string(pending.for_template.template_id)},
            {"document_title", pending.for_template.title}, {"steps", requirement_checklist(pending, tr)},
            {"code", pending.code.value_or("")}, {"asks_name", asks_name},
            {"typed", is_refused ? error.value : ""}, {"error", is_refused ? error.error : ""},
            {"is_being_issued", pending.missing.empty()}, {"is_second", is_second}});
    }
    co_return site::to_response(
        ctx.pages.render_content("certificates", data, tr.page_reader), error.error.empty() ? 200 : 422);
}

async::task<http::response> own_certificates_page(
    const context& ctx, http::request& request, const visitor& viewer)
{
    const rejected_name none;
    co_return co_await render_own_certificates(ctx, request, viewer, none);
}

// Sharing, the PDF and LinkedIn each make the page public first, because each of them distributes its URL. The page
// then navigates by itself: web-gateway passes no redirect to another site, and the Mini App shows no file.
async::task<http::response> share_own_certificate(
    const context& ctx, http::request& request, const visitor& viewer)
{
    auto form = site::submitted_form(request);
    const auto share_method = site::validate_one_of(
        form.text_or("share_via", "link"), "share_via", {"link", "pdf", "linkedin", "close"});
    form.reject_unread_fields();
    const auto by = viewer.as_actor(request);
    const auto certificate = co_await ctx.db.transact([&](db::transaction& tx) {
        return set_certificate_public(
            tx, by, load_own_certificate(tx, request, viewer).certificate_id, share_method != "close");
    });
    co_return http::response::redirect(
        certificate_path(certificate.code) + (share_method == "close" ? "" : "?then=" + share_method));
}

async::task<http::response> handle_set_holder_name(
    const context& ctx, http::request& request, const visitor& viewer)
{
    auto form = site::submitted_form(request);
    rejected_name error{form.text("name")};
    form.reject_unread_fields();
    const auto by = viewer.as_actor(request);
    certificate certificate;
    error.error =
        co_await site::catch_form_error_text(ctx.pages, viewer, ctx.db.transact([&](db::transaction& tx) {
            certificate = load_own_certificate(tx, request, viewer);
            certificate = set_holder_name(tx, make_signing_context(ctx), by, name_editor::holder,
                certificate.certificate_id, error.value);
        }));
    if (error.error.empty())
        co_return http::response::redirect(
            certificate.newest ? certificate_path(certificate.code) : "/certificates");
    if (certificate.newest)
        co_return co_await render_certificate_page(ctx, request, viewer, error);
    co_return co_await render_own_certificates(ctx, request, viewer, error);
}

} // namespace

certificate load_own_certificate(db::transaction& tx, const http::request& request, const visitor& viewer)
{
    auto found = find_certificate_by_code(tx, request.path_parameters.at("code"));
    if (!found || found->user_id != viewer.user_id)
        throw site::not_found("Certificate not found in your account.", "code");
    return std::move(*found);
}

std::string certificate_pdf_path(const std::string& code)
{
    return certificate_path(code) + "/certificate.pdf";
}

std::string linkedin_add_certificate_url(const certificate_document& document, const std::string& site_url)
{
    site::reader holder;
    holder.time_zone = document.time_zone;
    const auto date = site::format_iso_date(document.date, holder); // "2026-12-01"
    return "https://www.linkedin.com/profile/add?startTask=CERTIFICATION_NAME&name=" +
           base::percent_encode(document.title) +
           "&organizationName=" + base::percent_encode(document.school) + "&issueYear=" + date.substr(0, 4) +
           "&issueMonth=" + std::to_string(std::stoi(date.substr(5, 2))) +
           "&certUrl=" + base::percent_encode(site_url + certificate_path(document.code)) +
           "&certId=" + document.code;
}

nlohmann::json holder_actions_data(const context& ctx, const certificate& certificate, const visitor& viewer)
{
    const site::page_translator tr(ctx.pages, viewer);
    const auto& document = certificate.newest.value();
    const auto url = ctx.site_url + certificate_path(certificate.code);
    const auto share_text = tr.text(msg("My certificate: “{title}”"), {{"title", document.title}});
    return {{"code", certificate.code}, {"url", url}, {"is_shared", certificate.shared_at.has_value()},
        {"in_app", viewer.is_in_mini_app()}, {"pdf", certificate_pdf_path(certificate.code)},
        {"linkedin", linkedin_add_certificate_url(document, ctx.site_url)},
        {"share_text", share_text + " " + url},
        {"share_link", "https://t.me/share/url?url=" + base::percent_encode(url) +
                           "&text=" + base::percent_encode(share_text)},
        {"may_correct", !certificate.is_name_corrected},
        {"withdrawn_on", certificate.revoked_at ? tr.format_day(*certificate.revoked_at) : ""},
        {"is_refunded", certificate.is_refunded()},
        {"reason", certificate.is_refunded() ? "" : certificate.revocation_reason.value_or("")}};
}

std::vector<site::inner_route> holder_page_routes(const context& ctx)
{
    const auto by = site::with_context(ctx);
    return {
        {"GET", "/certificates", by(own_certificates_page)},
        {"POST", "/certificates/{code}/share", by(share_own_certificate)},
        {"POST", "/certificates/{code}/name", by(handle_set_holder_name)},
    };
}

} // namespace coursegate::rewards

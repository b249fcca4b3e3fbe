// The API for a student's own certificates (/v1/me/certificates).
#include "handlers/certificates/student_and_public_routes.hpp"
#include "storage/certificates/certificates.hpp"
#include "storage/certificates/student_certificates.hpp"

#include "coursegate/site/idempotency.hpp"
#include "coursegate/site/json_of.hpp"
#include "coursegate/site/request_reader.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::rewards {
namespace {

nlohmann::json own_certificate_json(const context& ctx, const certificate& certificate)
{
    nlohmann::json out{{"code", certificate.code}, {"template_id", site::json_of(certificate.template_id)},
        {"state", site::json_of(certificate.state)}, {"version", certificate.version},
        {"is_shared", certificate.shared_at.has_value()},
        {"can_correct_name", !certificate.is_name_corrected && !certificate.revoked_at},
        {"revoked_at", site::json_of(certificate.revoked_at)},
        {"revocation_reason", site::json_of(certificate.revocation_reason)}, {"issued", nullptr}};
    if (certificate.newest)
        out["issued"] = {{"name", certificate.newest->name}, {"title", certificate.newest->title},
            {"date", site::json_of(certificate.newest->date)},
            {"url", ctx.site_url + certificate_path(certificate.code)},
            {"pdf_url", ctx.site_url + certificate_pdf_path(certificate.code)},
            {"linkedin_url", linkedin_add_certificate_url(*certificate.newest, ctx.site_url)},
            {"jws", certificate.jws}};
    return out;
}

nlohmann::json pending_certificate_json(const pending_certificate& pending)
{
    auto courses = nlohmann::json::array();
    for (const auto& c : pending.courses)
        courses.push_back(
            {{"course_id", c.course_id}, {"title", c.title}, {"passed", c.passed}, {"passable", c.passable}});
    return {{"template_id", site::json_of(pending.for_template.template_id)},
        {"title", pending.for_template.title}, {"code", site::json_of(pending.code)},
        {"exam_id", site::json_of(pending.for_template.exam_id)},
        {"missing", requirement_names(pending.missing)}, {"courses", courses}};
}

async::task<http::response> list_own_certificates_route(
    const context& ctx, http::request& request, const visitor& viewer)
{
    site::query_reader(request).reject_unread_fields();
    const auto found = co_await ctx.db.snapshot(
        [&](db::transaction& tx) { return load_own_certificates(tx, viewer.user_id); });
    nlohmann::json out{{"certificates", nlohmann::json::array()}, {"unearned", nlohmann::json::array()}};
    for (const auto& c : found.held)
        out["certificates"].push_back(own_certificate_json(ctx, c));
    for (const auto& p : found.pending_certificates)
        out["unearned"].push_back(pending_certificate_json(p));
    co_return http::response::json(200, out);
}

async::task<http::response> update_own_certificate_route(
    const context& ctx, http::request& request, const visitor& viewer)
{
    site::body_reader body(request);
    const auto name = body.optional_text("name");
    const auto is_shared = body.optional_flag("is_shared");
    body.reject_unread_fields();
    const auto by = viewer.as_actor(request);
    co_return co_await site::idempotent_write(ctx.db, ctx.keys, request, by, [&](db::transaction& tx) {
        auto certificate = load_own_certificate(tx, request, viewer);
        if (name)
            certificate = set_holder_name(
                tx, make_signing_context(ctx), by, name_editor::holder, certificate.certificate_id, *name);
        if (is_shared)
            certificate = set_certificate_public(tx, by, certificate.certificate_id, *is_shared);
        return site::json_response(200, own_certificate_json(ctx, certificate));
    });
}

} // namespace

std::vector<site::inner_route> holder_api_routes(const context& ctx)
{
    const auto by = site::with_context(ctx);
    return {
        {"GET", "/v1/me/certificates", by(list_own_certificates_route)},
        {"PATCH", "/v1/me/certificates/{code}", by(update_own_certificate_route)},
    };
}

} // namespace coursegate::rewards

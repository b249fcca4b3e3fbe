// The staff's JSON API of templates and certificates. Each write is one transaction, and can be repeated.
#include "handlers/certificates/staff_routes.hpp"
#include "storage/certificates/certificates.hpp"
#include "storage/certificates/eligibility_queries.hpp"
#include "storage/certificates/staff_holder_queries.hpp"
#include "storage/certificates/template_editing.hpp"

#include "coursegate/site/idempotency.hpp"
#include "coursegate/site/image_upload.hpp"
#include "coursegate/site/pagination.hpp"
#include "coursegate/site/validation.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::rewards {
namespace {

nlohmann::json template_with_forecast_json(
    const certificate_template& definition, const issuance_forecast& forecast)
{
    auto out = template_json(definition);
    out["forecast"] = {{"eligible_now", forecast.eligible_now}, {"without_account", forecast.without_account},
        {"without_exam", forecast.without_exam}, {"without_purchase", forecast.without_purchase},
        {"without_name", forecast.without_name}, {"already_issued", forecast.already_issued},
        {"unfinishable", forecast.unfinishable_courses}};
    return out;
}

async::task<http::response> list_templates_route(
    const context& ctx, http::request& request, const visitor& viewer)
{
    site::query_reader(request).reject_unread_fields();
    const auto templates = co_await ctx.db.snapshot(
        [&](db::transaction& tx) { return list_visible_templates(tx, site::rights_of(viewer)); });
    auto list = nlohmann::json::array();
    for (const auto& definition : templates)
        list.push_back(template_json(definition));
    co_return http::response::json(200, {{"templates", list}});
}

async::task<http::response> get_template_route(
    const context& ctx, http::request& request, const visitor& viewer)
{
    const auto id = site::path_uuid(request, "id");
    site::query_reader(request).reject_unread_fields();
    const auto found = co_await ctx.db.snapshot([&](db::transaction& tx) {
        for (const auto& definition : list_visible_templates(tx, site::rights_of(viewer)))
            if (definition.template_id == id)
                return template_with_forecast_json(definition, forecast_issuance(tx, definition));
        throw site::not_found("Certificate template not found.", "id");
    });
    co_return http::response::json(200, found);
}

async::task<http::response> put_template_route(
    const context& ctx, http::request& request, const visitor& viewer)
{
    certificate_template sent;
    sent.template_id = site::path_uuid(request, "id");
    site::body_reader body(request);
    sent.courses = body.optional_integers("courses", max_courses_per_template);
    sent.exam_id = body.optional_text("exam_id", site::validate_uuid);
    sent.language = body.optional_text("language").value_or("ru");
    sent.title = body.optional_text("title").value_or("");
    sent.text = body.optional_text("text").value_or("");
    sent.signer = body.optional_text("signer").value_or("");
    sent.signer_role = body.optional_text("signer_role").value_or("");
    sent.notifies_past_graduates = body.optional_flag("notifies_past_graduates").value_or(false);
    const auto is_enabled = body.optional_flag("is_enabled");
    const auto is_sold = body.optional_flag("is_sold");
    const bool is_dry_run = body.optional_flag("dry_run").value_or(false);
    body.reject_unread_fields();
    const auto by = viewer.as_actor(request);
    co_return co_await site::idempotent_write(ctx.db, ctx.keys, request, by, [&](db::transaction& tx) {
        const auto rights = site::rights_of(viewer);
        const auto saved = find_own_template(tx, rights, sent.template_id).value_or(certificate_template());
        auto desired = validate_template(tx, ctx.pages.translations(), rights, sent);
        desired.is_enabled = is_enabled.value_or(saved.is_enabled);
        desired.is_sold = is_sold.value_or(saved.is_sold);
        desired.signature = saved.signature;
        desired.since = saved.since;
        if (!is_dry_run)
            desired = save_template(tx, by, viewer, desired);
        return site::json_response(200, template_with_forecast_json(desired, forecast_issuance(tx, desired)));
    });
}

async::task<http::response> delete_template_route(
    const context& ctx, http::request& request, const visitor& viewer)
{
    const auto id = site::path_uuid(request, "id");
    const auto by = viewer.as_actor(request);
    co_return co_await site::idempotent_write(ctx.db, ctx.keys, request, by, [&](db::transaction& tx) {
        delete_template(tx, by, lock_own_template(tx, site::rights_of(viewer), id));
        return site::stored_response{204, ""};
    });
}

async::task<http::response> put_signature_route(
    const context& ctx, http::request& request, const visitor& viewer)
{
    const auto id = site::path_uuid(request, "id");
    auto [body, file] = co_await site::read_image_body(viewer.user_id, request, "picture");
    if (!file || file->empty())
        file = body.text("picture"); // only "" removes the signature; a missing field or null is an error
    body.reject_unread_fields();
    co_await update_signature_image(ctx, viewer, viewer.as_actor(request), id, std::move(*file));
    const site::stored_response no_content{204, ""};
    co_return site::to_response(no_content);
}

nlohmann::json holder_json(const context& ctx, const holder_row& row)
{
    auto out = site::json_of(row);
    out["url"] =
        row.version == 0 ? nlohmann::json() : nlohmann::json(ctx.site_url + certificate_path(row.code));
    return out;
}

async::task<http::response> list_holders_route(
    const context& ctx, http::request& request, const visitor& viewer)
{
    site::query_reader query(request);
    holder_filter filter;
    filter.template_id = query.text("template_id", site::validate_uuid);
    filter.user_id = query.text("user_id", site::validate_uuid);
    filter.state = query.choice<certificate_state>("state");
    if (const auto search_text = query.text("q"))
        filter.search_text = site::validate_line(*search_text, "q", 100);
    filter.earned_since = query.text("earned_since", site::validate_time);
    filter.cursor = query.text("cursor");
    const int limit = query.limit(50, 500);
    query.reject_unread_fields();
    const auto found = co_await ctx.db.snapshot(
        [&](db::transaction& tx) { return list_holders(tx, site::rights_of(viewer), filter, limit + 1); });
    const auto shape = [&](const holder_row& row) { return holder_json(ctx, row); };
    co_return http::response::json(
        200, site::list_response("certificates", found, limit, shape, cursor_after));
}

async::task<http::response> get_holder_route(
    const context& ctx, http::request& request, const visitor& viewer)
{
    const auto id = site::path_uuid(request, "id");
    site::query_reader(request).reject_unread_fields();
    const auto found = co_await ctx.db.snapshot(
        [&](db::transaction& tx) { return load_visible_holder(tx, site::rights_of(viewer), id); });
    co_return http::response::json(200, holder_json(ctx, found));
}

async::task<http::response> certificate_action_route(
    const context& ctx, http::request& request, const visitor& viewer)
{
    const auto id = site::path_uuid(request, "id");
    site::body_reader body(request);
    const auto field = certificate_action_field(request);
    const auto field_value = field.empty() ? field : body.text(field.c_str());
    body.reject_unread_fields();
    const auto by = viewer.as_actor(request);
    co_return co_await site::idempotent_write(ctx.db, ctx.keys, request, by, [&](db::transaction& tx) {
        apply_certificate_action(tx, ctx, viewer, by, id, field, field_value);
        return site::json_response(
            200, holder_json(ctx, load_visible_holder(tx, site::rights_of(viewer), id)));
    });
}

} // namespace

std::vector<site::inner_route> certificate_admin_api_routes(const context& ctx)
{
    const auto by = site::with_context(ctx);
    return {
        {"GET", "/v1/certificate-templates", by(list_templates_route)},
        {"GET", "/v1/certificate-templates/{id}", by(get_template_route)},
        {"PUT", "/v1/certificate-templates/{id}", by(put_template_route)},
        {"DELETE", "/v1/certificate-templates/{id}", by(delete_template_route)},
        {"PUT", "/v1/certificate-templates/{id}/signature", by(put_signature_route)},
        {"GET", "/v1/certificates", by(list_holders_route)},
        {"GET", "/v1/certificates/{id}", by(get_holder_route)},
        {"PUT", "/v1/certificates/{id}/name", by(certificate_action_route)},
        {"POST", "/v1/certificates/{id}/revoke", by(certificate_action_route)},
        {"POST", "/v1/certificates/{id}/restore", by(certificate_action_route)},
    };
}

} // namespace coursegate::rewards

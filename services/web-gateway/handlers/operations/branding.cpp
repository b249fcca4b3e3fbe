#include "handlers/operations/branding.hpp"

#include "domain/errors.hpp"
#include "domain/operations/accent_color.hpp"
#include "handlers/middleware/staff_auth.hpp"
#include "storage/operations/branding.hpp"
#include "storage/sign_in/product_offers.hpp"

#include "coursegate/site/image_upload.hpp"
#include "coursegate/site/json_of.hpp"
#include "coursegate/site/multipart.hpp"
#include "coursegate/site/page_form.hpp"
#include "coursegate/site/request_reader.hpp"
#include "coursegate/site/school_branding.hpp"
#include "coursegate/site/validation.hpp"
#include "coursegate/slices/page_roles.hpp"

#include <nlohmann/json.hpp>

#include <string>
#include <utility>
#include <vector>

namespace coursegate::web_gateway {
namespace {

constexpr std::string_view default_accent = "#1a56c4"; // site.css's default: choosing it stores no color
constexpr site::image_field logo_field{"logo", {256, 256, 100 * 1024}, images::encode_png};
constexpr base::uuid any_admin{}; // all logo uploads queue under this one ID

std::string logo_path(const school_branding& branding)
{
    return branding.logo_id ? "/school/" + base::to_string(*branding.logo_id) + ".png" : std::string();
}

void apply_branding(const school_branding& branding)
{
    auto out = site::current_school();
    out.name = branding.name;
    out.logo = logo_path(branding);
    out.colours = branding.accent.empty() ? std::string() : "/school/" + branding.accent.substr(1) + ".css";
    site::set_school(std::move(out));
}

// Pages recommend the shop once it sells anything, and the footer has legal links once a seller has terms.
async::task<void> update_shop_links(gateway& app)
{
    const auto shop = slices::find_page_by_role(slices::page_role::shop);
    const bool sells_anything =
        co_await app.db.read_once([&](db::transaction& tx) { return module_has_content(tx, shop.service); });
    auto terms = co_await app.db.read_once(list_seller_terms_paths);
    auto current = site::current_school();
    current.sells_anything = sells_anything;
    current.terms = std::move(terms);
    site::set_school(std::move(current));
}

std::string validate_accent(const std::string& text)
{
    if (text.empty())
        return {};
    const auto chosen = parse_color(text);
    if (!chosen)
        throw invalid("accent", "The color must be a hex value, such as #1a56c4.");
    const auto out = to_string(*chosen);
    return out == default_accent ? std::string() : out;
}

async::task<branding_input> parse_branding_form(const http::request& request)
{
    const auto type = request.headers.get("Content-Type").value_or("");
    const auto submitted = multipart::parse(type, request.body);
    branding_input out;
    out.name = validate_line(submitted.text("name"), "name", 60);
    out.accent = validate_accent(submitted.text("accent"));
    if (const auto file = submitted.content("logo"); !file.empty())
        out.logo = co_await site::reencode_image(any_admin, logo_field, std::string(file));
    else if (!submitted.content("no_mark").empty())
        out.logo = "";
    co_return out;
}

nlohmann::json branding_json(const school_branding& branding)
{
    return {{"name", json_or_null(branding.name)}, {"accent", json_or_null(branding.accent)},
        {"logo", json_or_null(logo_path(branding))}};
}

http::response render_branding_page(
    gateway& app, const visitor& viewer, const school_branding& branding, const std::string& error = {})
{
    nlohmann::json data;
    data["school_name"] = branding.name;
    data["chosen_accent"] = branding.accent.empty() ? std::string(default_accent) : branding.accent;
    data["shown_logo"] = logo_path(branding);
    data["error"] = error;
    return render_admin_page(
        app, viewer, "/admin/school", "branding", std::move(data), error.empty() ? 200 : 422);
}

async::task<bool> may_brand(gateway& app, const visitor& viewer)
{
    co_return co_await app.db.read_once(
        [&](db::transaction& tx) { return may_brand_school(tx, viewer.user_id); });
}

request_error branding_forbidden()
{
    return {site::error_kind::forbidden, site::slug::forbidden,
        "Only an administrator can change the school's branding."};
}

// A crash before COMMIT changes nothing. After COMMIT the other gateways show the change, and so does this
// one after its restart.
async::task<school_branding> update_branding(gateway& app, const actor& by, const branding_input& params)
{
    co_return co_await app.db.transact([&](db::transaction& tx) {
        save_branding(tx, by, params);
        return load_branding(tx);
    });
}

} // namespace

async::task<http::response> branding_page(gateway& app, http::request&, const visitor& viewer)
{
    if (!rights_of(viewer).can_edit_any())
        throw branding_forbidden();
    if (const bool is_allowed = co_await may_brand(app, viewer); !is_allowed) {
        const nlohmann::json data{{"is_shared", true}};
        co_return render_admin_page(app, viewer, "/admin/school", "branding", data);
    }
    const auto current = co_await app.db.read_once(load_branding);
    co_return render_branding_page(app, viewer, current);
}

async::task<http::response> check_may_brand(gateway& app, http::request&, const visitor& viewer)
{
    if (const bool is_allowed = co_await may_brand(app, viewer); !is_allowed)
        throw branding_forbidden();
    co_return http::response::text(204, "");
}

async::task<http::response> branding_form(gateway& app, http::request& request, const visitor& viewer)
{
    co_await check_may_brand(app, request, viewer);
    std::string error;
    branding_input params;
    try {
        params = co_await parse_branding_form(request);
    }
    catch (const request_error& rejection) {
        if (rejection.field().empty())
            throw;
        error = record_form_error(app.pages, viewer, rejection).sentence;
    }
    if (!error.empty()) {
        const auto current = co_await app.db.read_once(load_branding);
        co_return render_branding_page(app, viewer, current, error);
    }
    const auto by = viewer.as_actor(request);
    const auto current = co_await update_branding(app, by, params);
    apply_branding(current);
    co_return http::response::redirect("/admin/school");
}

async::task<http::response> branding_route(gateway& app, api_call& call)
{
    query_reader query(call.request);
    query.reject_unread_fields();
    const auto current = co_await app.db.read_once(load_branding);
    co_return http::response::json(200, branding_json(current));
}

async::task<http::response> put_branding_route(gateway& app, api_call& call)
{
    auto [body, file] = co_await site::read_image_body(any_admin, call.request, logo_field.name);
    const auto text = [&](const char* name) {
        return body.nullable_text(name).value_or(std::nullopt).value_or("");
    };
    branding_input params;
    params.name = validate_line(text("name"), "name", 60);
    params.accent = validate_accent(text("accent"));
    body.reject_unread_fields();
    if (file && !file->empty())
        file = co_await site::reencode_image(any_admin, logo_field, std::move(*file));
    params.logo = std::move(file);
    school_branding current;
    co_return co_await write_idempotently(app, call, [&](db::transaction& tx) {
        save_branding(tx, call.by, params);
        current = load_branding(tx);
        return json_response(200, branding_json(current));
    });
}

async::task<http::response> branding_asset_route(gateway& app, http::request& request)
{
    const auto& file = request.path_parameters.at("file");
    const auto dot = file.find('.');
    const auto name = file.substr(0, dot);
    const auto ending = dot == std::string::npos ? std::string() : file.substr(dot);
    std::optional<http::response> out;
    if (ending == ".css") {
        if (const auto chosen = parse_color("#" + name))
            out = http::response::text(200, accent_css(*chosen), "text/css; charset=utf-8");
    }
    else if (const auto id = base::parse_uuid(name); ending == ".png" && id) {
        auto body = [&](db::transaction& tx) { return find_school_logo(tx, *id); };
        if (auto png = co_await app.db.read_once(body))
            out = http::response::text(200, std::move(*png), "image/png");
    }
    if (!out)
        co_return app.pages.error_page(404, reader_of(request));
    out->headers.set("Cache-Control", "public, max-age=31536000, immutable");
    co_return std::move(*out);
}

async::task<void> refresh_branding(gateway& app)
{
    apply_branding(co_await app.db.read_once(load_branding));
    co_await update_shop_links(app);
}

} // namespace coursegate::web_gateway

// The landing page editor: cover image, trailer, instructor and FAQ, with a preview.
#include "domain/input_checks.hpp"
#include "handlers/buyer_pages/landing_page.hpp"
#include "handlers/buyer_pages/product_display.hpp"
#include "handlers/seller_pages/page_handlers.hpp"
#include "handlers/seller_pages/page_helpers.hpp"
#include "storage/sellers/provider_account_rows.hpp"

#include "coursegate/site/audit.hpp"
#include "coursegate/site/image_upload.hpp"
#include "coursegate/site/multipart.hpp"
#include "coursegate/site/request_reader.hpp"

#include <nlohmann/json.hpp>

#include <map>

namespace coursegate::billing {
namespace {

// The width, the height and the largest size in bytes of each stored image.
constexpr site::image_field landing_images[]{
    {"cover", {1280, 720, 120 * 1024}}, {"face", {256, 256, 20 * 1024}}};

product load_landing_product(db::transaction& tx, const visitor& viewer, const base::uuid& product_id)
{
    auto found = find_product(tx, product_id);
    if (!found)
        throw site::not_found("Product not found.", "id");
    load_authorized_shop(tx, viewer, found->seller_id);
    return std::move(*found);
}

void audit_landing_change(
    db::transaction& tx, const site::actor& by, const product& product, const std::string& changed)
{
    site::write_audit(tx, "billing", by, "product.change",
        seller_audit_target(tx, product.seller_id, "product/" + base::to_string(product.product_id)), nullptr,
        {{"page", changed}});
}

async::task<void> save_landing_page(const context& ctx, const visitor& viewer, const site::actor& by,
    base::uuid id, const landing_texts& form_values, const site::multipart& form)
{
    co_await ctx.db.snapshot([&](db::transaction& tx) {
        load_landing_product(tx, viewer, id);
    });                                         // checks the permission before any image is decoded
    std::map<std::string, std::string> uploads; // by kind; empty: remove it
    for (const auto& field : landing_images) {
        const std::string name = field.name;
        if (const auto file = form.content(name); !file.empty())
            uploads[name] = co_await site::reencode_image(viewer.user_id, field, std::string(file));
        else if (!form.content("remove-" + name).empty())
            uploads[name] = "";
    }
    co_await ctx.db.transact([&](db::transaction& tx) {
        const auto product = load_landing_product(tx, viewer, id);
        save_landing_texts(tx, id, form_values);
        std::string changed = "texts";
        for (const auto& [kind, jpeg] : uploads) {
            save_product_image(tx, id, base::find_enum<picture_kind>(kind).value(), jpeg);
            changed += ", " + kind;
        }
        audit_landing_change(tx, by, product, changed);
    });
}

async::task<http::response> render_landing_editor(const context& ctx, const visitor& viewer, base::uuid id,
    std::optional<landing_texts> submitted, site::form_error error)
{
    landing_content landing;
    const auto product = co_await ctx.db.snapshot([&](db::transaction& tx) {
        auto out = load_landing_product(tx, viewer, id);
        landing = load_landing_content(tx, id);
        return out;
    });
    const shop_translator tr(ctx.pages, viewer);
    const auto shown_texts = submitted.value_or(landing.texts);
    nlohmann::json data{{"title", product.title}, {"product_path", path_of_product_editor(id)},
        {"public_path", path_of_product(id)},
        {"landing", landing_page_json(tr, landing, /*course_cover=*/"")}};
    data["typed"] = {{"trailer", shown_texts.trailer}, {"teacher", shown_texts.teacher},
        {"teacher_bio", shown_texts.teacher_bio}, {"questions", shown_texts.questions}};
    add_form_error(data, error, {"cover", "face", "trailer", "teacher", "teacher_bio", "questions"});
    co_return render_sales_page(ctx, viewer, "sales_landing_page", data);
}

} // namespace

async::task<http::response> landing_editor_page(
    const context& ctx, http::request& request, const visitor& viewer)
{
    const auto id = site::path_uuid(request, "id");
    site::query_reader(request).reject_unread_fields();
    const site::form_error no_error;
    co_return co_await render_landing_editor(ctx, viewer, id, std::nullopt, no_error);
}

// Idempotent: a resent form saves the same texts and images.
async::task<http::response> save_landing_form(
    const context& ctx, http::request& request, const visitor& viewer)
{
    const auto id = site::path_uuid(request, "id");
    const auto form = site::multipart::parse(request.headers.get("Content-Type").value_or(""), request.body);
    const landing_texts form_values{
        form.text("trailer"), form.text("teacher"), form.text("teacher_bio"), form.text("questions")};
    const auto by = viewer.as_actor(request);
    const auto error = co_await site::catch_form_error(
        ctx.pages, viewer, save_landing_page(ctx, viewer, by, id, form_values, form));
    if (!error.empty())
        co_return co_await render_landing_editor(ctx, viewer, id, form_values, error);
    co_return http::response::redirect(path_of_product_editor(id) + "/page");
}

} // namespace coursegate::billing

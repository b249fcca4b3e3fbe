#include "handlers/buyer_pages/product_display.hpp"
#include "handlers/seller_pages/page_handlers.hpp"
#include "handlers/seller_pages/page_helpers.hpp"
#include "handlers/seller_pages/price_limit_warnings.hpp"
#include "storage/catalog/sellable_content.hpp"
#include "storage/catalog/storefront_queries.hpp"
#include "storage/catalog/unlock_modes.hpp"
#include "storage/products.hpp"
#include "storage/seat_inventory.hpp"
#include "storage/waitlist/waitlist.hpp"

#include "coursegate/site/page_form.hpp"
#include "coursegate/site/request_reader.hpp"
#include "coursegate/site/validation.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <limits>
#include <map>

namespace coursegate::billing {
namespace {

using texts::msg;

std::string format_prices(const shop_translator& tr, const product& product)
{
    if (product.is_free())
        return format_price(tr, product.prices.front());
    std::string out;
    for (const auto& m : product.prices)
        out += (out.empty() ? "" : " · ") + tr.money_text(m);
    return out.empty() ? tr.text(msg("no price yet")) : out;
}

// The course's lessons as checkboxes: the checked lessons are free for everybody.
nlohmann::json free_lesson_checkboxes(const sold_course& course, const std::vector<outlined_module>& outline)
{
    auto out = nlohmann::json::array();
    for (const auto& course_module : outline) {
        nlohmann::json module{{"module_title", course_module.title}, {"lessons", nlohmann::json::array()}};
        bool has_free_lesson = false;
        for (const auto& lesson : course_module.lessons) {
            const bool is_free =
                std::ranges::find(course.free_lessons, lesson.lesson_id) != course.free_lessons.end();
            module["lessons"].push_back(
                {{"lesson_id", lesson.lesson_id}, {"lesson_title", lesson.title}, {"ticked", is_free}});
            has_free_lesson = has_free_lesson || is_free;
        }
        module["is_open"] = has_free_lesson;
        out.push_back(std::move(module));
    }
    return out;
}

nlohmann::json unlock_mode_prompt_json(
    const shop_translator& tr, const std::vector<product_of_course>& products)
{
    auto out = nlohmann::json::array();
    for (const auto& p : products)
        out.push_back({{"product_id", base::to_string(p.product_id)}, {"product_title", p.title},
            {"ticked", p.on_progress}, {"buyers", tr.plural(msg("{n} buyer"), msg("{n} buyers"), p.buyers)}});
    return out;
}

} // namespace

async::task<http::response> products_page(const context& ctx, http::request& request, const visitor& viewer)
{
    site::query_reader query(request);
    const auto seller_param = query.text("seller");
    query.reject_unread_fields();
    managed_shops shops;
    std::vector<content_view> parts;
    std::vector<base::uuid> with_waitlist;
    std::map<std::int64_t, std::vector<outlined_module>> outlines; // of paywalled courses
    std::map<base::uuid, std::optional<stock_level>> levels;       // by product
    const auto found = co_await ctx.db.snapshot([&](db::transaction& tx) {
        shops = load_managed_shops(tx, viewer, seller_param);
        if (shops.empty())
            return std::vector<product>();
        auto out = list_seller_products(tx, shops.current().seller_id);
        std::erase_if(out, [](const product& product) {
            return !product.staff_path.empty() && product.state != product_state::on_sale;
        });
        std::vector<base::uuid> ids;
        for (const auto& p : out)
            ids.push_back(p.product_id);
        parts = load_product_contents(tx, ids);
        with_waitlist = products_with_waitlist(tx, shops.current().seller_id);
        for (const auto& p : out)
            if (p.seats_left)
                levels[p.product_id] = stock_level_of(tx, p.product_id);
        for (const auto& c : shops.current().courses)
            if (c.purchase_required_since)
                outlines.emplace(c.course_id, load_course_outline(tx, c.course_id));
        return out;
    });
    if (shops.empty())
        co_return http::response::redirect(std::string(sales_path));

    const shop_translator tr(ctx.pages, viewer);
    auto data =
        with_navigation_tabs({{"none", found.empty()}, {"new_path", shops.shop_page_path("/new-product")}},
            tr, shops, "/products");
    for (const auto& product : found) {
        std::vector<content_view> product_parts;
        for (const auto& part : parts)
            if (part.product_id == product.product_id)
                product_parts.push_back(part);
        data[product.state == product_state::withdrawn ? "withdrawn" : "products"].push_back(
            {{"path", path_of_product_editor(product.product_id)}, {"title", product.title},
                {"prices", format_prices(tr, product)}, {"term", format_access_term(tr, product)},
                {"level", format_stock_level(tr, levels[product.product_id])},
                {"size", product_parts.empty() ? std::string()
                                               : format_content_summary(tr, product_parts, product.title)},
                {"has_waitlist", std::ranges::count(with_waitlist, product.product_id) > 0},
                {"waiting_path", path_of_product_editor(product.product_id) + "/waitlist"},
                {"is_on_sale", product.state == product_state::on_sale}});
    }
    data["any_withdrawn"] = !data["withdrawn"].empty();
    data["any_for_everybody"] = !std::ranges::all_of(
        shops.current().courses, [](const auto& c) { return c.purchase_required_since.has_value(); });
    for (const auto& course : shops.current().courses) {
        nlohmann::json course_json{{"course_title", course.title},
            {"is_for_buyers", course.purchase_required_since.has_value()},
            {"path", std::string(sales_path) + "/courses/" + std::to_string(course.course_id)}};
        if (course.purchase_required_since) {
            course_json["may_free"] = site::rights_of(viewer, right::free_access).can_edit(course.course_id);
            course_json["since"] = tr.format_day(*course.purchase_required_since);
            course_json["free_lessons_path"] =
                "/admin/courses/" + std::to_string(course.course_id) + "#lessons";
            course_json["modules"] = free_lesson_checkboxes(course, outlines.at(course.course_id));
            if (const auto n = course.free_lessons.size(); n > 0)
                course_json["free"] =
                    tr.plural(msg("{n} free lesson"), msg("{n} free lessons"), static_cast<std::int64_t>(n));
        }
        data["courses"].push_back(std::move(course_json));
    }
    co_return render_sales_page(ctx, viewer, "sales_products", data);
}

// Before a course is paywalled, asks the seller how its products on sale should unlock from then on. Idempotent: a
// resent form changes nothing.
async::task<http::response> handle_set_course_paywall(
    const context& ctx, http::request& request, const visitor& viewer)
{
    const auto course_id = site::path_id(request, "id");
    auto form = site::submitted_form(request, site::form::signed_in_limits);
    const bool requires_purchase = form.text("for_buyers") == "yes";
    const auto seller = form.text("seller");
    std::vector<std::int64_t> free;
    for (const auto& id : form.checked_boxes("free-"))
        free.push_back(site::validate_number(id, "free", 1, std::numeric_limits<std::int64_t>::max()));
    const bool has_answered = form.text_or("answered", "") == "yes";
    std::vector<base::uuid> on_progress;
    for (const auto& id : form.checked_boxes("passing-"))
        on_progress.push_back(site::validate_uuid(id, "passing"));
    form.reject_unread_fields();
    const auto by = viewer.as_actor(request);
    std::vector<product_of_course> products_to_confirm;
    std::string title;
    const auto path = co_await ctx.db.transact([&](db::transaction& tx) {
        const auto shops = load_managed_shops(tx, viewer, seller);
        if (shops.empty())
            throw site::not_found("This course has no seller.", "course");
        const auto& courses = shops.current().courses;
        const auto course = std::ranges::find(courses, course_id, &sold_course::course_id);
        if (course == courses.end())
            throw site::not_found("This course has no seller.", "course");
        title = course->title;
        const bool changes_paywall = requires_purchase != course->purchase_required_since.has_value();
        if (course->purchase_required_since || !free.empty()) // lessons may become free
            require_gift_permission(viewer, course_id);
        products_to_confirm.clear();
        if (changes_paywall && requires_purchase && !has_answered)
            products_to_confirm = products_of_course(tx, course_id);
        if (products_to_confirm.empty()) {
            set_course_paywall(tx, by, site::rights_of(viewer), course_id, requires_purchase, free);
            if (changes_paywall)
                set_unlock_modes(tx, by, course_id, on_progress);
        }
        return shops.shop_page_path("/products");
    });
    if (!products_to_confirm.empty()) {
        const shop_translator tr(ctx.pages, viewer);
        const nlohmann::json data{{"course_title", title}, {"seller", seller}, {"products_path", path},
            {"action", std::string(sales_path) + "/courses/" + std::to_string(course_id)},
            {"products", unlock_mode_prompt_json(tr, products_to_confirm)}};
        co_return render_sales_page(ctx, viewer, "sales_course_paywall", data);
    }
    co_return http::response::redirect(path + "#courses");
}

} // namespace coursegate::billing

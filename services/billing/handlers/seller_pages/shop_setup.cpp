#include "handlers/seller_pages/shop_setup.hpp"

#include "handlers/seller_pages/page_handlers.hpp"
#include "handlers/seller_pages/page_helpers.hpp"
#include "storage/sellers/sale_notifications.hpp"

#include "coursegate/site/choice.hpp"
#include "coursegate/site/page_form.hpp"
#include "coursegate/site/report_period.hpp"
#include "coursegate/site/validation.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <charconv>
#include <functional>

namespace coursegate::billing {
namespace {

seller_input read_seller_form(site::form& form)
{
    seller_input out;
    out.name = form.text("name");
    out.contact = form.text("contact");
    for (const auto& id : form.checked_boxes("course-")) {
        std::int64_t course_id = 0;
        std::from_chars(id.data(), id.data() + id.size(), course_id);
        out.courses.push_back(course_id); // a malformed id stays 0, which is no course
    }
    return out;
}

} // namespace

async::task<http::response> render_shop_setup(const context& ctx, const visitor& viewer,
    std::optional<seller_input> form_values, site::form_error error, std::optional<base::uuid> item)
{
    const auto courses = co_await ctx.db.read_once([&](db::transaction& tx) {
        return list_sellable_courses(tx, site::rights_of(viewer, right::owner));
    });
    const auto school = co_await ctx.db.read_once(find_school_name);
    seller_input defaults;
    defaults.name =
        school.value_or(viewer.first_name + (viewer.last_name.empty() ? "" : " " + viewer.last_name));
    defaults.contact = viewer.email;
    const auto params = form_values.value_or(defaults);
    nlohmann::json data{{"seller_name", params.name}, {"contact", params.contact}, {"none", courses.empty()},
        {"nonce", base::to_string(base::new_uuid())}};
    if (item)
        data["item"] = base::to_string(*item);
    data["waits_for_owner"] = courses.empty() && !viewer.teams.empty();
    add_form_error(data, error, {"name", "contact", "courses"});
    for (const auto& c : courses)
        data["courses"].push_back({{"course_id", c.course_id}, {"course_title", c.title},
            {"ticked",
                !form_values || std::ranges::find(params.courses, c.course_id) != params.courses.end()}});
    co_return render_sales_page(ctx, viewer, "sales_shop_setup", data);
}

async::task<http::response> handle_create_shop(
    const context& ctx, http::request& request, const visitor& viewer)
{
    auto form = site::submitted_form(request);
    const auto call = site::form_idempotency_key(viewer, request, form);
    const auto params = read_seller_form(form);
    const auto sent_item = form.text_if_sent("item");
    const auto item = sent_item ? std::optional(site::validate_uuid(*sent_item, "item")) : std::nullopt;
    form.reject_unread_fields();
    const auto by = viewer.as_actor(request);
    const std::function<void(db::transaction&)> change = [&](db::transaction& tx) {
        const auto created = add_seller(tx, by, site::rights_of(viewer), params);
        if (!viewer.user_id.is_nil())
            set_notification_frequency(tx, created.seller_id, viewer.user_id, notification_frequency::each);
    };
    const auto error =
        co_await site::catch_form_error(ctx.pages, viewer, apply_change_once(ctx, call, change));
    if (!error.empty())
        co_return co_await render_shop_setup(ctx, viewer, params, error, item);
    co_return http::response::redirect(
        std::string(sales_path) + (item ? "/new-product?item=" + base::to_string(*item) : ""));
}

// Idempotent: a resent form saves the same values.
async::task<http::response> handle_update_shop(
    const context& ctx, http::request& request, const visitor& viewer)
{
    auto form = site::submitted_form(request);
    const auto seller_param = form.text("seller");
    const auto params = read_seller_form(form);
    form.reject_unread_fields();
    const auto by = viewer.as_actor(request);
    std::string path;
    const auto error =
        co_await site::catch_form_error(ctx.pages, viewer, ctx.db.transact([&](db::transaction& tx) {
            const auto shops = load_managed_shops(tx, viewer, seller_param);
            update_seller(tx, by, site::rights_of(viewer), shops.current().seller_id, params);
            path = shops.shop_page_path("");
        }));
    if (!error.empty())
        co_return co_await render_overview(ctx, viewer, seller_param, "", site::default_period_days, error);
    co_return http::response::redirect(path);
}

async::task<http::response> save_order_notification_form(
    const context& ctx, http::request& request, const visitor& viewer)
{
    auto form = site::submitted_form(request);
    const auto seller_param = form.text("seller");
    const auto frequency = form.text("notifications");
    form.reject_unread_fields();
    const auto path = co_await ctx.db.transact([&](db::transaction& tx) {
        const auto shops = load_managed_shops(tx, viewer, seller_param);
        set_notification_frequency(tx, shops.current().seller_id, viewer.user_id,
            site::validate_choice<notification_frequency>(frequency, "notifications"));
        return shops.shop_page_path("");
    });
    co_return http::response::redirect(path);
}

} // namespace coursegate::billing

#include "domain/input_checks.hpp"
#include "handlers/buyer_pages/product_display.hpp"
#include "handlers/seller_pages/page_handlers.hpp"
#include "handlers/seller_pages/page_helpers.hpp"
#include "handlers/seller_pages/price_limit_warnings.hpp"
#include "handlers/seller_pages/shop_setup.hpp"
#include "storage/catalog/sellable_content.hpp"
#include "storage/products.hpp"
#include "storage/reports/sales_reports.hpp"
#include "storage/seat_inventory.hpp"
#include "storage/sellers/seller_terms.hpp"

#include "coursegate/site/choice.hpp"
#include "coursegate/site/form_fields.hpp"
#include "coursegate/site/local_dates.hpp"
#include "coursegate/site/money_input.hpp"
#include "coursegate/site/page_form.hpp"
#include "coursegate/site/request_reader.hpp"
#include "coursegate/site/validation.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <array>
#include <chrono>
#include <iterator>
#include <limits>
#include <map>
#include <set>
#include <utility>

namespace coursegate::billing {
namespace {

using texts::msg;

constexpr auto term_labels = std::to_array<std::pair<term, std::string_view>>({
    {term::forever, msg("Lifetime access")},
    {term::month, msg("1 month, renewable")},
    {term::year, msg("1 year, renewable")},
    {term::days, msg("A set number of days")},
    {term::until, msg("Until a specific date")},
});

// The form's fields as entered, to fill the form in again after an error.
struct product_fields
{
    std::string title, description, term = "forever", days, until, capacity, shares_capacity_with;
    std::string unlock_mode_name{}; // empty if the form did not ask for it
    std::map<currency, std::string> prices{};
    std::set<std::string> content_keys{}; // "247644.0.17": course, module, lesson; "247644.0.0.<item>"
};
BOOST_DESCRIBE_STRUCT(
    product_fields, (), (title, description, term, days, until, capacity, shares_capacity_with))

std::string content_key(const content& entry)
{
    return std::to_string(entry.course_id) + "." + std::to_string(entry.module_id) + "." +
           std::to_string(entry.lesson_id) +
           (entry.item_id.is_nil() ? "" : "." + base::to_string(entry.item_id));
}

content parse_content_key(std::string_view key)
{
    content out;
    for (auto* part : {&out.course_id, &out.module_id, &out.lesson_id}) {
        const auto end = std::min(key.find('.'), key.size());
        *part = site::validate_number(
            key.substr(0, end), "contents", 0, std::numeric_limits<std::int64_t>::max());
        key.remove_prefix(std::min(end + 1, key.size()));
    }
    if (!key.empty())
        out.item_id = site::validate_uuid(std::string(key), "contents");
    return out;
}

product_fields read_product_fields(site::form& form)
{
    auto out = site::read_fields<product_fields>(form, {"days", "until", "capacity", "shares_capacity_with"});
    for (const auto c : all_currencies)
        if (auto price = form.text_or(("price-" + std::string(to_string(c))).c_str(), ""); !price.empty())
            out.prices[c] = std::move(price);
    out.unlock_mode_name = form.text_or("opening", "");
    const auto content_keys = form.checked_boxes("content-");
    out.content_keys = {content_keys.begin(), content_keys.end()};
    return out;
}

product_fields to_form_fields(const product& product, const site::reader& page_reader)
{
    product_fields out;
    out.title = product.title;
    out.description = product.description;
    out.term = base::name_of(product.term);
    out.unlock_mode_name = requires_passed_lessons(product.unlock_mode) ? "on_progress" : "immediate";
    out.days = product.days == 0 ? "" : std::to_string(product.days);
    if (product.until)
        out.until = site::format_iso_date(texts::within_last_day(*product.until), page_reader);
    out.capacity = product.capacity ? std::to_string(*product.capacity) : "";
    out.shares_capacity_with =
        product.shares_capacity_with ? base::to_string(*product.shares_capacity_with) : "";
    for (const auto& m : product.prices)
        out.prices[m.currency] = shop_translator::format_plain_amount(m);
    for (const auto& c : product.contents)
        out.content_keys.insert(content_key(c));
    return out;
}

// Non-numeric input becomes -1, which save_capacity() rejects with a message.
std::optional<int> parse_capacity(const std::string& text)
{
    if (text.empty())
        return std::nullopt;
    const bool is_number = text.size() < 9 && text.find_first_not_of("0123456789") == text.npos;
    return is_number ? std::stoi(text) : -1;
}

// Returns `product` updated with the entered fields.
product parse_product_fields(
    product product, const product_fields& form_values, const site::reader& page_reader)
{
    product.title = form_values.title;
    product.description = form_values.description;
    product.term = site::validate_choice<term>(form_values.term, "term");
    product.days = 0;
    if (product.term == term::days && !form_values.days.empty())
        product.days = static_cast<int>(site::validate_number(form_values.days, "days", 0, 100'000));
    product.until.reset();
    if (const auto day = site::parse_day_range(form_values.until, page_reader);
        day && product.term == term::until)
        product.until = day->to;
    product.capacity = parse_capacity(form_values.capacity);
    product.shares_capacity_with.reset();
    if (!form_values.shares_capacity_with.empty())
        product.shares_capacity_with =
            site::validate_uuid(form_values.shares_capacity_with, "shares_capacity_with");
    product.prices.clear();
    for (const auto& [c, text] : form_values.prices) {
        const auto price = site::parse_money_input(text, c, "prices");
        // An ambiguous price is accepted in a draft, where the seller can review it. On sale, it would apply at once.
        if (price.is_guessed && product.state == product_state::on_sale)
            throw validation_error("prices", msg("Did you mean {amount} by “{typed}”? If so, enter {plain}."),
                {{"typed", text}, {"amount", format_money(price.amount, page_reader.language)},
                    {"plain", shop_translator::format_plain_amount(price.amount)}});
        product.prices.push_back(price.amount);
    }
    product.unlock_mode = form_values.unlock_mode_name.empty()
                              ? unlock_mode::no_videos
                              : validate_unlock_mode(form_values.unlock_mode_name, "opening");
    product.contents.clear();
    for (const auto& key : form_values.content_keys)
        product.contents.push_back(parse_content_key(key));
    return product;
}

product load_editable_product(db::transaction& tx, const visitor& viewer, const base::uuid& product_id)
{
    auto found = find_product(tx, product_id);
    if (!found)
        throw site::not_found("Product not found.", "id");
    load_authorized_shop(tx, viewer, found->seller_id);
    return std::move(*found);
}

// The shop's courses. Its owner also gets their courses that nobody sells yet.
std::vector<sold_course> list_offered_courses(
    db::transaction& tx, const visitor& viewer, const managed_shops& shops)
{
    auto out = shops.current().courses;
    if (shops.is_owner())
        std::ranges::move(
            list_sellable_courses(tx, site::rights_of(viewer, right::owner)), std::back_inserter(out));
    return out;
}

// A course joins the shop with the first product that contains it.
void add_courses_to_shop(db::transaction& tx, const site::actor& by, const visitor& viewer,
    const managed_shops& shops, const product& product)
{
    if (!shops.is_owner())
        return;
    const auto rights = site::rights_of(viewer, right::owner);
    seller_input changed{shops.current().name, shops.current().contact, {}};
    for (const auto& c : list_sellable_courses(tx, rights))
        if (std::ranges::count(product.contents, c.course_id, &content::course_id) > 0)
            changed.courses.push_back(c.course_id);
    if (!changed.courses.empty())
        update_seller(tx, by, rights, product.seller_id, changed);
}

// A new product that holds one whole course, or else one item of another daemon.
std::optional<product_fields> prefill_product(
    db::transaction& tx, const sold_course& course, std::int64_t course_id, const base::uuid& item_id)
{
    product_fields out;
    if (course.course_id == course_id) {
        out.title = course.title;
        out.content_keys.insert(content_key({course_id}));
        return out;
    }
    for (const auto& item : list_sellable_items(tx, {course.course_id}))
        if (item.item_id == item_id) {
            out.title = item.title;
            out.content_keys.insert(content_key({.course_id = item.course_id, .item_id = item.item_id}));
            return out;
        }
    return std::nullopt;
}

struct product_form
{
    managed_shops shops;
    std::vector<sold_course> courses;
    bool has_terms = false;
    bool needs_seller_terms = false;
    std::map<std::int64_t, std::vector<outlined_module>> outlines; // by course
    std::vector<sellable_item> goods;                              // of other daemons
    std::optional<product> saved;
    std::vector<content_view> parts; // of the saved product
    std::vector<seller_account> accounts;
    currency usual_currency = currency::rub;
    std::optional<stock_level> stock;   // of the saved product
    std::vector<product> with_capacity; // the seller's other products whose seats can be shared
};

nlohmann::json content_checkboxes_json(const product_form& form, const product_fields& form_values)
{
    const auto is_checked = [&](const content& entry) {
        return form_values.content_keys.contains(content_key(entry));
    };
    auto out = nlohmann::json::array();
    for (const auto& course : form.courses) {
        nlohmann::json course_json{{"key", content_key({course.course_id})}, {"course_title", course.title},
            {"ticked", is_checked({course.course_id})}};
        course_json["modules"] = nlohmann::json::array();
        bool has_checked_part = false;
        for (const auto& course_module : form.outlines.at(course.course_id)) {
            const content whole_module{course.course_id, course_module.module_id};
            nlohmann::json module{{"key", content_key(whole_module)}, {"module_title", course_module.title},
                {"ticked", is_checked(whole_module)}};
            module["lessons"] = nlohmann::json::array();
            bool is_open = false;
            for (const auto& lesson : course_module.lessons) {
                const content entry{.course_id = course.course_id, .lesson_id = lesson.lesson_id};
                module["lessons"].push_back({{"key", content_key(entry)}, {"lesson_title", lesson.title},
                    {"ticked", is_checked(entry)}});
                is_open = is_open || is_checked(entry);
            }
            module["is_open"] = is_open;
            has_checked_part = has_checked_part || is_open || module["ticked"].get<bool>();
            course_json["modules"].push_back(std::move(module));
        }
        course_json["goods"] = nlohmann::json::array();
        for (const auto& item : form.goods)
            if (item.course_id == course.course_id) {
                const content entry{.course_id = item.course_id, .item_id = item.item_id};
                course_json["goods"].push_back(
                    {{"key", content_key(entry)}, {"what", item.title}, {"ticked", is_checked(entry)}});
            }
        course_json["is_open"] = has_checked_part;
        course_json["has_modules"] = !course_json["modules"].empty();
        out.push_back(std::move(course_json));
    }
    return out;
}

bool has_only_per_unit_items(const product_form& form, const product_fields& form_values)
{
    const auto per_unit_count = std::ranges::count_if(form.goods, [&](const sellable_item& item) {
        return item.is_sold_per_unit && form_values.content_keys.contains(content_key(
                                            {.course_id = item.course_id, .item_id = item.item_id}));
    });
    return per_unit_count > 0 && per_unit_count == std::ssize(form_values.content_keys);
}

// Shows the currencies that have a price or, if none has, the shop's usual currency.
// The other currencies are collapsed.
void add_price_fields(nlohmann::json& data, const shop_translator& tr, const product_fields& form_values,
    currency usual_currency)
{
    for (const auto price_currency : all_currencies) {
        const auto price = form_values.prices.find(price_currency);
        const bool has_price = price != form_values.prices.end();
        const bool is_primary = has_price || (form_values.prices.empty() && price_currency == usual_currency);
        data[is_primary ? "prices" : "other_prices"].push_back(
            {{"in", std::string(to_string(price_currency))}, {"name", tr.currency_name(price_currency)},
                {"price", has_price ? price->second : std::string()}});
    }
}

void load_capacity(db::transaction& tx, product_form& form, const base::uuid& product_id)
{
    form.stock = stock_level_of(tx, product_id);
    form.with_capacity = list_seller_products(tx, form.shops.current().seller_id);
    std::erase_if(form.with_capacity, [&](const product& product) {
        const bool is_chosen = form.saved && form.saved->shares_capacity_with == product.product_id;
        return !is_chosen &&
               (!product.capacity || product.shares_capacity_with || product.product_id == product_id);
    });
}

void add_capacity_fields(nlohmann::json& data, const shop_translator& tr, const product_form& form,
    const product_fields& form_values)
{
    data["level"] = format_stock_level(tr, form.stock);
    data["shows_capacity"] = !form_values.capacity.empty() || !form_values.shares_capacity_with.empty();
    data["can_share"] = !form.with_capacity.empty();
    for (const auto& product : form.with_capacity) {
        const auto id = base::to_string(product.product_id);
        data["to_share"].push_back(
            {{"value", id}, {"text", product.title}, {"chosen", form_values.shares_capacity_with == id}});
    }
}

async::task<http::response> render_product_form(const context& ctx, const visitor& viewer,
    std::optional<std::string> seller, base::uuid product_id, std::optional<product_fields> submitted,
    site::form_error error)
{
    const auto view = co_await ctx.db.snapshot([&](db::transaction& tx) {
        product_form out;
        out.saved = find_product(tx, product_id);
        if (out.saved) {
            seller = base::to_string(out.saved->seller_id);
            out.parts = load_product_contents(tx, {product_id});
        }
        out.shops = load_managed_shops(tx, viewer, seller);
        if (out.shops.empty())
            throw site::not_found("Product not found.");
        out.has_terms = find_seller_terms(tx, out.shops.current().seller_id).has_value();
        out.needs_seller_terms = needs_seller_terms(tx, out.shops.current().seller_id);
        std::vector<std::int64_t> courses;
        out.courses = list_offered_courses(tx, viewer, out.shops);
        for (const auto& c : out.courses) {
            courses.push_back(c.course_id);
            out.outlines.emplace(c.course_id, load_course_outline(tx, c.course_id));
        }
        out.goods = list_sellable_items(tx, courses);
        out.accounts = list_provider_accounts(tx, out.shops.current().seller_id);
        out.usual_currency = find_usual_currency(tx, out.shops.current().seller_id, viewer.language);
        load_capacity(tx, out, product_id);
        return out;
    });
    const shop_translator tr(ctx.pages, viewer);
    product_fields form_values;
    if (submitted)
        form_values = *submitted;
    else if (view.saved)
        form_values = to_form_fields(*view.saved, tr.page_reader);
    else if (view.courses.size() == 1) {
        const auto& only_course = view.courses.front();
        form_values.title = only_course.title;
        form_values.content_keys.insert(content_key({only_course.course_id}));
    }

    nlohmann::json data{{"action", path_of_product_editor(product_id)},
        {"products_path", view.shops.shop_page_path("/products")},
        {"seller", base::to_string(view.shops.current().seller_id)}};
    data.update(site::json_of(form_values));
    data["is_owner"] = view.shops.is_owner();
    data["shop_name"] = view.shops.current().name;
    add_form_error(data, error,
        {"title", "contents", "prices", "days", "until", "description", "unlock_mode", "capacity",
            "shares_capacity_with"});
    data["has_paywalled_course"] = std::ranges::any_of(view.shops.current().courses,
        [](const sold_course& course) { return course.purchase_required_since.has_value(); });
    for (const auto o : {unlock_mode::immediate, unlock_mode::on_progress})
        data["unlock_modes"].push_back({{"value", base::name_of(o)}, {"text", unlock_mode_text(tr, o)},
            {"chosen", (form_values.unlock_mode_name == "on_progress") == requires_passed_lessons(o)}});
    data["heading"] = view.saved ? view.saved->title : tr.text(msg("New product"));
    if (view.saved) {
        data["link"] = ctx.site_url + path_of_product(product_id);
        data["terms_form"] =
            view.has_terms || !view.shops.is_owner() ? std::string() : view.shops.shop_page_path("/terms");
        data["saved"] = product_card_json(tr, *view.saved, view.parts, viewer);
        data["saved"]["product_id"] = base::to_string(product_id);
        data["saved"]["is_on_sale"] = view.saved->state == product_state::on_sale;
        data["saved"]["may_renew"] = is_renewable_term(view.saved->term);
        data["saved"]["unlock_description"] = unlock_mode_text(tr, view.saved->unlock_mode);
        for (const auto& m : view.saved->prices)
            data["saved"]["parsed_prices"].push_back(tr.money_text(m));
        data["warnings"] = price_limit_warnings(tr, view.accounts, *view.saved);
    }
    for (const auto& [t, name] : term_labels)
        data["terms"].push_back({{"value", base::name_of(t)}, {"text", tr.text(name)},
            {"chosen", form_values.term == base::name_of(t)}});
    add_price_fields(data, tr, form_values, view.usual_currency);
    add_capacity_fields(data, tr, view, form_values);
    data["courses"] = content_checkboxes_json(view, form_values);
    const bool is_sold_per_unit = has_only_per_unit_items(view, form_values);
    data["has_no_term"] = is_sold_per_unit && form_values.term == base::name_of(term::forever);
    data["sells_at_once"] = is_sold_per_unit && !view.saved && !view.needs_seller_terms;
    data["is_paused"] = view.saved && view.saved->is_paused;
    co_return render_sales_page(ctx, viewer, "sales_product", data);
}

} // namespace

async::task<http::response> new_product_page(
    const context& ctx, http::request& request, const visitor& viewer)
{
    site::query_reader query(request);
    auto seller = query.text("seller");
    const auto item = query.text("item"); // another daemon's goods, which the product then holds alone
    const auto course = query.text("course");
    query.reject_unread_fields();
    const auto item_id = item ? std::optional(site::validate_uuid(*item, "item")) : std::nullopt;
    const auto course_id =
        course ? site::validate_number(*course, "course", 1, std::numeric_limits<std::int64_t>::max()) : 0;
    std::optional<product_fields> prefilled;
    auto find = [&](db::transaction& tx) {
        auto shops = load_managed_shops(tx, viewer, std::nullopt);
        for (; (item || course) && !prefilled && shops.current_index < shops.all.size();
            ++shops.current_index)
            for (const auto& offered : list_offered_courses(tx, viewer, shops))
                if (auto found = prefill_product(tx, offered, course_id, item_id.value_or(base::uuid()))) {
                    seller = base::to_string(shops.current().seller_id);
                    prefilled = std::move(found);
                }
        return shops.empty();
    };
    const site::form_error no_error;
    if (const bool has_no_shop = co_await ctx.db.snapshot(find); has_no_shop)
        co_return co_await render_shop_setup(ctx, viewer, std::nullopt, no_error, item_id);
    if ((item || course) && !prefilled) // it belongs to a shop that the visitor does not run
        co_return http::response::redirect(std::string(sales_path));
    const auto id = base::new_uuid();
    co_return co_await render_product_form(ctx, viewer, seller, id, prefilled, no_error);
}

async::task<http::response> product_form_page(
    const context& ctx, http::request& request, const visitor& viewer)
{
    const auto id = site::path_uuid(request, "id");
    site::query_reader(request).reject_unread_fields();
    const auto external_editor_path = co_await ctx.db.snapshot([&](db::transaction& tx) {
        const auto found = find_product(tx, id);
        return found && !found->staff_path.empty() ? load_editable_product(tx, viewer, id).staff_path
                                                   : std::string();
    });
    if (!external_editor_path.empty())
        co_return http::response::redirect(external_editor_path);
    const site::form_error no_error;
    co_return co_await render_product_form(ctx, viewer, std::nullopt, id, std::nullopt, no_error);
}

// Idempotent: a resent form saves the same values.
async::task<http::response> save_product_form(
    const context& ctx, http::request& request, const visitor& viewer)
{
    const auto id = site::path_uuid(request, "id");
    auto form = site::submitted_form(request, site::form::signed_in_limits);
    const auto seller = form.text("seller");
    const auto form_values = read_product_fields(form);
    const bool sells_at_once = form.text_if_sent("sell").has_value();
    form.reject_unread_fields();
    const auto by = viewer.as_actor(request);
    const auto page_reader = site::reader_of(viewer);
    const auto error =
        co_await site::catch_form_error(ctx.pages, viewer, ctx.db.transact([&](db::transaction& tx) {
            auto item = find_product(tx, id).value_or(product{});
            item.product_id = id;
            const auto shops = load_managed_shops(tx, viewer, seller);
            item.seller_id = shops.current().seller_id;
            if (sells_at_once)
                item.state = product_state::on_sale;
            item = parse_product_fields(std::move(item), form_values, page_reader);
            add_courses_to_shop(tx, by, viewer, shops, item);
            authorize_and_save_product(tx, by, viewer, item);
        }));
    if (!error.empty())
        co_return co_await render_product_form(ctx, viewer, seller, id, form_values, error);
    co_return http::response::redirect(path_of_product_editor(id));
}

// Puts the product on sale, or withdraws it. Idempotent.
async::task<http::response> handle_set_product_state(
    const context& ctx, http::request& request, const visitor& viewer)
{
    const auto id = site::path_uuid(request, "id");
    auto form = site::submitted_form(request);
    const auto state = site::validate_choice_among<product_state>(
        form.text("state"), "state", {product_state::on_sale, product_state::withdrawn});
    form.reject_unread_fields();
    const auto by = viewer.as_actor(request);
    const auto error =
        co_await site::catch_form_error(ctx.pages, viewer, ctx.db.transact([&](db::transaction& tx) {
            auto p = load_editable_product(tx, viewer, id);
            p.state = state;
            authorize_and_save_product(tx, by, viewer, p);
        }));
    if (!error.empty())
        co_return co_await render_product_form(ctx, viewer, std::nullopt, id, std::nullopt, error);
    co_return http::response::redirect(path_of_product_editor(id));
}

} // namespace coursegate::billing

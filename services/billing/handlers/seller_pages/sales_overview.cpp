#include "handlers/buyer_pages/landing_page.hpp"
#include "handlers/seller_pages/page_handlers.hpp"
#include "handlers/seller_pages/page_helpers.hpp"
#include "handlers/seller_pages/sales_report.hpp"
#include "handlers/seller_pages/shop_setup.hpp"
#include "storage/orders/duplicate_purchases.hpp"
#include "storage/payments.hpp"
#include "storage/products.hpp"
#include "storage/refunds/discrepancies.hpp"
#include "storage/refunds/refund_requests.hpp"
#include "storage/refunds/refunds.hpp"
#include "storage/reports/sales_reports.hpp"
#include "storage/sellers/provider_accounts.hpp"
#include "storage/sellers/sale_notifications.hpp"

#include "coursegate/site/local_dates.hpp"
#include "coursegate/site/request_reader.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <utility>

namespace coursegate::billing {
namespace {

using texts::msg;

struct overview
{
    managed_shops shops;
    sales_report report;
    recent_sales recent;
    std::vector<product> products;
    std::vector<seller_account> accounts;
    std::vector<pending_transfer> pending_transfers;
    std::vector<stuck_refund> stuck;
    std::vector<duplicate_purchase> duplicates;
    std::vector<discrepancy> discrepancies;
    std::vector<ledger_imbalance> imbalances;
    std::vector<sold_course> courses_left; // courses without a seller
    billing::notification_frequency notification_frequency{};
    std::vector<pending_refund_request> requests;
    bool has_terms = false;
    bool needs_seller_terms = false;
};

overview load_overview(db::transaction& tx, const visitor& viewer,
    const std::optional<std::string>& seller_param, const std::string& currency_code,
    const site::report_period& period)
{
    overview out;
    out.shops = load_managed_shops(tx, viewer, seller_param);
    if (out.shops.empty())
        return out;
    const auto& id = out.shops.current().seller_id;
    out.report = load_sales_report(tx, id, currency_code, period);
    out.recent = load_recent_sales(tx, id, out.report.shown_currency,
        site::recent_day_starts(base::now(), 1, site::reader_of(viewer)).front());
    out.products = list_seller_products(tx, id);
    out.accounts = list_provider_accounts(tx, id);
    // Items that need attention are loaded only for those who may act on them.
    if (site::rights_of(viewer, right::free_access).can_edit_any())
        out.pending_transfers = list_pending_transfers(tx, id);
    if (has_shop_permission(viewer, out.shops.current(), right::refunds)) {
        out.requests = pending_refund_requests(tx, id);
        out.stuck = list_stuck_refunds(tx, id);
        out.duplicates = find_duplicate_purchases(tx, id);
    }
    if (out.shops.is_owner())
        out.discrepancies = list_discrepancies(tx, id);
    out.imbalances = list_ledger_imbalances(tx, id);
    out.courses_left = list_sellable_courses(tx, site::rights_of(viewer, right::owner));
    out.has_terms = find_seller_terms(tx, id).has_value();
    out.needs_seller_terms = needs_seller_terms(tx, id);
    out.notification_frequency = load_notification_frequency(tx, id, viewer.user_id);
    return out;
}

// One step of the checklist that leads a new seller to the first sale.
struct setup_step
{
    bool is_done = false;
    std::string_view sentence, action_label; // the step, and its button
    std::string path; // empty: a team member is viewing a step that only the owner can do
};

std::vector<setup_step> setup_steps(const overview& figures)
{
    const bool has_sold = figures.recent.has_sold;
    const bool is_priced = has_sold || std::ranges::any_of(figures.products,
                                           [](const product& product) { return !product.prices.empty(); });
    const bool is_on_sale = has_sold || std::ranges::find(figures.products, product_state::on_sale,
                                            &product::state) != figures.products.end();
    const bool has_payment_method =
        has_sold || std::ranges::any_of(figures.accounts, &seller_account::is_enabled);
    const auto product_path = figures.products.empty()
                                  ? figures.shops.shop_page_path("/new-product")
                                  : path_of_product_editor(figures.products.front().product_id);
    const auto owner_only_path = [&](std::string_view page) {
        return figures.shops.is_owner() ? figures.shops.shop_page_path(page) : std::string();
    };
    if (!figures.products.empty() &&
        std::ranges::all_of(figures.products, &product::is_free)) // no money, so no legal data
        return {{is_on_sale, msg("Put your product on sale"), msg("View product"), product_path}};
    std::vector<setup_step> out{
        {is_priced, msg("Describe your product and set a price"), msg("Create product"), product_path},
        {has_payment_method, msg("Set up a payment method"), msg("Select"),
            owner_only_path("/payment-methods")},
        {is_on_sale, msg("Put your product on sale"), msg("View product"), product_path}};
    // A seller who predates the terms keeps selling without them, and is prompted under "Needs attention".
    if (figures.has_terms || figures.needs_seller_terms)
        out.insert(out.end() - 1, {figures.has_terms, msg("Add seller details and terms"), msg("Add details"),
                                      owner_only_path("/terms")});
    return out;
}

struct overview_presenter : shop_translator
{
    overview_presenter(const site::pages& site_pages, const visitor& viewer, const overview& loaded_figures)
        : shop_translator(site_pages, viewer), figures(loaded_figures), steps(setup_steps(loaded_figures))
    {}

    // Today's earnings or, before the first sale, the number of steps that are left.
    std::string earnings_or_setup_headline() const
    {
        if (const auto steps_left = std::ranges::count(steps, false, &setup_step::is_done); steps_left > 0)
            return plural(
                msg("{n} step to your first sale"), msg("{n} steps to your first sale"), steps_left);
        const auto today = figures.recent.today;
        return today == 0 ? text(msg("No sales yet today"))
                          : text(msg("Today: {total}"),
                                {{"total", money_text({today, figures.report.shown_currency})}});
    }

    nlohmann::json setup_steps_json() const
    {
        auto out = nlohmann::json::array();
        bool is_next = true;
        for (const auto& step : steps) {
            nlohmann::json step_json{
                {"is_done", step.is_done}, {"sentence", text(step.sentence)}, {"path", step.path}};
            if (!step.is_done && !step.path.empty() && std::exchange(is_next, false))
                step_json["action_label"] = text(step.action_label);
            out.push_back(std::move(step_json));
        }
        return std::ranges::all_of(steps, &setup_step::is_done) ? nlohmann::json::array() : out;
    }

    nlohmann::json attention_items_json() const
    {
        auto out = nlohmann::json::array();
        const auto add = [&](std::string sentence, std::string facts, std::string path,
                             std::string_view action_label) {
            out.push_back({{"sentence", std::move(sentence)}, {"facts", std::move(facts)},
                {"path", std::move(path)}, {"action_label", text(action_label)}});
        };
        for (const auto& r : figures.requests)
            add(text(msg("Refund requested for order {number}"), {{"number", std::to_string(r.number)}}),
                r.reason, path_of_order(r.order_id), msg("View order"));
        if (figures.shops.is_owner() && !figures.has_terms && !figures.needs_seller_terms)
            add(text(msg("Add seller details and terms")),
                text(msg("Buyers check your terms of sale and refund policy before they pay.")),
                figures.shops.shop_page_path("/terms"), msg("Add details"));
        for (const auto& transfer : figures.pending_transfers)
            add(text(msg("Have you received {total} for order {number}?"),
                    {{"total", money_text(transfer.payment.amount)},
                        {"number", std::to_string(transfer.order_number)}}),
                transfer.email + " · " + transfer.title, path_of_order(transfer.payment.order_id),
                msg("Check"));
        for (const auto& stuck_refund : figures.stuck)
            add(text(msg("{total} for order {number} must be refunded manually"),
                    {{"total", money_text(stuck_refund.refund.amount)},
                        {"number", std::to_string(stuck_refund.order_number)}}),
                stuck_refund.email, path_of_order(stuck_refund.order_id), msg("Issue refund"));
        for (const auto& duplicate : figures.duplicates)
            add(text(msg("Duplicate purchase: orders {first} and {number}"),
                    {{"first", std::to_string(duplicate.first_number)},
                        {"number", std::to_string(duplicate.number)}}),
                duplicate.email + " · " + duplicate.title, path_of_order(duplicate.order_id),
                msg("Issue refund"));
        for (const auto& account : figures.accounts)
            if (figures.shops.is_owner() && account.is_enabled &&
                (!account.last_error.empty() || account.mode.is_test))
                add(text(account.last_error.empty()
                             ? msg("{provider} is using test keys, so it is not available to buyers")
                             : msg("{provider} rejected your API keys"),
                        {{"provider", provider_label(account.provider)}}),
                    "",
                    path_of_provider(account.provider) +
                        "?seller=" + base::to_string(figures.shops.current().seller_id),
                    msg("Update keys"));
        if (!figures.discrepancies.empty())
            add(plural(msg("{n} payment does not match the provider records"),
                    msg("{n} payments do not match the provider records"),
                    static_cast<std::int64_t>(figures.discrepancies.size())),
                "", figures.shops.shop_page_path("/payment-methods") + "#differences", msg("Reconcile"));
        for (const auto& imbalance : figures.imbalances) {
            add(text(msg("Order {number} does not match the ledger"),
                    {{"number", std::to_string(imbalance.order_number)}}),
                text(msg("Ask the site administrator to fix this.")),
                std::string(sales_path) +
                    "/ledger?seller=" + base::to_string(figures.shops.current().seller_id) +
                    "&order=" + base::to_string(imbalance.order_id),
                msg("View"));
            out.back()["detail"] = imbalance.description;
        }
        return out;
    }

    const overview& figures;
    std::vector<setup_step> steps;
};

} // namespace

async::task<http::response> render_overview(const context& ctx, const visitor& viewer,
    std::optional<std::string> seller_param, std::string currency_code, int days, site::form_error error)
{
    const site::report_period period(days, base::now(), site::reader_of(viewer));
    const auto figures = co_await ctx.db.snapshot(
        [&](db::transaction& tx) { return load_overview(tx, viewer, seller_param, currency_code, period); });
    if (figures.shops.empty())
        co_return co_await render_shop_setup(ctx, viewer, std::nullopt, error, std::nullopt);

    const overview_presenter presenter(ctx.pages, viewer, figures);
    auto data = with_navigation_tabs(nlohmann::json::object(), presenter, figures.shops, "");
    add_form_error(data, error, {"name", "contact", "courses"});
    data["headline"] = presenter.earnings_or_setup_headline();
    data["steps"] = presenter.setup_steps_json();
    data["is_new"] = !data["steps"].empty();
    data["needs"] = presenter.attention_items_json();
    data["any_needs"] = !data["needs"].empty();
    if (data["steps"].empty() || !figures.report.current.products.empty() ||
        days != site::default_period_days)
        data["report"] = sales_report_json(presenter, figures.report, period);
    data["is_ledger_balanced"] = figures.imbalances.empty();
    data["may_export"] = has_shop_permission(viewer, figures.shops.current(), right::exports);
    data["link"] = ctx.site_url + path_of_shop(figures.shops.current().seller_id);
    data["terms_form"] = figures.shops.shop_page_path("/terms");
    data["seller_name"] = figures.shops.current().name;
    data["contact"] = figures.shops.current().contact;
    for (const auto& c : figures.courses_left)
        data["courses"].push_back({{"course_id", c.course_id}, {"course_title", c.title}});
    data["has_courses"] = !figures.courses_left.empty();
    for (const auto& [frequency, name] : base::enumerators<notification_frequency>)
        data["notifies_" + std::string(name)] = figures.notification_frequency == frequency;
    data["period_start"] = site::format_iso_date(period.bounds.front(), presenter.page_reader);
    data["today"] = site::format_iso_date(base::now(), presenter.page_reader);
    co_return render_sales_page(ctx, viewer, "sales", data);
}

async::task<http::response> sales_overview_page(
    const context& ctx, http::request& request, const visitor& viewer)
{
    site::query_reader query(request);
    const auto seller_param = query.text("seller");
    const auto currency_code = query.text("currency").value_or("");
    const auto days = site::read_period_days(query);
    query.reject_unread_fields();
    const site::form_error no_error;
    if (seller_param == "new") // for an author who works in others' shops, too
        co_return co_await render_shop_setup(ctx, viewer, std::nullopt, no_error, std::nullopt);
    co_return co_await render_overview(ctx, viewer, seller_param, currency_code, days, no_error);
}

} // namespace coursegate::billing

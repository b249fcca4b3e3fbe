#include "handlers/seller_pages/sales_report.hpp"

#include "storage/reports/sales_reports.hpp"
#include "storage/stars/star_charges.hpp"

#include "coursegate/site/local_dates.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::billing {
namespace {

using texts::msg;

struct sales_report_presenter
{
    const shop_translator& tr;
    const sales_report& report;
    const site::report_period& period;

    std::string amount(std::int64_t parts) const { return tr.money_text({parts, report.shown_currency}); }

    std::string page_path(std::string_view page, currency currency) const
    {
        return std::string(sales_path) + std::string(page) + "?seller=" + base::to_string(report.seller_id) +
               "&currency=" + std::string(to_string(currency));
    }

    std::string ledger_path(const std::string& account, base::time_point from) const
    {
        return page_path("/ledger", report.shown_currency) + "&account=" + account +
               "&from=" + site::format_iso_date(from, tr.page_reader);
    }

    // The ledger entries that add up to the revenue of these days.
    std::string revenue_path(base::time_point from, base::time_point to) const
    {
        return ledger_path("sales", from) +
               "&to=" + site::format_iso_date(texts::within_last_day(to), tr.page_reader) + "&dated=payment";
    }
    std::string revenue_path() const { return revenue_path(period.bounds.front(), period.bounds.back()); }

    nlohmann::json metrics_json() const
    {
        auto out = nlohmann::json::array();
        const auto add = [&](std::string_view title, auto value_of, std::string path = "") {
            out.push_back(site::metric_json(tr.text(title), value_of(report.current),
                site::previous_period_note(tr, value_of(report.previous)), std::move(path)));
        };
        add(msg("Revenue"), [&](const sales_figures& f) { return amount(f.totals.revenue); }, revenue_path());
        add(msg("Paid orders"), [&](const sales_figures& f) { return tr.number(f.totals.orders); });
        add(msg("Share of orders paid"),
            [&](const sales_figures& f) { return site::format_share(f.totals.orders, f.placed_orders()); });
        add(msg("Average order value"), [&](const sales_figures& f) {
            return f.totals.orders > 0 ? amount(f.totals.revenue / f.totals.orders) : "—";
        });
        if (report.current.totals.free_registrations + report.previous.totals.free_registrations > 0)
            add(msg("Free registrations"),
                [&](const sales_figures& f) { return tr.number(f.totals.free_registrations); });
        if (report.spent_on_gifts > 0)
            out.push_back(site::metric_json(tr.text(msg("Gifts sent by the bot")),
                amount(report.spent_on_gifts), tr.text(msg("Not deducted from revenue"))));
        return out;
    }

    nlohmann::json revenue_chart_json() const
    {
        const auto &current = report.current.revenue_by_bar, &previous = report.previous.revenue_by_bar;
        auto chart = site::period_chart(
            tr, period, "revenue", tr.text(msg("Revenue")), site::money_scale(tr, report.shown_currency));
        if (period.days > 1) // the ledger has no filter by hour
            for (std::size_t i = 0; i < chart.points.size(); ++i)
                chart.points[i].path = revenue_path(period.bounds[i], period.bounds[i + 1]);
        chart.series = {{tr.text(msg("Revenue")), site::chart_style::bars, {current.begin(), current.end()}},
            {tr.text(msg("Previous period")), site::chart_style::comparison,
                {previous.begin(), previous.end()}}};
        return site::chart_json(chart);
    }

    nlohmann::json funnel_json() const
    {
        return site::funnel_json(
            tr, {tr.text(msg("Sales funnel")),
                    {{tr.text(msg("Viewed a product")), report.current.views, report.previous.views},
                        {tr.text(msg("Placed an order")), report.current.placed_orders(),
                            report.previous.placed_orders()},
                        {tr.text(msg("Paid")), report.current.totals.orders, report.previous.totals.orders}},
                    tr.text(msg("This period")),
                    report.previous.views > 0 ? tr.text(msg("Previous period")) : ""});
    }

    nlohmann::json totals_json(const sales_totals& totals, nlohmann::json out) const
    {
        std::string counts;
        if (totals.orders > 0 || totals.free_registrations == 0)
            counts = tr.plural(msg("{n} paid order"), msg("{n} paid orders"), totals.orders);
        if (totals.free_registrations > 0)
            counts +=
                (counts.empty() ? "" : " · ") + tr.plural(msg("{n} free registration"),
                                                    msg("{n} free registrations"), totals.free_registrations);
        out.update({{"counts", counts},
            {"total", totals.orders + totals.refunded_orders > 0 ? amount(totals.revenue) : ""}});
        return out;
    }
};

} // namespace

sales_report load_sales_report(db::transaction& tx, const base::uuid& seller_id,
    const std::string& currency_code, const site::report_period& period)
{
    sales_report out{seller_id};
    out.currencies = list_seller_currencies(tx, seller_id);
    out.shown_currency = parse_currency(currency_code)
                             .value_or(out.currencies.empty() ? currency::rub : out.currencies.front());
    out.current = load_sales_figures(tx, seller_id, out.shown_currency, period.bounds);
    out.previous = load_sales_figures(tx, seller_id, out.shown_currency, period.previous_bounds);
    if (const auto bot =
            out.shown_currency == currency::stars ? find_seller_bot(tx, seller_id) : std::nullopt)
        out.spent_on_gifts = stars_spent_on_gifts(tx, *bot, period.bounds.front());
    return out;
}

nlohmann::json sales_report_json(
    const shop_translator& tr, const sales_report& report, const site::report_period& period)
{
    const sales_report_presenter presenter{tr, report, period};
    const auto& current = report.current;
    nlohmann::json out{{"metrics", presenter.metrics_json()}, {"several", report.currencies.size() > 1},
        {"periods",
            site::period_options_json(tr, period.days, presenter.page_path("", report.shown_currency))},
        {"all_entries", presenter.ledger_path("", period.bounds.front())},
        {"has_orders", !current.products.empty()}, {"has_payments", !current.providers.empty()},
        {"unpaid", tr.number(current.unpaid_orders)}, {"refunded", tr.number(current.totals.refunded_orders)},
        {"orders_path", std::string(sales_path) + "/orders?seller=" + base::to_string(report.seller_id)}};
    for (const auto currency : report.currencies)
        out["currencies"].push_back({{"name", currency == currency::stars ? tr.currency_name(currency)
                                                                          : std::string(to_string(currency))},
            {"chosen", currency == report.shown_currency},
            {"path", presenter.page_path("", currency) + "&days=" + std::to_string(period.days)}});
    if (current.totals.revenue + report.previous.totals.revenue > 0)
        out["chart"] = presenter.revenue_chart_json();
    if (current.views + report.previous.views > 0)
        out["funnel"] = presenter.funnel_json();
    for (const auto& product : current.products)
        out["products"].push_back(presenter.totals_json(product.totals,
            {{"title", product.title},
                {"path", presenter.revenue_path() + "&product=" + base::to_string(product.product_id)}}));
    for (const auto& s : current.sources)
        out["sources"].push_back(presenter.totals_json(s.totals, order_source_json(tr, s.source)));
    for (const auto& provider : current.providers)
        out["providers"].push_back(
            {{"name", tr.provider_label(provider.provider)}, {"total", presenter.amount(provider.arrived)},
                {"path", presenter.ledger_path("provider", period.bounds.front()) +
                             "&provider=" + std::string(base::name_of(provider.provider))}});
    return out;
}

nlohmann::json order_source_json(const shop_translator& tr, const order_source& source)
{
    return {{"source_title", source.title}, {"source_path", source.path},
        {"source_note", source.note.empty() ? "" : tr.text(source.note)},
        {"source_day", source.event_starts_at ? tr.format_day(*source.event_starts_at) : ""}};
}

} // namespace coursegate::billing

#include "handlers/buyer_pages/product_display.hpp"
#include "handlers/seller_pages/page_handlers.hpp"
#include "handlers/seller_pages/page_helpers.hpp"
#include "storage/reports/sales_reports.hpp"

#include "coursegate/site/csv_response.hpp"
#include "coursegate/site/local_dates.hpp"
#include "coursegate/site/pagination.hpp"
#include "coursegate/site/request_reader.hpp"
#include "coursegate/site/validation.hpp"

#include <nlohmann/json.hpp>

#include <array>
#include <memory>
#include <utility>

namespace coursegate::billing {
namespace {

using texts::msg;

constexpr int entries_per_page = 100;
constexpr int csv_rows_per_chunk = 1000;

constexpr auto account_names = std::to_array<std::pair<ledger_account, std::string_view>>({
    {ledger_account::sales, msg("Revenue")},
    {ledger_account::provider, msg("Provider balances")},
    {ledger_account::buyer, msg("Owed to buyers")},
    {ledger_account::fees, msg("Fees")},
    {ledger_account::disputes, msg("Chargebacks")},
});

// By the last part of a transaction key such as "payment/<id>/received".
constexpr auto transaction_labels = std::to_array<std::pair<std::string_view, std::string_view>>({
    {"/received", msg("paid")},
    {"/charged", msg("provider fee")},
    {"/earned", msg("revenue")},
    {"/decided", msg("refund approved")},
    {"/returned", msg("refund sent")},
    {"/lost", msg("chargeback")},
});

std::string transaction_label(const shop_translator& tr, std::string_view transaction_key)
{
    for (const auto& [suffix, name] : transaction_labels)
        if (transaction_key.ends_with(suffix))
            return tr.text(name);
    return std::string(transaction_key);
}

// The accounts "buyer" and "sales" have negative balances in the ledger. A page about one of them flips the
// sign.
money with_display_sign(const money& amount, std::optional<ledger_account> account)
{
    const bool is_negative = account == ledger_account::sales || account == ledger_account::buyer;
    return {is_negative ? -amount.parts : amount.parts, amount.currency};
}

// "1500,00" in languages that write a decimal comma.
std::string format_csv_amount(const money& amount, const shop_translator& tr)
{
    auto out = to_decimal_string(amount);
    if (const auto point = out.find('.'); point != out.npos && tr.language() != "en")
        out[point] = ',';
    return out;
}

base::time_point parse_day_boundary(
    const std::string& day, const char* field, bool is_end, const site::reader& page_reader)
{
    const auto span = site::parse_day_range(day, page_reader);
    if (!span)
        throw site::invalid(field, "Enter a date such as 2026-01-31.");
    return is_end ? span->to : span->from;
}

struct ledger_query
{
    std::optional<std::string> seller{};
    entry_filter filter{};
    std::string query{}; // the request's query string, for the link to the next page
    std::optional<std::int64_t> before_id{};
};

ledger_query parse_ledger_query(const http::request& request, const site::reader& page_reader)
{
    site::query_reader query(request);
    ledger_query out;
    const auto keep = [&](const char* name) {
        auto value = query.text(name);
        if (value)
            out.query += (out.query.empty() ? "?" : "&") + std::string(name) + "=" + *value;
        return value;
    };
    out.seller = keep("seller");
    out.filter.account = keep("account").value_or("");
    out.filter.provider = keep("provider").value_or("");
    if (const auto c = keep("currency"))
        out.filter.currency = parse_currency(*c);
    if (const auto id = keep("product"))
        out.filter.product_id = site::validate_uuid(*id, "product");
    if (const auto id = keep("order"))
        out.filter.order_id = site::validate_uuid(*id, "order");
    if (const auto day = keep("from"))
        out.filter.from = parse_day_boundary(*day, "from", /*is_end=*/false, page_reader);
    if (const auto day = keep("to"))
        out.filter.to = parse_day_boundary(*day, "to", /*is_end=*/true, page_reader);
    if (const auto date_basis = keep("dated")) {
        if (*date_basis != "payment")
            throw site::invalid("dated", "The value must be payment.");
        out.filter.is_by_payment_date = true;
    }
    out.before_id = query.id("before");
    query.reject_unread_fields();
    return out;
}

} // namespace

async::task<http::response> ledger_page(const context& ctx, http::request& request, const visitor& viewer)
{
    const shop_translator tr(ctx.pages, viewer);
    auto params = parse_ledger_query(request, tr.page_reader);
    managed_shops shops;
    std::vector<money> totals;
    auto rows = co_await ctx.db.snapshot([&](db::transaction& tx) {
        shops = load_managed_shops(tx, viewer, params.seller);
        if (shops.empty())
            throw site::not_found("Seller not found.");
        params.filter.seller_id = shops.current().seller_id;
        totals = ledger_totals(tx, params.filter);
        return list_ledger_entries(tx, params.filter, params.before_id, entries_per_page + 1);
    });
    const bool has_more = site::drop_extra_row(rows, entries_per_page);

    const auto account = base::find_enum<ledger_account>(params.filter.account);
    nlohmann::json data{{"path", shops.shop_page_path("")}, {"none", rows.empty()},
        {"is_all", params.filter.account.empty()}, {"one_order", params.filter.order_id.has_value()}};
    for (const auto& [key, name] : account_names)
        if (key == account)
            data["account"] = tr.text(name);
    for (const auto& m : totals)
        data["totals"].push_back(tr.money_text(with_display_sign(m, account)));
    for (const auto& row : rows) {
        nlohmann::json entry{{"when", tr.format_time(row.at)}, {"when_exactly", base::to_iso8601(row.at)},
            {"action_label", with_test_suffix(tr, transaction_label(tr, row.transaction_key), row.is_test)},
            {"number", row.order_number}, {"path", path_of_order(row.order_id)}, {"title", row.title},
            {"total", tr.money_text(with_display_sign(row.amount, account))}};
        for (const auto& [key, name] : account_names)
            if (key == row.account)
                entry["account"] = row.provider ? tr.provider_label(*row.provider) : tr.text(name);
        data["rows"].push_back(std::move(entry));
    }
    if (has_more)
        data["older"] = std::string(sales_path) + "/ledger" + params.query +
                        (params.query.empty() ? "?" : "&") + "before=" + std::to_string(rows.back().entry_id);
    co_return render_sales_page(ctx, viewer, "sales_ledger", data);
}

// One line for each entry of the account "provider", in or out. The lines sum to the change of that balance.
async::task<http::response> export_ledger_csv(
    const context& ctx, http::request& request, const visitor& viewer)
{
    const shop_translator tr(ctx.pages, viewer);
    auto params = std::make_shared<ledger_query>(parse_ledger_query(request, tr.page_reader));
    const auto shops = co_await ctx.db.snapshot(
        [&](db::transaction& tx) { return load_managed_shops(tx, viewer, params->seller); });
    if (shops.empty())
        throw site::not_found("Seller not found.");
    params->filter.seller_id = shops.current().seller_id;
    params->filter.account = base::name_of(ledger_account::provider);

    const site::csv_writer csv(tr.language());
    const auto header_row = csv.format_row({tr.text(msg("Date and time")), tr.text(msg("Order")),
        tr.text(msg("Product")), tr.text(msg("Buyer")), tr.text(msg("Action")),
        tr.text(msg("Payment method")), tr.text(msg("Incoming")), tr.text(msg("Outgoing")),
        tr.text(msg("Currency")), tr.text(msg("Quantity")), tr.text(msg("Source"))});
    auto next_chunk = [&ctx, params, csv, tr]() -> async::task<site::csv_chunk> {
        const auto rows = co_await ctx.db.read_once([&](db::transaction& tx) {
            return list_ledger_entries(tx, params->filter, params->before_id, csv_rows_per_chunk);
        });
        site::csv_chunk out;
        for (const auto& row : rows) {
            // A spreadsheet would read a leading minus as a formula.
            const bool is_inflow = row.amount.parts > 0;
            const auto amount = format_csv_amount(
                {is_inflow ? row.amount.parts : -row.amount.parts, row.amount.currency}, tr);
            out.rows += csv.format_row(
                {site::format_date_time(row.at, tr.page_reader), std::to_string(row.order_number), row.title,
                    row.email, with_test_suffix(tr, transaction_label(tr, row.transaction_key), row.is_test),
                    row.provider ? tr.provider_label(*row.provider) : std::string(),
                    is_inflow ? amount : std::string(), is_inflow ? std::string() : amount,
                    std::string(to_string(row.amount.currency)),
                    row.quantity ? std::to_string(*row.quantity) : std::string(), row.tracking_tag});
        }
        out.is_last = rows.size() < static_cast<std::size_t>(csv_rows_per_chunk);
        if (!rows.empty())
            params->before_id = rows.back().entry_id;
        co_return out;
    };
    co_return site::csv_stream("sales.csv", header_row, next_chunk);
}

} // namespace coursegate::billing

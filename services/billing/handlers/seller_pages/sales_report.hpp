// The part of the sales overview that reports on a period: its figures, chart, funnel and sources.
#pragma once

#include "handlers/seller_pages/page_helpers.hpp"
#include "storage/reports/sales_figures.hpp"

#include "coursegate/site/report_period.hpp"

#include <nlohmann/json_fwd.hpp>

namespace coursegate::billing {

struct sales_report
{
    base::uuid seller_id{};
    currency shown_currency = currency::rub;
    std::vector<currency> currencies{}; // to choose from
    sales_figures current{};
    sales_figures previous{};
    std::int64_t spent_on_gifts = 0; // by the seller's bot; 0 unless `shown_currency` is Stars
};

// `currency_code`: a currency's code; anything else selects the seller's most frequent one.
sales_report load_sales_report(db::transaction& tx, const base::uuid& seller_id,
    const std::string& currency_code, const site::report_period& period);

// For templates/sales_report.part.html.
nlohmann::json sales_report_json(
    const shop_translator& tr, const sales_report& report, const site::report_period& period);

// For templates/order_source.part.html.
nlohmann::json order_source_json(const shop_translator& tr, const order_source& source);

} // namespace coursegate::billing

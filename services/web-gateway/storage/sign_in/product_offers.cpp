#include "storage/sign_in/product_offers.hpp"

#include "coursegate/db/rows.hpp"

namespace coursegate::web_gateway {
namespace {

constexpr db::statement select_offer{"accounts.select_offer",
    "select title, currency, amount, renewal_term from catalog.v_offers where product_id = $1"};

constexpr db::statement select_sellers_with_terms{
    "accounts.select_sellers_with_terms", "select path from catalog.v_seller_terms limit 2"};

} // namespace

std::vector<std::string> list_seller_terms_paths(db::transaction& tx)
{
    return db::column<std::string>(tx.exec(select_sellers_with_terms), "path");
}

std::optional<offer_on_sale> find_offer(db::transaction& tx, const base::uuid& product_id)
{
    const auto rows = tx.exec(select_offer, product_id);
    if (rows.empty())
        return std::nullopt;
    offer_on_sale out{db::get<std::string>(rows[0], "title")};
    for (const auto& row : rows)
        if (const auto currency = db::get_optional<std::string>(row, "currency")) {
            out.prices[*currency] = db::get<std::int64_t>(row, "amount");
            if (const auto term = db::get_optional<renewal_term>(row, "renewal_term"))
                out.renewal_terms[*currency] = *term;
        }
    return out;
}

} // namespace coursegate::web_gateway

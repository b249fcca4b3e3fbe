#include "domain/ledger_entries.hpp"
#include "domain/money.hpp"
#include "domain/promo_code_pricing.hpp"
#include "domain/quantity_proration.hpp"

#include "coursegate/site/money_input.hpp"

#include <catch2/catch.hpp>

using namespace coursegate;
using namespace coursegate::billing;

TEST_CASE("a plain decimal is read, and never rounded")
{
    // The amount in minor units; -1 if the text is rejected.
    const auto parts = [](std::string_view text, currency in_currency = currency::rub) {
        const auto m = parse_money(text, in_currency);
        return m ? m->parts : -1;
    };
    CHECK(parts("1500") == 150000);
    CHECK(parts("1500.5") == 150050);
    CHECK(parts("0.01") == 1);
    CHECK(parts("0.010") == 1);
    CHECK(parts("0.001") == -1);
    CHECK(parts("250", currency::stars) == 250);
    CHECK(parts("250.5", currency::stars) == -1);
    CHECK(parts("2.6", currency::usdt) == 2'600'000);
    for (const auto* invalid :
        {"", " ", "-5", "+5", "5e3", ".5", "1.2.3", "1,500", "1 500", "5 ₽", "99999999999999999999"})
        CHECK(parts(invalid) == -1);
}

TEST_CASE("an amount in a form is parsed in the common notations")
{
    const auto parts = [](std::string_view text, currency c = currency::rub) {
        return site::parse_money_input(text, c, "amount").amount.parts;
    };
    for (const auto* variant : {"1990", "1,990", "1.990", "1 990", "1\u202f990 ₽", "1 990 руб.", "1990р",
             "1'990", "1,990.00", "1.990,00", "１９９０", "RUB 1990"})
        CHECK(parts(variant) == 199000);
    CHECK(parts("1 500,5") == 150050);
    CHECK(parts("1,50") == 150);
    CHECK(parts("1,234,567.89") == 123456789);
    CHECK(parts("$12.50", currency::usd) == 1250);
    CHECK(parts("1,500", currency::stars) == 1500);
    CHECK(parts("1.125", currency::usdt) == 1'125'000);
    CHECK(parts("0,125", currency::usdt) == 125'000);
    CHECK_THROWS(parts("1,500", currency::usdt));
    for (const auto* unclear : {"", "-5", ".5", "5e3", "1.2.3", "15 00", "1500,000", "0.001", "$5", "5 тыс",
             "1,500,50", "99999999999999999999"})
        CHECK_THROWS(parts(unclear));
}

TEST_CASE("a pasted promo code is normalized")
{
    for (const auto* variant : {"spring-20", "SPRING–20", "«Spring‑20».", " spring - 20 ", "ＳＰＲＩＮＧ-20"})
        CHECK(normalize_promo_code(variant) == "SPRING-20");
}

TEST_CASE("an amount is formatted for providers and for people")
{
    CHECK(to_decimal_string({150000, currency::rub}) == "1500.00");
    CHECK(to_decimal_string({2'600'000, currency::usdt}) == "2.6");
    CHECK(to_decimal_string({250, currency::stars}) == "250");
    CHECK(format_money({150000, currency::rub}, "ru") == "1\u00a0500\u00a0₽");
    CHECK(format_money({150050, currency::uah}, "uk") == "1\u00a0500,50\u00a0₴");
    CHECK(format_money({1250, currency::eur}, "en") == "€12.50");
    CHECK(format_money({-100000000, currency::usd}, "en") == "−$1,000,000");
}

TEST_CASE("each ledger transaction sums to zero")
{
    const auto id = base::new_uuid();
    const money m{4200, currency::rub};
    for (const auto& transaction : {payment_entries(id, m), fee_entries(id, m), revenue_entries(id, m),
             refund_owed_entries(id, m), refund_sent_entries(id, m), chargeback_entries(id, m)})
    {
        std::int64_t sum = 0;
        for (const auto& e : transaction.entries)
            sum += e.parts;
        CHECK(transaction.entries.size() == 2);
        CHECK(sum == 0);
    }
}

TEST_CASE("receipt lines add up to the total and the quantity")
{
    for (const std::int64_t total : {1, 7, 100, 297'500, 299'999})
        for (int quantity = 1; quantity <= max_order_quantity; ++quantity) {
            std::int64_t sum = 0, count = 0;
            for (const auto& line : split_into_receipt_lines({total, currency::rub}, quantity)) {
                sum += line.quantity * line.unit_price.parts;
                count += line.quantity;
            }
            CHECK(sum == total);
            CHECK(count == std::min<std::int64_t>(quantity, total));
        }
}

#include "domain/callback_data.hpp"
#include "domain/pagination.hpp"

#include <catch2/catch.hpp>

#include <limits>

using namespace coursegate::telegram_bot;

TEST_CASE("callback data round-trips, and tampered data is parsed safely")
{
    const auto data = make_callback_data("sec", {5, 50, 2});
    CHECK(data == "sec_5_50_2");
    CHECK(callback_args(data).number_at(1) == 5);
    CHECK(callback_args(data).number_at(3) == 2);
    CHECK(callback_args(data).number_at(4) == 0);
    for (const auto* malformed : {"", "sec", "sec_", "sec_x", "sec_5x", "sec_-5", "sec_99999999999999999999"})
        CHECK(callback_args(malformed).number_at(1) == 0);
    CHECK(callback_args("notify_quiet_none").string_at(2) == "none");

    constexpr auto longest = std::numeric_limits<std::int64_t>::max();
    CHECK(make_callback_data("sec", {longest, longest, longest}).size() <= max_callback_bytes);
}

TEST_CASE("a long list is paginated within its bounds")
{
    CHECK(paginate(0, 7).to == 0);
    const auto last = paginate(20, 99);
    CHECK(last.current == 3);
    CHECK(last.from == 16);
    CHECK(last.to == 20);
    const auto number = [](std::int64_t n) { return std::to_string(n); };
    CHECK(page_buttons(paginate(8, 1), number).empty());

    std::string row;
    for (const auto& b : page_buttons(paginate(160, 10), number))
        row += b.text + " ";
    CHECK(row == "1 8 9 · 10 · 11 12 20 ");
}

TEST_CASE("a list is on one page as long as Telegram takes its buttons")
{
    const auto list = [](std::size_t item_count, const std::string& text) {
        button_rows rows;
        rows.push_back({{text, button::kind::callback, "sec_247644_1855854_1"}});
        return std::vector<button_rows>(item_count, rows);
    };
    CHECK(paginate(list(0, ""), 7).to == 0);
    CHECK(paginate(list(85, "Basics"), 1).total == 1);
    const auto last = paginate(list(86, "Basics"), 9);
    CHECK(last.current == 2);
    CHECK(last.from == 85);
    CHECK(last.to == 86);
    CHECK(paginate(list(85, std::string(100, 'x')), 1).total == 2); // too many bytes
}

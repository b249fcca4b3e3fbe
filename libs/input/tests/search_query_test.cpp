#include "coursegate/input/search_query.hpp"

#include <catch2/catch.hpp>

using namespace coursegate;
using input::parse_search_query;

TEST_CASE("a search finds the number in what was pasted")
{
    for (const auto* same :
        {"36", "#36", "№ 36", "№36 · Python 3", "Заказ 36", "order #36", "receipt-36.pdf", "Билет № 36"})
        CHECK(parse_search_query(same).number == 36);
    for (const auto* none : {"Python 36", "bruno36@example.org", ""})
        CHECK(!parse_search_query(none).number);
}

TEST_CASE("a search finds the address, the code and the ID in what was pasted")
{
    using codes = std::vector<std::string>;
    CHECK(parse_search_query("Anna <anna@example.org>").words == "anna@example.org");
    CHECK(parse_search_query(" pi_3Nx ").codes == codes{"pi_3Nx", "PI_3NX"});
    CHECK(parse_search_query("https://school.example/certificates/abcd2345?from=x").codes[1] == "ABCD2345");
    CHECK(parse_search_query(" ").codes.empty());
    const auto id = base::new_uuid();
    CHECK(
        parse_search_query("https://school.example/purchases/" + base::to_string(id)).ids == std::vector{id});
}

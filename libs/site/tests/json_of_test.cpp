#include "coursegate/site/json_of.hpp"

#include "coursegate/site/pagination.hpp"

#include <catch2/catch.hpp>

using namespace coursegate;
using nlohmann::json;

namespace library {

enum class binding
{
    paperback
};
std::string_view to_string(binding)
{
    return "paperback";
}

struct price
{
    int cents = 0;
};
json json_of(const price& value)
{
    return std::to_string(value.cents) + " cents";
}

struct book
{
    base::uuid book_id{};
    std::int64_t number = 0;
    binding bound = binding::paperback;
    std::chrono::seconds lent_for{90};
    std::optional<base::time_point> due_at{};
    std::vector<price> prices{};
    std::string note = "private";
};
BOOST_DESCRIBE_STRUCT(book, (), (book_id, number, bound, lent_for, due_at, prices))

const char* const id = "018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e8f";

} // namespace library

TEST_CASE("a response has the members that are described, and no others")
{
    library::book book{base::parse_uuid(library::id).value(), 7};
    json expected{{"book_id", library::id}, {"number", 7}, {"bound", "paperback"}, {"lent_for", 90},
        {"due_at", nullptr}, {"prices", json::array()}};
    CHECK(site::json_of(book) == expected);

    book.due_at = base::parse_iso8601("2026-01-02T03:04:05Z").value();
    book.prices = {{150}};
    expected["due_at"] = "2026-01-02T03:04:05.000000Z";
    expected["prices"].push_back("150 cents"); // by the json_of() of its own namespace
    CHECK(site::json_of(book) == expected);
}

TEST_CASE("an empty text, 0 and the nil uuid are null only where that is asked for")
{
    CHECK(site::json_of(std::string()) == "");
    CHECK(site::json_or_null(std::string()).is_null());
    CHECK(site::json_or_null(0).is_null());
    CHECK(site::json_or_null(base::uuid{}).is_null());
    CHECK(site::json_or_null(std::string("ann")) == "ann");
    CHECK(site::json_or_null(base::parse_uuid(library::id).value()) == library::id);
}

TEST_CASE("a list has a cursor only when a row more than its limit was read")
{
    const std::vector<library::book> books{
        {base::new_uuid(), 9}, {base::new_uuid(), 8}, {base::new_uuid(), 7}};
    const auto first = site::list_response("books", books, 2, &library::book::number);
    CHECK(first["books"] == json::array({site::json_of(books[0]), site::json_of(books[1])}));
    CHECK(first["next_cursor"] == "8");
    CHECK(site::list_response("books", books, 2, &library::book::book_id)["next_cursor"] ==
          site::cursor_after(books[1].book_id));

    const auto all = site::list_response("books", books, 3, &library::book::number);
    CHECK(all["books"].size() == 3);
    CHECK(all["next_cursor"].is_null());
}

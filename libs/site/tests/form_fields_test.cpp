#include "coursegate/site/form_fields.hpp"

#include "coursegate/site/request_reader.hpp"
#include "coursegate/site/validation.hpp"

#include <catch2/catch.hpp>

using namespace coursegate;

namespace {

struct loan_form
{
    std::string reader, until = "never", shelf = "not an input";
};
BOOST_DESCRIBE_STRUCT(loan_form, (), (reader, until))

// "<slug> <field>"
template <class F>
std::string field_rejection_of(F read)
{
    try {
        read();
    }
    catch (const site::request_error& error) {
        return error.slug() + " " + error.field();
    }
    return "(accepted)";
}

} // namespace

TEST_CASE("what was typed into a form goes back into the page as it is")
{
    auto f = site::form::parse("reader=+Ann&until=soon");
    const auto typed = site::read_fields<loan_form>(f);
    f.reject_unread_fields();
    CHECK(typed.shelf == "not an input");
    CHECK(site::json_of(typed) == nlohmann::json{{"reader", " Ann"}, {"until", "soon"}});
}

TEST_CASE("a form may lack only the inputs that are optional, and has none that are not described")
{
    auto submitted = site::form::parse("reader=Ann&shelf=3");
    CHECK(field_rejection_of([&] { site::read_fields<loan_form>(submitted); }) == "missing_field until");
    CHECK(site::read_fields<loan_form>(submitted, {"until"}).until.empty());
    CHECK(field_rejection_of([&] { submitted.reject_unread_fields(); }) == "unknown_field shelf");
}

TEST_CASE("an optional field of a body is checked when it is there, and refused by its whole path")
{
    http::request request;
    request.body = R"({"until": "2026-01-02T03:04:05Z", "days": 30, "loan": {"until": "soon", "days": 31}})";
    site::body_reader body(request);
    CHECK(body.optional_text("until", site::validate_time) ==
          base::parse_iso8601("2026-01-02T03:04:05Z").value());
    CHECK(body.optional_integer("days", 1, 30) == 30);
    CHECK_FALSE(body.optional_text("since", site::validate_time).has_value());
    CHECK_FALSE(body.optional_integer("weeks", 1, 4).has_value());

    auto loan = body.optional_object("loan").value();
    CHECK(field_rejection_of([&] { loan.optional_text("until", site::validate_time); }) ==
          "invalid_value loan.until");
    CHECK(field_rejection_of([&] { loan.optional_integer("days", 1, 30); }) == "invalid_value loan.days");
}

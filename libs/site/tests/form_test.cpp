#include "coursegate/site/form.hpp"
#include "coursegate/site/form_refill.hpp"

#include "coursegate/site/request_error.hpp"

#include <catch2/catch.hpp>

using namespace coursegate::site;

namespace {

// "invalid_value next"
template <class F>
std::string rejection_of(F action)
{
    try {
        action();
    }
    catch (const request_error& error) {
        CHECK_FALSE(error.message().empty());
        CHECK(!error.message().contains("hush"));
        return error.slug() + " " + error.field();
    }
    return "(accepted)";
}

} // namespace

TEST_CASE("a form's fields are decoded and asked for by name")
{
    auto submitted = form::parse("email=anna%40example.org&code=123+456%2B789&&next=%D0%9F");
    CHECK(submitted.text("email") == "anna@example.org");
    CHECK(submitted.text("code") == "123 456+789");
    CHECK(submitted.text_or("next", "/") == "П");
    CHECK(submitted.text_or("other", "/") == "/");
    submitted.reject_unread_fields();
    CHECK(rejection_of([&] { submitted.text("csrf"); }) == "missing_field csrf");
    auto empty = form::parse("");
    empty.reject_unread_fields();
    auto flag = form::parse("all");
    CHECK(flag.text("all").empty());
}

TEST_CASE("a malformed form is rejected without echoing its content")
{
    for (const auto* body : {"a=%", "a=%4", "a=%zz", "a=hush%", "%=1", "a=%FF", "a=%00", "a=%ED%A0%80"}) {
        INFO(body);
        CHECK(rejection_of([&] { form::parse(body); }) == "invalid_value ");
    }
    CHECK(rejection_of([] { form::parse("a=hush&b=2&a=hush"); }) == "invalid_value a");
    CHECK(rejection_of([] { form::parse("a=1&%61=1"); }) == "invalid_value a");
    CHECK(rejection_of([] { form::parse("a=" + std::string(form::anonymous_limits.bytes, 'x')); }) ==
          "invalid_value ");
    CHECK(rejection_of([] { form::parse("a=" + std::string(form::anonymous_limits.bytes - 2, 'x')); }) ==
          "(accepted)");
    std::string many_fields;
    for (int i = 0; i < 65; ++i)
        many_fields += "f" + std::to_string(i) + "=&";
    CHECK(rejection_of([&] { form::parse(many_fields); }) == "invalid_value ");
    auto f = form::parse("email=x&emial=hush");
    f.text("email");
    CHECK(rejection_of([&] { f.reject_unread_fields(); }) == "unknown_field emial");
}

TEST_CASE("only one content type is a form")
{
    CHECK(is_form_type("application/x-www-form-urlencoded"));
    CHECK(is_form_type("Application/X-WWW-Form-Urlencoded; charset=UTF-8"));
    for (const auto* type : {"", "text/plain", "application/json", "multipart/form-data; boundary=x",
             "application/x-www-form-urlencoded2", "application/x-www-form-urlencoded; charset=koi8-r"})
        CHECK_FALSE(is_form_type(type));
}

TEST_CASE("a rejected form is refilled and alone expanded, with the error at its field")
{
    const std::string page = R"(<div data-from="/x"><p class="error" role="alert">Too <b>much</b></p>
<details open><form method="post" action="/pay"><input type="hidden" name="id" value="1"><input name="sum" value="5"></form></details>
<details><form method="post" action="/pay#a"><input type="hidden" name="id" value="2"><input type="hidden" name="nonce" value="new">
<label>Sum <input name="sum" value="a checked > b" aria-describedby="help"></label><input type="password" name="pin">
<input type="checkbox" name="a" checked><input type="checkbox" name="b"><textarea name="note">old</textarea>
<select name="in"><option value="r" selected>R</option><option value="e">E</option></select></form></details></div>)";
    const submitted_fields submitted{
        "/pay", {{"id", "2"}, {"nonce", "old"}, {"sum", "\"><9"}, {"pin", "1234"}, {"b", "on"},
                    {"note", "</textarea>"}, {"in", "e"}}};
    CHECK(refill_form(page, submitted, "sum") == R"(<div>
<details><form method="post" action="/pay"><input type="hidden" name="id" value="1"><input name="sum" value="5"></form></details>
<details open><form method="post" action="/pay#a"><input type="hidden" name="id" value="2"><input type="hidden" name="nonce" value="new">
<p class="error" role="alert" id="form-error">Too <b>much</b></p><label>Sum <input name="sum" value="&quot;&gt;&lt;9" aria-describedby="help form-error" aria-invalid="true" autofocus></label><input type="password" name="pin">
<input type="checkbox" name="a"><input type="checkbox" name="b" checked><textarea name="note">&lt;/textarea&gt;</textarea>
<select name="in"><option value="r">R</option><option value="e" selected>E</option></select></form></details></div>)");
    CHECK(refill_form(page, submitted, "").contains(R"(action="/pay#a"><p class="error")"));
    // The row that was meant is gone: no other row gets its sum.
    CHECK(refill_form(page, {"/pay", {{"id", "3"}, {"sum", "9"}}}, "sum") == page);
}

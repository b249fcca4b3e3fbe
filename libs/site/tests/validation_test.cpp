#include "coursegate/site/validation.hpp"

#include "coursegate/site/page_form.hpp"
#include "coursegate/site/request_error.hpp"

#include <catch2/catch.hpp>

using namespace coursegate;
using namespace coursegate::site;

namespace {

template <class F>
std::string refused_field(F action)
{
    try {
        action();
    }
    catch (const request_error& error) {
        CHECK(error.kind() == error_kind::invalid);
        CHECK(error.slug() == "invalid_value");
        CHECK_FALSE(error.message().empty());
        return error.field();
    }
    return "(accepted)";
}

} // namespace

TEST_CASE("invalid input is rejected with the field name and a message for pages")
{
    CHECK(validate_email(" a@example.org\u00A0", "email") == "a@example.org");
    CHECK(refused_field([] { validate_email("anna", "email"); }) == "email");
    CHECK(refused_field([] { validate_boom_code("12", "boom_code"); }) == "boom_code");
    CHECK(refused_field([] { validate_phone("12", "phone"); }) == "phone");
    CHECK(refused_field([] { validate_media_code("12", "parts[0].boom_media"); }) == "parts[0].boom_media");
    try {
        validate_email("аnna@example.org", "email");
        FAIL("accepted");
    }
    catch (const request_error& error) {
        CHECK(error.message() == error.user_message().in_english());
        CHECK(error.user_message().values.front().second == "а");
    }
}

TEST_CASE("a Stepik page URL is accepted in place of an ID")
{
    const std::string lesson = "https://stepik.org/lesson/title-1855603/step/1";
    CHECK(validate_stepik_id(lesson, "lesson_id") == 1855603);
    CHECK(validate_stepik_id(lesson, "rows[1].lesson_id") == 1855603);
    CHECK(validate_stepik_id(lesson, "scope_id") == 1855603);
    CHECK(validate_stepik_id("https://stepik.org/course/5/syllabus", "course") == 5);
    CHECK(validate_stepik_id("https://stepik.org/course/5/syllabus", "scope_id") == 5);
    CHECK(validate_stepik_id("https://stepik.org/users/900", "stepik_user_id") == 900);
    CHECK(refused_field([&] { validate_stepik_id(lesson, "course"); }) == "course");
    CHECK(refused_field([&] { validate_stepik_id("https://stepik.org/users/900", "telegram_id"); }) ==
          "telegram_id");
    CHECK(refused_field([] { validate_stepik_id("0", "course"); }) == "course");
}

TEST_CASE("a line of text has a length in characters, and no line ends or control characters")
{
    CHECK(validate_line("  Анна  ", "first_name", 4) == "Анна");
    CHECK(validate_line("", "first_name", 4).empty());
    CHECK(refused_field([] { validate_line("Анюта", "first_name", 4); }) == "first_name");
    CHECK(refused_field([] { validate_line(" ", "reason", 4, 1); }) == "reason");
    CHECK(validate_line("a\tb", "title", 10) == "a b");
    CHECK(validate_line("a\r\nb", "title", 10) == "a b");
    CHECK(validate_line(std::string("a\0b", 3), "title", 10) == "ab");
    // They are invisible and reverse the text that follows.
    CHECK(validate_line("a\u202Eb\u2066c\u2069\u200Fd\u200B", "title", 10) == "abcd");
    CHECK(refused_field([] { validate_line("\xFF\xFE", "title", 10); }) == "title");
}

TEST_CASE("only well-formed UTF-8 is UTF-8")
{
    CHECK(is_utf8("aя€😀"));
    CHECK_FALSE(is_utf8("\xC0\xAF"));         // overlong
    CHECK_FALSE(is_utf8("\xE0\x80\x80"));     // overlong
    CHECK_FALSE(is_utf8("\xED\xA0\x80"));     // surrogate
    CHECK_FALSE(is_utf8("\xF4\x90\x80\x80")); // beyond Unicode
    CHECK_FALSE(is_utf8("\xD0"));             // cut
    CHECK(utf8_length("aя€😀") == 4);
}

TEST_CASE("a refused key is not repeated")
{
    try {
        validate_key("two words", "stepik_client_secret");
        FAIL("accepted");
    }
    catch (const request_error& error) {
        CHECK(!error.message().contains("two"));
    }
}

TEST_CASE("numbers, ids and times outside their range are rejected with the field's name")
{
    CHECK(refused_field([] { validate_id(0, "course"); }) == "course");
    CHECK(refused_field([] { validate_id(-1, "course"); }) == "course");
    CHECK(refused_field([] { validate_range(11, "part", 1, 10); }) == "part");
    CHECK(validate_number("42", "limit", 1, 100) == 42);
    CHECK(refused_field([] { validate_number("4x", "limit", 1, 100); }) == "limit");
    CHECK(refused_field([] { validate_number("99999999999999999999", "limit", 1, 100); }) == "limit");
    CHECK(refused_field([] { validate_uuid("42", "id"); }) == "id");
    CHECK(refused_field([] { validate_time("tomorrow", "access_until"); }) == "access_until");
    CHECK(refused_field([] { validate_locale("de", "locale"); }) == "locale");
    CHECK(refused_field([] { validate_subscription_code("a b", "code"); }) == "code");
}

TEST_CASE("a form error is in the reader's language, and never has the name of a field")
{
    const pages site_pages(files{});
    for (const auto kind : {error_kind::invalid, error_kind::conflict, error_kind::outdated})
        for (const auto code : slug::general)
            for (const auto* field : {"title", "id", "ticket_types[0].capacity"}) {
                const auto text =
                    form_error_text(site_pages, "ru", request_error(kind, code, "For the API.", field));
                CAPTURE(code, text);
                CHECK(text.find_first_of("abcdefghijklmnopqrstuvwxyz") == text.npos);
            }
    try {
        validate_number("0", "pass_percent", 1, 100);
        FAIL("accepted");
    }
    catch (const request_error& error) {
        CHECK(form_error_text(site_pages, "ru", error) == "Введите число от 1 до 100.");
    }
}

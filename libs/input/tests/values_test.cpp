// What people paste where one value is asked for.
#include "coursegate/input/access_code.hpp"
#include "coursegate/input/email.hpp"
#include "coursegate/input/number.hpp"
#include "coursegate/input/phone.hpp"
#include "coursegate/input/text_cleanup.hpp"
#include "coursegate/input/uppercase.hpp"
#include "coursegate/input/url_ids.hpp"

#include <catch2/catch.hpp>

using namespace coursegate::input;

namespace {

struct example
{
    const char* text;
    const char* expected;
};

// The value, or "! " and the error message.
std::string value_or_error(const parse_result<std::string>& result)
{
    REQUIRE(result.value.has_value() == result.error.empty());
    return result.value ? *result.value : "! " + result.error.in_english();
}

std::string value_or_error(const parse_result<std::int64_t>& result)
{
    REQUIRE(result.value.has_value() == result.error.empty());
    return result.value ? std::to_string(*result.value) : "! " + result.error.in_english();
}

bool has_prefix(const std::string& text, const std::string& prefix)
{
    INFO(text);
    return text.starts_with(prefix);
}

} // namespace

TEST_CASE("cleaning removes invisible characters and keeps the visible text")
{
    const auto sample = GENERATE(values<example>({
        {"\u00A0\uFEFF Анна\u200B\u00A0", "Анна"},
        {"Анна\u00A0Мария", "Анна Мария"},
        {"Переменные — начало “1”", "Переменные — начало “1”"},
        {"one\r\ntwo\tthree\u2028four", "one two three four"},
        {"со\u00ADставить", "составить"},
        {"Мои\u0306", "Мой"}, // as a Mac names files
        {"a\x01"
         "b",
            "ab"},
        {"\xFF not text", "\xFF not text"},
        {"", ""},
        {"\u3000\u2003", ""},
    }));
    CHECK(clean_text(sample.text) == sample.expected);
}

TEST_CASE("titles and headings compare equal despite insignificant differences")
{
    CHECK(fold_for_comparison(" Циклы  —\u00A0начало ") == fold_for_comparison("циклы - НАЧАЛО"));
    CHECK(fold_for_comparison("Ім’я") == fold_for_comparison("ім'я"));
    CHECK(fold_for_comparison("Ещё один") == fold_for_comparison("Еще один"));
    CHECK(fold_for_comparison("Мой урок") != fold_for_comparison("Мои урок"));
    CHECK(fold_without_punctuation("«Циклы»; начало…") == fold_without_punctuation("циклы - начало"));
    CHECK(fold_without_punctuation("C++") != fold_without_punctuation("C#"));
}

TEST_CASE("an email address is extracted from pasted text")
{
    const auto sample = GENERATE(values<example>({
        {" Anna.Petrova+x@Mail.Example.org ", "Anna.Petrova+x@Mail.Example.org"},
        {"a@b-c.de", "a@b-c.de"},
        {"a@example.org\u00A0", "a@example.org"},
        {"\u200Ba@exam\u00ADple.org\uFEFF", "a@example.org"},
        {"Анна <anna@example.org>", "anna@example.org"},
        {"\"Anna@example.org\" <anna@example.org>", "anna@example.org"},
        {"mailto:anna@example.org?subject=x", "anna@example.org"},
        {"anna@example.org,", "anna@example.org"},
        {"anna@example.org.", "anna@example.org"},
        {"ａｎｎａ＠example.org", "anna@example.org"},
        {"anna@my‑site.org", "anna@my-site.org"},
    }));
    CHECK(value_or_error(parse_email(sample.text)) == sample.expected);
}

TEST_CASE("the error for an invalid email address says what is wrong")
{
    const auto sample = GENERATE(values<example>({
        {"аnna@example.org", "! The email address starts with a Cyrillic “а”."},
        {"info@школа.рф", "info@xn--80atdl2c.xn--p1ai"},
        {"Info <info@ШКОЛА.РФ>", "info@xn--80atdl2c.xn--p1ai"},
        {"anna@münchen.de", "anna@xn--mnchen-3ya.de"},
        {"anna@gmail.сом", "! The email address has a Cyrillic “с” after “anna@gmail.”."},
        {"anna@exаmple.org", "! The email address has a Cyrillic “а” after “anna@ex”."},
        {"josé@example.org", "! The email address cannot contain “é”."},
        {"anna@exam,ple.org", "! The email address cannot contain “,”."},
        {"anna", "! The email address must contain an @"},
        {"anna@@example.org", "! There is more than one @."},
        {"a@example.org; b@example.org", "! There is more than one @."},
        {"anna@example.org\nBcc: x@y.org", "! There is more than one @."},
        {"anna@exa mple.org", "! The email address cannot contain spaces."},
        {"@example.org", "! The email address is missing the part before the @."},
        {"anna@", "! The email address is missing a domain after the @"},
        {"anna@example", "! The domain “example” is incomplete"},
        {"an..na@example.org", "! The email address has an extra dot."},
        {".anna@example.org", "! The email address has an extra dot."},
        {"anna@example..org", "! The email address has an extra dot."},
        {"anna@-example.org", "! Enter a valid email address, such as"},
        {"\xFF@example.org", "! Enter a valid email address, such as"},
    }));
    CHECK(has_prefix(value_or_error(parse_email(sample.text)), sample.expected));
    CHECK(parse_email("a@" + std::string(250, 'b') + ".org").value == std::nullopt);
    CHECK(parse_email(std::string(65, 'a') + "@example.org").value == std::nullopt);
}

TEST_CASE("a code is 9 digits in any groups, and one that has lost its zero is not guessed")
{
    for (const char* text : {"555000222", "555-000-222", "555\u00A0000\u00A0222", "555–000–222",
             " 555 000 222.0", "５５５０００２２２", "'555000222", "55-50002-22"})
    {
        INFO(text);
        CHECK(value_or_error(parse_access_code(text)) == "555000222");
        CHECK(normalize_access_code(text) == "555000222");
    }
    CHECK(has_prefix(value_or_error(parse_access_code("48796695")),
        "! The code has 8 digits instead of 9. Spreadsheets drop leading zeros"));
    CHECK(normalize_access_code("48796695") == "048796695");
    for (const char* text : {"555-000-222.", "«555 000 222»", "№555000222", "Code: 555.000.222"})
        CHECK(normalize_access_code(text) == "555000222");
    CHECK(value_or_error(parse_access_code("048-796-695")) == "048796695");
    CHECK(value_or_error(parse_access_code("١٢٣٤٥٦٧٨٩")) == "123456789");
    for (const char* text : {"", "12", "1234567890", "12345678a", "-----------", "12345678²"})
        CHECK(has_prefix(value_or_error(parse_access_code(text)), "! A Boomstream code must have 9 digits"));
    CHECK(has_prefix(value_or_error(parse_access_code("4,8797E+08")), "! The spreadsheet rounded"));
    CHECK(normalize_access_code("12").size() == 2);
    CHECK(format_access_code("048796695") == "048-796-695");
    CHECK(format_access_code("12") == "12");
}

TEST_CASE("a number is read as spreadsheets write it, and never guessed")
{
    const auto sample = GENERATE(values<example>({
        {"900000777", "900000777"},
        {"900000777.0", "900000777"},
        {"900000777,00", "900000777"},
        {"900 000 777", "900000777"},
        {"900\u00A0000\u202F777", "900000777"},
        {"900,000,777", "900000777"},
        {"9.00000777E+08", "900000777"},
        {"9,00000777e8", "900000777"},
        {" -5 ", "-5"},
        {"−5", "-5"},
        {"7,9161E+10", "! The spreadsheet rounded this number"},
        {"9E+08", "! The spreadsheet rounded this number"},
        {"900000777.5", "! Enter a whole number."},
        {"90 00", "! Enter a whole number."},
        {"4x", "! Enter a whole number."},
        {"", "! Enter a whole number."},
        {"-", "! Enter a whole number."},
        {"99999999999999999999", "! Enter a whole number."},
    }));
    INFO(sample.text);
    CHECK(has_prefix(value_or_error(parse_integer(sample.text)), sample.expected));
}

TEST_CASE("a phone number is one that exists, as its digits with the country's code")
{
    const std::vector<std::string> in_ukraine{"UA"};
    const std::vector<std::string> in_russia{"RU"};
    for (const char* text : {"79161234567.0", "+7 (916) 123-45-67", "8 916 123 45 67", "89161234567",
             "'+79161234567", "7.9161234567E+10", "+7\u00A0916\u00A0123–45–67", "79161234567",
             "007 916 123 45 67", "tel:+7-916-123-45-67"})
    {
        INFO(text);
        CHECK(value_or_error(parse_phone(text)) == "79161234567");
        CHECK(value_or_error(parse_phone(text, in_ukraine)) == "79161234567");
    }
    CHECK(value_or_error(parse_phone("916 123-45-67", in_russia)) == "79161234567");
    CHECK(value_or_error(parse_phone("050 123 45 67", in_ukraine)) == "380501234567");
    CHECK(value_or_error(parse_phone("380501234567", in_russia)) == "380501234567");
    CHECK(value_or_error(parse_phone("+49 1512 3456789", in_russia)) == "4915123456789");
    for (const char* text : {"050 123 45 67", "12345", "+7 916 123-45-6", "+7 916 123 45 678", "0000000000",
             "нет", "+7 916 CALL NOW", "8 916 123 45 67, 8 916 765 43 21", "79161234567.5", ""})
    {
        INFO(text);
        CHECK(has_prefix(value_or_error(parse_phone(text, in_russia)), "! Enter a valid phone number"));
    }
    CHECK(has_prefix(value_or_error(parse_phone("7,9161E+10", in_russia)), "! The spreadsheet rounded"));
}

TEST_CASE("values are read as other keyboards and programs write them")
{
    CHECK(value_or_error(parse_phone("+٧٩١٦١٢٣٤٥٦٧")) == "79161234567");
    CHECK(value_or_error(parse_integer("۱۹۰")) == "190");
    CHECK(normalize_access_code("१२३ ४५६ ७८९") == "123456789");
    CHECK(value_or_error(parse_stepik_id("Stepik.org/course/7", stepik_entity::course)) == "7");
    for (const char* text : {"«a@example.org».", "“a@example.org”", "'a@example.org'"})
        CHECK(value_or_error(parse_email(text)) == "a@example.org");
}

TEST_CASE("IDs are extracted from Stepik URLs")
{
    using enum stepik_entity;
    struct page
    {
        const char* address;
        stepik_entity entity;
        const char* id;
    };
    const auto sample = GENERATE(values<page>({
        {"1855603", lesson, "1855603"},
        {"https://stepik.org/lesson/1855603/step/1", lesson, "1855603"},
        {"https://stepik.org/lesson/some-title-1855603/step/1?unit=1878400", lesson, "1855603"},
        {"stepik.org/lesson/%D0%A6%D0%B8%D0%BA%D0%BB%D1%8B-1855603", lesson, "1855603"},
        {"https://stepik.org/lesson/Циклы-1855603/step/2#comments", lesson, "1855603"},
        {"http://www.stepik.org/edit-lesson/1855603/step/1", lesson, "1855603"},
        {"https://stepik.org/course/247644/syllabus", course, "247644"},
        {"https://stepik.org/course/some-title-247644/promo", course, "247644"},
        {"https://stepik.org/course/247644?utm_source=x", course, "247644"},
        {"https://stepik.org/teach/courses/247644", course, "247644"},
        {"https://stepik.org/a/247644", course, "247644"},
        {" https://stepik.org/users/900000777\u00A0", user, "900000777"},
        {"https://stepik.org/users/900000777/profile", user, "900000777"},
        {"https://stepik.org/course/247644/syllabus", lesson, "! Enter a Stepik lesson URL"},
        {"https://stepik.org/lesson/1855603/step/1", course, "! Enter a Stepik course URL"},
        {"https://stepik.org/users/", user, "! Enter a Stepik profile URL"},
        {"https://stepik.org/lesson/step1/step/1", lesson, "! Enter a Stepik lesson URL"},
        {"https://example.org/lesson/1855603", lesson, "! Enter a whole number."},
    }));
    INFO(sample.address);
    CHECK(has_prefix(value_or_error(parse_stepik_id(sample.address, sample.entity)), sample.id));
}

TEST_CASE("a video code is extracted from a player URL")
{
    for (const char* text :
        {"HOP3CJoH", " HOP3CJoH\u00A0", "https://play.boomstream.com/HOP3CJoH",
            "https://play.boomstream.com/HOP3CJoH?id_recovery=123456789",
            "play.boomstream.com/HOP3CJoH/config", "https://play.boomstream.com/player.html?code=HOP3CJoH",
            "<iframe width=\"640\" src=\"https://play.boomstream.com/HOP3CJoH\" frameborder=\"0\"></iframe>"})
    {
        INFO(text);
        CHECK(value_or_error(parse_media_code(text)) == "HOP3CJoH");
    }
    for (const char* text : {"", "HOP3CJo", "HOP3CJoHx", "HOP3-JoH", "НОР3СJоН",
             "https://play.boomstream.com/", "https://play.boomstream.com"})
    {
        INFO(text);
        CHECK(has_prefix(value_or_error(parse_media_code(text)), "! Enter a video code of 8"));
    }
}

TEST_CASE("a promo code normalizes to one form, however it is typed")
{
    for (const auto* text : {"весна5", "ВЕСНА 5", " Весна\u00a05", "вес\u00adна5\u200b"})
        CHECK(normalize_uppercase(text) == "ВЕСНА5");
    CHECK(normalize_uppercase("ґей-їжак") == "ҐЕЙ-ЇЖАК");
    CHECK(normalize_uppercase("été_20") == "ÉTÉ_20");
    CHECK(normalize_uppercase("\xff") == "\xff");
}

#include "coursegate/pdf/sheet.hpp"

#include "coursegate/testkit/pdf_text.hpp"

#include <catch2/catch.hpp>

using namespace coursegate;

namespace {

std::string render_pdf_with_name(const std::string& name)
{
    pdf::sheet sheet;
    sheet.heading = "Receipt";
    sheet.rows = {{"Buyer", name}};
    sheet.language = "en";
    return pdf::render(sheet);
}

} // namespace

TEST_CASE("a name is rendered exactly as written")
{
    for (const char* name :
        {"Nguyễn", "Їжакевич", "Әйгерім", "Σοφία", "გიორგი", "Սարգիս", "李娜", "さくら", "김민준"})
        CHECK_THAT(testkit::text_of_pdf(render_pdf_with_name(name)), Catch::Contains(name));
}

TEST_CASE("a character that no font has is omitted, without a placeholder box")
{
    CHECK(render_pdf_with_name("An\U0010FFFDna") == render_pdf_with_name("Anna"));
}

TEST_CASE("a line break stays, and broken UTF-8 does not take the text along")
{
    const auto text = testkit::text_of_pdf(render_pdf_with_name("Anna\nIvanova \xff"));
    CHECK_THAT(text, Catch::Contains("Anna\n") && Catch::Contains("Ivanova"));
}

// The PDF of a certificate, read back by third-party programs: Poppler and ZBar.
#include "handlers/certificates/document_rendering.hpp"

#include "coursegate/base/uuid.hpp"
#include "coursegate/images/image_reencoding.hpp"
#include "coursegate/testkit/process.hpp"

#include <catch2/catch.hpp>

#include <algorithm>
#include <filesystem>
#include <fstream>

namespace coursegate::rewards::tests {
namespace {

// What the shell command prints; "$0" is a file with `bytes`.
std::string run_shell_command_on_bytes(const std::string& bytes, const std::string& command)
{
    const auto file = std::filesystem::temp_directory_path() / (base::to_string(base::new_uuid()) + ".pdf");
    std::ofstream(file, std::ios::binary) << bytes;
    testkit::process tools({"/bin/sh", {"-c", command, file.string()}});
    const auto status = tools.wait(std::chrono::seconds(60));
    std::filesystem::remove(file);
    INFO(tools.output());
    REQUIRE(status == 0);
    return tools.output();
}

std::string strip_whitespace(std::string text)
{
    std::erase_if(text, [](char c) { return c == ' ' || c == '\n'; });
    return text;
}

std::string repeated_text(const std::string& text, int times)
{
    std::string out;
    while (times-- > 0)
        out += text;
    return out;
}

struct pdf_fixture
{
    texts::catalogue translations;
    certificate_document document{"4kX9vQ2mTz7N", 1, "ru", "Школа Python", "Анна Петрова",
        "за прохождение курса", "Python с нуля", {{5, "Python", 49}}, passed_exam{"Итоговый", 92, 70},
        *base::parse_iso8601("2026-12-01T09:30:00Z"), "Клара Орлова", "Преподаватель"};

    std::string render_pdf(std::string_view png = {}) const
    {
        return render_certificate_pdf(translations, document, "https://school.example", png);
    }
};

} // namespace

TEST_CASE_METHOD(pdf_fixture, "the PDF is one A4 page with all details and its URL as a QR code", "[pdf]")
{
    const images::bitmap stroke{300, 80, std::vector<std::uint8_t>(std::size_t{300} * 80 * 4, 90)};
    const auto png = images::encode_png(stroke, {300, 80, 100'000});
    const auto content = run_shell_command_on_bytes(
        render_pdf(png), R"(pdfinfo -isodates "$0" && pdftotext "$0" - && pdfimages -list "$0" &&
        pdftoppm -r 100 -png "$0" | zbarimg -q --nodbus png:-)");
    for (const char* text :
        {"Pages:           1\n", "841.89 x 595.28", "2026-12-01T09:30:00", "Школа Python", "Анна Петрова",
            "за прохождение курса", "Python с нуля", "49 уроков", "92 %", "1 декабря 2026", "Клара Орлова",
            "Преподаватель", "300    80  rgb", "QR-Code:https://school.example/certificates/4kX9vQ2mTz7N\n"})
        CHECK_THAT(content, Catch::Contains(text));
    CHECK_THAT(content, !Catch::Contains("Error") && !Catch::Contains("Warning"));
    const auto shades_of_seal = run_shell_command_on_bytes(render_pdf(),
        R"(pdftoppm -r 72 -x 60 -y 75 -W 120 -H 30 -gray "$0" | od -An -tu1 -w1 -j20 | sort -u | wc -l)");
    CHECK(std::stoi(shades_of_seal) > 5);
    CHECK(render_pdf(png) == render_pdf(png));
    CHECK(render_pdf("no picture") == render_pdf());
}

TEST_CASE_METHOD(pdf_fixture, "long and hostile texts stay whole, and on the one page", "[pdf]")
{
    for (const auto& name :
        {repeated_text("Ш", 100), repeated_text("Абу-Бакр ", 11), repeated_text("李娜", 50),
            std::string("Nguyễn Σοφία გიორგი"), std::string("<b>&amp;</b>(\\)%PDF%n")})
    {
        document.name = name;
        document.title = repeated_text("Жизнь ", 33);
        const auto content = strip_whitespace(run_shell_command_on_bytes(
            render_pdf(), R"(pdfinfo "$0" | grep Pages && pdftotext -raw "$0" -)"));
        CHECK_THAT(content, Catch::Contains("Pages:1") && Catch::Contains(strip_whitespace(name)) &&
                                Catch::Contains(strip_whitespace(document.title)));
    }
    for (auto* text : {&document.name, &document.title, &document.text, &document.school, &document.signer,
             &document.signer_role})
        *text = repeated_text("W\xff\xcc\x81\n", 2000);
    // Below the statement and left of the signer are the date and the URL, and nothing else.
    const auto foot = run_shell_command_on_bytes(
        render_pdf(), R"(pdfinfo "$0" | grep Pages && pdftotext -x 230 -y 445 -W 265 -H 150 "$0" -)");
    CHECK_THAT(foot, Catch::Contains(" 1\n") && Catch::Contains("1 декабря 2026") && !Catch::Contains("W"));
}

} // namespace coursegate::rewards::tests

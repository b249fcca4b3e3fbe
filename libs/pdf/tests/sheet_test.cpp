#include "coursegate/pdf/sheet.hpp"

#include "coursegate/base/uuid.hpp"
#include "coursegate/testkit/process.hpp"

#include <catch2/catch.hpp>

#include <filesystem>
#include <fstream>

using namespace coursegate;

namespace {

std::string file_with(const std::string& name)
{
    pdf::sheet s;
    s.heading = "Receipt";
    s.rows = {{"Buyer", name}};
    s.language = "en";
    return pdf::render(s);
}

std::string text_of(const std::string& bytes)
{
    const auto file = std::filesystem::temp_directory_path() / (base::to_string(base::new_uuid()) + ".pdf");
    std::ofstream(file, std::ios::binary) << bytes;
    testkit::process_options o;
    o.program = "/usr/bin/pdftotext";
    o.arguments = {"-layout", file.string(), "-"};
    testkit::process reader(std::move(o));
    CHECK(reader.wait(std::chrono::seconds(20)) == 0);
    std::filesystem::remove(file);
    return reader.output();
}

} // namespace

TEST_CASE("a name stands there as its owner writes it")
{
    for (const char* name :
        {"Nguyễn", "Їжакевич", "Әйгерім", "Σοφία", "გიორგი", "Սարգիս", "李娜", "さくら", "김민준"})
        CHECK_THAT(text_of(file_with(name)), Catch::Contains(name));
}

TEST_CASE("a character that no font has is left out, and no box stands for it")
{
    CHECK(file_with("An\U0010FFFDna") == file_with("Anna"));
}

TEST_CASE("a line break stays, and broken UTF-8 does not take the text along")
{
    const auto text = text_of(file_with("Anna\nIvanova \xff"));
    CHECK_THAT(text, Catch::Contains("Anna\n") && Catch::Contains("Ivanova"));
}

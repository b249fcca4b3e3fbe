// Tables as Excel, Google, GetCourse and people write them.
#include "coursegate/input/csv_table_reader.hpp"

#include <catch2/catch.hpp>

#include <chrono>

using namespace coursegate::input;

namespace {

// Joins cells with "|" and rows with " / ".
std::string format_table(const table& parsed)
{
    std::string out;
    for (const auto& row : parsed.rows) {
        out += out.empty() ? "" : " / ";
        for (std::size_t i = 0; i < row.cells.size(); ++i)
            out += (i == 0 ? "" : "|") + row.cells[i];
    }
    return out;
}

std::string parse_and_format(std::string_view bytes)
{
    return format_table(read_table(bytes, 1000));
}

std::string utf16(std::string_view ascii, bool is_little)
{
    std::string out;
    for (const char c : ascii) {
        if (is_little)
            out += c;
        out += '\0';
        if (!is_little)
            out += c;
    }
    return out;
}

} // namespace

TEST_CASE("cells are parsed for any separator and any content")
{
    struct example
    {
        const char* bytes;
        const char* rows;
    };
    const auto sample = GENERATE(values<example>({
        {"a,b\n1,2\n", "a|b / 1|2"},
        {"a;b\r\n1;2\r\n", "a|b / 1|2"},
        {"a\tb\r1\t2", "a|b / 1|2"}, // of an old Mac
        {"\xEF\xBB\xBF"
         "a;b\n1;2",
            "a|b / 1|2"},
        {"sep=;\r\na,b;c\r\n1,5;2\r\n", "a,b|c / 1,5|2"},
        {"\"sep=,\"\na;x,b\n1;y,2", "a;x|b / 1;y|2"},
        {"lesson,part,title\n1,1,Переменные; начало\n2,1,Циклы\n",
            "lesson|part|title / 1|1|Переменные; начало / 2|1|Циклы"},
        {"1,1,Переменные; начало\n2,1,Циклы; конец\n", "1|1|Переменные; начало / 2|1|Циклы; конец"},
        {"e-mail;address\na@b.org;Москва,Мира,5\nc@d.org;Киев,Лесная,7\n",
            "e-mail|address / a@b.org|Москва,Мира,5 / c@d.org|Киев,Лесная,7"},
        {"a@b.org\tКиев, Лесная, 7\nc@d.org\tМинск, Мира, 5",
            "a@b.org|Киев, Лесная, 7 / c@d.org|Минск, Мира, 5"},
        {"x,\"a;b;c\"", "x|a;b;c"},
        {"email, name\na@b.org, Anna\n", "email|name / a@b.org|Anna"},
        // quotes: around a cell, and within
        {"a;\"b;\"\"c\"\"\"\n", "a|b;\"c\""},
        {"a\tООО \"Ромашка\"\tb\n1\t\"Ромашка\" и сын\t2", "a|ООО \"Ромашка\"|b / 1|\"Ромашка\" и сын|2"},
        {"a;\"first\nsecond\";b\n1;2;3", "a|first\nsecond|b / 1|2|3"},
        {"a;b\n1;\"never closed\n2;x\n3;y\n", "a|b / 1|\"never closed / 2|x / 3|y"},
        {"a;5\"\n1;2", "a|5\" / 1|2"},
        // empty rows and trailing empty cells are dropped
        {"a;b;;\n;;;\n\n \n\"\";\n1;2;;;;;\n", "a|b / 1|2"},
        {"a;b;c\n1\n1;2;3;4\n;;3", "a|b|c / 1 / 1|2|3|4 / ||3"},
        {"", ""},
        {"\n \r\n;;\n", ""},
        // invisible characters, and spreadsheet formula escapes
        {"first_name\u00A0;\u200Bemail\nAnna\u00A0;a\u00ADnna@b.org\u2009",
            "first_name|email / Anna|anna@b.org"},
        {"'+380501234567;=\"012345678\";'tis;'=1+1", "+380501234567|012345678|'tis|=1+1"},
        {"just\none\ncolumn, once", "just / one / column|once"},
    }));
    INFO(sample.bytes);
    CHECK(parse_and_format(sample.bytes) == sample.rows);
}

TEST_CASE("a row reports its line number, even after skipped lines")
{
    const auto parsed = read_table("sep=;\r\n\r\na;\"1\r\n2\n3\";b\r\n;;\r\nc\r\n", 9);
    REQUIRE(parsed.rows.size() == 2);
    CHECK(parsed.rows[0].line == 3);
    CHECK(parsed.rows[1].line == 7);
    CHECK(parsed.separator == ';');
    CHECK(parsed.rows[1].cell(0) == "c");
    CHECK(parsed.rows[1].cell(7).empty());
}

TEST_CASE("the encoding is found in the bytes")
{
    const auto encoding_of = [](std::string_view bytes) {
        const auto t = read_table(bytes, 9);
        return t.encoding + ": " + format_table(t);
    };
    // "Имя;email / Анна;a@b.org"
    CHECK(encoding_of("\xC8\xEC\xFF;email\r\n\xC0\xED\xED\xE0;a@b.org") ==
          "windows-1251: Имя|email / Анна|a@b.org");
    CHECK(encoding_of("\x88\xAC\xEF;email\r\n\x80\xAD\xAD\xA0;a@b.org") ==
          "DOS (866): Имя|email / Анна|a@b.org");
    CHECK(encoding_of("\x88\xEC\xDF;email\r\n\x80\xED\xED\xE0;a@b.org") ==
          "Mac (Cyrillic): Имя|email / Анна|a@b.org");
    CHECK(encoding_of("name;email\r\nJos\xE9 M\xFCller;a@b.org") ==
          "windows-1252: name|email / José Müller|a@b.org");
    // Ukrainian: "Ім'я;Зоряна Їжак"
    CHECK(encoding_of("\xB2\xEC'\xFF;\xC7\xEE\xF0\xFF\xED\xE0 \xAF\xE6\xE0\xEA") ==
          "windows-1251: Ім'я|Зоряна Їжак");
    const std::string ascii = "name\temail\r\nAnna\ta@b.org\r\n";
    const std::string read_so = "UTF-16: name|email / Anna|a@b.org";
    CHECK(encoding_of("\xFF\xFE" + utf16(ascii, /*is_little=*/true)) == read_so);
    CHECK(encoding_of("\xFE\xFF" + utf16(ascii, /*is_little=*/false)) == read_so);
    CHECK(encoding_of(utf16(ascii, /*is_little=*/true)) == read_so);
    CHECK(encoding_of(utf16(ascii, /*is_little=*/false)) == read_so);
    CHECK(encoding_of(std::string("\xFF\xFE\x10\x04\x3D\x04\x3D\x04\x30\x04", 10)) == "UTF-16: Анна");
}

TEST_CASE("an invalid byte affects only its own cell")
{
    const auto parsed = read_table("Имя;email\nАн\xFFна;a@b.org\nБорис;b@b.org\n", 9);
    CHECK(parsed.encoding == "UTF-8");
    REQUIRE(parsed.rows.size() == 3);
    CHECK(has_invalid_bytes(parsed.rows[1].cell(0)));
    CHECK_FALSE(has_invalid_bytes(parsed.rows[1].cell(1)));
    CHECK(parsed.rows[2].cell(0) == "Борис");
    CHECK(has_invalid_bytes(read_table(std::string_view("email\na\0b@b.org", 14), 9).rows[1].cell(0)));
}

TEST_CASE("too many rows and workbooks are rejected as a whole")
{
    const auto error_of = [](std::string_view bytes) {
        try {
            read_table(bytes, 2);
        }
        catch (const table_error& f) {
            return std::string(f.what());
        }
        return std::string();
    };
    CHECK(error_of("a\n1\n2\n").empty()); // the header does not count
    CHECK(error_of("a\n1\n2\n3").contains("at most 2 rows"));
    CHECK(error_of("PK\x03\x04...").contains("workbook"));
    const std::string columns(99, ',');
    CHECK(error_of("a" + columns + "z").empty());
    CHECK(error_of("a" + columns + ",").empty()); // a trailing empty cell does not count
    CHECK(error_of("a" + columns + ",z").contains("at most 100 columns"));
    CHECK(read_table("a" + columns + ",z", 2, max_row_cells).rows[0].cells.size() == 101);
}

TEST_CASE("a hostile table takes no longer than others of its length", "[slow]")
{
    const std::size_t length = 200'000;
    const auto all_of = [&](std::string_view chunk) {
        std::string out;
        while (out.size() < length)
            out += chunk;
        return out;
    };
    const auto bytes = GENERATE_COPY(all_of("\""), all_of("\"\"\"x,"), all_of(",\"\n"), all_of("\"\"x;"),
        all_of("\xCC\x96\xCC\x80"), all_of(","), all_of("\"a\",\"\"\"b\n"), all_of("\x80"));
    const auto began = std::chrono::steady_clock::now();
    try {
        read_table(bytes, 1'000'000);
    }
    catch (const table_error&) {
    }
    // Under the sanitizers it takes less than a second; what is quadratic takes minutes.
    CHECK(std::chrono::steady_clock::now() - began < std::chrono::seconds(20));
}

// Student import files: multipart forms, cells and rows.
#include "domain/errors.hpp"
#include "domain/people/import_columns.hpp"
#include "domain/people/import_table.hpp"

#include "coursegate/site/multipart.hpp"
#include "coursegate/texts/catalogue.hpp"

#include <catch2/catch.hpp>

using namespace coursegate::web_gateway;

namespace {

using cells = std::vector<std::string>;

std::string row_error_text(const student_row& row)
{
    return row.error ? row.error->column + " " + row.error->reason : "";
}

std::string row_warning_text(const student_row& row)
{
    return row.warning && !row.error ? row.warning->column + " " + row.warning->reason : "";
}

const std::string type = "multipart/form-data; boundary=\"xYz\"";

std::string multipart_section(const std::string& disposition, const std::string& content)
{
    return "--xYz\r\nContent-Disposition: form-data; " + disposition + "\r\n\r\n" + content + "\r\n";
}

bool is_rejected(const std::string& content_type, const std::string& body)
{
    try {
        multipart::parse(content_type, body);
    }
    catch (const request_error& error) {
        return error.field().empty() && error.kind() == error_kind::invalid;
    }
    return false;
}

} // namespace

TEST_CASE("each row is a student or says which column is wrong")
{
    const auto parsed = parse_student_table("Код доступа;Имя;E-Mail;Stepik ID;язык;Примечание\n"
                                            "123-456-789;Анна;anna@example.org;900.0;українська;x\n"
                                            ";;boris@example.org;;;\n"
                                            ";;;;;\n"
                                            ";Clara;;;;\n"
                                            ";;no address;;;\n"
                                            "48796695;;c@example.org;;;\n"
                                            ";;d@example.org;zero;;\n"
                                            ";;e@example.org;;de;\n"
                                            ";;ANNA@example.org;;;\n"
                                            ";;f@example.org;https://stepik.org/users/901;;\n"
                                            "123456789;;g@example.org;901;;\n"
                                            ";;i@example.org\n");
    CHECK(parsed.unused == cells{"Примечание"});
    CHECK(parsed.encoding == "UTF-8");
    CHECK(parsed.separator == ';');
    REQUIRE(parsed.rows.size() == 11);
    const auto& anna = parsed.rows[0];
    CHECK(anna.line == 2);
    CHECK_FALSE(anna.error);
    CHECK(anna.values.email == "anna@example.org");
    CHECK(anna.values.first_name == "Анна");
    CHECK(anna.values.stepik_user_id == 900);
    CHECK(anna.values.first_code->expose() == "123456789");
    CHECK(anna.values.locale == "uk");
    CHECK_FALSE(parsed.rows[1].error);
    CHECK_FALSE(parsed.rows[1].values.first_code);
    CHECK(parsed.rows[1].values.locale == "ru");
    CHECK(row_error_text(parsed.rows[2]) == "email missing_field");
    CHECK(row_error_text(parsed.rows[3]) == "email invalid_value");
    CHECK(parsed.rows[3].email == "no address");
    CHECK(row_warning_text(parsed.rows[4]) == "boom_code invalid_value");
    CHECK(parsed.rows[4].warning->detail.in_english().starts_with("The code has 8 digits"));
    CHECK(row_warning_text(parsed.rows[5]) == "stepik_user_id invalid_value");
    CHECK_FALSE(parsed.rows[6].error);
    CHECK(parsed.rows[6].warning.value().column == "locale");
    CHECK(row_error_text(parsed.rows[7]) == "email duplicate_in_file");
    for (const auto& row : {parsed.rows[8], parsed.rows[9]}) {
        CHECK(row_warning_text(row) == "stepik_user_id duplicate_in_file");
        CHECK_FALSE(row.values.stepik_user_id);
    }
    CHECK(parsed.rows[9].values.first_code); // two people may have the same code, and nobody is told
    CHECK(row_error_text(parsed.rows[10]).empty());
}

TEST_CASE("columns of forms, platforms and spreadsheets are recognized, as are emails without a header")
{
    struct example
    {
        const char* table;
        const char*
            first; // the first row as "email first_name/last_name stepik phone"; no ID is 0, no phone is -
    };
    const auto sample = GENERATE(Catch::Generators::values<example>({
        {"Отметка времени,Адрес электронной почты,Имя\n2026/01/02 3:04:05,a@example.org,Анна\n",
            "a@example.org Анна/ 0 -"},
        {"Timestamp,Email Address,Your name:\n1,a@example.org,Anna\n", "a@example.org Anna/ 0 -"},
        {"id;Email;Тип регистрации;Создан;Имя;Фамилия;Телефон\n5;a@example.org;x;y;Анна;Белл;89161234567\n",
            "a@example.org Анна/Белл 0 79161234567"},
        {"Позначка часу,Електронна пошта,Твоє Ім’я та прізвище\n1,a@example.org,Анна Белл\n",
            "a@example.org Анна/Белл 0 -"},
        {"ФИО\tЭл. почта\tСсылка на профиль Stepik\nБелл Анна Ивановна\ta@example.org\thttps://stepik.org/users/900/profile",
            "a@example.org Анна Ивановна/Белл 900 -"},
        {"user_id,last_name,first_name,date_joined_utc,Куда писать?\n900,Белл,Анна,2020-04-01,a@example.org\n",
            "a@example.org Анна/Белл 900 -"},
        // another platform's ID
        {"user_id,last_name,first_name,email\n900,Белл,Анна,a@example.org\n", "a@example.org Анна/Белл 0 -"},
        {"user_id,last_name,first_name,email,01.09.2026\n900,Белл,Анна,a@example.org,+\n",
            "a@example.org Анна/Белл 0 -"},
        {"email,Stepik\na@example.org,85\n", "a@example.org / 0 -"},
        {"email,Степик\na@example.org,stepik.org/users/900\nb@example.org,?\n", "a@example.org / 900 -"},
        {"user_id,login_id,email\n01163,anna1,a@example.org\n", "a@example.org / 0 -"},
        {"user_id,Stepik ID,email\n01163,900,a@example.org\n", "a@example.org / 900 -"},
        {"Список группы 7\n\nИмя;Электронная почта\nАнна;a@example.org\n", "a@example.org Анна/ 0 -"},
        {"a@example.org\nb@example.org\n", "a@example.org / 0 -"},
        {"1;Анна;Белл;a@example.org;x1\n2;Борис;;b@example.org;\n", "a@example.org Анна/Белл 0 -"},
        {"Анна <a@example.org>, Борис <b@example.org>", "a@example.org Анна/ 0 -"},
        {"Ilina, Anna <a@example.org>; Petrov, Boris <b@example.org>", "a@example.org Anna/Ilina 0 -"},
        {"\"Ilina, Anna\" <a@example.org>, Boris P. Lee <c@example.org>, b@example.org",
            "a@example.org Anna/Ilina 0 -"},
        {"\"a@example.org\" <a@example.org>, b@example.org; c@example.org", "a@example.org / 0 -"},
        {"a@example.org b@example.org\nc@example.org", "a@example.org / 0 -"},
        {"email,mail,code,hash\na@example.org,,111222333,\n", "a@example.org / 0 -"},
        {"First Name,Last Name,E-mail 1 - Value,Phone 1 - Value\nAnna,Bell,a@example.org,+7 916 123-45-67\n",
            "a@example.org Anna/Bell 0 79161234567"},
        // others have emails, too
        {"ФИО ученика;Почта родителя;Почта ученика\nБелл Анна;mum@example.org;a@example.org\n",
            "a@example.org Анна/Белл 0 -"},
        {"Менеджер;Имя;Контакт\nm@example.org;Анна;a@example.org\n", "a@example.org Анна/ 0 -"},
        {"Имя пользователя,Ваш email (на который зарегистрирован Stepik)\ng@example.org,a@example.org\n",
            "a@example.org / 0 -"},
        {"Ник (@nick),Контакт\n@anna,a@example.org\n", "a@example.org / 0 -"},
        // a title above the heading
        {"Таблица 1\nИмя ученика,Почта для связи,Профиль Stepik\nАнна,a@example.org,900\n",
            "a@example.org Анна/ 900 -"},
        {"Группа;;;\nна 12.01;;;\n№;Ф.И.О. ученика;Адрес эл.почты;Тел.\n1;Белл Анна;a@example.org;\n",
            "a@example.org Анна/Белл 0 -"},
        // as people write lists
        {"Анна Белл — a@example.org\nБорис Кот - b@example.org\n", "a@example.org Анна/Белл 0 -"},
        {"a@example.org +79001112233\n", "a@example.org / 0 -"},
        {"1. a@example.org\n2) b@example.org\n", "a@example.org / 0 -"},
        {"1. Анна a@example.org (мама)\n", "a@example.org Анна/ 0 -"},
    }));
    INFO(sample.table);
    const auto t = parse_student_table(sample.table);
    REQUIRE_FALSE(t.rows.empty());
    const auto& row = t.rows[0];
    CHECK_FALSE(row.error);
    CHECK(row.values.email + " " + row.values.first_name + "/" + row.values.last_name + " " +
              std::to_string(row.values.stepik_user_id.value_or(0)) + " " + row.values.phone.value_or("-") ==
          sample.first);
}

TEST_CASE("the headings of our own exports are recognized in each language")
{
    const coursegate::texts::catalogue translations;
    for (const auto language : coursegate::texts::languages) {
        INFO(language);
        const auto column_of = [&](std::string_view label) {
            return student_column_for_heading(translations.text(language, label));
        };
        CHECK(column_of("Email") == student_column::email);
        CHECK(column_of("E-mail") == student_column::email);
        CHECK(column_of("First name") == student_column::first_name);
        CHECK(column_of("Last name") == student_column::last_name);
        CHECK(column_of("Name") == student_column::first_name);
        for (const auto* heading : {"Stepik ID", "Номер на Stepik", "Number on Stepik"})
            CHECK(column_of(heading) == student_column::stepik_user_id);
        CHECK(column_of("Access code (9 digits)") == student_column::boom_code);
        CHECK(column_of("Boomstream code, 9 digits") == student_column::boom_code);
        CHECK(column_of("Код, 9 цифр") == student_column::boom_code);
        CHECK(column_of("Phone") == student_column::phone);
    }
}

TEST_CASE("a row with an extra cell keeps only its email when other rows match the header")
{
    const std::string table =
        "email,first_name\na@example.org,Anna\nb@example.org,Boris, Jr\nc@example.org,C\n";
    const auto torn = parse_student_table(table);
    REQUIRE(torn.rows.size() == 3);
    CHECK(row_warning_text(torn.rows[1]) == "line invalid_value");
    CHECK(torn.rows[1].values.first_name.empty());
    CHECK(row_error_text(
              parse_student_table(table + "d@example.org,D\ne@example.org,E,mum@example.org\n").rows.at(4)) ==
          "line invalid_value");
    CHECK(row_error_text(torn.rows[2]).empty());
    const auto unnamed =
        parse_student_table("email,first_name\na@example.org,Anna,x\nb@example.org,Boris,y\n");
    CHECK(row_error_text(unnamed.rows[0]).empty());
}

TEST_CASE("an address with a space is not split, since the rest may be someone else's")
{
    for (const std::string cell :
        {"anna bell@example.org", "anna. bell@example.org", "a@example.org b", "anna- bell@example.org"})
    {
        INFO(cell);
        CHECK(
            row_error_text(parse_student_table("email\n" + cell + "\n").rows.at(0)) == "email invalid_value");
    }
}

TEST_CASE("ambiguous email columns are reported, and none is chosen")
{
    CHECK_THROWS_WITH(parse_student_table("Рабочая почта;Личная почта\na@example.org;b@example.org\n"),
        Catch::Contains("Рабочая почта, Личная почта"));
    CHECK_THROWS_WITH(
        parse_student_table("Имя;Почта родителя\nАнна;mum@example.org\n"), Catch::Contains("Почта родителя"));
}

TEST_CASE("invalid optional cells give a warning, and the row is kept")
{
    const auto bad = GENERATE(std::string(300, '7'), "1" + std::string(300, 'x'));
    const std::string fields = "first_name,last_name,stepik_user_id,boom_code,locale,phone";
    std::string table = "email," + fields + "\nb@example.org,,,,123456789,en,\na@example.org";
    for (int i = 0; i < 6; ++i)
        table += "," + bad;
    CHECK(row_warning_text(parse_student_table(table).rows.at(1)) == fields + " invalid_value");
}

TEST_CASE("a placeholder for an empty value does not reject the row")
{
    const auto phone = GENERATE("-", "нет", "немає", "#N/A", "+7 (___) ___-__-__", "+38 (0__) ___-__-__");
    INFO(phone);
    const auto parsed =
        parse_student_table("email;Фамилия;Телефон;Stepik ID;Язык;Код доступа\na@example.org;—;" +
                            std::string(phone) + ";-;ru-RU;нет\nb@example.org;Null;12;;uk_UA;\n");
    REQUIRE(parsed.rows.size() == 2);
    CHECK(row_error_text(parsed.rows[0]).empty());
    CHECK(parsed.rows[0].values.last_name.empty());
    CHECK_FALSE(parsed.rows[0].values.phone);
    CHECK_FALSE(parsed.rows[0].values.stepik_user_id);
    CHECK(parsed.rows[0].values.locale == "ru");
    CHECK(parsed.rows[1].values.last_name == "Null");
    CHECK(parsed.rows[1].values.locale == "uk");
    CHECK_FALSE(parsed.rows[1].error);
    CHECK(parsed.rows[1].warning.value().column == "phone");
}

TEST_CASE("an unrelated column with a familiar heading is ignored")
{
    const auto parsed =
        parse_student_table("email;Язык;Код;hash\na@example.org;Python;100200300;5f0c\nb@example.org;;\n");
    CHECK(row_error_text(parsed.rows.at(0)).empty());
    CHECK(parsed.unused == cells{"Язык", "Код", "hash"});
}

TEST_CASE("rows with only checkboxes and row numbers are skipped")
{
    std::string table = "№,Имя,Email,Оплата\n1,Анна,a@example.org,TRUE\n";
    for (int i = 2; i < 999; ++i)
        table += std::to_string(i) + ",,,FALSE\n";
    CHECK(parse_student_table(table).rows.size() == 1);
}

TEST_CASE("a gradebook of Stepik has a column for each task")
{
    std::string heading = "user_id,last_name,first_name,email";
    std::string row = "900,Белл,Анна,a@example.org";
    for (int i = 0; i < 520; ++i) {
        heading += ",1.1." + std::to_string(i);
        row += ",1";
    }
    const auto t = parse_student_table(heading + "\n" + row + "\n");
    CHECK(t.rows.at(0).values.stepik_user_id == 900);
    CHECK_THROWS_WITH(
        parse_student_table("user_id,last_name,first_name,last_login_utc,date_joined_utc\n"
                            "900,Белл,Анна,2024-01-23 09:02:07+00:00,2020-04-01 02:52:08+00:00\n"),
        Catch::Contains("do not need to import"));
}

TEST_CASE("phone numbers default to the importer's country")
{
    const std::string table = "email,Телефон\na@example.org,+38 (050) 123-45-67\n"
                              "b@example.org,8 916 123 45 67\nc@example.org,380501234567\n"
                              "d@example.org,067 123 45 67\ne@example.org,\n";
    const auto parsed = parse_student_table(table, {"UA"});
    REQUIRE(parsed.rows.size() == 5);
    CHECK(parsed.rows[0].values.phone == "380501234567");
    CHECK(parsed.rows[1].values.phone == "79161234567");
    CHECK(row_error_text(parsed.rows[2]).empty()); // of the same family
    CHECK(row_warning_text(parsed.rows[2]) == "phone duplicate_in_file");
    CHECK_FALSE(parsed.rows[2].values.phone);
    CHECK(parsed.rows[3].values.phone == "380671234567");
    CHECK_FALSE(parsed.rows[4].values.phone);
    CHECK(parse_student_table(table).rows[3].warning.value().column == "phone");
}

TEST_CASE("a table without emails is rejected")
{
    CHECK_THROWS_AS(parse_student_table(""), coursegate::input::table_error);
    CHECK_THROWS_AS(parse_student_table("first_name\nAnna\n"), coursegate::input::table_error);
    CHECK(parse_student_table("email\n").rows.empty());
}

TEST_CASE("a form with a file is read part by part")
{
    const auto body =
        multipart_section("name=\"csrf\"", "abc") +
        multipart_section("name=\"file\"; filename=\"stud;ents \xd0\xb0.csv\"\r\nContent-Type: text/csv",
            "email\r\n\r\nanna@example.org\r\n--xY\r\n") +
        multipart_section("name=table", "") + "--xYz--\r\n";
    CHECK(is_multipart_type(type));
    CHECK(is_multipart_type("Multipart/Form-Data ; boundary=x"));
    CHECK_FALSE(is_multipart_type("application/x-www-form-urlencoded"));
    const auto form = multipart::parse(type, body);
    CHECK(form.text("csrf") == "abc");
    CHECK(form.content("file") == "email\r\n\r\nanna@example.org\r\n--xY\r\n");
    CHECK(form.file_name("file") == "stud;ents \xd0\xb0.csv");
    CHECK(form.content("table").empty());
    CHECK(form.text("table").empty());
    CHECK(form.content("nothing").empty());
    CHECK_THROWS_AS(form.text("nothing"), request_error);
}

TEST_CASE("a truncated form, or one with a repeated field, is rejected")
{
    const auto end = std::string("--xYz--\r\n");
    const auto good = multipart_section("name=\"a\"", "1") + end;
    CHECK_FALSE(is_rejected(type, good));
    CHECK_FALSE(is_rejected(type, end));
    for (std::size_t cut = 0; cut + 4 < good.size(); ++cut) {
        INFO(cut);
        CHECK(is_rejected(type, good.substr(0, cut)));
    }
    CHECK(is_rejected("multipart/form-data", good));
    CHECK(is_rejected("multipart/form-data; boundary=", good));
    CHECK(is_rejected("multipart/form-data; boundary=other", good));
    CHECK(is_rejected("multipart/form-data; boundary=" + std::string(71, 'x'), good));
    CHECK(is_rejected(type, multipart_section("name=\"a\"", "1") + good)); // twice
    CHECK(is_rejected(type, multipart_section("filename=\"a\"", "1") + end));
    CHECK(is_rejected(type, multipart_section("name=\"\"", "1") + end));
    CHECK(is_rejected(type, "--xYz\r\n\r\n1\r\n" + end)); // no header at all
    std::string many;
    for (std::size_t i = 0; i <= multipart::max_parts; ++i)
        many += multipart_section("name=\"p" + std::to_string(i) + "\"", "");
    CHECK(is_rejected(type, many + end));
}

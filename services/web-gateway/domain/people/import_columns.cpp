#include "domain/people/import_columns.hpp"

#include "coursegate/base/text.hpp"
#include "coursegate/input/text_cleanup.hpp"

#include <algorithm>
#include <array>
#include <initializer_list>
#include <map>
#include <regex>
#include <string>

namespace coursegate::web_gateway {
namespace {

struct column_aliases
{
    student_column column;
    std::string_view names; // separated by |
};

// Our own headings in three languages, those of Google's forms and sheets and of GetCourse, and common wordings.
constexpr std::array<column_aliases, 9> all_aliases{{
    {student_column::email,
        "email|e-mail|e-mail 1 - value|mail|email address|e-mail address|почта|эл. почта|эл почта|электронная почта|"
        "адрес электронной почты|электронный адрес|адрес эл. почты|имейл|емейл|пошта|ел. пошта|ел пошта|"
        "електронна пошта|адреса електронної пошти|електронна адреса|електронна скринька"},
    {student_column::first_name, "first_name|first name|firstname|fname|given name|name|имя|ім'я"},
    {student_column::last_name, "last_name|last name|lastname|lname|surname|family name|фамилия|прізвище"},
    {student_column::name_then_surname,
        "full name|fullname|name and surname|first and last name|имя и фамилия|имя фамилия|имя, фамилия|полное имя|"
        "ім'я та прізвище|ім'я і прізвище|ім'я й прізвище|ім'я прізвище|повне ім'я"},
    {student_column::surname_then_name,
        "фио|ф.и.о.|ф. и. о.|фамилия имя отчество|фамилия, имя, отчество|фамилия и имя|фамилия имя|фамилия, имя|"
        "піб|п.і.б.|п. і. б.|прізвище ім'я по батькові|прізвище, ім'я, по батькові|прізвище та ім'я|прізвище і ім'я|"
        "прізвище ім'я|прізвище, ім'я|last name, first name"},
    {student_column::stepik_user_id,
        "stepik_user_id|stepik user id|stepik id|stepik_id|id stepik|id на stepik|id в stepik|"
        "id на степике|степик id|ссылка на stepik|профиль stepik|профиль на stepik|ссылка на профиль stepik|"
        "ссылка на профиль на stepik|stepik profile|профіль stepik|профіль на stepik|посилання на профіль stepik|"
        "number on stepik|stepik number|номер на stepik|номер в stepik|номер у stepik|номер stepik|номер на степике"},
    {student_column::boom_code,
        "boom_code|boom code|hash|access code|код доступа|код доступу|boomstream code|код boomstream|boomstream code, 9 digits|"
        "код boomstream, 9 цифр|code, 9 digits|access code (9 digits)|код, 9 цифр|код доступа (9 цифр)|"
        "код доступу (9 цифр)"},
    {student_column::locale, "locale|language|lang|язык|мова"},
    {student_column::phone,
        "phone|phone number|phone 1 - value|mobile|mobile phone|телефон|рабочий телефон|робочий телефон|номер телефона|мобильный|мобильный телефон|тел.|тел|"
        "контактный телефон|номер телефону|мобільний|мобільний телефон|контактний телефон"},
}};

// Strips what surrounds the name in a heading: "Ваш E-mail: *" and "E-mail ученика" both mean email.
std::string normalize_heading(std::string_view heading)
{
    const auto folded = input::fold_for_comparison(heading);
    auto out = base::trimmed(folded, " *:?.");
    for (const std::string_view prefix : {"ваш ", "ваша ", "ваше ", "твой ", "твоя ", "твое ", "твій ",
             "твоє ", "your ", "student ", "student's "})
        if (out.starts_with(prefix)) {
            out.remove_prefix(prefix.size());
            break;
        }
    for (const std::string_view suffix : {" ученика", " студента", " учня"})
        if (out.ends_with(suffix))
            out.remove_suffix(suffix.size());
    return std::string(base::trimmed(out, " *:?."));
}

std::map<std::string, student_column> build_alias_index()
{
    std::map<std::string, student_column> out;
    for (const auto& [column, names] : all_aliases)
        for (auto rest = names; !rest.empty();) {
            const auto name = rest.substr(0, rest.find('|'));
            out.emplace(normalize_heading(name), column);
            rest.remove_prefix(std::min(name.size() + 1, rest.size()));
        }
    return out;
}

} // namespace

student_column student_column_for_heading(std::string_view heading)
{
    static const auto known = build_alias_index();
    const auto found = known.find(normalize_heading(heading));
    return found == known.end() ? student_column::none : found->second;
}

bool is_stepik_gradebook(const std::vector<std::string>& headings)
{
    static const std::regex task(R"([1-9]\d?\.[1-9]\d?( Q|\.)\d\d?)");
    const auto is_of_gradebook = [](const std::string& heading) {
        return heading == "date_joined_utc" || std::regex_match(heading, task);
    };
    return headings.size() > 3 && headings[0] == "user_id" && headings[1] == "last_name" &&
           headings[2] == "first_name" && std::ranges::any_of(headings, is_of_gradebook);
}

bool is_bare_stepik_heading(std::string_view heading)
{
    const auto name = normalize_heading(heading);
    return name == "stepik" || name == normalize_heading("степик");
}

bool is_vague_identity_heading(std::string_view heading)
{
    const auto name = normalize_heading(heading);
    return is_bare_stepik_heading(heading) || name == normalize_heading("user_id") || name == "code" ||
           name == normalize_heading("код");
}

int email_heading_score(std::string_view heading)
{
    const auto name = input::fold_for_comparison(heading);
    const auto mentions = [&](std::initializer_list<std::string_view> words) {
        return std::any_of(
            words.begin(), words.end(), [&](std::string_view w) { return name.find(w) != name.npos; });
    };
    if (mentions({"родител", "батьк", "мам", "пап", "опекун", "опікун", "parent", "mother", "father",
            "guardian", "менеджер", "manager", "партн", "partner", "куратор", "curator", "учител", "вчител",
            "teacher"}))
        return 0;
    return mentions({"mail", "мейл", "почт", "пошт"}) ? 2 : 1;
}

bool is_name_column(student_column column)
{
    switch (column) {
    case student_column::first_name:
    case student_column::last_name:
    case student_column::name_then_surname:
    case student_column::surname_then_name:
        return true;
    case student_column::none:
    case student_column::email:
    case student_column::stepik_user_id:
    case student_column::boom_code:
    case student_column::locale:
    case student_column::phone:
        break;
    }
    return false;
}

std::string_view column_field_name(student_column column)
{
    switch (column) {
    case student_column::email:
        return "email";
    case student_column::last_name:
        return "last_name";
    case student_column::stepik_user_id:
        return "stepik_user_id";
    case student_column::boom_code:
        return "boom_code";
    case student_column::locale:
        return "locale";
    case student_column::phone:
        return "phone";
    case student_column::none:
    case student_column::first_name:
    case student_column::name_then_surname:
    case student_column::surname_then_name:
        break;
    }
    return "first_name";
}

} // namespace coursegate::web_gateway

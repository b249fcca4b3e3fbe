#include "clients/legacy_export.hpp"

#include "coursegate/base/clock.hpp"
#include "coursegate/base/text.hpp"
#include "coursegate/input/phone.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <cctype>
#include <charconv>
#include <map>
#include <set>
#include <stdexcept>
#include <string_view>
#include <utility>

namespace coursegate::ctl {
namespace {

using legacy_rows = std::vector<nlohmann::json>;

// The fields that are imported, by table.
const std::map<std::string, std::set<std::string>> imported_fields{
    {"users", {"id", "email", "first_name", "last_name", "stepik_user_id", "boom_password", "telegram_id",
                  "google_sub", "role", "video_access"}},
    {"passwords", {"user_id", "password", "end_date", "active"}},
    {"stepik_lessons", {"id", "boom_media"}},
    {"telegram_users", {"id", "phone"}},
};

// The field as text; it may be missing, null, a number or a string.
std::string field_text(const nlohmann::json& row, const char* name)
{
    const auto found = row.find(name);
    if (found == row.end() || found->is_null())
        return {};
    return found->is_string() ? found->get<std::string>() : found->dump();
}

bool is_digits_of_length(const std::string& text, std::size_t count)
{
    return text.size() == count &&
           std::all_of(text.begin(), text.end(), [](unsigned char c) { return std::isdigit(c); });
}

std::string parse_access_code(std::string text)
{
    std::erase_if(text, [](char c) { return c == '-' || c == ' '; });
    return is_digits_of_length(text, 9) ? text : std::string();
}

// Guessing at an unreadable value could wrongly grant or deny access, so it stops the import.
std::runtime_error unreadable_field(const nlohmann::json& row, const std::string& row_name, const char* field)
{
    return std::runtime_error(
        fmt::format("{}: {} cannot be read: {}", row_name, field, field_text(row, field)));
}

// Reads a boolean or a number. A missing value is true.
bool read_flag(const nlohmann::json& row, const std::string& row_name, const char* field)
{
    const auto word = base::to_lower(field_text(row, field));
    if (word.empty() || word == "true" || word == "t")
        return true;
    if (word == "false" || word == "f")
        return false;
    const auto number = nlohmann::json::parse(word, nullptr, false);
    if (!number.is_number() || number < 0)
        throw unreadable_field(row, row_name, field);
    return number > 0;
}

legacy_password read_password(const nlohmann::json& row)
{
    const auto row_name = "passwords of user " + field_text(row, "user_id");
    legacy_password out{field_text(row, "end_date").substr(0, 10), read_flag(row, row_name, "active")};
    if (!out.last_day.empty() && !base::parse_iso8601(out.last_day + "T00:00:00Z").has_value())
        throw unreadable_field(row, row_name, "end_date");
    return out;
}

// Only one account can have a Stepik ID, so of several rows the one with the longest access keeps it.
void resolve_shared_stepik_ids(legacy_export& out)
{
    std::map<std::string, legacy_user*> holders;
    for (auto& person : out.people) {
        if (person.stepik_user_id.empty())
            continue;
        const auto [holder, is_first] = holders.emplace(person.stepik_user_id, &person);
        if (is_first)
            continue;
        auto* superseded =
            person.access.outlasts(holder->second->access) ? std::exchange(holder->second, &person) : &person;
        out.skipped.push_back(
            fmt::format("{}: Stepik ID {} also belongs to {}, whose access lasts at least as long",
                superseded->row, holder->first, holder->second->row));
        superseded->stepik_user_id.clear();
    }
}

// The values of an ID field that name exactly one user.
std::set<std::string> unambiguous_ids(
    const legacy_rows& users, const char* field, std::size_t max_digits, legacy_export& out)
{
    std::map<std::string, int> counts;
    for (const auto& row : users)
        if (const auto id = field_text(row, field); id.find_first_not_of('0') != id.npos)
            ++counts[id];
    std::set<std::string> ids;
    for (const auto& [id, count] : counts)
        if (count == 1 && id.size() <= max_digits && is_digits_of_length(id, id.size()))
            ids.insert(id);
        else
            out.skipped.push_back(
                fmt::format("users: {} {} is invalid, or several users have it", field, id));
    return ids;
}

// By user: the code that stays valid longest.
std::map<std::string, std::string> valid_codes_by_user(
    const legacy_rows& passwords, const std::string& today, legacy_export& out)
{
    std::map<std::string, std::pair<std::string, std::string>> latest; // end date and code
    for (const auto& row : passwords) {
        const auto user = field_text(row, "user_id");
        const auto [ends, is_active] = read_password(row);
        const auto code = parse_access_code(field_text(row, "password"));
        const char* problem = !is_active                      ? "is not active"
                              : !ends.empty() && ends < today ? "has expired"
                              : code.empty()                  ? "is not 9 digits"
                                                              : nullptr;
        if (problem != nullptr)
            out.skipped.push_back(fmt::format("passwords of user {}: {}", user, problem));
        else
            latest[user] = std::max(latest[user], {ends.empty() ? "9999" : ends, code});
    }
    std::map<std::string, std::string> codes;
    for (const auto& [user, entry] : latest)
        codes[user] = entry.second;
    return codes;
}

// Telegram writes phone numbers with the country code and without a +; people wrote them in any form. An
// invalid number is left out, but its owner is still imported.
std::string normalize_phone(const std::string& written, const std::string& row, legacy_export& out)
{
    if (written.empty())
        return {};
    auto found = input::parse_phone(written.front() == '+' ? written : "+" + written).value;
    if (!found)
        found = input::parse_phone(written, {"UA", "RU"}).value;
    if (found)
        return "+" + *found;
    out.skipped.push_back(fmt::format("{}: {} is not a valid phone number", row, written));
    return {};
}

void read_people(std::map<std::string, legacy_rows>& tables, const std::string& today, legacy_export& out)
{
    const auto codes = valid_codes_by_user(tables["passwords"], today, out);
    std::map<std::string, std::vector<legacy_password>> passwords; // by user
    for (const auto& row : tables["passwords"])
        passwords[field_text(row, "user_id")].push_back(read_password(row));
    const auto telegram_ids = unambiguous_ids(tables["users"], "telegram_id", 18, out);
    const auto google_subs = unambiguous_ids(tables["users"], "google_sub", 255, out);
    std::map<std::string, const nlohmann::json*> unmatched_telegram_rows;
    for (const auto& row : tables["telegram_users"])
        unmatched_telegram_rows[field_text(row, "id")] = &row;
    for (const auto& row : tables["users"]) {
        legacy_user person;
        const auto id = field_text(row, "id");
        person.row = "users " + id;
        person.email = field_text(row, "email");
        person.first_name = field_text(row, "first_name");
        person.last_name = field_text(row, "last_name");
        person.stepik_user_id = field_text(row, "stepik_user_id");
        if (person.stepik_user_id == "0")
            person.stepik_user_id.clear();
        person.code = parse_access_code(field_text(row, "boom_password"));
        if (const auto other = codes.find(id); person.code.empty() && other != codes.end())
            person.code = other->second;
        person.access = legacy_access_of(passwords[id], !read_flag(row, person.row, "video_access"), today);
        const auto telegram_row = unmatched_telegram_rows.find(field_text(row, "telegram_id"));
        if (telegram_row != unmatched_telegram_rows.end()) {
            person.phone = normalize_phone(field_text(*telegram_row->second, "phone"), person.row, out);
            unmatched_telegram_rows.erase(telegram_row);
        }
        if (const auto role = field_text(row, "role"); !role.empty() && role != "0")
            out.skipped.push_back(
                fmt::format("{}: the role of {} must be assigned again", person.row, person.email));
        else {
            if (const auto telegram = field_text(row, "telegram_id"); telegram_ids.contains(telegram))
                person.telegram_id = telegram;
            if (const auto google = field_text(row, "google_sub"); google_subs.contains(google))
                person.google_sub = google;
        }
        if (person.email.empty())
            out.skipped.push_back(
                person.row + ": has no email" +
                (person.access.is_limited() ? ", so the end of access is NOT imported" : ""));
        else
            out.people.push_back(std::move(person));
    }
    resolve_shared_stepik_ids(out);
    for (const auto& row : tables["telegram_users"])
        if (unmatched_telegram_rows.contains(field_text(row, "id")))
            out.skipped.push_back(
                fmt::format("telegram_users {}: no matching row in users", field_text(row, "id")));
}

void add_video(
    legacy_export& out, const std::string& lesson, const std::string& code, const std::string& location)
{
    legacy_video video;
    const auto [end, problem] =
        std::from_chars(lesson.data(), lesson.data() + lesson.size(), video.lesson_id);
    if (code.empty() || code == "None" || code == "null")
        return out.skipped.push_back(location + ": has no video");
    if (problem != std::errc() || end != lesson.data() + lesson.size())
        return out.skipped.push_back(location + ": has no lesson ID");
    for (const auto& other : out.videos) {
        if (other.lesson_id == video.lesson_id && other.code == code)
            return; // both the table and the menu have it
        if (other.lesson_id == video.lesson_id)
            ++video.part;
    }
    video.code = code;
    out.videos.push_back(std::move(video));
}

// Skips the Python or JSON string literal that begins at `position`, and returns the position after its closing
// quote. Its content goes to `out`.
std::size_t skip_string_literal(std::string_view from, std::size_t position, std::string& out)
{
    const auto single_quote = from.substr(position, 1);
    const auto triple_quote = from.substr(position, 3);
    const auto quote = triple_quote == std::string(3, single_quote.front()) ? triple_quote : single_quote;
    const auto begin = position + quote.size();
    for (position = begin; position < from.size() && from.substr(position, quote.size()) != quote; ++position)
        position += from[position] == '\\' ? 1 : 0;
    out = from.substr(begin, std::min(position, from.size()) - begin);
    return position + quote.size();
}

// One {…}, […] or (…) of the menu.
struct menu_node
{
    std::string name; // of the member whose value comes next
    std::map<std::string, std::string> members;
};

// Every {…} with a lesson_id is a lesson, however deeply it is nested.
void parse_menu_lessons(std::string_view menu, legacy_export& out)
{
    constexpr std::string_view ends_word = " \t\r\n,:#'\"{}[]()";
    std::vector<menu_node> open(1);
    std::string word; // the last word read
    for (std::size_t position = 0; position < menu.size();) {
        const char c = menu[position];
        if (c == '"' || c == '\'' || ends_word.find(c) == ends_word.npos) {
            const auto end = std::min(menu.find_first_of(ends_word, position), menu.size());
            word = menu.substr(position, end - position);
            position = end == position ? skip_string_literal(menu, position, word) : end;
            if (auto& name = open.back().name; !name.empty())
                open.back().members[name] = word;
            continue;
        }
        if (c == '#')
            position = std::min(menu.find('\n', position), menu.size() - 1);
        else if (c == ':')
            open.back().name = word;
        else if (c == ',')
            open.back().name.clear();
        else if (c == '{' || c == '[' || c == '(')
            open.emplace_back();
        else if ((c == '}' || c == ']' || c == ')') && open.size() > 1) {
            const auto& all = open.back().members;
            if (const auto lesson = all.find("lesson_id"); lesson != all.end()) {
                const auto video = all.find("boom_media");
                add_video(out, lesson->second, video == all.end() ? "" : video->second,
                    "menu_tree, lesson " + lesson->second);
            }
            open.pop_back();
        }
        ++position;
    }
}

} // namespace

legacy_export parse_legacy_export(const std::string& dump, const std::string& menu, const std::string& today)
{
    legacy_export out;
    std::map<std::string, legacy_rows> tables;
    const auto all = nlohmann::json::parse(dump, nullptr, false);
    if (!all.is_object() || !all.contains("users") || !all["users"].is_array())
        throw std::runtime_error("not a dump of the legacy system: table 'users' is missing");
    for (const auto& [name, list] : all.items()) {
        const auto imported = imported_fields.find(name);
        std::set<std::string> ignored_fields;
        for (const auto& row : list)
            if (imported != imported_fields.end() && row.is_object()) {
                tables[name].push_back(row);
                for (const auto& [field, value] : row.items())
                    if (!value.is_null() && !imported->second.contains(field))
                        ignored_fields.insert(field);
            }
        if (name == "stepik_modules")
            out.skipped.push_back(
                fmt::format("stepik_modules: all {}, synced from Stepik instead", list.size()));
        else if (imported == imported_fields.end() && name != "menu_tree")
            out.skipped.push_back(fmt::format("{}: all {}, no equivalent in Coursegate", name, list.size()));
        else if (!ignored_fields.empty())
            out.skipped.push_back(fmt::format("{}: the fields {}", name, fmt::join(ignored_fields, ", ")));
    }
    read_people(tables, today, out);
    for (const auto& row : tables["stepik_lessons"])
        add_video(out, field_text(row, "id"), field_text(row, "boom_media"),
            "stepik_lessons " + field_text(row, "id"));
    parse_menu_lessons(all.contains("menu_tree") ? menu + all["menu_tree"].dump() : menu, out);
    return out;
}

} // namespace coursegate::ctl

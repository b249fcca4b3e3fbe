#include "clients/legacy_export.hpp"

#include <catch2/catch.hpp>

#include <fstream>
#include <iterator>

using namespace coursegate::ctl;

namespace {

std::string read_fixture(const std::string& name)
{
    std::ifstream in{"services/coursegate-ctl/tests/" + name};
    return {std::istreambuf_iterator<char>(in), {}};
}

} // namespace

TEST_CASE("users, codes, phones and videos are read from a legacy export, and the rest is reported")
{
    const auto old =
        parse_legacy_export(read_fixture("legacy_export.json"), read_fixture("menu_tree.py"), "2026-01-02");
    std::vector<std::string> people, videos;
    for (const auto& p : old.people)
        people.push_back(p.email + " " + p.code + " " + p.phone);
    for (const auto& v : old.videos)
        videos.push_back(std::to_string(v.lesson_id) + "/" + std::to_string(v.part) + " " + v.code);
    CHECK(
        people == std::vector<std::string>{"anna@example.org 123456789 +380501234567",
                      "boris@example.org 123456780 ", "clara@example.org 333333333 ", "dmitry@example.org  ",
                      "emil at example.org  ", "Anna@example.org  ", "fedor@example.org  "});
    CHECK(videos == std::vector<std::string>{"1855603/1 HOP3CJoH", "1855603/2 RPBloIDb"});
    CHECK(old.skipped ==
          std::vector<std::string>{"questions: all 1, no equivalent in Coursegate",
              "stepik_lessons: the fields module_id, position, title",
              "stepik_modules: all 1, synced from Stepik instead",
              "telegram_users: the fields first_name, username",
              "users: the fields created_at, stepik_lesson_id", "passwords of user 4: has expired",
              "passwords of user 4: is not active",
              "users 3: the role of clara@example.org must be assigned again", "users 5: has no email",
              "users 8: Stepik ID 900000101 also belongs to users 1, whose access lasts at least as long",
              "telegram_users 73: no matching row in users", "stepik_lessons 1855854: has no video",
              "menu_tree, lesson 1855854: has no video"});
    CHECK_THROWS_WITH(parse_legacy_export("{}", "", ""), Catch::Contains("table 'users' is missing"));
}

TEST_CASE("a menu lesson is parsed regardless of its title and formatting")
{
    const auto old =
        parse_legacy_export(R"({"users": [], "menu_tree": {"x": {"lesson_id": 4, "boom_media": "D"}}})", R"(
MENU_TREE: dict = {  # { not a lesson
    "a": {"title": "Словари {} и \"множества\"", "lesson_id": 1, "boom_media": "A"},
    'b': {'title': f'строки: {x}', "meta": {}, 'lesson_id': 2, 'boom_media': 'B', },
    "c": {"lesson_id": 3, "children": [{"title": """}"""}], "boom_media": "C"}})",
            "2026-01-02");
    std::string videos;
    for (const auto& v : old.videos)
        videos += std::to_string(v.lesson_id) + v.code + " ";
    CHECK(videos == "1A 2B 3C 4D ");
}

TEST_CASE("an invalid phone number or Stepik ID does not prevent importing the user")
{
    const auto old = parse_legacy_export(R"({"users": [
        {"id": 1, "email": "anna@example.org", "stepik_user_id": 0, "telegram_id": 7},
        {"id": 2, "email": "boris@example.org", "telegram_id": 8}],
        "telegram_users": [{"id": 7, "phone": "12345"}, {"id": 8, "phone": "0501234567"}]})",
        "", "2026-01-02");
    REQUIRE(old.people.size() == 2);
    CHECK(old.people[0].stepik_user_id.empty());
    CHECK(old.people[0].phone.empty());
    CHECK(old.people[1].phone == "+380501234567");
    CHECK(old.skipped == std::vector<std::string>{"users 1: 12345 is not a valid phone number"});
}

TEST_CASE("the active password that lasts longest ends a legacy student's access")
{
    // Returns "<last day>|<why access has ended>". A password is {its last day or "" for none, whether it is active}.
    const auto describe = [](const std::vector<legacy_password>& passwords, bool is_denied = false) {
        const auto access = legacy_access_of(passwords, is_denied, "2026-01-02");
        return access.last_day + "|" + access.end_reason;
    };
    CHECK(describe({}) == "|");
    CHECK(describe({{"2100-12-12"}, {"2025-06-01"}}) == "|");
    CHECK(describe({{"2025-06-01"}, {""}}) == "|");
    CHECK(describe({{"2026-01-02"}, {"2025-06-01"}, {"2030-01-01", false}}) == "2026-01-02|");
    CHECK(describe({{"2026-01-01"}, {"", false}}) == "2026-01-01|expired on 2026-01-01");
    CHECK(describe({{"1970-01-01"}}) == "|expired on 1970-01-01");
    CHECK(describe({{"2030-01-01", false}}) == "|no password is active");
    CHECK(describe({{""}}, true) == "|video_access is 0");
}

TEST_CASE("a limit of access that cannot be read stops the legacy import")
{
    CHECK_THROWS_WITH(
        parse_legacy_export(
            R"({"users": [], "passwords": [{"user_id": 1, "end_date": "30.06.2025"}]})", "", ""),
        "passwords of user 1: end_date cannot be read: 30.06.2025");
    CHECK_THROWS_WITH(
        parse_legacy_export(R"({"users": [], "passwords": [{"user_id": 1, "active": "no"}]})", "", ""),
        "passwords of user 1: active cannot be read: no");
}

TEST_CASE("video_access is read as a number in any notation")
{
    const auto is_denied = [](const std::string& value) {
        return parse_legacy_export(
            R"({"users": [{"id": 1, "email": "a@example.org", "video_access": )" + value + "}]}", "", "")
            .people.at(0)
            .access.is_limited();
    };
    for (const auto* value : {"0", "0.0", "\"0.00\"", "false"})
        CHECK(is_denied(value));
    for (const auto* value : {"1", "2.0", "null"})
        CHECK_FALSE(is_denied(value));
    CHECK_THROWS_WITH(is_denied("\"no\""), "users 1: video_access cannot be read: no");
}

TEST_CASE("of legacy users with one Stepik ID, the one with the longest access keeps it")
{
    const auto old = parse_legacy_export(R"({"users": [
        {"id": 1, "email": "a@example.org", "stepik_user_id": 7}, {"id": 2, "email": "b@example.org", "stepik_user_id": 7},
        {"id": 3, "email": "c@example.org", "stepik_user_id": 7, "video_access": 0}],
      "passwords": [{"user_id": 1, "end_date": "2025-06-30"}, {"user_id": 2, "end_date": "2026-06-30"}]})",
        "", "2026-01-02");
    REQUIRE(old.people.size() == 3);
    CHECK(old.people[0].stepik_user_id.empty());
    CHECK(old.people[1].stepik_user_id == "7");
    CHECK(old.people[2].stepik_user_id.empty());
}

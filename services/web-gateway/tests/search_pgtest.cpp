// The staff's search: contacts, courses and the core's pages. tests/e2e has the kinds that modules add.
#include "classroom_fixture.hpp"

#include "storage/search/search.hpp"

#include "coursegate/db/transaction.hpp"

using namespace coursegate;
using namespace coursegate::web_gateway;
using namespace coursegate::web_gateway::tests;

namespace {

struct search_fixture : classroom
{
    std::string clara = add_member("clara@example.net", "333333333", R"({"role": "author", "course_id": 5})");
    test_browser author = signed_in_browser("clara@example.net", "333333333");

    // `names` is a query for first and last names.
    void add_students(const std::string& names)
    {
        gateway.sql(
            "with added as (insert into accounts.users (id, email, first_name, last_name, stepik_user_id)"
            " select gen_random_uuid(), 'u' || row_number() over () || '@example.com', *, 5000 + row_number() over ()"
            " from (" +
            names +
            ") n returning stepik_user_id)"
            " insert into fixture.v_enrollments (course_id, stepik_user_id) select 5, stepik_user_id from added");
    }
};

page_response search_as(test_browser& user_browser, const std::string& words, const std::string& more = {})
{
    return user_browser.get("/admin/search?q=" + base::percent_encode(words) + more);
}

std::vector<std::string> result_titles(const page_response& page)
{
    REQUIRE(page.status == 200);
    constexpr std::string_view before = "\"><strong>";
    std::vector<std::string> out;
    for (auto at = page.text.find(before); at != page.text.npos; at = page.text.find(before, at)) {
        at += before.size();
        out.push_back(page.text.substr(at, page.text.find('<', at) - at));
    }
    return out;
}

using title_list = std::vector<std::string>;

} // namespace

TEST_CASE("a name is found as people type it, although the database has the locale C")
{
    search_fixture school;
    school.add_students("values ('Юлия', 'Соколова'), ('Фёдор', 'Римский-Корсаков'), ('Мар’яна', 'Їжак'),"
                        " ('José', 'O’Brien'), ('Olha', 'Shcherbak'), ('Александр', 'Дмитриев')");
    const std::vector<std::pair<std::string, std::vector<std::string>>> spellings{
        {"Юлия Соколова",
            {"СОКОЛОВА", "соколова юлия", "сок юл", "Соколова Ю.", "колов", "Sokolova", "Yulia", "Julia",
                "Iuliia", "Юлія", "u1@example.com", "5001", "https://stepik.org/users/5001/profile"}},
        {"Фёдор Римский-Корсаков", {"федор", "Fyodor", "корсаков", "Rimsky-Korsakov"}},
        {"Мар’яна Їжак", {"Мар'яна", "Марьяна", "Mariana Yizhak"}},
        {"José O’Brien", {"jose", "o'brien", "OBrien"}},
        {"Olha Shcherbak", {"Ольга", "щербак", "Scherbak"}},
        {"Александр Дмитриев", {"Alexander", "Дмитри", "Dmitriyev"}},
    };
    for (const auto& [name, typed] : spellings)
        for (const auto& words : typed) {
            INFO(words);
            const auto page = search_as(school.author, words);
            CHECK(result_titles(page) == title_list{name});
            CHECK_FALSE(page.contains("No exact matches"));
        }
    for (const auto* words : {"Сокалова", "Соклова", "Сокоолва юлия", "Sokolvoa", "cjrjkjdf", "ыщлщдщмф"}) {
        INFO(words);
        const auto page = search_as(school.author, words);
        CHECK(result_titles(page) == title_list{"Юлия Соколова"});
        CHECK(page.contains("No exact matches"));
    }
    for (const auto* words : {"Соловьёва", "Соколова Фёдор", "500", "u9@example.com"}) {
        INFO(words);
        CHECK(search_as(school.author, words).contains("Nothing found"));
    }
}

TEST_CASE("the best matches come first, however many worse ones there are")
{
    search_fixture school;
    school.add_students("select 'Мариана', '' from generate_series(1, 250)"
                        " union all values ('Анатолий', ''), ('Ana', ''), ('Аня', 'Ана')");
    const auto page = search_as(school.author, "ana");
    const auto titles = result_titles(page);
    CHECK(titles == title_list{"Ana", "Anna", "Аня Ана", "Анатолий", "Мариана", "Analytics"});
    CHECK(page.contains("200+"));
    CHECK(page.contains("kind=contact"));

    const auto all = search_as(school.author, "ana", "&kind=contact");
    CHECK(result_titles(all).size() == max_search_results);
    CHECK(all.contains("Add a word to narrow the search"));
}

TEST_CASE("wildcards and other hostile searches are only text", "[with-all]")
{
    search_fixture school;
    for (const auto& words : std::vector<std::string>{"%", "_", "a__a", "\\", "'", "ь", "(", "@", "<script>",
             std::string("x\0x", 3), std::string(200, 'z'), "99999999999999999999999", "q w e r t y u i o p"})
    {
        INFO(words);
        const auto page = search_as(school.author, words);
        CHECK(page.status < 500);
        CHECK_FALSE(page.contains(school.anna));
        CHECK_FALSE(page.contains("<script>"));
    }
    CHECK(search_as(school.author, std::string(201, 'z')).status == 400);
    CHECK(search_as(school.author, "\xff").status == 400);
    CHECK(search_as(school.author, "a").contains(school.anna));
    CHECK(search_as(school.author, "anna", "&kind=nonsense").contains("Nothing found"));
}

TEST_CASE("a search finds the pages, courses and lessons that its reader may open")
{
    search_fixture school;
    school.gateway.add_course(6);
    school.gateway.sql("update catalog.courses set title = 'Python ' || course_id;"
                       "update accounts.users set locale = 'ru' where id = '" +
                       school.clara + "'");
    CHECK(result_titles(search_as(school.author, "python")) == title_list{"Python 5"});
    const auto lessons = search_as(school.author, "loops"); // course 6 has such a lesson too
    CHECK(result_titles(lessons) == title_list{"Loops"});
    CHECK(lessons.contains("/admin/courses/5?lesson=502#lesson-502"));
    for (const auto* words : {"команда", "team"})
        CHECK(result_titles(search_as(school.author, words)) == title_list{"Команда"});
    CHECK(result_titles(search_as(school.author, "audit log")).size() == 1);

    const auto id = school.add_member("max@example.net", "444444444");
    school.gateway.sql("insert into accounts.team_members (course_id, user_id, permissions) values (5, '" +
                       id + "', '{course}')");
    auto member = school.signed_in_browser("max@example.net", "444444444");
    CHECK(result_titles(search_as(member, "access rules")) == title_list{"Access rules"});
    for (const auto* words : {"audit log", "import students", "anna", "900", "python 6"})
        CHECK(result_titles(search_as(member, words)).empty());
}

TEST_CASE("every tolerance of a search reaches the index of people")
{
    running_gateway gateway;
    db::session session(gateway.settings());
    session.execute_plain("set enable_seqscan = off");
    for (const auto* tolerance : {"exact", "prefix", "part", "typo"}) {
        const auto plan = session.transact([&](db::transaction& tx) {
            constexpr db::statement explain{"test.explain",
                "explain select from accounts.users where accounts.search_matches(search_key, $1, $2)",
                db::plan_each_call};
            std::string out;
            for (const auto& row : tx.exec(explain, "Анна Соколова", tolerance))
                out += row[0].as<std::string>();
            return out;
        });
        CHECK_THAT(plan, Catch::Contains("users_by_words") && !Catch::Contains("search_patterns"));
    }
}

TEST_CASE("a phone number in any format, a username and a Stepik ID are found only by those who may see them")
{
    search_fixture school;
    school.add_students("values ('Olha', 'Shcherbak'), ('Yulia', 'Sokolova')");
    school.gateway.sql(
        "update accounts.users set phone = case first_name when 'Olha' then '380501234567' when 'Yulia' then '79121234567' end");
    const auto key = school.create_api_key(school.clara, {"read"});
    const auto count_finding = [&](const std::string& typed, const std::string& surname) {
        const auto query = "?q=" + base::percent_encode(typed);
        return int{school.author.get("/admin/search" + query).contains(surname)} +
               int{school.author.get("/admin/students" + query).contains(surname)} +
               int{has(school.call_with_key(key, "GET", "/v1/users" + query).text, surname)};
    };
    for (const auto* typed : {"380501234567", "+380 (50) 123-45-67", "050 123 45 67", "00380501234567",
             "tel:+380501234567", "+380 (0)50 123‑45‑67"})
    {
        INFO(typed);
        CHECK(count_finding(typed, "Shcherbak") == 3);
        CHECK(count_finding(typed, "Sokolova") == 0);
    }
    for (const auto* typed : {"8 (912) 123-45-67", "9121234567", "123-45-67"})
        CHECK(count_finding(typed, "Sokolova") == 3);

    school.gateway.sql("update accounts.users set telegram_username = 'nightowl' where first_name = 'Olha'");
    CHECK(count_finding("nightowl", "Shcherbak") == 3);
    CHECK(count_finding("5001", "Shcherbak") == 3);

    // The author sees only the name and the email of a guest.
    school.gateway.sql(
        "update accounts.users set stepik_user_id = 9876, guest_course_ids = '{5}' where first_name = 'Olha'");
    CHECK(count_finding("Olha", "Shcherbak") == 3);
    for (const auto* hidden : {"+380501234567", "nightowl", "Olha night", "9876"})
        CHECK(count_finding(hidden, "Shcherbak") == 0);

    school.gateway.sql(
        "create or replace view accounts.v_test_accounts as select 'monitor'::text as slice, id as user_id from accounts.users");
    CHECK(count_finding("Yulia", "Sokolova") == 0);
}

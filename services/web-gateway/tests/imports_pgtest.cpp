// Student imports, from upload to the last created account.
#include "classroom_fixture.hpp"

#include "handlers/people/invitation_emails.hpp"
#include "storage/people/imports.hpp"

#include "coursegate/async/task_group.hpp"
#include "coursegate/db/pool.hpp"

#include <nlohmann/json.hpp>

using namespace coursegate;
using namespace coursegate::web_gateway;
using namespace coursegate::web_gateway::tests;

namespace {

// Clara is the author of course 5.
struct imports_fixture : classroom
{
    std::string clara;
    test_browser author{gateway};

    imports_fixture()
    {
        clara = add_member("clara@example.net", "333333333", R"({"role": "author", "course_id": 5})");
        REQUIRE(author.sign_in("clara@example.net", "333333333").status == 303);
        gateway.sql(
            "insert into fixture.v_enrollments (course_id, stepik_user_id, first_seen_at) values (5, 901, now())");
    }

    static page_response upload(test_browser& by, const std::string& table, const std::string& csrf)
    {
        const auto part = [](const std::string& disposition, const std::string& content) {
            return "--edge\r\nContent-Disposition: form-data; " + disposition + "\r\n\r\n" + content + "\r\n";
        };
        return by.send("POST", "/admin/students/import",
            part("name=\"csrf\"", csrf) + part("name=\"file\"; filename=\"group 7.csv\"", table) +
                part("name=\"table\"", "") + "--edge--\r\n",
            {{"Content-Type", "multipart/form-data; boundary=edge"}});
    }

    // Uploads the table, and returns the path of its preview page.
    std::string preview(const std::string& table)
    {
        const auto done = upload(author, table, author.csrf());
        INFO(done.text);
        REQUIRE(done.status == 303);
        return done.header("Location");
    }

    page_response start_import(const std::string& path)
    {
        return author.post(path, {{"csrf", author.csrf()}});
    }

    bool process_batch(int rows)
    {
        bool out = false;
        auto work = [&]() -> async::task<void> {
            out = co_await gateway.db().transact(
                [&](db::transaction& tx) { return process_import_batch(tx, gateway.keys(), rows); });
        };
        gateway.run(work);
        return out;
    }

    void process_all()
    {
        while (process_batch(100))
            ;
    }

    int count_users() { return gateway.count_rows("accounts.users"); }
};

const std::string mixed_csv = "email,first_name,last_name,stepik_user_id,boom_code,locale\r\n"
                              "new1@example.org,Nina,One,901,111222333,en\r\n"
                              "Anna@Example.org,Other,,,,\r\n"
                              "bad address,X,,,,\r\n"
                              "new2@example.org,,,900,,\r\n"
                              "new3@example.org,,,,12,\r\n"
                              "new1@example.org,,,,,\r\n"
                              "new4@example.org,\"=HYPERLINK(\"\"x\"\")\",,,,uk\r\n";

} // namespace

TEST_CASE("an upload previews the outcome of each row and creates no accounts")
{
    imports_fixture school;
    CHECK(school.author.get("/admin/students").contains("href=\"/admin/students/import\""));
    CHECK(school.author.get("/admin/students/import").contains("enctype=\"multipart/form-data\""));
    const auto users = school.count_users();
    const auto path = school.preview(mixed_csv);
    CHECK(school.count_users() == users);
    CHECK(school.gateway.count_rows("accounts.audit_log where action = 'import.upload' and actor = 'user/" +
                                    school.clara + "'") == 1);
    const auto page = school.author.get(path);
    CHECK(page.contains("group 7.csv"));
    CHECK(page.contains("No students have been imported yet."));
    CHECK(page.contains("Create 4 students"));
    CHECK(page.contains(
        "<td>4</td><td>bad address</td><td>X</td><td class=\"long\">The email address must contain an @, "
        "as in name@example.org.</td>"));
    CHECK(page.contains("Encoding: UTF-8. Delimiter: comma."));
    CHECK(page.contains(
        "<td>5</td><td>new2@example.org</td><td></td><td class=\"long\">Left out: Stepik ID. Stepik ID: already in use.</td>"));
    CHECK(page.contains("<td>6</td><td>new3@example.org</td><td></td><td class=\"long\">Left out: "));
    CHECK(page.contains("A Boomstream code must have 9 digits, such as 123-456-789.</td>"));
    CHECK(page.contains(
        "<td>7</td><td>new1@example.org</td><td></td><td class=\"long\">Email: duplicate of another row.</td>"));
    CHECK(page.contains("<td>3</td><td>Anna@Example.org</td><td>Other</td><td class=\"long\"></td>"));
    CHECK(page.header("Refresh").empty());
    CHECK(school.author.get("/admin/students/import").contains(path)); // found again
    // The codes of the table are in the database, and can't be read there.
    CHECK(school.gateway.count_rows("accounts.import_rows where code_ciphertext is not null") == 1);
    CHECK(school.gateway.count_rows("accounts.import_rows r where r::text like '%111222333%'") == 0);
}

TEST_CASE("an import reveals nothing about other users' codes, and is audited")
{
    imports_fixture school;
    const auto path = school.preview("email,boom_code\nx1@example.org,123456789\nx2@example.org,123456780\n"
                                     "x3@example.org,123456789\n"); // the first is Anna's
    CHECK(school.author.get(path).contains("Create 3 students"));
    CHECK(school.gateway.count_rows("accounts.import_rows where outcome = 'new' and error_reason = ''") == 3);
    for (int i = 0; i < 7; ++i)
        school.preview("email\nx" + std::to_string(i) + "@example.org\n");
    CHECK(school.gateway.count_rows("accounts.imports") == max_import_previews);
    CHECK(school.gateway.count_rows("accounts.audit_log where action = 'import.upload'") == 8);
}

TEST_CASE("an import brings phone numbers along, and leaves out one that an earlier row has")
{
    imports_fixture school;
    REQUIRE(
        school.gateway.call("PATCH", "/v1/users/" + school.anna, R"({"phone": "+380501234567"})").status ==
        200);
    const auto path = school.preview("email,phone\nnina@example.org,+7 916 123-45-67\n"
                                     "oleg@example.org,380501234567\nolga@example.org,89161234567\n");
    const std::string text = "Left out: Phone. Phone: duplicate of another row.";
    CHECK(school.author.get(path).contains("Create 3 students"));
    CHECK(school.author.get(path).contains(text));
    REQUIRE(school.start_import(path).status == 303);
    school.process_all();
    const auto result = school.author.get(path + "/csv").text;
    CHECK(result.find(text) != result.npos);
    CHECK(result.find(text) == result.rfind(text)); // only Olga's row has it
    CHECK(school.gateway.query_value("select phone from accounts.users where email = 'nina@example.org'") ==
          "79161234567");
    CHECK(school.gateway.count_rows("accounts.users where phone = '380501234567'") == 2);
    CHECK(
        school.gateway.count_rows("accounts.users where email = 'olga@example.org' and phone is null") == 1);
}

TEST_CASE("the number of imported rows per author is limited")
{
    imports_fixture school;
    const std::string table = "email\nnina@example.org\n";
    REQUIRE(school.start_import(school.preview(table)).status == 303);
    school.gateway.sql(
        "insert into accounts.import_rows (import_id, line, email, first_name, last_name, locale, outcome)"
        " select import_id, n, '', '', '', 'en', 'known' from accounts.imports, generate_series(10, 100008) n");
    CHECK(imports_fixture::upload(school.author, table, school.author.csrf())
            .contains("Please try again tomorrow."));
    CHECK(school.gateway.count_rows("accounts.imports") == 1);
}

TEST_CASE("a started import creates new students once and reports the other rows")
{
    imports_fixture school;
    const auto path = school.preview(mixed_csv);
    CHECK(school.start_import(path).status == 303);
    CHECK(school.start_import(path).status == 303); // pressed twice
    CHECK(school.gateway.count_rows("accounts.audit_log where action = 'import.start' and actor = 'user/" +
                                    school.clara + "'") == 1);
    const auto going = school.author.get(path);
    CHECK(going.contains("<progress"));
    CHECK(going.contains("3 of 7 rows"));
    CHECK(going.header("Refresh") == "1");

    const auto events = school.gateway.count_events("account_linked");
    school.process_all();
    CHECK(school.gateway.count_events("account_linked") == events + 4);
    CHECK(school.gateway.count_rows(
              "accounts.users where email = 'new1@example.org' and first_name = 'Nina' and stepik_user_id = "
              "901 and locale = 'en' and created_by = 'user/" +
              school.clara + "'") == 1);
    CHECK(school.gateway.count_rows("accounts.audit_log where action = 'user.create' and actor = 'user/" +
                                    school.clara +
                                    "' and reason = 'import of group 7.csv' and address = '127.0.0.1'") == 4);
    CHECK(school.gateway.query_value(
              "select first_name from accounts.users where lower(email) = 'anna@example.org'") == "Anna");
    test_browser nina(school.gateway);
    CHECK(nina.sign_in("new1@example.org", "111222333").status == 303);

    const auto page = school.author.get(path);
    CHECK(page.contains("Done."));
    CHECK_FALSE(going.contains("Now invite your students"));
    CHECK(page.contains("Now invite your students"));
    CHECK(page.contains("/login</textarea>"));
    CHECK(page.contains(".copy.js"));
    CHECK(page.header("Refresh").empty());
    CHECK_FALSE(page.contains("<form method=\"post\" action=\"" + path));
    const auto file = school.author.get(path + "/csv");
    CHECK(file.header("Cache-Control") == "no-store");
    CHECK(file.header("Content-Disposition") == "attachment; filename=\"students.csv\"");
    const auto created_count = school.gateway.query_value(
        "select count(*) from accounts.import_rows where outcome = 'created' and code_ciphertext is not null");
    CHECK(created_count == "3"); // the one that was given is not repeated
    CHECK_FALSE(file.contains("111222333"));
    CHECK(file.contains("\"'=HYPERLINK(\"\"x\"\")\"")); // no formula
    const auto line = file.text.substr(file.text.find("8,new4@example.org"));
    const auto code = line.substr(line.find("\r\n") - 11, 11); // 123-456-789
    test_browser fourth(school.gateway);
    CHECK(fourth.sign_in("new4@example.org", code).status == 303);
    CHECK(school.gateway.last_audit().at("/action") == "session.start");
    CHECK(school.gateway.count_rows("accounts.audit_log where action = 'import.download'") == 1);
}

TEST_CASE("invitations are sent once, within the daily limit, and not to people who have blocked the sender",
    "[emails][with-guest-list]")
{
    imports_fixture school;
    std::string table = "email\n";
    for (int i = 0; i < 52; ++i)
        table += "new" + std::to_string(i) + "@example.org\n";
    const auto path = school.preview(table);
    school.start_import(path);
    school.process_all();
    CHECK_FALSE(school.author.get(path).contains("Send invitations")); // no mail server
    CHECK(school.start_import(path + "/emails").status == 404);
    school.gateway.set_up_passwords();
    CHECK(school.author.get(path).contains("Send invitations"));
    const auto mailed = [&] {
        school.gateway.sql("delete from accounts.mail_queue");
        school.gateway.run([&] { return queue_invitation_emails(school.gateway.wiring()); });
        return school.gateway.count_rows("accounts.mail_queue where kind = 'invitation'");
    };
    const auto next_day = [&] {
        school.gateway.sql("update accounts.invitation_emails set sent_at = sent_at - interval '1 day'");
    };
    school.gateway.sql(
        "update accounts.users set first_name = 'Clara' where id = '" + school.clara +
        "';"
        "insert into accounts.blocked_senders select id, 'course/5' from accounts.users where email = 'new0@example.org'");
    for (int i = 0; i < 2; ++i)
        CHECK(school.start_import(path + "/emails").status == 303);
    auto emails = mailed();
    CHECK(school.author.get(path).contains("Invitations sent: 50. Queued: 2."));
    CHECK(school.gateway.count_rows("accounts.mail_queue where subject like 'Clara%'") == emails);
    CHECK(mailed() == 0);
    next_day();
    CHECK(emails + mailed() == 51);
    CHECK(school.author.get(path).contains("Invitations sent: 52.")); // the block does not show

    const auto invite_guest = [&](int course, const std::string& email) {
        const auto id = school.gateway.query_value(
            "insert into guests.guests (guest_id, course_id, email) values (gen_random_uuid(), " +
            std::to_string(course) + ", '" + email + "') returning guest_id");
        return school.start_import("/admin/guest-emails/" + id).status;
    };
    CHECK(invite_guest(6, "reviewer@example.org") == 404); // not her course
    CHECK(invite_guest(5, "New1@example.org") == 303);     // has had this course's email
    CHECK(invite_guest(5, "reviewer@example.org") == 303);
    REQUIRE(mailed() == 1);
    const auto token =
        school.gateway.query_value("select substring(body from 'token=(\\S+)') from accounts.mail_queue");
    test_browser reader(school.gateway);
    CHECK(reader.get("/block-sender?token=" + token).contains("Clara"));
    CHECK(reader.post("/block-sender", {{"token", token}}).contains("Sender blocked"));
    school.gateway.sql("insert into accounts.user_roles (user_id, role, course_id) values ('" + school.clara +
                       "', 'author', 6)");
    CHECK(invite_guest(6, "Reviewer@example.com") == 303);
    CHECK(school
              .start_import(
                  "/admin/guest-emails/" +
                  school.gateway.query_value(
                      "select guest_id from guests.guests where course_id = 6 and email like '%.org'"))
              .status == 303);
    CHECK(mailed() == 1); // the block holds for her other course
}

TEST_CASE("an API client uploads an import, previews its rows and starts it")
{
    imports_fixture school;
    const auto key = school.create_api_key(school.clara, {"read", "people"});
    const nlohmann::json upload{{"table", mixed_csv}, {"file_name", "group 7.csv"}};
    const auto users = school.count_users();
    const auto previewed = school.call_with_key(key, "POST", "/v1/imports", upload.dump());
    REQUIRE(previewed.status == 201);
    CHECK(school.count_users() == users);
    CHECK(previewed.at("/new") == "4");
    CHECK(previewed.at("/refused") == "2");
    const auto path = "/v1/imports/" + previewed.at("/import_id");
    const auto bad = school.call_with_key(key, "GET", path + "/rows?outcome=refused&limit=1");
    CHECK(bad.pluck("/rows", "line") == std::vector<std::string>{"4"});
    CHECK(bad.pluck("/rows", "error") == std::vector<std::string>{"invalid_value"});
    CHECK(school.call_with_key(key, "GET", path + "/rows").at("/rows/3/message") ==
          "Left out: Stepik ID. Stepik ID: already in use.");
    const auto rest =
        school.call_with_key(key, "GET", path + "/rows?outcome=refused&cursor=" + bad.at("/next_cursor"));
    CHECK(rest.pluck("/rows", "error") == std::vector<std::string>{"duplicate_in_file"});
    CHECK(school.call_with_key(key, "GET", path + "/rows?outcome=lost").error_summary() ==
          "400 invalid_value outcome");

    CHECK(school.call_with_key(key, "POST", path + "/start").at("/state") == "running");
    school.process_all();
    CHECK(school.call_with_key(key, "GET", path).at("/created") == "4");
    CHECK(school.call_with_key(key, "GET", "/v1/imports").pluck("/imports", "state") ==
          std::vector<std::string>{"done"});
    const auto codes = school.call_with_key(key, "POST", path + "/codes");
    CHECK(codes.pluck("/codes", "email") ==
          std::vector<std::string>{"new2@example.org", "new3@example.org", "new4@example.org"});
    CHECK(school.gateway.last_audit().at("/action") == "import.download");
    test_browser fourth(school.gateway);
    CHECK(fourth.sign_in("new4@example.org", codes.at("/codes/2/boom_code")).status == 303);

    CHECK(school.call_with_key(key, "POST", "/v1/imports", R"({"table": "name\n"})").error_summary() ==
          "400 invalid_value table");
    const auto torn = school.call_with_key(
        key, "POST", "/v1/imports", R"({"table": "email\n\"a@example.org\nb@example.org"})");
    CHECK(torn.at("/new") == "2"); // an unclosed quote loses no rows
    // Another user cannot read the import, and the admin token needs X-Actor to name an owner.
    school.add_member("emil@example.net", "555555555", R"({"role": "admin"})");
    const auto emils = school.create_api_key(
        school.gateway.query_value("select id from accounts.users where email = 'emil@example.net'"),
        {"read", "people"});
    CHECK(school.call_with_key(emils, "GET", path).error_summary() == "404 not_found id");
    CHECK(school.gateway.call("GET", "/v1/imports").error_summary() == "403 forbidden ");
    const auto named = [&](const std::string& id) {
        return school.gateway.call(
            "POST", "/v1/imports", R"({"table": "email\nnew@example.org\n"})", {{"X-Actor", id}});
    };
    CHECK(named(school.clara).at("/new") == "1");
    CHECK(named("018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7eb2").error_summary() == "400 invalid_value X-Actor");
}

TEST_CASE("an interrupted import resumes and creates no duplicates")
{
    imports_fixture school;
    std::string table = "email\n";
    for (int i = 0; i < 10; ++i)
        table += "s" + std::to_string(i) + "@example.org\n";
    const auto path = school.preview(table);
    school.start_import(path);
    const auto users = school.count_users();
    CHECK(school.process_batch(4));
    CHECK(school.count_users() == users + 4);
    CHECK(school.author.get(path).contains("4 of 10 rows"));

    // A gateway that dies within a batch leaves nothing of it.
    auto dies = [&]() -> async::task<void> {
        auto body = [&](db::transaction& tx) -> bool {
            process_import_batch(tx, school.gateway.keys(), 4);
            throw std::runtime_error("killed");
        };
        bool died = false;
        try {
            co_await school.gateway.db().transact(body);
        }
        catch (const std::exception&) {
            died = true;
        }
        CHECK(died);
    };
    school.gateway.run(dies);
    CHECK(school.count_users() == users + 4);

    // Meanwhile Clara made one of them manually.
    REQUIRE(school
                .call_with_key(school.create_api_key(school.clara, {"people"}), "POST", "/v1/users",
                    R"({"email": "S7@example.org"})")
                .status == 201);
    school.process_all();
    CHECK(school.count_users() == users + 10);
    CHECK(school.gateway.count_rows(
              "accounts.import_rows where outcome = 'known' and email = 's7@example.org'") == 1);
    CHECK_FALSE(school.process_batch(4));
}

TEST_CASE("two gateways at one import share it")
{
    imports_fixture school;
    std::string table = "email\n";
    for (int i = 0; i < 60; ++i)
        table += "s" + std::to_string(i) + "@example.org\n";
    const auto path = school.preview(table);
    school.start_import(path);
    const auto users = school.count_users();
    auto both = [&]() -> async::task<void> {
        auto run_once = [&]() -> async::task<void> {
            while (school.gateway.query_value("select state from accounts.imports") != "done") {
                co_await school.gateway.db().transact(
                    [&](db::transaction& tx) { return process_import_batch(tx, school.gateway.keys(), 3); });
            }
        };
        async::task_group gate(school.gateway.executor());
        for (int i = 0; i < 2; ++i)
            gate.spawn("slices", run_once);
        co_await gate.close(/*cancel=*/false);
    };
    school.gateway.run(both);
    CHECK(school.count_users() == users + 60);
    CHECK(school.gateway.count_rows(
              "accounts.audit_log where action = 'user.create' and reason like 'import%'") == 60);
    CHECK(school.author.get(path).contains("Done."));
}

TEST_CASE(
    "a file from Russian Excel is parsed, and an invalid character is reported in the author's language")
{
    imports_fixture school;
    school.gateway.sql("update accounts.users set locale = 'ru' where id = '" + school.clara + "'");
    // "Эл. почта;Имя;Телефон", "Анна", "Борис" in windows-1251; the second address begins with a Cyrillic а.
    std::string table = "\xDD\xEB. \xEF\xEE\xF7\xF2\xE0;\xC8\xEC\xFF;\xD2\xE5\xEB\xE5\xF4\xEE\xED\r\n"
                        "nina@example.org;\xCD\xE8\xED\xE0;8 916 123-45-67\r\n"
                        "\xE0nna@example.org;\xC0\xED\xED\xE0;\r\n";
    for (int i = 0; i < 10'500; ++i)
        table += ";;\r\n";
    const auto path = school.preview(table);
    const auto page = school.author.get(path);
    CHECK(page.contains("Кодировка: windows-1251. Разделитель: точка с запятой."));
    CHECK(page.contains("Первая буква адреса почты — кириллическая «а»"));
    REQUIRE(school.start_import(path).status == 303);
    school.process_all();
    CHECK(school.gateway.query_value(
              "select first_name || phone from accounts.users where email = 'nina@example.org'") ==
          "Нина79161234567");
    // The result, opened in Excel and saved, comes back.
    const auto again = school.preview(school.author.get(path + "/csv").text);
    CHECK(school.gateway.query_value(
              "select string_agg(outcome, ' ' order by line) from accounts.import_rows where import_id = '" +
              again.substr(again.rfind('/') + 1) + "'") == "known refused");
}

TEST_CASE("another platform's export keeps its rows, and gives nobody a Stepik ID")
{
    imports_fixture school;
    const auto path = school.preview("user_id,login_id,Почта,Телефон\n"
                                     "01163,nina1,nina@example.org,+7 495 123-45-67 доб. 12\n");
    const auto page = school.author.get(path);
    INFO(page.text);
    CHECK(page.contains("<code>Почта</code> → Email<br><code>Телефон</code> → Phone</p>"));
    CHECK(page.contains("rename the column"));
    CHECK(page.contains("Left out: Phone."));
    REQUIRE(school.start_import(path).status == 303);
    school.process_all();
    CHECK(
        school.gateway.count_rows(
            "accounts.users where email = 'nina@example.org' and phone is null and stepik_user_id is null") ==
        1);
}

TEST_CASE("a second import fills empty fields of the author's accounts and overwrites nothing")
{
    imports_fixture school;
    REQUIRE(
        school
            .start_import(school.preview("email,first_name\nnina@example.org,Nina\noleg@example.org,Oleg\n"))
            .status == 303);
    school.process_all();
    const auto path = school.preview("email,first_name,last_name,phone,stepik_user_id\n"
                                     "nina@example.org,Other,One,+7 916 123-45-67,901\n"
                                     "oleg@example.org,Oleg,,,\n"
                                     "anna@example.org,X,Y,+7 916 123-45-68,\n");
    const auto nina =
        "select first_name || ' ' || last_name || coalesce(phone, '') || coalesce(stepik_user_id, 0)"
        " from accounts.users where email = 'nina@example.org'";
    const auto page = school.author.get(path);
    INFO(page.text);
    CHECK(page.contains("Update 1 account"));
    CHECK(page.contains("Last name, Stepik ID, Phone"));
    CHECK(school.gateway.query_value(nina) == "Nina 0");
    REQUIRE(school.start_import(path).status == 303);
    school.process_all();
    CHECK(school.gateway.query_value(nina) == "Nina One79161234567901");
    CHECK(school.gateway.query_value("select last_name from accounts.users where email = 'anna@example.org'")
            .empty()); // not Clara's
    CHECK(school.author.get(path).contains("Linked: 1 of 2."));
    CHECK(school.gateway.last_audit().at("/action") == "user.change");
}

TEST_CASE("an import shows the Stepik search result for each unlinked student")
{
    imports_fixture school;
    const auto path = school.preview("email\na@example.org\nb@example.org\nc@example.org\nd@example.org\n");
    REQUIRE(school.start_import(path).status == 303);
    school.process_all();
    school.gateway.sql(R"(
    insert into fixture.v_email_lookups select id, 5, now(), 'not_found' from accounts.users where email = 'a@example.org';
    insert into fixture.v_email_lookups select id, c, now(), o from accounts.users, (values (5, 'several'), (6, 'not_found'))
      as t (c, o) where email = 'b@example.org';
    insert into accounts.stepik_matches (user_id, course_id, stepik_user_id, outcome)
    select id, 5, 900, 'linked_to_other_user' from accounts.users where email = 'c@example.org';
    insert into fixture.v_email_lookups select id, 5, null, null from accounts.users where email = 'd@example.org')");
    const auto page = school.author.get(path);
    INFO(page.text);
    CHECK(page.contains("No student in your Stepik courses has this email address."));
    CHECK(page.contains("Several Stepik users match this email address."));
    CHECK(page.contains("is already linked to another account."));
    CHECK(page.contains("Searching Stepik by email."));
    // With another email the search begins again.
    school.gateway.sql("update accounts.users set updated_at = clock_timestamp() where email < 'd'");
    CHECK_FALSE(school.author.get(path).contains("No student in your Stepik courses"));
}

TEST_CASE("an unreadable file is rejected and nothing is stored")
{
    imports_fixture school;
    const auto text = [&](const std::string& table, const std::string& sentence) {
        const auto page = imports_fixture::upload(school.author, table, school.author.csrf());
        INFO(page.text);
        CHECK(page.status == 422);
        CHECK(page.contains(sentence));
        CHECK(school.gateway.count_rows("accounts.imports") == 0);
    };
    text("", "Table: this field is required.");
    text("name\nAnna\n", "No column contains email addresses.");
    text("PK\x03\x04\x14", "Excel workbooks are not supported.");
    std::string many = "email\n";
    for (int i = 0; i <= static_cast<int>(max_student_rows); ++i)
        many += std::to_string(i) + "@example.org\n";
    text(many, "at most 10000 rows");
    const auto odd = school.author.send("POST", "/admin/students/import", "nothing",
        {{"Content-Type", "multipart/form-data; boundary=edge"}});
    CHECK(odd.status == 403); // there is no csrf field in it
    CHECK(imports_fixture::upload(school.author, mixed_csv, "wrong").status == 403);
    CHECK(school.gateway.count_rows("accounts.imports") == 0);
}

TEST_CASE("ten thousand rows are previewed in one request")
{
    imports_fixture school;
    std::string table = "email,code\n";
    for (int i = 0; i < static_cast<int>(max_student_rows); ++i)
        table += "s" + std::to_string(i) + "@example.org," + std::to_string(100'000'000 + i) + "\n";
    const auto path = school.preview(table);
    const auto page = school.author.get(path);
    INFO(page.text.substr(0, 4000));
    CHECK(page.contains("Create 10,000 students"));
    CHECK(page.contains("first 200 rows of each group"));
}

TEST_CASE("an import is private to its author, and support cannot import")
{
    imports_fixture school;
    const auto path = school.preview(mixed_csv);
    school.add_member("dora@example.net", "444444444", R"({"role": "support"})");
    school.add_member("emil@example.net", "555555555", R"({"role": "admin"})");
    test_browser dora(school.gateway);
    REQUIRE(dora.sign_in("dora@example.net", "444444444").status == 303);
    test_browser emil(school.gateway);
    REQUIRE(emil.sign_in("emil@example.net", "555555555").status == 303);
    CHECK(dora.get("/admin/students/import").status == 403);
    CHECK(imports_fixture::upload(dora, mixed_csv, dora.csrf()).status == 403);
    CHECK_FALSE(dora.get("/admin/students").contains("/admin/students/import"));
    CHECK(emil.get(path).status == 404);
    CHECK(emil.get(path + "/csv").status == 404);
    CHECK(emil.post(path, {{"csrf", emil.csrf()}}).status == 404);
    CHECK(school.gateway.query_value("select state from accounts.imports") == "previewed");

    school.start_import(path);
    school.process_all();
    school.gateway.sql("update accounts.imports set created_at = now() - interval '25 hours'");
    auto forget = [&]() -> async::task<void> {
        const auto gone = co_await school.gateway.db().transact(
            [&](db::transaction& tx) { return purge_imports(tx, 100); });
        CHECK(gone == 1);
    };
    school.gateway.run(forget);
    CHECK(school.gateway.count_rows("accounts.import_rows") == 0);
    CHECK(school.author.get(path).status == 404);
}

TEST_CASE("only the operator declares imported IDs verified")
{
    imports_fixture school;
    const std::string body = R"({"table": "email,telegram_id\nnew@example.org,71\n",
        "legacy": {"course_id": 5, "rows": [{"line": 2, "has_ended": true, "telegram_id": 71, "google_sub": "9"}]}})";
    const auto key = school.create_api_key(school.clara, {"read", "people"});
    CHECK(school.call_with_key(key, "POST", "/v1/imports", body).error_summary() == "403 forbidden legacy");

    // The author starts what the operator has only previewed.
    const auto preview = school.gateway.call("POST", "/v1/imports", body, {{"X-Actor", school.clara}});
    REQUIRE(preview.status == 201);
    school.start_import("/admin/students/imports/" + preview.at("/import_id"));
    school.process_all();
    CHECK(school.gateway.count_rows(
              "accounts.users where telegram_id is not null or google_sub is not null") == 0);
    // One transaction has written the account and its expiry.
    CHECK(school.gateway.count_rows(
              "accounts.student_expiries e join accounts.users u on u.id = e.user_id and u.xmin = e.xmin") ==
          1);
}

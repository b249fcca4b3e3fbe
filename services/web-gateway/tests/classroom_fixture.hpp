// Anna in course 5, for tests of the student's pages.
#pragma once

#include "browser.hpp"

#include "domain/middleware/api_scope.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/base/uuid.hpp"

#include <string>
#include <vector>

namespace coursegate::web_gateway::tests {

// Anna in course 5: "Hello" is open, "Loops" is being unlocked, "Theory" unlocks with it, and "Tasks" is locked with
// one task of two to go.
struct classroom
{
    running_gateway gateway;
    std::string anna;
    test_browser browser{gateway};

    explicit classroom(const std::string& language = "en")
    {
        gateway.add_course();
        const auto created = gateway.call("POST", "/v1/users",
            R"({"email": "anna@example.org", "first_name": "Anna", "boom_code": "123456789", "stepik_user_id": 900,
                "locale": ")" +
                language + "\"}");
        REQUIRE(created.status == 201);
        anna = created.at("/id");
        add_video(501, "AAAAAAAA");
        add_video(502, "BBBBBBBB");
        add_video(503, "CCCCCCCC");
        add_video(504, "DDDDDDDD");
        gateway.sql(R"(
    insert into fixture.v_enrollments values (5, 900, now() - interval '3 days', null, now() - interval
        '3 minutes', now() - interval '3 days', false);
    insert into fixture.v_lesson_state values
      (5, 900, 501, true, 3, 3, '{}', now() - interval '90 s', now() - interval '60 s', now(), false),
      (5, 900, 502, true, 5, 5, '{}', now() - interval '40 s', now() - interval '20 s', now(), false),
      (5, 900, 504, false, 1, 2, '{7005}', null, null, null, false);
    insert into fixture.v_steps values (5, 504, 7005, 4, true);
    insert into fixture.v_provider_health values (5, true, null, now(), 'closed', 5, 0, 0);)");
        set_grant(501, "confirmed",
            "(select earliest_passed_at + interval '40 s' from fixture.v_lesson_state where lesson_id = 501)");
        set_grant(502, "requested");
    }

    void add_video(int lesson, const std::string& code)
    {
        const auto put = gateway.call("PUT", "/v1/courses/5/lessons/" + std::to_string(lesson) + "/media",
            R"({"parts": [{"part": 1, "boom_media": ")" + code + R"(", "subscription_code": "S)" + code +
                "\"}]}");
        REQUIRE(put.status == 200);
        gateway.sql(
            "update catalog.subscriptions set kind = 'group' where subscription_code = 'S" + code + "'");
    }

    void set_grant(int lesson, const std::string& state, const std::string& confirmed_at = "null")
    {
        const auto id = std::to_string(lesson);
        gateway.sql(
            "delete from fixture.v_grants where lesson_id = " + id +
            ";"
            "insert into fixture.v_grants (grant_id, user_id, course_id, lesson_id, subscription_code, "
            "state, "
            "cause, priority, attempts, confirmed_at)"
            " select gen_random_uuid(), '" +
            anna + "', 5, " + id + ", subscription_code, '" + state + "', 'on_pass', 'fresh', 1, " +
            confirmed_at + " from catalog.lesson_media where course_id = 5 and lesson_id = " + id);
        set_boomstream_code("731904652",
            gateway.query_value(
                "select subscription_code from catalog.lesson_media where course_id = 5 and lesson_id = " +
                id + " order by part limit 1"));
    }

    // Sets Anna's Boomstream access code. Without a `video` it is the code of a group.
    void set_boomstream_code(
        const std::string& code, const std::string& subscription, const std::string& video = {})
    {
        const auto buyer = base::to_string(base::new_uuid());
        const auto ciphertext =
            gateway.keys().encrypt({"access.buyers", "hash_ciphertext", buyer}, base::secret(code));
        gateway.sql("delete from fixture.v_buyer_hashes where subscription_code = '" + subscription +
                    "' and coalesce(boom_media, '') = '" + video +
                    "'; insert into fixture.v_buyer_hashes values ('" + anna + "', '" + subscription +
                    "', '" + buyer + "', '\\x" + base::to_hex(ciphertext) + "', nullif('" + video +
                    "', ''))");
    }

    // Inserts an API key directly.
    std::string create_api_key(const std::string& user, const std::vector<std::string>& scopes)
    {
        const auto key =
            std::string(api_key_prefix) + base::to_hex(base::sha256(base::to_string(base::new_uuid())));
        std::string list;
        for (const auto& s : scopes)
            list += (list.empty() ? "" : ",") + s;
        gateway.sql("insert into accounts.api_keys (key_id, user_id, name, hint, key_hash, scopes) values "
                    "(gen_random_uuid(), '" +
                    user + "', 'test', 'cgk_', sha256('" + key + "'), '{" + list + "}')");
        return key;
    }

    reply call_with_key(const std::string& key, const std::string& method, const std::string& target,
        const std::string& body = {}, header_list headers = {})
    {
        headers.emplace_back("Authorization", "Bearer " + key);
        return gateway.call(method, target, body, headers, /*with_token=*/false);
    }

    // Adds a user. `role` is JSON: R"({"role": "admin"})". `more`: further members, as R"(, "stepik_user_id": 901)".
    // Returns the ID.
    std::string add_member(const std::string& email, const std::string& code, const std::string& role = {},
        const std::string& more = {})
    {
        const auto id = gateway.add_user_with_code(email, code, R"(, "locale": "en")" + more);
        if (!role.empty())
            assign_role(id, role);
        return id;
    }
    void assign_role(const std::string& user, const std::string& role)
    {
        REQUIRE(gateway.call("PUT", "/v1/users/" + user + "/roles", role).status == 200);
    }
    // The bot acts for people who have linked Telegram.
    void link_telegram(const std::string& user)
    {
        gateway.sql(
            "update accounts.users set telegram_id = (select coalesce(max(telegram_id), 0) + 7000 from accounts.users),"
            " telegram_verified_at = now() where telegram_verified_at is null and id = '" +
            user + "'");
    }
    test_browser signed_in_browser(const std::string& email, const std::string& code)
    {
        test_browser out(gateway);
        REQUIRE(out.sign_in(email, code).status == 303);
        return out;
    }

    void sign_in() { REQUIRE(browser.sign_in("anna@example.org", "123456789").status == 303); }

    page_response dashboard()
    {
        auto page = browser.get("/dashboard");
        INFO(page.text);
        REQUIRE(page.status == 200);
        return page;
    }
};

// The part of the page about one lesson.
inline std::string lesson_html(const page_response& page, int lesson)
{
    const auto from = page.text.find("data-lesson=\"5-" + std::to_string(lesson) + "\"");
    INFO(page.text);
    REQUIRE(from != std::string::npos);
    return page.text.substr(from, page.text.find("</li>", from) - from);
}

inline bool has(const std::string& text, const std::string& part)
{
    return text.contains(part);
}

} // namespace coursegate::web_gateway::tests

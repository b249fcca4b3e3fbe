// The Mini App: sign-in with initData, session scope, pages and videos.
#include "classroom_fixture.hpp"

#include "handlers/sign_in/oauth_sign_in.hpp"
#include "purge.hpp"
#include "routes.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/http/client.hpp"
#include "coursegate/site/pages.hpp"

#include <algorithm>

using namespace coursegate;
using namespace coursegate::web_gateway;
using namespace coursegate::web_gateway::tests;

namespace {

constexpr const char* main_bot = "7654321:AAtest-token-of-the-main-bot";
constexpr const char* video_bot = "7654322:AAtest-token-of-the-video-bot";
const header_list app_iframe_headers{{"Sec-Fetch-Dest", "iframe"}};

struct launch
{
    std::string bot = main_bot;
    std::chrono::seconds age{5};
    std::string start{};
    std::string user = R"({"id":424242,"first_name":"Anna","language_code":"uk"})";
};

// Signed initData, as Telegram makes it. Each call returns a different launch.
std::string make_init_data(const launch& options = {})
{
    static int launches = 0;
    const auto at =
        std::chrono::duration_cast<std::chrono::seconds>(base::now().time_since_epoch()) - options.age;
    std::vector<std::pair<std::string, std::string>> all{{"auth_date", std::to_string(at.count())},
        {"query_id", "AAH" + std::to_string(++launches)}, {"signature", "c2lnbmF0dXJl"}};
    if (!options.start.empty())
        all.emplace_back("start_param", options.start);
    all.emplace_back("user", options.user);
    std::sort(all.begin(), all.end());
    std::string lines;
    std::string out;
    for (const auto& [name, value] : all) {
        lines += (lines.empty() ? "" : "\n") + name + "=" + value;
        out += name + "=" + base::percent_encode(value) + "&";
    }
    return out +
           "hash=" + base::to_hex(base::hmac_sha256(base::hmac_sha256("WebAppData", options.bot), lines));
}

// The classroom with a Mini App; Anna's Telegram is linked.
class app_classroom : public classroom
{
public:
    provider_settings settings = settings_with_two_bots();
    http::client web{gateway.executor(), http::client_settings{}};
    identity_providers providers{web, settings};
    second_gateway site{gateway, gateway_stubs{&providers, settings}};
    test_browser telegram{gateway, site.port()};

    app_classroom()
    {
        site.wiring().urls.telegram_bot = "coursegate_bot";
        gateway.sql(
            "update accounts.users set telegram_id = 424242, telegram_verified_at = now() where id = '" +
            anna + "'");
    }

    page_response post_init_data(const std::string& data)
    {
        return telegram.post("/app/session", {{"init_data", data}});
    }
    std::string start_session(const std::string& data)
    {
        const auto page = post_init_data(data);
        INFO(page.text);
        REQUIRE(page.status == 200);
        return extract_token(page);
    }
    // Computes the session token of a launch, without a request.
    std::string computed_token(const std::string& data) const
    {
        return base::to_hex(gateway.keys().hmac("mini_app_session", data.substr(data.rfind('=') + 1)));
    }
    static std::string extract_token(const page_response& page)
    {
        json_document d;
        d.text = page.text;
        return d.at("/token");
    }

    page_response get(const std::string& token, const std::string& path, header_list more = {})
    {
        more.emplace_back("Authorization", "Bearer " + token);
        return telegram.get(path, more);
    }
    page_response post(const std::string& token, const std::string& path, const fields& form = {})
    {
        return telegram.post(path, form, {{"Authorization", "Bearer " + token}});
    }

private:
    static provider_settings settings_with_two_bots()
    {
        provider_settings out;
        out.site = "https://watch.example.org";
        out.telegram_bot_token = base::secret(main_bot);
        out.other_bot_tokens = {base::secret(video_bot)};
        return out;
    }
};

int count_sessions(app_classroom& school)
{
    return school.gateway.count_rows("accounts.sessions where signed_in_by = 'mini_app'");
}

} // namespace

TEST_CASE("without a bot's token there is no Mini App", "[with-all]")
{
    running_gateway gateway;
    test_browser browser(gateway);
    int tried = 0;
    for (const auto& route : routes(gateway.wiring())) {
        if (!route.pattern.starts_with("/app"))
            continue;
        auto path = route.pattern;
        for (auto at = path.find('{'); at != path.npos; at = path.find('{'))
            path.replace(at, path.find('}') - at + 1, "5");
        INFO(route.method << " " << path);
        const auto response =
            route.method == "GET" ? browser.get(path) : browser.post(path, {{"init_data", make_init_data()}});
        CHECK(response.status == 404);
        ++tried;
    }
    CHECK(tried == 33);
}

TEST_CASE("the shell can be framed by Telegram, runs no third-party script, and shows instructions outside "
          "Telegram")
{
    app_classroom school;
    for (const auto* path :
        {"/app", "/app/lessons/501", "/app/watch/501/1", "/app/free/5/501", "/app/profile"})
    {
        const auto page = school.telegram.get(path);
        CHECK(page.status == 200);
        CHECK(page.header("Content-Security-Policy") ==
              "default-src 'self'; object-src 'none'; base-uri 'none'; "
              "frame-ancestors 'self' https://web.telegram.org; frame-src 'self' https://play.boomstream.com "
              "https://play.boomstream.net https://play.boomstream.dev https://play.boomstream.org; "
              "media-src 'self' blob:; connect-src 'self'");
        CHECK(page.header("X-Frame-Options").empty());
        CHECK(page.contains("href=\"https://t.me/coursegate_bot\""));
        CHECK(page.contains("href=\"https://watch.example.org/dashboard\""));
        CHECK(page.cookies().empty());
    }
    // All others stay out of every frame.
    for (const auto* path : {"/", "/login"})
        CHECK(has(school.telegram.get(path).header("Content-Security-Policy"), "frame-ancestors 'none'"));
}

TEST_CASE("initData signs in, works again during its session, and never afterwards")
{
    app_classroom school;
    const auto data = make_init_data({.start = "lesson_501"});
    const auto began = school.post_init_data(data);
    REQUIRE(began.status == 200);
    CHECK(began.header("Cache-Control") == "no-store");
    CHECK(began.cookies().empty());
    json_document response;
    response.text = began.text;
    CHECK(response.at("/language") == "en"); // the account's, not Telegram's
    CHECK(response.at("/start") == "/lessons/501");
    const auto token = response.at("/token");
    CHECK(school.get(token, "/app/parts/dashboard").contains("data-lesson=\"5-501\""));
    CHECK(school.gateway.last_audit().at("/action") == "session.start");
    CHECK(school.gateway.last_audit().at("/after/signed_in_by") == "mini_app");
    CHECK(!school.gateway.database_snapshot().contains(token));
    CHECK(school.gateway.query_value(
              "select round(extract(epoch from expires_at - now()) / 3600) from accounts.sessions") == "12");

    // Loaded again, or the response was lost: the same session goes on.
    const auto before = school.gateway.database_snapshot();
    CHECK(school.start_session(data) == token);
    CHECK(school.gateway.database_snapshot() == before);
    // Another launch is another session.
    const auto second = school.start_session(make_init_data());
    CHECK(second != token);
    CHECK(count_sessions(school) == 2);

    // Some clients hand out the same launch for a day: on that device it goes on while its session lives.
    const auto old = make_init_data({.age = std::chrono::minutes(61)});
    CHECK(school.post_init_data(old).status == 403);
    school.gateway.sql("update accounts.sessions set token_hash = decode('" +
                       base::to_hex(base::sha256(school.computed_token(old))) +
                       "', 'hex') where token_hash = decode('" + base::to_hex(base::sha256(second)) +
                       "', 'hex')");
    CHECK(school.start_session(old) == school.computed_token(old));
    CHECK(school.telegram.post("/app/session", {{"init_data", old}}, {{"User-Agent", "somebody else's"}})
              .status == 403);
    const auto kept = school.computed_token(old);

    // After sign-out, that launch's initData is invalid; the other session continues.
    const auto out = school.post(token, "/app/session/end");
    CHECK(out.status == 200);
    CHECK(out.contains("You are signed out"));
    CHECK(school.get(token, "/app/parts/dashboard").status == 401);
    const auto replayed = school.post_init_data(data);
    CHECK(replayed.status == 403);
    CHECK_FALSE(replayed.contains("\"token\""));
    CHECK(school.get(token, "/app/parts/dashboard").status == 401);
    CHECK(count_sessions(school) == 1);
    CHECK(school.get(kept, "/app/parts/dashboard").status == 200);

    // It is forgotten only when it is too old anyway.
    school.gateway.run([&]() -> async::task<void> { co_await purge_expired_rows(school.gateway.db()); });
    CHECK(school.post_init_data(data).status == 403);
    CHECK(school.gateway.count_rows(
              "accounts.mini_app_sign_ins where purge_at > now() + interval '61 minutes'") == 2);
    school.gateway.sql("update accounts.mini_app_sign_ins set purge_at = now() - interval '1 s'");
    school.gateway.run([&]() -> async::task<void> { co_await purge_expired_rows(school.gateway.db()); });
    CHECK(school.gateway.count_rows("accounts.mini_app_sign_ins") == 0);
}

TEST_CASE("one launch that comes several times at once begins one session")
{
    app_classroom school;
    const auto statuses =
        school.telegram.post_concurrently("/app/session", {{"init_data", make_init_data()}}, 6);
    CHECK(statuses == std::vector<int>(6, 200));
    CHECK(count_sessions(school) == 1);
    CHECK(school.gateway.count_rows("accounts.audit_log where action = 'session.start'") == 1);
}

TEST_CASE("initData that Telegram has not signed cannot sign in an existing user")
{
    app_classroom school;
    const auto before = school.gateway.database_snapshot();
    const auto is_refused = [&](const std::string& data) {
        const auto page = school.post_init_data(data);
        INFO(page.text);
        CHECK(page.status == 403);
        CHECK(page.contains(
            "href=\"https://t.me/coursegate_bot?start=site\"")); // another sign-in method, there and then
        CHECK(page.contains("href=\"https://watch.example.org/login\""));
        CHECK(page.header("Cache-Control") == "no-store");
    };
    is_refused(make_init_data({.bot = "7654323:AAtest-token-of-somebody-elses-bot"}));
    is_refused(make_init_data({.age = std::chrono::minutes(61)}));
    is_refused(make_init_data({.age = std::chrono::minutes(-5)}));
    auto flipped = make_init_data();
    flipped.back() = flipped.back() == '0' ? '1' : '0';
    is_refused(flipped);
    is_refused("");
    for (const auto* user : {"{}", R"({"id":"424242"})", R"({"id":-424242})", R"({"id":4.5})", "[]", "x",
             R"({"id":18446744073709551615})"})
        is_refused(make_init_data({.user = user}));
    CHECK(school.telegram.post("/app/session", {}).status == 403);
    CHECK(
        school.telegram.post("/app/session", {{"init_data", make_init_data()}, {"more", "1"}}).status == 403);
    CHECK(school.telegram.send("POST", "/app/session", "init_data=x", {{"Content-Type", "text/plain"}})
              .status == 403);

    CHECK(school.gateway.database_snapshot() == before);

    // The second bot's people come in as well.
    CHECK(school.post_init_data(make_init_data({.bot = video_bot})).status == 200);
}

TEST_CASE("a new user's launch creates one account, and offers to link an existing one")
{
    app_classroom school;
    const auto data = make_init_data({.user = R"({"id":99,"first_name":"Oleh","language_code":"uk"})"});
    CHECK(school.telegram.post_concurrently("/app/session", {{"init_data", data}}, 4) ==
          std::vector<int>(4, 200));
    CHECK(school.gateway.query_value(
              "select string_agg(first_name || ' ' || locale, ',') from accounts.users where telegram_id = 99"
              " and telegram_verified_at is not null") == "Oleh uk");
    CHECK(school.post_init_data(data).contains("https://t.me/coursegate_bot?start=link"));
    CHECK(school.get(school.start_session(data), "/app/parts/dashboard").status == 200);
    CHECK_FALSE(school.post_init_data(make_init_data()).contains("start=link"));
    // The bot has nothing to say to a sign-up.
    CHECK(school.gateway.count_rows("accounts.v_new_telegram_links") == 0);

    school.gateway.sql(
        "update accounts.users set telegram_id = null, telegram_verified_at = null where telegram_id = 99");
    CHECK(school.post_init_data(data).status == 403);
    CHECK(school.gateway.count_rows("accounts.users where telegram_id = 99") == 0);
}

TEST_CASE("an account created by a launch is replaced by an existing one, unless it has a purchase")
{
    const bool has_bought = GENERATE(false, true);
    app_classroom school;
    school.gateway.sql("update accounts.users set telegram_id = null, telegram_verified_at = null");
    const auto data = make_init_data();
    const auto token = school.start_session(data);
    if (has_bought)
        school.gateway.sql(
            "insert into fixture.v_entitlements (slice, user_id, course_id, since, source, cause)"
            " select 'billing', id, 5, now(), 'x', 'bought' from accounts.users where telegram_id = 424242");
    CHECK(school.post_init_data(data).contains("start=link") == !has_bought);

    school.sign_in();
    const auto page =
        school.browser
            .get(school.gateway
                    .call("POST", "/v1/telegram-links/pages", R"({"telegram_id": 424242, "bot": "own_bot"})")
                    .at("/path"))
            .text;
    const auto linked = school.gateway.call("POST", "/v1/telegram-links",
        R"({"telegram_id": 424242, "token": ")" + page.substr(page.find("=link_") + 6, 32) + "\"}");
    CHECK(linked.status == (has_bought ? 409 : 200));
    const int moved = has_bought ? 0 : 1;
    CHECK(school.gateway.count_rows("accounts.users where merged_into = '" + school.anna +
                                    "' and deleted_at is not null") == moved);
    CHECK(school.gateway.count_rows(
              "accounts.users where telegram_id = 424242 and id = '" + school.anna + "'") == moved);
    CHECK(school.get(token, "/app/parts/dashboard").status == (has_bought ? 200 : 401));
    // The page that is still open goes on in the account that has Telegram now.
    school.start_session(data);
    CHECK(school.gateway.count_rows("accounts.sessions where signed_in_by = 'mini_app' and user_id = '" +
                                    school.anna + "'") == moved);
}

TEST_CASE("Mini App sessions and site sessions are not interchangeable")
{
    app_classroom school;
    const auto token = school.start_session(make_init_data());
    test_browser site(school.gateway);
    site.cookies["__Host-session"] = token;
    CHECK(site.get("/dashboard").status == 302); // scripts can read it, so it is no cookie
    CHECK(site.get("/profile").status == 302);
    school.sign_in();
    CHECK(school.get(school.browser.token(), "/app/parts/dashboard").status == 401);
    test_browser with_cookie(school.gateway, school.site.port());
    with_cookie.cookies = school.browser.cookies;
    CHECK(with_cookie.get("/app/parts/dashboard").status == 401);
    CHECK(with_cookie.post("/app/session/end", {}).status == 401);

    // Starting it in a browser that is signed in on the site ends nothing there.
    CHECK(with_cookie.post("/app/session", {{"init_data", make_init_data()}}).status == 200);
    CHECK(school.browser.get("/dashboard").status == 200);

    // It shows in the list, and lives as long as it is used.
    CHECK(school.browser.get("/profile").contains("Signed in with Telegram"));
    school.gateway.sql(R"(
    update accounts.sessions set last_seen_at = now() - interval '2 hours', expires_at = now() + interval
      '1 hour' where signed_in_by = 'mini_app')");
    const auto page = school.get(token, "/app/parts/dashboard");
    CHECK(page.status == 200);
    CHECK(page.cookies().empty());
    CHECK(school.gateway.query_value(
              "select round(extract(epoch from max(expires_at) - now()) / 3600) from accounts.sessions where "
              "signed_in_by = 'mini_app'") == "12");
    school.gateway.sql("update accounts.sessions set expires_at = now() where signed_in_by = 'mini_app'");
    CHECK(school.get(token, "/app/parts/dashboard").status == 401);
    CHECK(school.get("guessed", "/app/parts/dashboard").status == 401);

    // Unlinking Telegram ends what began by it.
    school.gateway.sql("insert into accounts.password_hashes (user_id, hash) values ('" + school.anna +
                       "', 'x')"); // a remaining sign-in method
    const auto other = school.start_session(make_init_data());
    test_browser linked(school.gateway, school.site.port());
    linked.cookies = school.browser.cookies;
    CHECK(
        linked.post("/profile/identities/telegram/unlink", {{"csrf", school.browser.csrf()}}).status == 303);
    CHECK(school.get(other, "/app/parts/dashboard").status == 401);
}

TEST_CASE("the Mini App shows the student's pages, and its forms do what the site's do")
{
    app_classroom school;
    const auto token = school.start_session(make_init_data());
    const auto courses = school.get(token, "/app/parts/dashboard");
    CHECK(courses.status == 200);
    CHECK(courses.header("Cache-Control") == "no-store");
    CHECK(lesson_html(courses, 504).contains("1 of 2"));
    CHECK(courses.contains("data-updating=\"true\""));
    CHECK(courses.contains("action=\"/dashboard/check\""));
    CHECK(
        school.get(token, "/app/parts/dashboard", {{"If-None-Match", courses.header("ETag")}}).status == 304);

    const auto open = school.get(token, "/app/parts/lessons/501?course=5");
    CHECK(open.contains("action=\"/lessons/501/watch\""));
    CHECK(open.contains("rel=\"next\" href=\"/lessons/502?course=5\""));
    CHECK_FALSE(open.contains("<html")); // a part
    const auto locked = school.get(token, "/app/parts/lessons/504");
    CHECK_FALSE(locked.contains("/watch\""));
    CHECK(locked.contains("1 of 2 so far."));
    CHECK(locked.contains("href=\"https://stepik.org/lesson/504/step/4\">Solve on Stepik</a>"));

    CHECK(school.post(token, "/app/dashboard/check", {{"csrf", ""}, {"course", "5"}}).status == 204);
    CHECK(school.gateway.count_events("sync_requested") == 1);
    CHECK(school.gateway.last_audit().at("/actor") == "user/" + school.anna);

    CHECK(school.get(token, "/app/parts/profile")
            .contains("<option value=\"en\" lang=\"en\" selected>English</option>"));
    fields quiet{{"csrf", ""}, {"quiet_from", "22:00"}, {"quiet_to", ""}};
    CHECK(school.post(token, "/app/profile/notifications", quiet).contains("id=\"quiet-wrong\""));
    quiet.back().second = "07:30";
    CHECK(school.post(token, "/app/profile/notifications", quiet).header("Location") ==
          "/profile?saved=notifications");
    CHECK(school.get(token, "/app/parts/profile").contains("value=\"07:30\""));
    CHECK(school.get(token, "/app/parts/finished/5").contains("Your results will appear here"));
    CHECK(school.post(token, "/app/profile", {{"language", "uk"}}).status == 204);
    CHECK(school.gateway.last_audit().at("/after/locale") == "uk");
    CHECK(school.get(token, "/app/parts/profile").contains("Мова"));
    const auto before = school.gateway.database_snapshot();
    CHECK(school.post(token, "/app/profile", {{"language", "uk"}}).status == 204);
    CHECK(school.post(token, "/app/profile", {{"language", "fr"}}).status == 403);
    CHECK(school.gateway.database_snapshot() == before);

    // A lesson of two courses asks which one is meant.
    school.gateway.add_course(6);
    school.gateway.sql("insert into fixture.v_enrollments values (6, 900, now(), null, now(), now(), false)");
    CHECK(school.get(token, "/app/parts/lessons/501").contains("href=\"/lessons/501?course=6\""));
}

TEST_CASE("a video is played in the Mini App by a link that works once, without a cookie")
{
    app_classroom school;
    const auto token = school.start_session(make_init_data());
    const fields watching{{"csrf", ""}, {"course", "5"}, {"part", "1"}};
    const auto request_play_url = [&] {
        json_document response;
        response.text = school.post(token, "/app/lessons/501/watch", watching).text;
        return response.at("/url");
    };
    const auto frame = request_play_url();
    REQUIRE(frame.starts_with("/app/play/"));
    CHECK(school.gateway.last_audit().at("/action") == "video.watch");
    CHECK(!school.gateway.database_snapshot().contains(frame.substr(10)));

    // The site's address is for the site's sessions.
    CHECK(school.telegram.get("/play/" + frame.substr(10), app_iframe_headers).status == 410);
    CHECK(school.telegram.get(frame, {{"Sec-Fetch-Dest", "document"}}).status == 403);
    const auto playback = school.telegram.get(frame, app_iframe_headers);
    CHECK(playback.status == 302);
    CHECK(playback.header("Location") ==
          "https://play.boomstream.com/AAAAAAAA?id_recovery=731904652&use_fullscreen_mode=0");
    CHECK(playback.header("Cache-Control") == "no-store");
    CHECK(has(playback.header("Content-Security-Policy"), "frame-ancestors 'self' https://web.telegram.org"));
    const auto again = school.telegram.get(frame, app_iframe_headers);
    CHECK(again.status == 410);
    CHECK(again.contains("This video link has expired"));
    CHECK_FALSE(again.contains("_top")); // nothing in it leads out of Telegram's frame
    CHECK(has(again.header("Content-Security-Policy"), "frame-ancestors 'self' https://web.telegram.org"));
    CHECK(school.telegram.get("/app/play/none", app_iframe_headers).status == 410);

    // The app posts its form into the frame, with the token as a field. No other site may do that.
    const auto post_into_frame = [&](const std::string& path, const char* site) {
        return school.telegram.post(path,
            {{"csrf", ""}, {"course", "5"}, {"part", "1"}, {"link", std::string(64, 'a')}, {"token", token}},
            {{"Sec-Fetch-Dest", "iframe"}, {"Sec-Fetch-Site", site}});
    };
    CHECK(post_into_frame("/app/lessons/501/watch", "cross-site").status == 401);
    CHECK(post_into_frame("/app/dashboard/check", "same-origin").status == 401);
    CHECK(post_into_frame("/app/lessons/501/watch", "same-origin").header("Location") ==
          playback.header("Location"));

    // A browser that Telegram opens needs a page of ours for its referrer.
    json_document for_window;
    for_window.text = school
                          .post(token, "/app/lessons/501/watch",
                              {{"csrf", ""}, {"course", "5"}, {"part", "1"}, {"window", "1"}})
                          .text;
    const auto window = school.telegram.get(for_window.at("/url"), {{"Sec-Fetch-Dest", "document"}});
    CHECK(window.status == 200);
    CHECK(window.header("Refresh") == "0; url=https://play.boomstream.com/AAAAAAAA?id_recovery=731904652");

    // A link of the site's session is none of the Mini App's.
    school.sign_in();
    school.browser.post(
        "/lessons/501/watch", {{"csrf", school.browser.csrf()}, {"course", "5"}, {"part", "1"}});
    const auto page = school.browser.get("/lessons/501");
    const auto at = page.text.find("src=\"/play/");
    REQUIRE(at != std::string::npos);
    CHECK(school.telegram.get("/app" + page.text.substr(at + 5, 70), app_iframe_headers).status == 410);

    // A link stops working if the grant is revoked, or the user signs out, before it is used.
    const auto late = request_play_url();
    school.gateway.sql(
        "update fixture.v_grants set state = 'revoked', revoked_at = now(), revoked_by = 'author',"
        " revoke_reason = 'refund' where lesson_id = 501");
    CHECK(school.telegram.get(late, app_iframe_headers).status == 403);
    CHECK(request_play_url().empty());
    school.set_grant(501, "confirmed", "now()");
    school.gateway.sql("update catalog.courses set access_until = '2026-01-05 12:00+00'");
    CHECK(request_play_url().empty());
    const auto over = school.get(token, "/app/parts/lessons/501");
    CHECK(over.contains("2026"));
    CHECK_FALSE(over.contains("/watch\""));
    school.gateway.sql("update catalog.courses set access_until = null");
    const auto orphaned = request_play_url();
    school.post(token, "/app/session/end");
    CHECK(school.telegram.get(orphaned, app_iframe_headers).status == 410);
}

TEST_CASE("the Mini App does not expose or change another user's data")
{
    app_classroom school;
    const auto boris = school.gateway.add_user("boris@example.net");
    school.gateway.sql(
        "update accounts.users set telegram_id = 99, telegram_verified_at = now(), locale = 'en' where id = '" +
        boris + "'");
    const auto token = school.start_session(make_init_data({.user = R"({"id":99})"}));
    school.start_session(make_init_data());
    school.gateway.sql(
        "insert into fixture.v_email_lookups select id, 5, now(), 'not_found' from accounts.users");
    const auto before = school.gateway.database_snapshot();
    CHECK_FALSE(school.get(token, "/app/parts/dashboard").contains("5-501"));
    CHECK_FALSE(school.get(token, "/app/parts/profile").contains("anna@example.org"));
    for (const auto* path : {"/app/parts/lessons/501", "/app/parts/lessons/501?course=5",
             "/app/parts/lessons/x", "/app/parts/lessons/501?course=x"})
    {
        const auto page = school.get(token, path);
        CHECK(page.status == 404);
        CHECK(page.contains("This lesson is not in any of your courses."));
        CHECK_FALSE(page.contains("<html"));
    }
    CHECK(
        school.post(token, "/app/lessons/501/watch", {{"csrf", ""}, {"course", "5"}, {"part", "1"}}).status ==
        404);
    CHECK(school.post(token, "/app/dashboard/check", {{"csrf", ""}, {"course", "5"}}).status == 404);
    CHECK(school.post(token, "/app/lessons/501/watch", {{"csrf", ""}, {"course", "5"}}).status == 403);
    // Without a session nothing is there at all.
    for (const auto* path : {"/app/parts/dashboard", "/app/parts/lessons/501", "/app/parts/library",
             "/app/parts/profile", "/app/updates"})
        CHECK(school.telegram.get(path).status == 401);
    for (const auto* path :
        {"/app/lessons/501/watch", "/app/dashboard/check", "/app/profile", "/app/session/end"})
        CHECK(school.telegram.post(path, {{"course", "5"}, {"part", "1"}, {"language", "ru"}}).status == 401);
    CHECK(school.gateway.database_snapshot() == before);

    // An old launch cannot sign in a deleted user.
    const auto data = make_init_data();
    school.start_session(data);
    school.sign_in();
    REQUIRE(school.browser
                .post("/profile/delete", {{"csrf", school.browser.csrf()}, {"email", "anna@example.org"}})
                .status == 200);
    CHECK(school.post_init_data(data).status == 403);
    CHECK(school.gateway.count_rows("accounts.users where telegram_id = 424242") == 0);
    CHECK(school.gateway.count_rows("accounts.mini_app_sign_ins where user_id = '" + school.anna + "'") == 0);
}

TEST_CASE("while the database is down the Mini App says so and loses nothing")
{
    app_classroom school;
    const auto token = school.start_session(make_init_data());
    const auto data = make_init_data();
    school.gateway.cut_connections(/*shut_out=*/true);
    const auto page = school.get(token, "/app/parts/dashboard");
    CHECK(page.status == 503);
    CHECK(page.header("Retry-After") == "5");
    CHECK(page.contains("Page temporarily unavailable"));
    CHECK(school.post_init_data(data).status == 503);
    CHECK(school.telegram.get("/app/play/" + std::string(64, 'a'), app_iframe_headers).status == 503);
    CHECK(school.telegram.get("/app").status == 200);
    school.gateway.allow_connections();
    CHECK(school.post_init_data(data).status == 200);
    CHECK(school.get(token, "/app/parts/dashboard").status == 200);
}

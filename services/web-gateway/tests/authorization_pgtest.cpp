// Calls every route as every unauthorized user: no data of Anna or her author is shown or changed. The route table is
// the real one, and a route that is not listed here fails the test. Each request is then repeated by an authorized
// user and succeeds, so none was rejected for the wrong reason.
#include "classroom_fixture.hpp"

#include "routes.hpp"

#include "coursegate/site/pages.hpp"

using namespace coursegate;
using namespace coursegate::web_gateway;
using namespace coursegate::web_gateway::tests;

namespace {

enum class resource_owner
{
    annas,    // of one student
    course_5, // of the course's authors and of staff
    staffs,   // of those who see every course
    own,      // concerns only the caller
    open,     // the same for everybody
};

struct attempt
{
    std::string target;
    resource_owner owner = resource_owner::open;
    fields form{}; // of a POST, besides csrf
};

// Whether the route needs a token or an API key. A session is enough only for GET /v1/me and the routes below it.
bool is_api_route(const std::string& route)
{
    return route.contains(" /v1/") && !route.starts_with("GET /v1/me");
}

struct authorization_fixture : classroom
{
    std::string boris = add_member("boris@example.net", "222222222");
    std::string clara = add_member("clara@example.net", "333333333");
    std::string dora = add_member("dora@example.net", "444444444");
    std::string emil = add_member("emil@example.net", "555555555");

    authorization_fixture()
    {
        gateway.add_course(6);
        assign_role(clara, R"({"role": "author", "course_id": 6})");
        assign_role(dora, R"({"role": "support"})");
        assign_role(emil, R"({"role": "admin"})");
        gateway.sql("update accounts.users set last_name = 'Geheimnis' where id = '" + anna +
                    "'; update catalog.courses set title = 'Geheimkurs' where course_id = 5");
        set_grant(504, "failed");
        gateway.sql(
            "update fixture.v_grants set provider_reason = 'geheimer Grund', updated_at = now() where "
            "state = 'failed'");
        sign_in();
        gateway.sql(R"(
    insert into accounts.questions (question_id, user_id, course_id, bot)
    select id, id, 5, '' from accounts.users where last_name = 'Geheimnis';
    insert into accounts.question_messages (message_id, question_id, ordinal, is_answer, text)
    select gen_random_uuid(), question_id, n, n = 2, 'Geheimnis' from accounts.questions, generate_series(1, 2) n)");
        gateway.sql(R"(
    insert into tickets.shows (show_id, course_id, title, starts_at, ends_at, time_zone, is_online, is_live, state)
    values ('01900000-0000-7000-8000-000000000035', 5, 'Geheimnis', now() - interval '2 days', now() - interval '1 day',
        'UTC', true, true, 'announced');
    insert into stage.streams (show_id) select show_id from tickets.shows;
    insert into stage.recordings (show_id, state, version) select show_id, 'ready', show_id from tickets.shows;
    insert into catalog.uploads (show_id, course_id, lesson_id, title, file_title)
    select show_id, 5, 504, title, title from tickets.shows)");
        gateway.sql(
            "update fixture.v_enrollments set left_at = now();"
            "insert into accounts.requests (request_id, kind, course_id, lesson_id, user_id, actor, batch_id) values"
            " (gen_random_uuid(), 'revoke', 5, 504, '" +
            anna + "', 'x', gen_random_uuid())");
        gateway.sql("insert into accounts.api_keys (key_id, user_id, name, hint, key_hash, scopes) values"
                    " (gen_random_uuid(), '" +
                    anna +
                    "', 'hers', 'cgk_hers', sha256('hers'), '{me}');"
                    "insert into accounts.imports (import_id, user_id, file_name, unused_columns) values"
                    " (gen_random_uuid(), '" +
                    emil + "', 'Geheimnis.csv', '{}')");
    }

    static bool leaks_private_data(const page_response& page)
    {
        for (const auto* secret : {"anna@example.org", "Geheimnis", "Geheimkurs", "geheimer Grund"})
            if (page.contains(secret))
                return true;
        return false;
    }

    static std::string new_idempotency_key() { return base::to_string(base::new_uuid()); }

    // By method and pattern.
    std::map<std::string, attempt> attempts_by_route()
    {
        const auto session =
            gateway.query_value("select session_id from accounts.sessions where user_id = '" + anna + "'");
        const auto api_key =
            gateway.query_value("select key_id from accounts.api_keys where user_id = '" + anna + "'");
        const auto import = gateway.query_value("select import_id from accounts.imports");
        const std::string reason = "because";
        const auto batch = gateway.query_value("select batch_id from accounts.requests");
        return {
            {"GET /", {"/"}},
            {"GET /healthz", {"/healthz"}},
            {"GET /assets/{file}", {"/assets/none.css"}},
            {"GET /openapi.yaml", {"/openapi.yaml"}},
            {"GET /covers/{cover_id}", {"/covers/none"}},
            {"GET /free/{course_id}/{lesson_id}", {"/free/5/501"}},
            {"GET /free/{course_id}/{lesson_id}/poster", {"/free/5/501/poster"}},
            {"GET /school/{file}", {"/school/none.css"}},
            {"POST /language", {"/language", resource_owner::open, {{"lang", "en"}}}},
            {"GET /library", {"/library", resource_owner::own}},
            {"GET /dashboard", {"/dashboard", resource_owner::own}},
            {"GET /dashboard/courses", {"/dashboard/courses", resource_owner::own}},
            {"POST /dashboard/check", {"/dashboard/check", resource_owner::annas, {{"course", "5"}}}},
            {"GET /finished/{course_id}", {"/finished/5", resource_owner::annas}},
            {"GET /me", {"/me", resource_owner::own}},
            {"GET /v1/me", {"/v1/me", resource_owner::own}},
            {"GET /v1/me/dashboard", {"/v1/me/dashboard", resource_owner::own}},
            {"GET /v1/me/lessons/{id}", {"/v1/me/lessons/501?course=5", resource_owner::annas}},
            {"GET /v1/me/sessions", {"/v1/me/sessions", resource_owner::own}},
            {"GET /v1/me/data", {"/v1/me/data", resource_owner::own}},
            {"GET /go/{course_id}/{lesson_id}", {"/go/5/501", resource_owner::own}},
            {"GET /lessons/{id}", {"/lessons/501?course=5", resource_owner::annas}},
            {"POST /lessons/{id}/watch",
                {"/lessons/501/watch", resource_owner::annas, {{"course", "5"}, {"part", "1"}}}},
            {"GET /profile", {"/profile", resource_owner::own}},
            {"POST /profile",
                {"/profile", resource_owner::own,
                    {{"first_name", "X"}, {"last_name", ""}, {"language", "en"}, {"time_zone", "UTC"}}}},
            {"POST /profile/notifications", {"/profile/notifications", resource_owner::own,
                                                {{"by_email", "on"}, {"quiet_from", ""}, {"quiet_to", ""}}}},
            {"GET /profile/blocked-senders", {"/profile/blocked-senders", resource_owner::own}},
            {"POST /profile/blocked-senders",
                {"/profile/blocked-senders", resource_owner::own, {{"sender", "course/5"}}}},
            {"GET /profile/api-keys", {"/profile/api-keys", resource_owner::own}},
            {"POST /profile/api-keys",
                {"/profile/api-keys", resource_owner::own,
                    {{"nonce", new_idempotency_key()}, {"name", "X"}, {"scope-me", "on"}, {"days", ""}}}},
            {"POST /profile/api-keys/revoke",
                {"/profile/api-keys/revoke", resource_owner::annas, {{"key", api_key}}}},
            {"GET /profile/export", {"/profile/export", resource_owner::own}},
            {"POST /profile/delete",
                {"/profile/delete", resource_owner::annas, {{"email", "anna@example.org"}}}},
            {"POST /profile/sessions/end",
                {"/profile/sessions/end", resource_owner::annas, {{"session", session}}}},
            {"GET /profile/identities", {"/profile/identities", resource_owner::own}},
            {"GET /profile/sign-in-methods", {"/profile/sign-in-methods", resource_owner::own}},
            {"GET /login", {"/login"}},
            {"GET /v1/me/questions", {"/v1/me/questions", resource_owner::own}},
            {"GET /help", {"/help"}},
            {"GET /lessons", {"/lessons?q=loop", resource_owner::own}},
            {"GET /help/ask", {"/help/ask", resource_owner::own}},
            {"POST /help/ask", {"/help/ask", resource_owner::own,
                                   {{"nonce", new_idempotency_key()}, {"course", "5"}, {"text", "Why?"}}}},
            {"GET /help/questions/{id}", {"/help/questions/" + anna, resource_owner::annas}},
            {"POST /help/questions/{id}", {"/help/questions/" + anna, resource_owner::annas,
                                              {{"nonce", new_idempotency_key()}, {"text", "And?"}}}},
            {"GET /admin/questions", {"/admin/questions", resource_owner::course_5}},
            {"GET /admin/questions/{id}", {"/admin/questions/" + anna, resource_owner::course_5}},
            {"POST /admin/questions/{id}",
                {"/admin/questions/" + anna, resource_owner::course_5,
                    {{"nonce", new_idempotency_key()}, {"seen", "2"}, {"text", "So."}}}},
            {"POST /admin/questions/{id}/faq",
                {"/admin/questions/" + anna + "/faq", resource_owner::course_5}},
            {"GET /admin/faq", {"/admin/faq?list=course/5", resource_owner::course_5}},
            {"POST /admin/faq", {"/admin/faq", resource_owner::course_5,
                                    {{"list", "course/5"}, {"question", "How?"}, {"answer", "So."}}}},
            {"GET /admin", {"/admin", resource_owner::course_5}},
            {"GET /admin/grants", {"/admin/grants?course=5", resource_owner::course_5}},
            {"GET /admin/analytics", {"/admin/analytics?course=5", resource_owner::course_5}},
            {"GET /admin/analytics/csv",
                {"/admin/analytics/csv?course=5&table=lessons", resource_owner::course_5}},
            {"GET /admin/analytics/students",
                {"/admin/analytics/students?course=5&show=enrolled", resource_owner::course_5}},
            {"GET /admin/analytics/students/csv",
                {"/admin/analytics/students/csv?course=5&show=enrolled", resource_owner::course_5}},
            {"GET /admin/audit-log", {"/admin/audit-log", resource_owner::course_5}},
            {"GET /admin/audit-log/csv", {"/admin/audit-log/csv", resource_owner::course_5}},
            {"GET /admin/students", {"/admin/students?q=anna", resource_owner::course_5}},
            {"POST /admin/students", {"/admin/students", resource_owner::staffs,
                                         {{"nonce", new_idempotency_key()}, {"email", "new@example.net"},
                                             {"first_name", ""}, {"last_name", ""}, {"stepik_user_id", ""},
                                             {"boom_code", "888888888"}, {"locale", "en"}}}},
            {"GET /admin/students/csv", {"/admin/students/csv?q=anna", resource_owner::course_5}},
            {"POST /admin/students/{id}/access-expiry",
                {"/admin/students/" + anna + "/access-expiry", resource_owner::course_5,
                    {{"course", "5"}, {"intent", "set"}, {"access_until", "2090-06-30"},
                        {"reason", reason}}}},
            {"GET /admin/students/{id}/courses/{course_id}/closure",
                {"/admin/students/" + anna + "/courses/5/closure", resource_owner::course_5}},
            {"POST /admin/students/{id}/courses/{course_id}/closure",
                {"/admin/students/" + anna + "/courses/5/closure", resource_owner::course_5,
                    {{"intent", "reopen"}, {"reason", reason}}}},
            {"GET /admin/students/import", {"/admin/students/import", resource_owner::staffs}},
            {"GET /admin/students/imports/{id}",
                {"/admin/students/imports/" + import, resource_owner::course_5}},
            {"POST /admin/students/imports/{id}",
                {"/admin/students/imports/" + import, resource_owner::course_5}},
            {"GET /admin/students/imports/{id}/csv",
                {"/admin/students/imports/" + import + "/csv", resource_owner::course_5}},
            {"GET /admin/students/{id}", {"/admin/students/" + anna, resource_owner::course_5}},
            {"POST /admin/students/{id}/notes",
                {"/admin/students/" + anna + "/notes", resource_owner::course_5,
                    {{"nonce", new_idempotency_key()}, {"course", "5"}, {"text", "Call back."}}}},
            {"POST /admin/students/{id}/notes/{note_id}/delete",
                {"/admin/students/" + anna + "/notes/" + anna + "/delete", resource_owner::course_5}},
            {"POST /admin/students/{id}/lessons",
                {"/admin/students/" + anna + "/lessons", resource_owner::course_5,
                    {{"nonce", new_idempotency_key()}, {"course", "5"}, {"intent", "open"}, {"all", "on"},
                        {"reason", reason}, {"confirmed", "on"}}}},
            {"POST /admin/undo/{id}",
                {"/admin/undo/" + batch, resource_owner::course_5, {{"from", "/admin/students"}}}},
            {"POST /admin/students/{id}/rotate-code",
                {"/admin/students/" + boris + "/rotate-code", resource_owner::course_5,
                    {{"nonce", new_idempotency_key()}, {"reason", reason}}}},
            {"POST /admin/students/{id}/account",
                {"/admin/students/" + boris + "/account", resource_owner::course_5,
                    {{"email", "other@example.net"}, {"first_name", ""}, {"last_name", ""},
                        {"stepik_user_id", "77"}, {"telegram_id", "78"}, {"reason", reason}}}},
            {"POST /admin/students/{id}/roles",
                {"/admin/students/" + boris + "/roles", resource_owner::course_5,
                    {{"intent", "give"}, {"role", "support"}, {"course_id", ""}, {"reason", reason}}}},
            {"POST /admin/students/{id}/sign-out",
                {"/admin/students/" + boris + "/sign-out", resource_owner::course_5, {{"reason", reason}}}},
            {"POST /admin/students/{id}/view-as",
                {"/admin/students/" + anna + "/view-as", resource_owner::course_5, {}}},
            {"GET /admin/students/{id}/view-as/{course_id}/{lesson_id}",
                {"/admin/students/" + anna + "/view-as/5/501", resource_owner::course_5}},
            {"GET /admin/problems", {"/admin/problems", resource_owner::course_5}},
            {"GET /admin/problems/students",
                {"/admin/problems/students?course=5&kind=video_missing", resource_owner::course_5}},
            {"GET /admin/problems/failures",
                {"/admin/problems/failures?course=5&for=person&reason=geheimer%20Grund",
                    resource_owner::course_5}},
            {"POST /admin/problems/failures",
                {"/admin/problems/failures", resource_owner::course_5,
                    {{"course", "5"}, {"for", "person"}, {"cause", "geheimer Grund"}, {"reason", reason}}}},
            {"POST /admin/problems/audits", {"/admin/problems/audits", resource_owner::course_5,
                                                {{"course", "5"}, {"intent", "look"}, {"reason", reason}}}},
            {"POST /admin/problems/devices",
                {"/admin/problems/devices", resource_owner::course_5, {{"course", "5"}, {"user", anna}}}},
            {"GET /admin/problems/external-buyers",
                {"/admin/problems/external-buyers?course=5", resource_owner::course_5}},
            {"POST /admin/problems/external-buyers",
                {"/admin/problems/external-buyers", resource_owner::course_5,
                    {{"course", "5"}, {"intent", "leave"}, {"reason", reason}}}},
            {"GET /admin/search", {"/admin/search?q=anna", resource_owner::course_5}},
            {"GET /admin/courses", {"/admin/courses", resource_owner::course_5}},
            {"GET /admin/courses/connect", {"/admin/courses/connect?course=5", resource_owner::course_5}},
            {"POST /admin/courses/connect",
                {"/admin/courses/connect", resource_owner::course_5,
                    {{"course", "5"}, {"client_id", "client"}, {"client_secret", ""}, {"api_key", ""},
                        {"subscription", ""}, {"save_anyway", "on"}}}},
            {"GET /admin/courses/{course_id}", {"/admin/courses/5", resource_owner::course_5}},
            {"POST /admin/courses/{course_id}",
                {"/admin/courses/5", resource_owner::course_5,
                    {{"title", "Geheimkurs"}, {"sweep_interval_seconds", "60"}, {"access_until", ""}}}},
            {"GET /admin/courses/{course_id}/team", {"/admin/courses/5/team", resource_owner::course_5}},
            {"POST /admin/courses/{course_id}/team/invitations",
                {"/admin/courses/5/team/invitations", resource_owner::course_5,
                    {{"nonce", new_idempotency_key()}, {"right-students", "on"}}}},
            {"POST /admin/courses/{course_id}/team/invitations/{id}",
                {"/admin/courses/5/team/invitations/" + anna, resource_owner::course_5,
                    {{"intent", "withdraw"}}}},
            {"POST /admin/courses/{course_id}/team/members/{id}",
                {"/admin/courses/5/team/members/" + boris, resource_owner::course_5, {{"intent", "remove"}}}},
            {"POST /admin/courses/{course_id}/team/leave",
                {"/admin/courses/5/team/leave", resource_owner::course_5}},
            {"GET /admin/courses/{course_id}/former-students",
                {"/admin/courses/5/former-students", resource_owner::course_5}},
            {"POST /admin/courses/{course_id}/former-students",
                {"/admin/courses/5/former-students", resource_owner::course_5,
                    {{"nonce", new_idempotency_key()}, {"people", anna}, {"reason", reason}}}},
            {"POST /admin/courses/{course_id}/contact",
                {"/admin/courses/5/contact", resource_owner::course_5, {{"contact", "@geheim"}}}},
            {"GET /admin/courses/{course_id}/probe", {"/admin/courses/5/probe", resource_owner::course_5}},
            {"POST /admin/courses/{course_id}/probe", {"/admin/courses/5/probe", resource_owner::course_5}},
            {"POST /admin/courses/{course_id}/setup-checklist",
                {"/admin/courses/5/setup-checklist", resource_owner::course_5}},
            {"GET /admin/courses/{course_id}/media/import",
                {"/admin/courses/5/media/import", resource_owner::course_5}},
            {"POST /admin/courses/{course_id}/media", {"/admin/courses/5/media", resource_owner::course_5,
                                                          {{"step", "look"}, {"table", "501;AAAAAAAA"}}}},
            {"GET /admin/courses/{course_id}/media/csv",
                {"/admin/courses/5/media/csv", resource_owner::course_5}},
            {"GET /admin/courses/{course_id}/media/select",
                {"/admin/courses/5/media/select", resource_owner::course_5}},
            {"POST /admin/courses/{course_id}/media/select",
                {"/admin/courses/5/media/select", resource_owner::course_5}},
            {"POST /admin/courses/{course_id}/media/lesson",
                {"/admin/courses/5/media/lesson", resource_owner::course_5,
                    {{"lesson", "504"}, {"video-0", "EEEEEEEE"}}}},
            {"POST /admin/courses/{course_id}/media/upload",
                {"/admin/courses/5/media/upload", resource_owner::course_5,
                    {{"lesson", "504"}, {"show_id", "01900000-0000-7000-8000-000000000035"}}}},
            {"POST /admin/courses/{course_id}/media/remedy",
                {"/admin/courses/5/media/remedy", resource_owner::course_5,
                    {{"action", "needs_no_video"}, {"lesson", "501"}}}},
            {"GET /admin/courses/{course_id}/settings",
                {"/admin/courses/5/settings", resource_owner::course_5}},
            {"POST /admin/courses/{course_id}/transfer",
                {"/admin/courses/5/transfer", resource_owner::course_5, {{"email", "new@example.net"}}}},
            {"POST /admin/courses/{course_id}/subscription",
                {"/admin/courses/5/subscription", resource_owner::course_5,
                    {{"subscription_code", "SINGLE"}}}},
            {"POST /admin/courses/{course_id}/subscription/type",
                {"/admin/courses/5/subscription/type", resource_owner::course_5,
                    {{"code", "SINGLE"}, {"kind", "single"}}}},
            {"GET /admin/courses/{course_id}/lessons/{lesson_id}/description",
                {"/admin/courses/5/lessons/501/description", resource_owner::course_5}},
            {"POST /admin/courses/{course_id}/lessons/{lesson_id}/description",
                {"/admin/courses/5/lessons/501/description", resource_owner::course_5,
                    {{"description", "Slides"}}}},
            {"GET /admin/courses/{course_id}/lessons/{lesson_id}/video",
                {"/admin/courses/5/lessons/501/video", resource_owner::course_5}},
            {"GET /admin/courses/{course_id}/lessons/{lesson_id}/preview",
                {"/admin/courses/5/lessons/501/preview", resource_owner::course_5}},
            {"POST /admin/courses/{course_id}/lessons/{lesson_id}/preview",
                {"/admin/courses/5/lessons/501/preview", resource_owner::course_5}},
            {"POST /admin/courses/{course_id}/lessons/{lesson_id}/playback",
                {"/admin/courses/5/lessons/501/playback", resource_owner::course_5,
                    {{"confirmed_by", "author"}}}},
            {"GET /admin/courses/{course_id}/preview",
                {"/admin/courses/5/preview", resource_owner::course_5}},
            {"POST /admin/courses/{course_id}/preview",
                {"/admin/courses/5/preview", resource_owner::course_5}},
            {"GET /admin/courses/{course_id}/lessons/{lesson_id}/free",
                {"/admin/courses/5/lessons/501/free", resource_owner::course_5}},
            {"POST /admin/courses/{course_id}/lessons/{lesson_id}/free",
                {"/admin/courses/5/lessons/501/free", resource_owner::course_5, {{"free", "on"}}}},
            {"GET /admin/courses/{course_id}/rules", {"/admin/courses/5/rules", resource_owner::course_5}},
            {"POST /admin/courses/{course_id}/rules",
                {"/admin/courses/5/rules", resource_owner::course_5,
                    {{"step", "save"}, {"place", "course"}, {"rule", "always"}, {"days", ""}}}},
            {"POST /admin/courses/{course_id}/resume",
                {"/admin/courses/5/resume", resource_owner::course_5, {{"action", "resume"}}}},
            {"GET /admin/courses/{course_id}/calendar",
                {"/admin/courses/5/calendar", resource_owner::course_5}},
            {"POST /admin/courses/{course_id}/calendar",
                {"/admin/courses/5/calendar", resource_owner::course_5,
                    {{"step", "save"}, {"place", "course"}, {"not_before", "2030-01-07T09:00"}}}},
        };
    }

    // Tested with what they need, each in a test of its own: sign-in and sign-out, streams, one-time links, the
    // broker.
    static bool is_tested_elsewhere(const std::string& route)
    {
        static const std::set<std::string> list{"POST /login", "POST /logout",
            "GET /profile/sessions/end-all", "POST /profile/sessions/end-all", "GET /dashboard/updates",
            "GET /v1/me/stream", "GET /play/{secret_id}", "POST /play/{secret_id}",
            "POST /play/{secret_id}/watched", "GET /posters/{poster_id}", "GET /admin/school",
            "POST /admin/school", "POST /admin/problems/write-pause", "GET /admin/grants/stream",
            "GET /admin/updates", "GET /login/link", "POST /login/link", "GET /login/google",
            "GET /login/google/callback", "GET /login/telegram", "GET /login/telegram/callback",
            "GET /login/stepik", "GET /login/stepik/callback", "GET /login/telegram/widget",
            "POST /profile/identities/{method}/link", "POST /profile/identities/{method}/unlink",
            "GET /admin/problems/dead-letters", "POST /admin/problems/dead-letters",
            "GET /admin/problems/redrives/{redrive_id}", "POST /admin/students/import", "GET /login/password",
            "POST /login/password", "GET /login/password/email", "POST /login/password/email",
            "GET /login/password/set", "POST /login/password/set", "GET /profile/password",
            "POST /profile/password/email", "POST /profile/password/remove", "GET /profile/email",
            "POST /profile/email", "GET /profile/email/confirm", "POST /profile/email/confirm",
            "POST /admin/guest-emails/{id}", "GET /admin/events/{id}/guests",
            "POST /admin/events/{id}/guests", "POST /admin/students/imports/{id}/emails",
            "POST /admin/courses/{course_id}/archive", "GET /course-transfers/{course_id}",
            "POST /course-transfers/{course_id}", "GET /team-invitations/{secret_code}",
            "POST /team-invitations/{secret_code}", "GET /block-sender", "POST /block-sender",
            "POST /admin/students/{id}/stepik", "POST /profile/identities/telegram/bot",
            "GET /connect/telegram", "POST /admin/students/{id}/invitation",
            "POST /admin/students/{id}/sign-in-link", "GET /admin/students/{id}/merge",
            "POST /admin/students/{id}/merge", "POST /login/stepik/account", "POST /profile/password",
            "GET /login/reauthenticate", "POST /login/reauthenticate", "GET /login/email",
            "POST /login/email", "POST /login/email/code", "GET /login/email/link", "POST /login/email/link",
            "GET /login/add-method", "GET /connect/stepik", "GET /profile/merge", "POST /profile/merge",
            "POST /profile/merge/begin", "POST /login/reauthenticate/email", "GET /login/resume",
            "GET /login/second-factor", "POST /login/second-factor", "GET /profile/second-factor",
            "POST /profile/second-factor", "POST /profile/second-factor/codes",
            "POST /profile/second-factor/off", "GET /profile/second-factor/bot",
            "POST /profile/second-factor/bot"};
        return list.contains(route) || is_api_route(route) ||
               route.contains(" /app"); // the Mini App has tokens of its own: mini_app_pgtest
    }
};

page_response send_attempt(
    test_browser& browser, const std::string& route, const attempt& route_attempt, const std::string& csrf)
{
    if (route.starts_with("GET "))
        return browser.get(route_attempt.target);
    auto form = route_attempt.form;
    form.insert(form.begin(), {"csrf", csrf});
    return browser.post(route_attempt.target, form);
}

std::vector<std::string> all_routes(running_gateway& gateway)
{
    std::vector<std::string> out;
    for (const auto& r : routes(gateway.wiring()))
        out.push_back(r.method + " " + r.pattern);
    return out;
}

} // namespace

TEST_CASE("no route exposes or changes another user's data", "[with-all][slow]")
{
    authorization_fixture school;
    const auto attempts = school.attempts_by_route();
    test_browser anonymous(school.gateway);
    auto boris = school.signed_in_browser("boris@example.net", "222222222");
    auto clara = school.signed_in_browser("clara@example.net", "333333333");
    auto dora = school.signed_in_browser("dora@example.net", "444444444");
    auto emil = school.signed_in_browser("emil@example.net", "555555555");
    const auto boris_csrf = boris.csrf();
    const auto clara_csrf = clara.csrf();
    const auto dora_csrf = dora.csrf();

    for (const auto& route : all_routes(school.gateway)) {
        INFO(route);
        if (is_api_route(route)) {
            const auto method = route.substr(0, route.find(' '));
            auto target = route.substr(method.size() + 1);
            for (auto at = target.find('{'); at != target.npos; at = target.find('{'))
                target.replace(at, target.find('}') - at + 1, "5");
            CHECK(anonymous.send(method, target, "{}").status == 401);
            CHECK(emil.send(method, target, "{}").status == 401); // a session is no token
            continue;
        }
        if (authorization_fixture::is_tested_elsewhere(route))
            continue;
        const auto found = attempts.find(route);
        if (found == attempts.end()) {
            FAIL_CHECK("nobody says who may use " + route);
            continue;
        }
        const auto& route_attempt = found->second;
        if (route_attempt.owner == resource_owner::open)
            continue;
        const auto before = school.gateway.database_snapshot();
        const auto refused = [&](test_browser& browser, const std::string& csrf) {
            auto page = send_attempt(browser, route, route_attempt, csrf);
            for (const auto& field : route_attempt.form) // a form comes back with what its sender has typed
                if (const auto at = page.text.find("value=\"" + field.second + "\"");
                    at != page.text.npos && page.status == 422)
                    page.text.erase(at, field.second.size() + 8);
            INFO(page.status << " " << page.text.substr(0, 300));
            CHECK(page.status < 500);
            CHECK_FALSE(authorization_fixture::leaks_private_data(page));
            // Everybody may download the own part of the log and the own students.
            school.gateway.sql("delete from accounts.audit_log where action = 'audit_log.download' "
                               "or after->>'table' = 'progress'");
            if (route_attempt.owner != resource_owner::own)
                CHECK(school.gateway.database_snapshot() == before);
            return page.status;
        };
        CHECK(refused(anonymous, "x") != 200);
        if (route_attempt.owner == resource_owner::own)
            continue; // others see themselves there, in the tests of each page
        refused(boris, boris_csrf);
        if (route_attempt.owner == resource_owner::annas)
            refused(clara, clara_csrf);
        if (route_attempt.owner == resource_owner::staffs)
            continue; // an author is staff; support, below, is rejected where something changes
        if (route_attempt.owner == resource_owner::course_5)
            refused(clara, clara_csrf); // may come in, and sees her own course there
        // Support is read-only. Viewing the site as a student counts as a read, and is audited.
        if (route.starts_with("POST ") && route != "POST /admin/students/{id}/view-as")
            refused(dora, dora_csrf);
    }
}

TEST_CASE("requests that were denied to others succeed for an authorized user", "[with-all][slow]")
{
    authorization_fixture school;
    auto emil = school.signed_in_browser("emil@example.net", "555555555");
    const auto emil_csrf = emil.csrf();
    const auto anna_csrf = school.browser.csrf();
    const auto attempts = school.attempts_by_route();
    // Anna signed up with Stepik and gave no email address: the placeholder address is never shown.
    school.gateway.sql(
        "update accounts.users set email = 'stepik-900@no-mail.invalid' where id = '" + school.anna + "'");
    for (const auto& [route, route_attempt] : attempts) {
        // The account goes last, with it its session.
        if (route_attempt.owner == resource_owner::open || route == "POST /profile/delete" ||
            route == "POST /profile/sessions/end")
            continue;
        INFO(route);
        const bool hers =
            route_attempt.owner == resource_owner::annas || route_attempt.owner == resource_owner::own;
        school.gateway.sql("delete from accounts.audit_log where action like '%.download'");
        const auto page =
            send_attempt(hers ? school.browser : emil, route, route_attempt, hers ? anna_csrf : emil_csrf);
        INFO(page.text.substr(0, 300));
        CHECK(page.status < 400);
        if (!route.contains(" /v1/")) // the API returns it, and clients recognize its domain
            CHECK_FALSE(page.contains("no-mail.invalid"));
        CHECK((page.status != 302 || page.header("Location").find("/login") == std::string::npos));
        // Each download is recorded once; the table of all students, once for each course in it, because an author
        // reads only the audit rows of their own course.
        if (page.header("Content-Disposition").starts_with("attachment"))
            CHECK(school.gateway.count_rows("accounts.audit_log where action like '%.download'") ==
                  (route == "GET /admin/students/csv" ? school.gateway.count_rows("catalog.v_course_titles")
                                                      : 1));
    }
    CHECK(send_attempt(school.browser, "POST", attempts.at("POST /profile/delete"), anna_csrf).status == 200);
}

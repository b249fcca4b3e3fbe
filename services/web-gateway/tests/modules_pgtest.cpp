// What web-gateway shows with and without modules.
#include "classroom_fixture.hpp"

#include "routes.hpp"

#include "coursegate/slices/enabled_modules.hpp"

#include <algorithm>

using namespace coursegate;
using namespace coursegate::web_gateway::tests;

TEST_CASE("links, permissions, scopes, audit filters and routes of a module exist only while it is enabled",
    "[modules][slow]")
{
    const bool has_modules = GENERATE(false, true);
    const slices::scoped_modules modules(has_modules ? slices::all_modules() : slices::module_set());
    classroom school;
    school.gateway.wiring().urls.has_mini_app = true;
    for (const auto& s : slices::enabled_slices())
        std::ranges::copy(s.navigation, std::back_inserter(school.gateway.wiring().navigation));
    school.assign_role(school.anna, R"({"role": "author", "course_id": 5})");
    school.sign_in();

    const std::pair<std::string, std::string> of_modules[] = {
        {"/admin/courses/5", "/admin/rewards/templates?course=5\">Certificate<"},
        {"/admin/courses/5", "/admin/sales/new-product?course=5\">Sell<"},
        {"/admin/courses/5/team", "right-homework"},
        {"/admin/courses/5/team", "right-refunds"},
        {"/admin/courses/5/team", "promo codes"},
        {"/admin/audit-log", "Webhook created"},
        {"/profile/api-keys", "Certificates, exams and leaderboards"},
        {"/app", "/shop"},
    };
    for (const auto& [path, text] : of_modules) {
        CAPTURE(path, text);
        const auto page = school.browser.get(path);
        CHECK(page.status == 200);
        CHECK(page.contains(text) == has_modules);
    }
    const auto served = web_gateway::routes(school.gateway.wiring());
    for (const std::string path : {"/v1/courses/{course_id}/uploads", "/admin/guest-emails/{id}"})
        CHECK((std::ranges::count(served, path, &http::route::pattern) == 1) == has_modules);
    for (const auto* path : {"/dashboard", "/lessons/501", "/profile", "/admin/students?audience=expiring:7"})
        CHECK(school.browser.get(path).status == 200);
}

TEST_CASE("without modules, Health names a stopped daemon to support staff", "[modules]")
{
    const slices::scoped_modules none(slices::module_set{});
    classroom school;
    school.assign_role(school.anna, R"({"role": "support"})");
    school.sign_in();
    const auto health = school.browser.get("/admin/problems");
    CHECK(health.contains("A service is not running"));
    CHECK(health.contains(" · stepik-sync"));
    for (const std::string name : {"web-gateway", "telegram-bot", "billing"}) // running, not set up, disabled
        CHECK_FALSE(health.contains(" · " + name));
}

TEST_CASE("without modules, problems reach Today and Health", "[modules]")
{
    const slices::scoped_modules none(slices::module_set{});
    classroom school;
    school.assign_role(school.anna, R"({"role": "author", "course_id": 5})");
    school.sign_in();
    const auto health = school.browser.get("/admin/problems");
    CHECK(health.contains("Some systems are having problems"));
    CHECK(health.contains("A service is not running"));
    CHECK_FALSE(health.contains("stepik-sync"));

    school.set_grant(502, "failed");
    school.gateway.sql("update fixture.v_grants set provider_reason = 'user not found', updated_at = now()");
    for (const auto* path : {"/admin", "/admin/problems"})
        CHECK_THAT(school.browser.get(path).text, Catch::Contains("1 video could not be unlocked"));
}

TEST_CASE("the dashboard links to the next step towards a certificate", "[modules][with-rewards]")
{
    classroom school;
    school.sign_in();
    CHECK_FALSE(school.dashboard().contains("certificate"));
    school.gateway.sql(R"(
    insert into rewards.certificate_templates (template_id, courses, language, title, text, signer, signer_role, is_enabled, since)
      values (gen_random_uuid(), '{5}', 'en', 'Python', '', 'Boris', '', true, now()))");
    CHECK(school.dashboard().contains("href=\"/certificates\">View requirements<"));
    school.gateway.sql(R"(
    insert into rewards.certificates (certificate_id, template_id, user_id, code, state, missing, earned_at)
      select id, template_id, id, 'ABCDEFGHJKMN', 'earned', '{name}', now() from rewards.certificate_templates, accounts.users)");
    CHECK(school.dashboard().contains("href=\"/certificates\">Get certificate<"));
    school.gateway.sql(
        "update rewards.certificates set state = 'issued', missing = '{}', issued_at = now(), version = 1");
    CHECK(school.dashboard().contains("href=\"/certificates/ABCDEFGHJKMN\">View your certificate<"));
}

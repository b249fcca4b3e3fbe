// Security logging: the source and method of failed attempts, without secrets.
#include "fake_identity_providers.hpp"

#include "coursegate/testkit/captured_log.hpp"

using namespace coursegate;
using namespace coursegate::web_gateway;
using namespace coursegate::web_gateway::tests;

namespace {

// The last line of a kind with this value.
nlohmann::json find_log_line(const testkit::captured_log& log, const std::string& message,
    const std::string& field, const std::string& value)
{
    nlohmann::json out;
    for (const auto& text : log.lines())
        if (auto line = nlohmann::json::parse(text);
            line["message"] == message && line.value(field, "") == value)
            out = std::move(line);
    return out;
}

} // namespace

TEST_CASE("every failed sign-in is logged with its method and network, and no secret")
{
    site_with_providers fixture;
    fixture.add_account("anna@example.org", "123456789");
    const std::string token(64, 'a');
    const testkit::captured_log log;
    auto browser = fixture.new_browser();
    browser.sign_in("Anna@Example.org", "987654321");
    browser.post(
        "/login/password", {{"csrf", "x"}, {"email", "anna@example.org"}, {"password", "a wrong password"}});
    browser.get("/login/link?token=" + token);
    fixture.sign_in("google", browser, "nobody");
    fixture.sign_in("stepik", browser, "bad");
    browser.get("/login/telegram/callback?id=1&auth_date=1&hash=" + token);
    browser.post("/app/session", {{"init_data", "id=1&hash=" + token}});
    browser.get("/v1/me", {{"Authorization", "Bearer " + token}});
    browser.get("/v1/users", {{"Authorization", "Bearer " + token}});

    for (const auto* method :
        {"code", "password", "link", "google", "stepik", "telegram", "mini_app", "api_key"})
    {
        const auto line = find_log_line(log, "sign-in failed", "method", method);
        INFO(method << " " << line);
        CHECK(line.value("network", "") == "127.0.0.0/24");
        CHECK_FALSE(line.value("request_id", "").empty());
        CHECK_FALSE(line.value("outcome", "").empty());
    }
    const auto by_code = find_log_line(log, "sign-in failed", "method", "code");
    CHECK(by_code.value("account", "").size() == 16);
    CHECK(by_code["account"] == find_log_line(log, "sign-in failed", "method", "password")["account"]);
    for (const auto* secret : {"example.org", "987654321", "a wrong password", token.c_str()})
        CHECK_FALSE(log.has(secret));
}

TEST_CASE("a forbidden request is logged with its caller")
{
    site_with_providers fixture;
    const auto id = fixture.add_account("anna@example.org", "123456789");
    auto browser = fixture.new_browser();
    browser.sign_in("anna@example.org", "123456789");
    const testkit::captured_log log;
    CHECK(browser.get("/admin/students").status == 403);
    CHECK(browser.get("/admin/audit-log/csv").status == 403);
    const auto line = find_log_line(log, "refused", "path", "/admin/audit-log/csv");
    INFO(line);
    CHECK(line.value("caller", "") == "user/" + id);
    CHECK(line.value("network", "") == "127.0.0.0/24");
    CHECK(line.value("status", 0) == 403);
}

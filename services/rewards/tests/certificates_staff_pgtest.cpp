// The staff's pages and API of templates and certificates.
#include "fixture.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/images/image_reencoding.hpp"
#include "coursegate/testkit/openapi.hpp"

#include <catch2/catch.hpp>
#include <nlohmann/json.hpp>

#include <map>

namespace coursegate::rewards::tests {
namespace {

struct certificate_admin_fixture : school
{
    using page_response = testkit::fake_gateway::test_response;
    const std::string id = base::to_string(base::new_uuid());
    const std::string page = "/admin/rewards/templates/" + id;
    const std::string api = "/v1/certificate-templates/" + id;
    const testkit::openapi api_spec{"services/rewards/openapi.yaml"};

    page_response submit_template_form(const site::visitor& who, std::map<std::string, std::string> entered)
    {
        entered.insert({{"title", ""}, {"text", ""}, {"language", "en"}, {"signer", "Clara"},
            {"signer_role", ""}, {"courses-5", "on"}});
        std::erase_if(entered, [](const auto& field) { return field.second == "unticked"; });
        return gateway.post(who, page, testkit::fake_gateway::fields(entered.begin(), entered.end()));
    }
    // Checks the status, and validates the response against the OpenAPI description.
    nlohmann::json call_api(const site::visitor& who, const std::string& method, const std::string& target,
        int status, const std::string& body = "")
    {
        const auto got = gateway.call(who, method, target, body);
        INFO(method << " " << target << ": " << got.text);
        CHECK(got.status == status);
        auto out = got.text.empty() ? nlohmann::json() : nlohmann::json::parse(got.text);
        CHECK(api_spec.validate_response(method, target, got.status, out) == "");
        return out;
    }
    std::int64_t count_issued()
    {
        run_issuance_worker();
        return query_number("select count(*) from rewards.certificates where state = 'issued'");
    }
};

} // namespace

using Catch::Contains;

TEST_CASE(
    "a certificate template previews how many certificates it issues, and never issues more than previewed",
    "[templates]")
{
    certificate_admin_fixture s;
    s.clara.authors_of = {5, 6};
    s.finish_course(s.add_student("Anna", "Petrova"));
    s.finish_course(s.add_student("", ""));
    s.add_student("Maximiliane", "Hohenzollern-Sigmaringen");
    const auto fresh = s.gateway.get(s.clara, "/admin/rewards/new-template").text;
    CHECK_THAT(fresh, Contains("Enabling it issues 1 certificate now.") && Contains("no name provided: 1") &&
                          Contains("Maximiliane Hohenzollern-Sigmaringen") &&
                          Contains("has successfully completed"));

    s.finish_course(s.add_student("Boris", "Late")); // while the author looks at the page
    CHECK_THAT(s.submit_template_form(s.clara, {{"what", "on"}, {"counted", "1"}}).text,
        Contains("Not saved: more students") && Contains("issues 2 certificates now"));
    CHECK_THAT(s.submit_template_form(s.clara, {{"what", "preview"}, {"language", "ru"}}).text,
        Contains("за окончание курса"));
    CHECK(s.submit_template_form(s.clara, {{"title", std::string(201, 'x')}}).status == 422);
    CHECK(s.submit_template_form(s.clara, {{"courses-5", "unticked"}}).status == 422);
    CHECK(s.query_number("select count(*) from rewards.certificate_templates") == 0);

    // Nobody has finished both courses. Dropping one is a change that gives certificates.
    CHECK(s.submit_template_form(s.clara, {{"what", "on"}, {"courses-6", "on"}}).status == 303);
    CHECK(s.count_issued() == 0);
    CHECK_THAT(
        s.submit_template_form(s.clara, {}).text, Contains("Saving this change issues 2 certificates now."));
    CHECK(s.count_issued() == 0);
    CHECK(s.submit_template_form(s.clara, {{"counted", "2"}, {"tells", "on"}}).status == 303);
    CHECK(s.count_issued() == 2);
    CHECK(s.query_number("select count(*) from rewards.outbox where type like '%notification_requested%'") >=
          2);
    CHECK(s.query_number("select count(*) from rewards.v_today where kind = 'certificate_issued'") == 2);
    const auto audited = s.count_events("audit_entry_created");
    CHECK(s.submit_template_form(s.clara, {{"what", "on"}}).status == 303);
    CHECK(s.count_events("audit_entry_created") == audited);

    const images::bitmap dot{1, 1, {0, 0, 0, 255}};
    const auto png = base::to_base64(images::encode_png(dot, images::poster_limits));
    s.call_api(s.clara, "PUT", s.api + "/signature", 204, R"({"picture": ")" + png + "\"}");
    CHECK(s.call_api(s.clara, "PUT", s.api + "/signature", 400, R"({"picture": "AAAA"})")["field"] ==
          "picture");
    CHECK(s.call_api(s.clara, "GET", s.api, 200)["has_signature"] == true);
    CHECK(s.gateway.get(s.clara, s.page + "/sample.pdf").text.starts_with("%PDF"));
    CHECK(s.gateway.get(s.anonymous_visitor(), "/certificates/signatures/%FF").status < 500);
    s.call_api(s.clara, "PUT", s.api + "/signature", 204, R"({"picture": ""})");
    CHECK(s.query_number("select count(*) from rewards.signature_pictures") == 0);

    CHECK(s.gateway.post(s.clara, s.page + "/off", {}).status == 303);
    s.call_api(s.clara, "DELETE", s.api, 409);
    s.sql("update learning.stepik_lessons set gradable_steps = 0 where course_id = 6");
    CHECK_THAT(s.gateway.get(s.clara, "/admin/rewards/new-template").text,
        Contains("“Course 6” cannot be completed"));

    const auto other = "/v1/certificate-templates/" + base::to_string(base::new_uuid());
    CHECK(s.call_api(s.clara, "PUT", other, 200,
              R"({"courses": [5], "is_enabled": true, "dry_run": true})")["forecast"]["eligible_now"] == 2);
    s.call_api(s.clara, "GET", other, 404);
    s.call_api(s.clara, "PUT", other, 200, R"({"courses": [5]})");
    s.call_api(s.clara, "DELETE", other, 204);
    CHECK(s.call_api(s.clara, "GET", "/v1/certificate-templates", 200)["templates"].size() == 1);
    for (int n = 1; n < 20; ++n)
        s.add_template("is_enabled = false");
    CHECK(s.call_api(s.clara, "PUT", other, 409, R"({"courses": [5]})")["error"] == "limit_reached");
}

TEST_CASE("the staff find, correct and revoke the certificates of their own courses only", "[templates]")
{
    certificate_admin_fixture s;
    s.call_api(s.clara, "PUT", s.api, 200, R"({"courses": [5], "is_enabled": true})");
    const auto anna = s.add_student("Anna", "Geheim");
    s.finish_course(anna);
    s.finish_course(s.add_student("Old", "Timer"), 5, "now() - interval '8 days'");
    s.finish_course(s.add_student("", ""), 5, "now() - interval '2 days'");
    const auto held = base::to_string(s.certificate_of(anna).certificate_id);
    const auto page = "/admin/rewards/certificates/" + held;
    const auto api = "/v1/certificates/" + held;
    const auto list = [&](const std::string& query) {
        return s.gateway.get(s.clara, "/admin/rewards" + query).text;
    };
    CHECK_THAT(list("?show=week"), Contains("Anna Geheim") && !Contains("Old Timer"));
    CHECK_THAT(list("?show=earned"), Contains("Pending: student name") && !Contains("Anna Geheim"));
    CHECK_THAT(s.gateway.get(s.clara, "/v1/certificates?q=timer").text,
        Contains("Old Timer") && !Contains("Anna Geheim"));
    CHECK_THAT(list(""), Contains(page));
    CHECK_THAT(list("/csv"), Contains("Anna Geheim," + anna.email + ",Course 5,issued"));
    CHECK(s.query_number(
              "select count(*) from rewards.outbox o where o::text like '%certificate.download%'") == 1);
    CHECK(
        s.query_number("select count(*) from rewards.v_today where kind = 'certificate_without_name'") == 1);
    const auto first = s.call_api(s.clara, "GET", "/v1/certificates?limit=2", 200);
    const auto cursor = base::percent_encode(first["next_cursor"].get<std::string>());
    CHECK(s.call_api(s.clara, "GET", "/v1/certificates?cursor=" + cursor, 200)["certificates"][0]["name"] ==
          "Old Timer");
    s.call_api(s.clara, "GET", "/v1/certificates?cursor=x", 400);

    // The author of course 6 is in Clara's team, and may edit her course, but not see her students.
    auto rival = testkit::team_member(s, 5, {"course", "exports"});
    rival.roles = {"author"};
    rival.authors_of = {6};
    s.sql("delete from learning.enrollments where course_id = 6");
    CHECK_THAT(s.gateway.get(rival, "/admin/rewards/csv").text, Catch::StartsWith("\xef\xbb\xbfName,Email,"));
    for (const auto& path : {std::string("/admin/rewards"), std::string("/admin/rewards/csv"), page, s.page,
             std::string("/v1/certificates"), api})
        CHECK_THAT(s.gateway.get(rival, path).text, !Contains("Geheim"));
    s.call_api(rival, "POST", api + "/revoke", 404, R"({"reason": "x"})");
    s.call_api(rival, "PUT", s.api, 409, R"({"courses": [6]})");
    s.call_api(rival, "PUT", s.api, 409, R"({"courses": [5, 6]})");
    // A price needs the `sales` permission. A certificate that is sold without a product is an error on its page.
    const std::string sold = R"({"courses": [5], "is_sold": true})";
    s.call_api(rival, "PUT", s.api, 400, sold);
    s.call_api(s.clara, "PUT", s.api, 200, sold);
    const auto for_member = s.gateway.get(rival, s.page).text;
    CHECK_THAT(
        for_member, Contains("not available for purchase") && Contains(R"(name="is_sold" value="on")"));
    CHECK_THAT(for_member, !Contains("/admin/sales"));
    s.call_api(rival, "PUT", s.api, 400, R"({"courses": [5], "is_sold": false})");
    s.call_api(s.clara, "PUT", s.api, 200, R"({"courses": [5], "is_sold": false})");
    rival.teams.clear();
    s.call_api(rival, "PUT", s.api, 404, R"({"courses": [6]})");
    const auto own = "/v1/certificate-templates/" + base::to_string(base::new_uuid());
    s.call_api(rival, "PUT", own, 404, R"({"courses": [5, 6], "dry_run": true})");
    s.sql(
        "insert into rewards.exams (exam_id, course_id, title, questions_per_attempt, minutes, pass_percent, attempt_count, retake_wait_minutes)"
        " values ('" +
        s.id + "', 5, 'Final', 1, 1, 1, 1, 0)");
    CHECK(s.call_api(rival, "PUT", own, 400, R"({"courses": [6], "exam_id": ")" + s.id + "\"}")["field"] ==
          "exam_id");
    // A template with the id of Clara's exam would let the rival sell its attempts.
    s.sql("update rewards.exams set exam_id = gen_random_uuid()");
    s.call_api(rival, "PUT",
        "/v1/certificate-templates/" + s.query_value("select exam_id from rewards.exams"), 409,
        R"({"courses": [6], "is_sold": true})");
    auto support = school::anonymous_visitor();
    support.user_id = base::new_uuid();
    support.roles = {"support"};
    CHECK_THAT(s.gateway.get(support, page).text, Contains("Anna Geheim") && !Contains("<form"));
    s.call_api(support, "PUT", api + "/name", 403, R"({"name": "Eve"})");

    CHECK(s.gateway.post(s.clara, page + "/name", {{"name", "<b>"}}).status == 422);
    for (int again = 0; again < 2; ++again)
        CHECK(s.call_api(s.clara, "PUT", api + "/name", 200, R"({"name": "Anna Offen"})")["version"] == 2);
    CHECK(s.gateway.post(s.clara, page + "/revoke", {{"reason", "Copied"}}).status == 303);
    CHECK_THAT(s.gateway.get(s.clara, page).text, Contains("Copied") && Contains("/restore"));
    CHECK_THAT(list("?show=revoked"), Contains("Anna Offen"));
    CHECK(s.call_api(s.clara, "POST", api + "/restore", 200)["state"] == "issued");
}

} // namespace coursegate::rewards::tests

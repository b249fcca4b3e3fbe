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

    // `fields` override the defaults; the value "unticked" removes a field.
    page_response submit_template_form(const site::visitor& viewer, std::map<std::string, std::string> fields)
    {
        fields.insert({{"title", ""}, {"text", ""}, {"language", "en"}, {"signer", "Clara"},
            {"signer_role", ""}, {"courses-5", "on"}});
        std::erase_if(fields, [](const auto& field) { return field.second == "unticked"; });
        return gateway.post(viewer, page, testkit::fake_gateway::fields(fields.begin(), fields.end()));
    }
    // Checks the status, and validates the response against the OpenAPI description.
    nlohmann::json call_api(const site::visitor& viewer, const std::string& method, const std::string& target,
        int status, const std::string& body = "")
    {
        const auto response = gateway.call(viewer, method, target, body);
        INFO(method << " " << target << ": " << response.text);
        CHECK(response.status == status);
        auto out = response.text.empty() ? nlohmann::json() : nlohmann::json::parse(response.text);
        CHECK(api_spec.validate_response(method, target, response.status, out) == "");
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
    certificate_admin_fixture school;
    school.clara.authors_of = {5, 6};
    school.finish_course(school.add_student("Anna", "Petrova"));
    school.finish_course(school.add_student("", ""));
    school.add_student("Maximiliane", "Hohenzollern-Sigmaringen");
    const auto fresh = school.gateway.get(school.clara, "/admin/rewards/new-template").text;
    CHECK_THAT(fresh, Contains("Enabling it issues 1 certificate now.") && Contains("no name provided: 1") &&
                          Contains("Maximiliane Hohenzollern-Sigmaringen") &&
                          Contains("has successfully completed"));

    school.finish_course(school.add_student("Boris", "Late")); // while the author looks at the page
    CHECK_THAT(school.submit_template_form(school.clara, {{"intent", "on"}, {"counted", "1"}}).text,
        Contains("Not saved: more students") && Contains("issues 2 certificates now"));
    CHECK_THAT(school.submit_template_form(school.clara, {{"intent", "preview"}, {"language", "ru"}}).text,
        Contains("за окончание курса"));
    CHECK(school.submit_template_form(school.clara, {{"title", std::string(201, 'x')}}).status == 422);
    CHECK(school.submit_template_form(school.clara, {{"courses-5", "unticked"}}).status == 422);
    CHECK(school.query_number("select count(*) from rewards.certificate_templates") == 0);

    // Nobody has finished both courses. Dropping one is a change that gives certificates.
    CHECK(school.submit_template_form(school.clara, {{"intent", "on"}, {"courses-6", "on"}}).status == 303);
    CHECK(school.count_issued() == 0);
    CHECK_THAT(school.submit_template_form(school.clara, {}).text,
        Contains("Saving this change issues 2 certificates now."));
    CHECK(school.count_issued() == 0);
    CHECK(school.submit_template_form(school.clara, {{"counted", "2"}, {"notifies", "on"}}).status == 303);
    CHECK(school.count_issued() == 2);
    CHECK(school.query_number(
              "select count(*) from rewards.outbox where type like '%notification_requested%'") >= 2);
    CHECK(school.query_number("select count(*) from rewards.v_today where kind = 'certificate_issued'") == 2);
    const auto audited = school.count_events("audit_entry_created");
    CHECK(school.submit_template_form(school.clara, {{"intent", "on"}}).status == 303);
    CHECK(school.count_events("audit_entry_created") == audited);

    const images::bitmap dot{1, 1, {0, 0, 0, 255}};
    const auto png = base::to_base64(images::encode_png(dot, images::poster_limits));
    school.call_api(school.clara, "PUT", school.api + "/signature", 204, R"({"picture": ")" + png + "\"}");
    CHECK(school.call_api(school.clara, "PUT", school.api + "/signature", 400,
              R"({"picture": "AAAA"})")["field"] == "picture");
    CHECK(school.call_api(school.clara, "GET", school.api, 200)["has_signature"] == true);
    CHECK(school.gateway.get(school.clara, school.page + "/sample.pdf").text.starts_with("%PDF"));
    CHECK(school.gateway.get(school.anonymous_visitor(), "/certificates/signatures/%FF").status < 500);
    school.call_api(school.clara, "PUT", school.api + "/signature", 204, R"({"picture": ""})");
    CHECK(school.query_number("select count(*) from rewards.signature_pictures") == 0);

    CHECK(school.gateway.post(school.clara, school.page + "/off", {}).status == 303);
    school.call_api(school.clara, "DELETE", school.api, 409);
    school.sql("update learning.stepik_lessons set gradable_steps = 0 where course_id = 6");
    CHECK_THAT(school.gateway.get(school.clara, "/admin/rewards/new-template").text,
        Contains("“Course 6” cannot be completed"));

    const auto other = "/v1/certificate-templates/" + base::to_string(base::new_uuid());
    CHECK(school.call_api(school.clara, "PUT", other, 200,
              R"({"courses": [5], "is_enabled": true, "dry_run": true})")["forecast"]["eligible_now"] == 2);
    school.call_api(school.clara, "GET", other, 404);
    school.call_api(school.clara, "PUT", other, 200, R"({"courses": [5]})");
    school.call_api(school.clara, "DELETE", other, 204);
    CHECK(school.call_api(school.clara, "GET", "/v1/certificate-templates", 200)["templates"].size() == 1);
    for (int n = 1; n < 20; ++n)
        school.add_template("is_enabled = false");
    CHECK(
        school.call_api(school.clara, "PUT", other, 409, R"({"courses": [5]})")["error"] == "limit_reached");
}

TEST_CASE("the staff find, correct and revoke the certificates of their own courses only", "[templates]")
{
    certificate_admin_fixture school;
    school.call_api(school.clara, "PUT", school.api, 200, R"({"courses": [5], "is_enabled": true})");
    const auto anna = school.add_student("Anna", "Geheim");
    school.finish_course(anna);
    school.finish_course(school.add_student("Old", "Timer"), 5, "now() - interval '8 days'");
    school.finish_course(school.add_student("", ""), 5, "now() - interval '2 days'");
    const auto certificate_id = base::to_string(school.certificate_of(anna).certificate_id);
    const auto page = "/admin/rewards/certificates/" + certificate_id;
    const auto api = "/v1/certificates/" + certificate_id;
    const auto list = [&](const std::string& query) {
        return school.gateway.get(school.clara, "/admin/rewards" + query).text;
    };
    CHECK_THAT(list("?show=week"), Contains("Anna Geheim") && !Contains("Old Timer"));
    CHECK_THAT(list("?show=earned"), Contains("Pending: student name") && !Contains("Anna Geheim"));
    CHECK_THAT(school.gateway.get(school.clara, "/v1/certificates?q=timer").text,
        Contains("Old Timer") && !Contains("Anna Geheim"));
    CHECK_THAT(list(""), Contains(page));
    CHECK_THAT(list("/csv"), Contains("Anna Geheim," + anna.email + ",Course 5,issued"));
    CHECK(school.query_number(
              "select count(*) from rewards.outbox o where o::text like '%certificate.download%'") == 1);
    CHECK(school.query_number(
              "select count(*) from rewards.v_today where kind = 'certificate_without_name'") == 1);
    const auto first = school.call_api(school.clara, "GET", "/v1/certificates?limit=2", 200);
    const auto cursor = base::percent_encode(first["next_cursor"].get<std::string>());
    CHECK(school.call_api(school.clara, "GET", "/v1/certificates?cursor=" + cursor,
              200)["certificates"][0]["name"] == "Old Timer");
    school.call_api(school.clara, "GET", "/v1/certificates?cursor=x", 400);

    // The author of course 6 is in Clara's team, and may edit her course, but not see her students.
    auto rival = testkit::team_member(school, 5, {"course", "exports"});
    rival.roles = {"author"};
    rival.authors_of = {6};
    school.sql("delete from learning.enrollments where course_id = 6");
    CHECK_THAT(
        school.gateway.get(rival, "/admin/rewards/csv").text, Catch::StartsWith("\xef\xbb\xbfName,Email,"));
    for (const auto& path : {std::string("/admin/rewards"), std::string("/admin/rewards/csv"), page,
             school.page, std::string("/v1/certificates"), api})
        CHECK_THAT(school.gateway.get(rival, path).text, !Contains("Geheim"));
    school.call_api(rival, "POST", api + "/revoke", 404, R"({"reason": "x"})");
    school.call_api(rival, "PUT", school.api, 409, R"({"courses": [6]})");
    school.call_api(rival, "PUT", school.api, 409, R"({"courses": [5, 6]})");
    // A price needs the `sales` permission. A certificate that is sold without a product is an error on its page.
    const std::string sold = R"({"courses": [5], "is_sold": true})";
    school.call_api(rival, "PUT", school.api, 400, sold);
    school.call_api(school.clara, "PUT", school.api, 200, sold);
    const auto for_member = school.gateway.get(rival, school.page).text;
    CHECK_THAT(
        for_member, Contains("not available for purchase") && Contains(R"(name="is_sold" value="on")"));
    CHECK_THAT(for_member, !Contains("/admin/sales"));
    school.call_api(rival, "PUT", school.api, 400, R"({"courses": [5], "is_sold": false})");
    school.call_api(school.clara, "PUT", school.api, 200, R"({"courses": [5], "is_sold": false})");
    rival.teams.clear();
    school.call_api(rival, "PUT", school.api, 404, R"({"courses": [6]})");
    const auto own = "/v1/certificate-templates/" + base::to_string(base::new_uuid());
    school.call_api(rival, "PUT", own, 404, R"({"courses": [5, 6], "dry_run": true})");
    school.sql(
        "insert into rewards.exams (exam_id, course_id, title, questions_per_attempt, minutes, pass_percent, attempt_count, retake_wait_minutes)"
        " values ('" +
        school.id + "', 5, 'Final', 1, 1, 1, 1, 0)");
    CHECK(school.call_api(rival, "PUT", own, 400,
              R"({"courses": [6], "exam_id": ")" + school.id + "\"}")["field"] == "exam_id");
    // A template with the id of Clara's exam would let the rival sell its attempts.
    school.sql("update rewards.exams set exam_id = gen_random_uuid()");
    school.call_api(rival, "PUT",
        "/v1/certificate-templates/" + school.query_value("select exam_id from rewards.exams"), 409,
        R"({"courses": [6], "is_sold": true})");
    auto support = school::anonymous_visitor();
    support.user_id = base::new_uuid();
    support.roles = {"support"};
    CHECK_THAT(school.gateway.get(support, page).text, Contains("Anna Geheim") && !Contains("<form"));
    school.call_api(support, "PUT", api + "/name", 403, R"({"name": "Eve"})");

    CHECK(school.gateway.post(school.clara, page + "/name", {{"name", "<b>"}}).status == 422);
    for (int again = 0; again < 2; ++again)
        CHECK(school.call_api(
                  school.clara, "PUT", api + "/name", 200, R"({"name": "Anna Offen"})")["version"] == 2);
    CHECK(school.gateway.post(school.clara, page + "/revoke", {{"reason", "Copied"}}).status == 303);
    CHECK_THAT(school.gateway.get(school.clara, page).text, Contains("Copied") && Contains("/restore"));
    CHECK_THAT(list("?show=revoked"), Contains("Anna Offen"));
    CHECK(school.call_api(school.clara, "POST", api + "/restore", 200)["state"] == "issued");
}

} // namespace coursegate::rewards::tests

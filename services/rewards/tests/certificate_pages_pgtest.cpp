// The certificate pages for students and anonymous visitors.
#include "tests/fixture.hpp"

#include "coursegate/testkit/openapi.hpp"
#include "coursegate/testkit/pdf_text.hpp"

#include <catch2/catch.hpp>
#include <nlohmann/json.hpp>

namespace coursegate::rewards::tests {

using Catch::Contains;

TEST_CASE_METHOD(school, "a certificate has the holder's day for every reader, also after a move", "[holder]")
{
    add_template();
    const auto anna = add_student();
    sql("update accounts.users set time_zone = 'Pacific/Pago_Pago'");
    finish_course(anna, 5, "'2026-01-01 06:09Z'::timestamptz");
    const auto page = certificate_path(certificate_of(anna).code);
    sql("update accounts.users set time_zone = 'Asia/Vladivostok'");
    gateway.post(anna, page + "/name", {{"name", "O‘tkir G‘aniyev, Jr."}});
    gateway.post(anna, page + "/share", {{"share_via", "linkedin"}});
    const auto day = Contains("31 December 2025");
    CHECK_THAT(gateway.get(anonymous_visitor(), page).text,
        day && !Contains("1 January 2026") && Contains("G‘aniyev, Jr."));
    CHECK_THAT(gateway.get(anna, page + "?then=linkedin").text, Contains("issueYear=2025"));
    CHECK_THAT(gateway.get(clara, "/admin/rewards").text, day);
}

TEST_CASE_METHOD(school,
    "a certificate page is private until its holder shares it, and verifies its own signature", "[holder]")
{
    add_template();
    const auto anna = add_student();
    const auto boris = add_student("Boris", "Orlov");
    finish_course(anna);
    const auto first = certificate_of(anna);
    const auto page = certificate_path(first.code);
    const auto pdf = page + "/certificate.pdf";
    const auto image = page + "/preview.jpg";
    const auto verdict_on = [&](const std::string& jws) {
        return gateway.post(anonymous_visitor(), "/certificates/check", {{"jws", jws}}).text;
    };
    const auto none = gateway.get(anonymous_visitor(), "/certificates/nnnnnnnnnnnn");
    CHECK(none.status == 404);
    for (const auto* share_method : {"pdf", "link", "linkedin"}) {
        for (const auto& path : {page, pdf, image})
            CHECK(gateway.get(anonymous_visitor(), path).text == none.text);
        CHECK(gateway.post(boris, page + "/share", {{"share_via", share_method}}).status == 404);
        CHECK(gateway.get(boris, page).status == 404);
        CHECK(gateway.post(anna, page + "/share", {{"share_via", share_method}}).headers.get("Location") ==
              page + "?then=" + share_method);
        CHECK_THAT(gateway.get(anna, page + "?then=" + share_method).text, Contains("data-now"));
        CHECK_THAT(gateway.get(anonymous_visitor(), page).text,
            Contains("Anna Petrova") && Contains("is authentic") && Contains("3 lessons completed") &&
                Contains("/course/5") && !Contains("Correct the name") && !Contains(anna.email));
        gateway.post(anna, page + "/share", {{"share_via", "close"}});
    }

    const auto bad = gateway.post(anna, page + "/name", {{"name", "<b>Anna"}});
    CHECK(bad.status == 422);
    CHECK_THAT(bad.text, Contains("value=\"&lt;b&gt;Anna\"") && Contains("role=\"alert\""));
    CHECK(gateway.post(anna, page + "/name", {{"name", "Anna Sidorova"}}).status == 303);
    CHECK(gateway.post(anna, page + "/name", {{"name", "Vera Sidorova"}}).status == 422);
    CHECK_THAT(verdict_on(first.jws), Contains("has been reissued") && !Contains("Sidorova"));
    const auto jws = certificate_of(anna).jws;
    CHECK_THAT(verdict_on(jws + "\r\n"), Contains("is authentic") && Contains("Anna Sidorova"));
    CHECK_THAT(verdict_on(jws.substr(1)), Contains("did not sign"));
    CHECK_THAT(verdict_on(" "), Contains("role=\"alert\""));

    CHECK(gateway.call(anna, "PATCH", "/v1/me" + page, R"({"is_shared": true})").status == 200);
    CHECK(gateway.call(boris, "PATCH", "/v1/me" + page, R"({"is_shared": false})").status == 404);
    CHECK_THAT(gateway.get(anonymous_visitor(), page).text, Contains("version 2") && !Contains("Petrova"));
    CHECK_THAT(testkit::text_of_pdf(gateway.get(anonymous_visitor(), pdf).text), Contains("Anna Sidorova"));

    sql("update rewards.certificate_versions set jws = replace(jws, '.ey', '.eY')");
    CHECK_THAT(gateway.get(anonymous_visitor(), page).text,
        Contains("verification failed") && !Contains("is authentic"));
    sql("update rewards.certificate_versions set jws = replace(jws, '.eY', '.ey'),"
        " document = replace(document::text, 'scratch', 'Harvard')::jsonb");
    CHECK_THAT(gateway.get(anonymous_visitor(), page).text, Contains("verification failed"));
    sql("update rewards.certificate_versions set document = replace(document::text, 'Harvard', 'scratch')::jsonb");

    transact([&](db::transaction& tx) {
        revoke_certificate(tx, staff_actor(), clara.user_id, first.certificate_id, "Copied the answers");
    });
    CHECK_THAT(gateway.get(anonymous_visitor(), page).text,
        Contains("Revoked on") && !Contains("is authentic") && !Contains("Copied"));
    CHECK_THAT(gateway.get(anna, "/certificates").text, Contains("Copied the answers") && !Contains("PDF"));
    CHECK_THAT(verdict_on(jws), Contains("Revoked on"));
    CHECK(gateway.get(anonymous_visitor(), pdf).status == 410);
    CHECK(gateway.get(anonymous_visitor(), image).status == 404);

    sql("insert into rewards.erased_codes select code from rewards.certificates; delete from rewards.certificates");
    CHECK(gateway.get(anonymous_visitor(), page).status == 410);
    CHECK(gateway.get(anonymous_visitor(), pdf).status == 410);
    CHECK_THAT(verdict_on(jws), Contains("has since been deleted") && !Contains("Sidorova"));
}

TEST_CASE_METHOD(
    school, "a student sees the remaining requirements, with one button for the next step", "[holder]")
{
    const auto exam = base::new_uuid();
    sql("insert into rewards.exams (exam_id, course_id, title, questions_per_attempt, minutes, pass_percent, attempt_count, retake_wait_minutes)"
        " values (" +
        sql_quoted(exam) + ", 5, 'Final', 1, 10, 50, 3, 0)");
    const auto template_id = add_template("is_sold = true, courses = '{5,6}', exam_id = " + sql_quoted(exam));
    const auto anna = add_student("", "");
    const auto list = [&] { return gateway.get(anna, "/certificates").text; };
    const testkit::openapi described("services/rewards/openapi.yaml");
    const auto by_api = [&] {
        auto out = nlohmann::json::parse(gateway.get(anna, "/v1/me/certificates").text);
        CHECK(described.validate_response("GET", "/v1/me/certificates", 200, out) == "");
        return out;
    };
    const auto in_navigation = [&] {
        return query_number(
            "select count(*) from (select distinct user_id from accounts.v_library_items where kind like 'certificate%') holders");
    };
    CHECK_THAT(gateway.get(clara, "/certificates").text, Contains("no certificates"));
    finish_course(anna);
    pass_lesson(anna, 61);
    CHECK_THAT(list(), Contains("1 of 3") && !Contains("plain") && Contains("/dashboard?course=6") &&
                           !Contains("/dashboard?course=5") && !Contains("/exams/"));
    CHECK(by_api()["unearned"][0]["missing"].dump() == R"(["lessons","exam","purchase","name"])");
    CHECK(in_navigation() == 0);
    finish_course(anna, 6);
    CHECK(in_navigation() == 1);
    CHECK_THAT(list(), Contains("/exams/" + base::to_string(exam)) && !Contains("/dashboard?course=6"));

    sql("update rewards.certificate_templates set exam_id = null");
    CHECK_THAT(list(), Contains("not on sale") && !Contains("/name"));
    add_paid_order(anna, template_id);
    const auto page = certificate_path(certificate_of(anna).code);
    CHECK_THAT(list(), Contains(page + "/name"));
    CHECK(gateway.get(anna, page).status == 404);
    CHECK_THAT(gateway.post(anna, page + "/name", {{"name", "4nna"}}).text, Contains("value=\"4nna\""));
    CHECK(gateway.post(anna, page + "/name", {{"name", "Anna Li"}}).headers.get("Location") == page);
    const auto own = by_api();
    CHECK(own["unearned"].empty());
    CHECK(own["certificates"][0]["issued"]["name"] == "Anna Li");
    CHECK(own["certificates"][0]["can_correct_name"] == true);

    sql("update rewards.certificate_templates set courses = '{5}', is_sold = false");
    const auto nameless = add_student("", "");
    finish_course(nameless);
    sql("update accounts.users set first_name = 'Vera', last_name = 'Li' where id = " +
        sql_quoted(nameless.user_id));
    gateway.get(nameless, "/certificates");
    run_issuance_worker();
    CHECK(certificate_of(nameless).newest.value().name == "Vera Li");
}

TEST_CASE_METHOD(school, "a shared certificate leads to the sales page while lessons are on sale", "[holder]")
{
    add_template();
    const auto anna = add_student();
    finish_course(anna);
    gateway.post(anna, query_value("select publish_path from accounts.v_awards"), {});
    const auto page = [&] {
        return gateway.get(anonymous_visitor(), certificate_path(certificate_of(anna).code)).text;
    };
    sql("insert into billing.sellers (seller_id, name) values (gen_random_uuid(), 'School');"
        "insert into billing.products (product_id, seller_id, title, term)"
        " select seller_id, seller_id, 'All', 'forever' from billing.sellers;"
        "insert into billing.product_contents select product_id, 5 from billing.products;"
        "insert into billing.prices select product_id, 'RUB', 0 from billing.products");
    CHECK_THAT(page(), Contains("stepik.org/course/5"));
    sql("update billing.products set state = 'on_sale'");
    CHECK_THAT(page(), Contains("href=\"/shop?course=5\"") && !Contains("stepik.org"));
    sql("update billing.product_contents set item_id = gen_random_uuid()"); // such as a ticket
    CHECK_THAT(page(), Contains("stepik.org/course/5"));
}

} // namespace coursegate::rewards::tests

#include "storage/account_merge_and_deletion.hpp"
#include "storage/certificates/eligibility_queries.hpp"
#include "storage/certificates/signing_keys.hpp"
#include "storage/certificates/templates.hpp"
#include "storage/certificates/verification.hpp"
#include "storage/retained_sanctions.hpp"
#include "tests/fixture.hpp"

#include "coursegate/runtime/account_hooks.hpp"
#include "coursegate/site/request_error.hpp"

#include <nlohmann/json.hpp>

#include <future>
#include <string>
#include <vector>

namespace coursegate::rewards::tests {
namespace {

class issuing_fixture : public school
{
public:
    // The state and what is still missing: "earned exam purchase", "issued", or "(none)" without a certificate.
    std::string certificate_state_of(const student& learner)
    {
        return query_value(
            "select trim(state || ' ' || array_to_string(missing, ' ')) from rewards.v_certificates"
            " where user_id = " +
            sql_quoted(learner.user_id));
    }
    // The facts of the person's notifications, in order: "exam ready".
    std::string notifications_of(const student& learner)
    {
        return query_value(
            "select string_agg(split_part(body::jsonb #>> '{data,deduplication_key}', '/', 3), ' ' order by id)"
            " from rewards.outbox where type = 'notification_requested' and body::jsonb #>> '{data,user_id}' = " +
            sql_quoted(learner.user_id));
    }
    std::string verification_result(const std::string& jws)
    {
        return std::string(
            base::name_of(transact([&](db::transaction& tx) { return verify_jws(tx, jws); }).verdict));
    }
    void reconcile_template(const base::uuid& template_id)
    {
        transact([&](db::transaction& tx) { enqueue_template_candidates(tx, template_id); });
        run_issuance_worker();
    }
    void enable_template_as_staff(const base::uuid& template_id, bool notifies_past_graduates)
    {
        transact([&](db::transaction& tx) {
            enable_template(tx, staff_actor(), template_id, notifies_past_graduates);
        });
    }
    certificate rename_holder(const certificate& certificate, name_editor editor, const std::string& name)
    {
        return transact([&](db::transaction& tx) {
            return set_holder_name(
                tx, make_signing_context(ctx), staff_actor(), editor, certificate.certificate_id, name);
        });
    }
    void revoke_as_staff(const certificate& certificate)
    {
        transact([&](db::transaction& tx) {
            revoke_certificate(tx, staff_actor(), clara.user_id, certificate.certificate_id, "Copied");
        });
    }
    void restore_as_staff(const certificate& certificate)
    {
        transact(
            [&](db::transaction& tx) { restore_certificate(tx, staff_actor(), certificate.certificate_id); });
    }
    void delete_account(const student& learner, const std::string& merged_into = "null")
    {
        sql("update accounts.users set deleted_at = now(), stepik_user_id = null, merged_into = " +
            merged_into + " where id = " + sql_quoted(learner.user_id));
    }
    void deliver_account_event(const student& learner)
    {
        const runtime::account_hooks hooks{
            .merge = merge_accounts, .erase = delete_account_data, .changed = enqueue_user_for_issuance};
        transact([&](db::transaction& tx) { runtime::apply_hooks(tx, hooks, learner.user_id); });
        run_issuance_worker();
    }
    nlohmann::json revocation_list()
    {
        return nlohmann::json::parse(gateway.get(anonymous_visitor(), "/certificates/revocations").text)
            .at("revokedCredential");
    }
};

} // namespace

// Moodle's customcert issued to everybody who was enrolled, teachers included (its issue 672).
TEST_CASE("enabling a template issues certificates to past graduates, as forecast", "[issuing][with-monitor]")
{
    issuing_fixture school;
    const auto id = school.add_template("is_enabled = false, since = null");
    const auto anna = school.add_student(), nameless = school.add_student("user17", ""),
               unlinked = school.add_student();
    const auto halfway = school.add_student("Maria-Magdalena", "Rimskaya-Korsakova");
    const auto teacher = school.add_student(), admin = school.add_student(), member = school.add_student(),
               canary = school.add_student();
    for (const auto& learner : {anna, nameless, unlinked, teacher, admin, member, canary, school.clara})
        school.finish_course(learner, 5, "now() - interval '1 year'");
    school.pass_lesson(halfway, 51);
    school.pass_lesson(halfway, 52);
    school.sql(
        "update accounts.users set stepik_user_id = null where id = " + school.sql_quoted(unlinked.user_id) +
        ";update learning.enrollments set is_teacher = true where stepik_user_id = " +
        std::to_string(teacher.stepik_user_id) + ";insert into accounts.user_roles (user_id, role) values (" +
        school.sql_quoted(admin.user_id) + ", 'admin')" +
        ";insert into accounts.team_members (course_id, user_id, permissions) values (5, " +
        school.sql_quoted(member.user_id) + ", '{}')" +
        ";insert into monitor.canary_runs (run_id, user_id, course_id) values (gen_random_uuid(), " +
        school.sql_quoted(canary.user_id) + ", 5)");
    school.reconcile_template(id);
    CHECK(school.query_number("select count(*) from rewards.certificates") == 0);

    const auto forecast =
        school.transact([&](db::transaction& tx) { return forecast_issuance(tx, *find_template(tx, id)); });
    CHECK(std::vector{forecast.eligible_now, forecast.without_account, forecast.without_name,
              forecast.already_issued} == std::vector{1, 1, 1, 0});
    CHECK(forecast.longest_name == "Maria-Magdalena Rimskaya-Korsakova");
    school.enable_template_as_staff(id, /*notifies_past_graduates=*/false);
    school.run_issuance_worker();
    CHECK(school.certificate_state_of(anna) == "issued");
    CHECK(school.certificate_state_of(nameless) == "earned name");
    CHECK(school.query_number("select count(*) from rewards.certificates") == 2);
    CHECK(school.count_events("notification_requested") == 0);
    CHECK(school.count_events("certificate_issued") == 1);

    // An earlier graduate who acts is notified, and so is a new one. Duplicate events and the sweep add nothing.
    CHECK(school.rename_holder(school.certificate_of(nameless), name_editor::holder, " Boris  Ivanov")
              .version == 1);
    school.finish_course(halfway);
    school.finish_course(halfway);
    school.reconcile_template(id);
    CHECK(school.notifications_of(nameless) == "ready");
    CHECK(school.notifications_of(halfway) == "ready");
    CHECK(school.count_events("certificate_issued") == 3);

    // The sweep finds what no event has reported.
    school.sql("update accounts.users set stepik_user_id = " + std::to_string(unlinked.stepik_user_id) +
               " where id = " + school.sql_quoted(unlinked.user_id));
    school.reconcile_template(id);
    CHECK(school.certificate_state_of(unlinked) == "issued");

    // A Stepik account that moves on to a friend earns no second certificate.
    const auto borrower = school.add_student("Eve");
    school.sql(
        "update accounts.users set stepik_user_id = null where id = " + school.sql_quoted(unlinked.user_id) +
        ";update accounts.users set stepik_user_id = " + std::to_string(unlinked.stepik_user_id) +
        " where id = " + school.sql_quoted(borrower.user_id));
    school.reconcile_student(borrower);
    CHECK(school.certificate_state_of(borrower) == "(none)");

    // A batch with notifications is throttled, and a new lesson pass has priority.
    school.sql(
        "insert into accounts.users (id, email, first_name, stepik_user_id) select gen_random_uuid(), n || '@example.org', 'Old', n"
        " from generate_series(1, 150) n;"
        "insert into learning.enrollments (course_id, stepik_user_id, last_read_at, first_seen_at, in_first_sweep, discovery_source)"
        " select 6, n, now(), now(), true, gen_random_uuid() from generate_series(1, 150) n;"
        "insert into learning.lesson_progress (course_id, stepik_user_id, lesson_id, passed, steps_passed, steps_total,"
        " missing_steps, latest_passed_at, backfill) select 6, n, l, true, 1, 1, '{}', now(), true"
        " from generate_series(1, 150) n, generate_series(61, 63) l");
    school.enable_template_as_staff(
        school.add_template("is_enabled = false, courses = '{6}'"), /*notifies_past_graduates=*/true);
    CHECK(school.query_number(
              "select date_part('epoch', max(since) - min(since))::int from rewards.issuance_queue") == 10);
    for (const int lesson : {61, 62, 63})
        school.pass_lesson(anna, lesson);
    school.transact(
        [&](db::transaction& tx) { process_issuance_batch(tx, make_signing_context(school.ctx), 1); });
    CHECK(school.notifications_of(anna) == "ready");

    // Two workers at once.
    school.sql("update rewards.issuance_queue set since = now()");
    auto other = std::async(std::launch::async, [&] {
        db::session second(school.settings_as("rewards"));
        while (second.transact([&](db::transaction& tx) {
            return process_issuance_batch(tx, make_signing_context(school.ctx));
        }) > 0)
        {
        }
    });
    school.run_issuance_worker();
    other.get();
    CHECK(school.count_events("certificate_issued") == 4 + 151);
    CHECK(school.query_number(
              "select count(*) from rewards.outbox where body::jsonb #>> '{data,sender_course_id}' = '6'") ==
          150);
}

TEST_CASE("a certificate waits for all courses, the exam and the purchase; only its own refund revokes it",
    "[issuing]")
{
    issuing_fixture school;
    const auto exam = school.sql_quoted(base::new_uuid());
    school.sql(
        "insert into rewards.exams (exam_id, course_id, title, questions_per_attempt, minutes, pass_percent, attempt_count, retake_wait_minutes)"
        " values (" +
        exam + ", 5, 'Final', 4, 10, 70, 3, 0)");
    const auto id = school.add_template("courses = '{5,6}', is_sold = true, exam_id = " + exam);
    const auto anna = school.add_student();
    const auto submit_exam = [&](int correct_answers) {
        school.sql(
            "insert into rewards.exam_attempts (attempt_id, exam_id, user_id, questions, pass_percent, ends_at, submitted_at,"
            " correct_count, is_passed) select gen_random_uuid(), " +
            exam + ", " + school.sql_quoted(anna.user_id) +
            ", '[1,2,3,4]', 70, now(), now(), n, n >= 3 from (values (" + std::to_string(correct_answers) +
            ")) v (n)");
        school.reconcile_student(anna);
    };
    school.finish_course(anna, 5);
    CHECK(school.certificate_state_of(anna) == "(none)");
    school.pass_lesson(anna, 61);
    school.pass_lesson(anna, 62);
    school.sql("update learning.stepik_lessons set removed_at = now() where lesson_id = 63");
    school.reconcile_template(id);
    CHECK(school.certificate_state_of(anna) == "earned exam purchase");
    school.sql("update learning.stepik_lessons set gradable_steps = 1 where lesson_id = 54"); // a new lesson
    submit_exam(2);
    CHECK(school.certificate_state_of(anna) == "earned exam purchase");
    submit_exam(3);
    CHECK(school.certificate_state_of(anna) == "earned purchase");
    const auto course_order = school.add_paid_order(anna, base::new_uuid());
    CHECK(school.certificate_state_of(anna) == "earned purchase");
    const auto order = school.add_paid_order(anna, id);
    const auto certificate = school.certificate_of(anna);
    REQUIRE(certificate.newest);
    CHECK(certificate.newest->exam.value().percent == 75);
    CHECK(certificate.newest->courses.at(1).lessons == 2);
    CHECK(school.count_events("certificate_issued") == 2);

    school.sql(
        "update billing.test_goods set until = now() - interval '1 day'; update learning.enrollments set left_at = now()");
    school.refund_order(anna, course_order);
    CHECK(school.verification_result(certificate.jws) == "genuine");
    school.refund_order(anna, order);
    CHECK(school.verification_result(certificate.jws) == "revoked");
    CHECK(school.count_events("certificate_revoked") == 2);
    CHECK_THROWS_AS(school.restore_as_staff(certificate), site::request_error);
    const auto again = school.add_paid_order(anna, id);
    CHECK(school.verification_result(certificate.jws) == "genuine");
    CHECK(school.notifications_of(anna) == "exam purchase ready withdrawn restored");

    // No purchase undoes the staff's revocation.
    school.revoke_as_staff(certificate);
    school.refund_order(anna, again);
    school.add_paid_order(anna, id);
    CHECK(school.certificate_state_of(anna) == "withdrawn");
    school.restore_as_staff(certificate);
    CHECK(school.certificate_state_of(anna) == "issued");
}

TEST_CASE(
    "verification reflects a name correction, re-signing, an account merge and account deletion", "[issuing]")
{
    issuing_fixture school;
    school.add_template();
    const auto anna = school.add_student(), twin = school.add_student(), boris = school.add_student("Boris");
    for (const auto& learner : {anna, twin, boris})
        school.finish_course(learner);
    const auto first = school.certificate_of(anna), younger = school.certificate_of(twin);
    const auto file = credential_path(first.code);
    CHECK(school.gateway.get(school.anonymous_visitor(), file).status == 404);
    CHECK(school.gateway.get(boris, file).status == 404);
    CHECK(school.gateway.get(anna, file).text == first.jws);
    CHECK(school.gateway.get(school.clara, file).status == 200);
    school.transact([&](db::transaction& tx) {
        set_certificate_public(tx, school.staff_actor(), first.certificate_id, true);
    });
    CHECK(school.gateway.get(school.anonymous_visitor(), file).text == first.jws);
    for (const std::string& junk :
        {std::string(), std::string(".."), std::string("a.b.\0", 5), first.jws + "="})
        CHECK(school.verification_result(junk) == "forged");
    CHECK(school.verification_result(" " + first.jws.substr(0, 70) + "\r\n" + first.jws.substr(70)) ==
          "genuine");

    CHECK_THROWS_AS(school.rename_holder(first, name_editor::holder, "Anna 2"), site::request_error);
    school.rename_holder(first, name_editor::holder, "Anna Sidorova");
    CHECK(school.rename_holder(first, name_editor::holder, "Anna Sidorova").version == 2);
    CHECK_THROWS_AS(school.rename_holder(first, name_editor::holder, "Somebody Else"), site::request_error);
    school.sql("update rewards.certificate_templates set title = 'Another title'");
    const auto third = school.rename_holder(first, name_editor::staff, "Anna Smirnova");
    CHECK(third.newest->title == "Python from scratch");
    CHECK(third.code == first.code);
    CHECK(school.verification_result(first.jws) == "replaced");
    CHECK(school.revocation_list().size() == 2);
    CHECK(!school.revocation_list().dump().contains(first.code));

    // A new key changes no document. After a theft all are re-signed. What a thief signs never verifies.
    const auto stolen =
        school.transact([&](db::transaction& tx) { return current_signing_key(tx, school.keys); });
    CHECK(school.verification_result(stolen.key.sign("any", jose::split_jws(third.jws)->payload + " ")) ==
          "forged");
    const auto new_key = [&](const site::visitor& viewer, const std::string& is_compromised) {
        const auto response = school.gateway.call(
            viewer, "POST", "/v1/certificate-keys", R"({"is_compromised":)" + is_compromised + "}");
        school.run_issuance_worker();
        return response.status;
    };
    CHECK(new_key(school.clara, "true") == 403);
    CHECK(new_key(testkit::admin_token_visitor(), "false") == 201);
    CHECK(school.verification_result(third.jws) == "genuine");
    CHECK(school.gateway.get(school.anonymous_visitor(), "/certificates/keys/1").text ==
          stolen.key.public_jwk());
    CHECK(new_key(testkit::admin_token_visitor(), "true") == 201);
    CHECK(school.gateway.get(school.anonymous_visitor(), "/certificates/keys/1").status == 410);
    CHECK(school.verification_result(third.jws) == "replaced");
    const auto reissued = school.gateway.get(school.anonymous_visitor(), file).text;
    CHECK(school.verification_result(reissued) == "genuine");
    CHECK(jose::split_jws(reissued)->header.contains("/keys/3"));
    CHECK(school.notifications_of(anna) == "ready");

    school.delete_account(anna, school.sql_quoted(twin.user_id));
    school.deliver_account_event(anna);
    CHECK(school.certificate_of(twin).code == first.code);
    CHECK(school.verification_result(younger.jws) == "erased");
    CHECK(school.query_value(
              "select data #>> '{versions,2,name}' from rewards.v_personal_data where user_id = " +
              school.sql_quoted(twin.user_id)) == "Anna Smirnova");
    school.revoke_as_staff(first);
    CHECK(school.gateway.get(twin, file).status == 410);
    school.delete_account(twin);
    school.deliver_account_event(twin);
    CHECK(school.verification_result(reissued) == "revoked");
    CHECK(school.gateway.get(school.anonymous_visitor(), file).status == 410);
    // Anna's four, and the twin's and Boris's under the stolen key.
    CHECK(school.revocation_list().size() == 6);
    CHECK(
        school.query_number(
            "select count(*) from rewards.certificate_versions where document ->> 'name' like 'Anna%'") == 0);
}

TEST_CASE("a closed course gives no certificate until it is reopened, and takes none away", "[issuing]")
{
    issuing_fixture school;
    school.add_template();
    const auto graduate = school.add_student(), latecomer = school.add_student(),
               nameless = school.add_student("", "");
    school.finish_course(graduate);
    school.finish_course(nameless);
    const auto states = [&] {
        for (const auto& learner : {graduate, latecomer, nameless})
            school.reconcile_student(learner);
        return school.query_value(
            "select string_agg(state, ' ' order by stepik_user_id) from rewards.certificates");
    };
    school.sql("insert into accounts.course_closures select id, 5 from accounts.users;"
               "update accounts.users set first_name = 'Vera' where first_name = ''");
    school.finish_course(latecomer);
    CHECK(states() == "issued earned");
    CHECK(school.query_value("select string_agg(state, ' ') from rewards.v_certificates") == "issued");
    CHECK(school.query_number(
              "select count(*) from rewards.v_goods_ownership where is_owned and item_id is not null"
              " and user_id = " +
              school.sql_quoted(latecomer.user_id)) == 1);
    school.sql("delete from accounts.course_closures");
    CHECK(states() == "issued issued issued");
}

TEST_CASE("a revocation by staff survives erasure, unlinking and merging", "[issuing]")
{
    issuing_fixture school;
    school.add_template();
    for (const std::string way : {"erasure", "unlinking", "merging"}) {
        INFO(way);
        const auto cheat = school.add_student(), next = school.add_student();
        school.sql("update accounts.users set stepik_verified_at = now()");
        if (way == "merging")
            school.finish_course(next); // the valid certificate is the older one
        school.finish_course(cheat);
        const auto revoked = school.certificate_of(cheat);
        school.revoke_as_staff(revoked);
        const auto listed = school.revocation_list();

        if (way == "unlinking")
            school.sql("update accounts.users set stepik_user_id = null where id = " +
                       school.sql_quoted(cheat.user_id));
        else
            school.delete_account(cheat, way == "merging" ? school.sql_quoted(next.user_id) : "null");
        school.deliver_account_event(cheat);
        school.sql("update accounts.users set stepik_user_id = " + std::to_string(cheat.stepik_user_id) +
                   " where id = " + school.sql_quoted(next.user_id));
        school.deliver_account_event(next);

        CHECK(school.certificate_state_of(next) == (way == "merging" ? "withdrawn" : "(none)"));
        CHECK(school.revocation_list() == listed);
        CHECK(school.verification_result(revoked.jws) == "revoked");
        if (way != "erasure")
            continue;
        CHECK_THAT(
            school.gateway.get(next, "/certificates").text, Catch::Contains("in another account of yours"));
        CHECK_THAT(school.gateway.get(next, "/certificates/" + revoked.code).text,
            Catch::Contains("The school revoked"));
        school.transact(purge_retained_sanctions);
        school.reconcile_student(next);
        CHECK(school.certificate_state_of(next) == "(none)");
        school.sql("update accounts.users set deleted_at = deleted_at - interval '367 days'");
        school.transact(purge_retained_sanctions);
        school.reconcile_student(next);
        CHECK(school.certificate_state_of(next) == "issued");
        CHECK(school.revocation_list() == listed);
    }
}

} // namespace coursegate::rewards::tests

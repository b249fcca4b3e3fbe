#include "storage/attempts/attempt_deadline_timer.hpp"
#include "storage/attempts/attempts.hpp"
#include "tests/fixture.hpp"

#include "coursegate/testkit/openapi.hpp"

#include <nlohmann/json.hpp>

#include <optional>
#include <string>

using namespace coursegate;
using namespace coursegate::rewards;

namespace {

// Course 5 has a certificate with an exam of two questions, one attempt and an hour's pause. Anna has finished the
// course.
class attempt_fixture : public tests::school
{
public:
    attempt_fixture()
    {
        sql("insert into rewards.exams (exam_id, course_id, title, questions_per_attempt, minutes, pass_percent, attempt_count, retake_wait_minutes)"
            " values (" +
            sql_quoted(exam_id) +
            ", 5, 'Final', 5, 10, 100, 1, 60);"
            "insert into rewards.questions (question_id, exam_id, kind, text, options) select gen_random_uuid(), " +
            sql_quoted(exam_id) + R"(, 'text', 'Word ' || n, '[{"text": "sesame", "is_correct": true}]')" +
            " from generate_series(1, 2) n");
        add_template("exam_id = " + sql_quoted(exam_id));
        finish_course(anna);
    }

    // Validates the response against the OpenAPI description. "status" is added to it.
    nlohmann::json call_api(const site::visitor& viewer, const std::string& method, const std::string& path,
        const std::string& body = "")
    {
        static const testkit::openapi described("services/rewards/openapi.yaml");
        const auto response = gateway.call(viewer, method, "/v1/me" + path, body);
        auto out = nlohmann::json::parse(response.text);
        CHECK(described.validate_response(method, "/v1/me" + path, response.status, out) == "");
        out["status"] = response.status;
        return out;
    }
    // Why the person cannot start an attempt: "none" if they can, "hidden" if the API does not show them the exam.
    std::string start_blocker(const site::visitor& viewer)
    {
        return call_api(viewer, "GET", page).value("blocked_reason", "hidden");
    }
    // Returns the attempt's path.
    std::string begin_attempt(const site::visitor& viewer)
    {
        return "/attempts/" +
               call_api(viewer, "POST", page + "/attempts").at("attempt_id").get<std::string>();
    }
    nlohmann::json send_answer(const site::visitor& viewer, const std::string& attempt, int ordinal,
        const char* text, int version = 1)
    {
        return call_api(viewer, "PUT", attempt + "/answers/" + std::to_string(ordinal),
            nlohmann::json{{"text", text}, {"version", version}}.dump());
    }
    bool page_contains(const site::visitor& viewer, const char* text)
    {
        return gateway.get(viewer, page).text.contains(text);
    }
    void tick_clock()
    {
        testkit::run(loop, [this] { return tick_exam_clock(pool); });
    }
    // So many seconds pass without a heartbeat.
    void simulate_outage(const std::string& seconds)
    {
        sql("update rewards.exam_attempts set started_at = started_at - interval '" + seconds +
            "', ends_at = ends_at - interval '" + seconds +
            "'; update rewards.exam_clock set heartbeat_at = now() - interval '" + seconds + "'");
    }
    void set_time_left(const std::string& seconds)
    {
        sql("update rewards.exam_attempts set ends_at = now() + interval '" + seconds +
            "'; update rewards.exam_clock set heartbeat_at = now()");
    }

    base::uuid exam_id = base::new_uuid();
    std::string page = "/exams/" + base::to_string(exam_id);
    tests::student anna = add_student();
};

} // namespace

TEST_CASE("a student is asked to clarify an ambiguous number until the time is up", "[meaning]")
{
    attempt_fixture school;
    school.sql(
        R"(update rewards.questions set kind = 'number', options = '[{"text": "10000", "is_correct": true}]')");
    const auto attempt = school.begin_attempt(school.anna);
    CHECK(school.send_answer(school.anna, attempt, 0, "10 000")["clarification"] == "");
    CHECK(school.send_answer(school.anna, attempt, 1, "10,000")["clarification"] ==
          "Does “10,000” mean 10000 or 10? Enter one of these.");
    CHECK(school.gateway.post(school.anna, attempt + "/submit", {}).headers.get("Location") ==
          school.page + "#question-2");
    CHECK(school.page_contains(school.anna, "mean 10000 or 10?"));
    CHECK(school.call_api(school.anna, "POST", attempt + "/submit")["field"] == "answers/1");
    school.set_time_left("-1");
    CHECK(school.call_api(school.anna, "POST", attempt + "/submit")["correct_count"] == 2);
}

TEST_CASE("a question's settings reach the student and the grading", "[meaning]")
{
    attempt_fixture school;
    school.sql("delete from rewards.questions");
    school.gateway.call(
        school.clara, "POST", "/v1" + school.page + "/imports", R"({"text": "Q{=x =y ~Neither A nor B}"})");
    school.gateway.call(school.clara, "POST", "/v1" + school.page + "/questions",
        R"({"kind": "text", "text": "R", "options": [{"text": "ABC"}], "is_case_sensitive": true})");
    const auto attempt = school.begin_attempt(school.anna);
    const auto drawn = school.call_api(school.anna, "GET", attempt)["questions"];
    const bool is_text_first = drawn.at(0)["kind"] == "text";
    CHECK(drawn.at(is_text_first ? 1 : 0)["options"] == nlohmann::json{"A) x", "B) y", "C) Neither A nor B"});
    CHECK(school.page_contains(school.anna, "B) y"));
    CHECK(school.page_contains(school.anna, "capitalization matters"));
    school.send_answer(school.anna, attempt, is_text_first ? 0 : 1, "abc");
    school.call_api(school.anna, "PUT", attempt + (is_text_first ? "/answers/1" : "/answers/0"),
        R"({"version": 1, "selected_options": [1]})");
    CHECK(school.call_api(school.anna, "POST", attempt + "/submit")["correct_count"] == 1);
    CHECK(school.query_value("select given::text from rewards.answers where is_correct") == "[1]");
}

TEST_CASE("an exam is failed, bought again and passed, and no correct answer leaves the server")
{
    attempt_fixture school;
    const auto& anna = school.anna;
    const auto boris = school.add_student("Boris");
    CHECK(school.call_api(boris, "POST", school.page + "/attempts")["error"] == "courses_unfinished");
    CHECK(school.call_api(boris, "GET", "/exams")["exams"].empty());
    CHECK(school.call_api(anna, "GET", "/exams")["exams"].size() == 1);

    const auto first = school.begin_attempt(anna);
    CHECK(school.begin_attempt(anna) == first);
    CHECK(school.page_contains(anna, "Word 1"));
    CHECK_FALSE(school.page_contains(anna, "sesame"));
    CHECK(school.call_api(anna, "GET", first).dump().find("sesame") == std::string::npos);
    CHECK(school.send_answer(anna, first, 0, "newer", 7)["text"] == "newer");
    CHECK(school.send_answer(anna, first, 0, "older", 6)["text"] == "newer");
    CHECK(school.send_answer(anna, first, 0, "same version", 7)["text"] == "newer");
    CHECK(
        school.gateway.post(anna, first + "/answers", {{"ordinal", "0"}, {"version", "5"}, {"text", "older"}})
            .headers.get("Location")
            .value_or("") == school.page + "?overtaken=1");
    CHECK(school.send_answer(anna, first, 2, "x")["field"] == "ordinal");
    CHECK(school.call_api(anna, "PUT", first + "/answers/1",
              R"({"version": 1, "selected_options": [0]})")["field"] == "selected_options");
    CHECK(school.send_answer(boris, first, 1, "x")["status"] == 404);
    CHECK(school.call_api(boris, "POST", first + "/submit")["status"] == 404);
    school.send_answer(anna, first, 1, "Sesame");
    school.sql(R"(update rewards.questions set options = '[{"text": "barley", "is_correct": true}]')");
    // Grading uses the questions as they were drawn, not as they were edited since.
    CHECK(school.call_api(anna, "POST", first + "/submit")["correct_count"] == 1);
    CHECK(school.call_api(anna, "POST", first + "/submit")["is_passed"] == false);
    CHECK(school.count_events("exam_finished") == 1);
    CHECK(school.send_answer(anna, first, 0, "sesame", 8)["error"] == "attempt_over");
    CHECK_FALSE(school.page_contains(anna, "Word"));
    CHECK(school.page_contains(anna, "Ask the author for another attempt"));
    CHECK(school.page_contains(anna, "/help/ask?course=5"));

    const auto move_stepik_id = [&](const site::visitor& from, const site::visitor& to) {
        school.sql(
            "update accounts.users set stepik_user_id = null where id = " + school.sql_quoted(from.user_id) +
            ";update accounts.users set stepik_user_id = " + std::to_string(anna.stepik_user_id) +
            " where id = " + school.sql_quoted(to.user_id));
    };
    const auto second_account = school.add_student();
    move_stepik_id(anna, second_account);
    CHECK(school.call_api(second_account, "GET", school.page)["attempts_left"] == 0);
    move_stepik_id(second_account, anna);

    const auto refunded = school.add_paid_order(anna, school.exam_id);
    CHECK(school.start_blocker(anna) == "cooldown");
    school.refund_order(anna, refunded);
    CHECK(school.start_blocker(anna) == "no_attempts_left");
    school.sql("insert into rewards.extra_attempts select exam_id, user_id, 1 from rewards.exam_attempts");
    CHECK(school.start_blocker(anna) == "none"); // an attempt from the staff ends the pause
    school.sql("delete from rewards.extra_attempts");
    const auto order = school.add_paid_order(anna, school.exam_id);
    school.sql("update rewards.exam_attempts set submitted_at = submitted_at - interval '1 hour'");
    // The form of the first attempt, sent again.
    school.gateway.post(anna, school.page + "/start", {{"after", ""}});
    CHECK(school.start_blocker(anna) == "none");
    const auto second = school.begin_attempt(anna);
    CHECK(school.query_number("select count(*) from rewards.exam_attempts where order_id = " +
                              school.sql_quoted(order)) == 1);
    school.sql("update billing.test_goods set quantity = 4, returned = 1");
    CHECK(school.call_api(anna, "GET", school.page)["attempts_left"] == 2);
    school.send_answer(anna, second, 0, "barley");
    school.send_answer(anna, second, 1, "barley");
    CHECK(school.query_number("select count(*) from rewards.certificates where state = 'issued'") == 0);
    school.gateway.post(anna, second + "/submit", {});
    school.run_issuance_worker();
    CHECK(school.query_number("select count(*) from rewards.certificates where state = 'issued'") == 1);
    CHECK(school.start_blocker(anna) == "passed");

    school.sql("update rewards.certificate_templates set is_enabled = false");
    CHECK(school.start_blocker(boris) == "hidden");
    auto support = school.add_student();
    support.roles = {"support"};
    CHECK(school.start_blocker(support) == "hidden");
    for (int trial = 0; trial < 2; ++trial)
        CHECK(school.call_api(school.clara, "POST",
                  school.begin_attempt(school.clara) + "/submit")["is_preview"] == true);
    CHECK(school.page_contains(school.clara, "Word 2"));
    CHECK(school.count_events("exam_finished") == 2);
    CHECK(school.query_number("select count(*) from rewards.exam_attempts where is_preview") == 1);

    const std::string own = "select count(*) from rewards.v_personal_data where data::text like ";
    CHECK(school.query_number(own + "'%newer%' and data::text not like '%sesame%'") == 1);
    school.transact([&](db::transaction& tx) { merge_attempts(tx, anna.user_id, boris.user_id); });
    CHECK(school.start_blocker(boris) == "passed");
    school.transact([&](db::transaction& tx) { delete_user_attempts(tx, boris.user_id); });
    CHECK(school.query_number("select count(*) from rewards.answers") == 0);
}

TEST_CASE("an outage extends an attempt once, and the timer submits it after the grace period")
{
    attempt_fixture school;
    const auto& anna = school.anna;
    auto as_gateway = school.settings_as("web-gateway");
    as_gateway.application_name = "web-gateway";
    std::optional<db::session> gateway(std::in_place, as_gateway);
    const auto attempt = school.begin_attempt(anna);
    const auto extra_time_in_100_seconds = [&] {
        return school.query_number(
            "select extract(epoch from extra_time)::int / 100 from rewards.exam_attempts");
    };

    school.simulate_outage("1000");
    CHECK(school.send_answer(anna, attempt, 0, "sesame")["status"] == 200); // before the first heartbeat
    for (int tick = 0; tick < 2; ++tick) {
        school.tick_clock();
        CHECK(extra_time_in_100_seconds() == 10);
    }
    CHECK(school.call_api(anna, "GET", attempt)["remaining_ms"] > 590'000);
    CHECK(school.page_contains(anna, "data-note=\"back\">"));

    school.sql("select pg_terminate_backend(pid, 30000) from pg_stat_activity"
               " where datname = current_database() and application_name = 'web-gateway'");
    school.simulate_outage("2000");
    school.tick_clock();
    CHECK(extra_time_in_100_seconds() == 10); // this outage still goes on
    gateway.emplace(as_gateway);
    school.tick_clock();
    CHECK(extra_time_in_100_seconds() == 30);

    school.set_time_left("-1");
    school.tick_clock();
    CHECK(school.send_answer(anna, attempt, 1, "wrong")["status"] == 200);
    school.set_time_left("-6");
    CHECK(school.send_answer(anna, attempt, 1, "sesame", 2)["error"] == "attempt_over");
    school.tick_clock();
    CHECK(school.query_number("select coalesce(correct_count, -1) from rewards.exam_attempts") == 1);
    CHECK(school.page_contains(anna, "Time ran out"));
}

TEST_CASE("a failed attempt names the lessons to review, and an open one does not", "[review]")
{
    attempt_fixture school;
    const auto add_questions = [&](int lesson_id) {
        const nlohmann::json body{{"text", "Grain{=barley}\n\nCereal{=oats}"}, {"lesson_id", lesson_id}};
        return nlohmann::json::parse(
            school.gateway.call(school.clara, "POST", "/v1" + school.page + "/imports", body.dump()).text);
    };
    const auto review = [&] {
        return school.call_api(school.anna, "GET", school.page)["lessons_to_review"].dump();
    };
    school.sql("update rewards.questions set lesson_id = 51");
    CHECK(add_questions(61)["field"] == "lesson_id"); // of another course
    const auto grain = add_questions(53)["questions"][0].value("question_id", "");
    const auto attempt = school.begin_attempt(school.anna);
    for (int ordinal = 0; ordinal < 4; ++ordinal)
        school.send_answer(school.anna, attempt, ordinal, "sesame");
    CHECK(review() == "[]");
    school.call_api(school.anna, "POST", attempt + "/submit");
    CHECK(review() == R"([{"lesson_id":53,"title":"Lesson 3"}])");
    CHECK(school.page_contains(school.anna, R"(href="/lessons/53?course=5">Lesson 3<)"));
    for (const auto* hidden : {"Lesson 1", "Grain", "barley"})
        CHECK_FALSE(school.page_contains(school.anna, hidden));

    const auto editor = "/admin/rewards" + school.page + "/questions/" + grain;
    CHECK_THAT(school.gateway.get(school.clara, editor).text,
        Catch::Contains(R"(value="53" selected>2.3 Lesson 3<)"));
    school.gateway.post(school.clara, editor,
        {{"nonce", grain}, {"kind", "text"}, {"text", "Grain"}, {"options", "barley"}, {"lesson_id", "52"}});
    CHECK(review() == R"([{"lesson_id":52,"title":"Lesson 2"},{"lesson_id":53,"title":"Lesson 3"}])");
    CHECK(school.query_number("select count(*) from rewards.questions where updated_at > created_at") == 0);

    // A deleted lesson is reviewed where its video plays now.
    school.sql("update learning.stepik_lessons set removed_at = now() where lesson_id = 53;"
               "insert into catalog.lesson_media (course_id, lesson_id, part, boom_media, former_lesson_ids)"
               " values (5, 51, 1, 'AAAAAAAA', '{53}')");
    CHECK_THAT(review(), Catch::Contains(R"("lesson_id":51)"));
}

TEST_CASE("the home page offers an exam only while it can be taken", "[library]")
{
    attempt_fixture school;
    const auto offers = [&] {
        return school.query_number("select count(*) from accounts.v_home_items"
                                   " where user_id in (table rewards.v_home_item_users) and path = '" +
                                   school.page + "'");
    };
    school.sql("insert into accounts.course_closures select id, 5 from accounts.users");
    CHECK(offers() == 0);
    CHECK(school.gateway.call(school.anna, "POST", "/v1/me" + school.page + "/attempts", "{}").status == 404);
    school.sql("delete from accounts.course_closures");
    CHECK(offers() == 1);
    const auto first = school.begin_attempt(school.anna);
    CHECK(offers() == 1);
    school.call_api(school.anna, "POST", first + "/submit");
    const auto order = school.add_paid_order(school.anna, school.exam_id);
    CHECK(offers() == 0);
    school.sql("update rewards.exams set retake_wait_minutes = 0");
    CHECK(offers() == 1);
    school.refund_order(school.anna, order);
    CHECK(offers() == 0);
    school.sql("insert into rewards.extra_attempts select exam_id, user_id, 1 from rewards.exam_attempts");
    CHECK(offers() == 1);
    school.sql("update rewards.exam_attempts set is_passed = true");
    CHECK(offers() == 0);
}

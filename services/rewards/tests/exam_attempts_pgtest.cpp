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
    nlohmann::json call_api(const site::visitor& who, const std::string& method, const std::string& path,
        const std::string& body = "")
    {
        static const testkit::openapi described("services/rewards/openapi.yaml");
        const auto got = gateway.call(who, method, "/v1/me" + path, body);
        auto out = nlohmann::json::parse(got.text);
        CHECK(described.validate_response(method, "/v1/me" + path, got.status, out) == "");
        out["status"] = got.status;
        return out;
    }
    std::string start_blocker(const site::visitor& who)
    {
        return call_api(who, "GET", page).value("blocked_reason", "hidden");
    }
    // Returns the attempt's path.
    std::string begin_attempt(const site::visitor& who)
    {
        return "/attempts/" + call_api(who, "POST", page + "/attempts").at("attempt_id").get<std::string>();
    }
    nlohmann::json send_answer(
        const site::visitor& who, const std::string& attempt, int ordinal, const char* text, int version = 1)
    {
        return call_api(who, "PUT", attempt + "/answers/" + std::to_string(ordinal),
            nlohmann::json{{"text", text}, {"version", version}}.dump());
    }
    bool page_contains(const site::visitor& who, const char* text)
    {
        return gateway.get(who, page).text.find(text) != std::string::npos;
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

TEST_CASE("a student is asked about an unclear number while there is time", "[meaning]")
{
    attempt_fixture h;
    h.sql(
        R"(update rewards.questions set kind = 'number', options = '[{"text": "10000", "is_correct": true}]')");
    const auto attempt = h.begin_attempt(h.anna);
    CHECK(h.send_answer(h.anna, attempt, 0, "10 000")["clarification"] == "");
    CHECK(h.send_answer(h.anna, attempt, 1, "10,000")["clarification"] ==
          "Does “10,000” mean 10000 or 10? Enter one of these.");
    CHECK(h.gateway.post(h.anna, attempt + "/submit", {}).headers.get("Location") == h.page + "#question-2");
    CHECK(h.page_contains(h.anna, "mean 10000 or 10?"));
    CHECK(h.call_api(h.anna, "POST", attempt + "/submit")["field"] == "answers/1");
    h.set_time_left("-1");
    CHECK(h.call_api(h.anna, "POST", attempt + "/submit")["correct_count"] == 2);
}

TEST_CASE("a question's settings reach the student and the grading", "[meaning]")
{
    attempt_fixture h;
    h.sql("delete from rewards.questions");
    h.gateway.call(h.clara, "POST", "/v1" + h.page + "/imports", R"({"text": "Q{=x =y ~Neither A nor B}"})");
    h.gateway.call(h.clara, "POST", "/v1" + h.page + "/questions",
        R"({"kind": "text", "text": "R", "options": [{"text": "ABC"}], "is_case_sensitive": true})");
    const auto attempt = h.begin_attempt(h.anna);
    const auto drawn = h.call_api(h.anna, "GET", attempt)["questions"];
    const bool is_text_first = drawn.at(0)["kind"] == "text";
    CHECK(drawn.at(is_text_first ? 1 : 0)["options"] == nlohmann::json{"A) x", "B) y", "C) Neither A nor B"});
    CHECK(h.page_contains(h.anna, "B) y"));
    CHECK(h.page_contains(h.anna, "capitalization matters"));
    h.send_answer(h.anna, attempt, is_text_first ? 0 : 1, "abc");
    h.call_api(h.anna, "PUT", attempt + (is_text_first ? "/answers/1" : "/answers/0"),
        R"({"version": 1, "selected_options": [1]})");
    CHECK(h.call_api(h.anna, "POST", attempt + "/submit")["correct_count"] == 1);
    CHECK(h.query_value("select given::text from rewards.answers where is_correct") == "[1]");
}

TEST_CASE("an exam is failed, bought again and passed, and no correct answer leaves the server")
{
    attempt_fixture h;
    const auto& anna = h.anna;
    const auto boris = h.add_student("Boris");
    CHECK(h.call_api(boris, "POST", h.page + "/attempts")["error"] == "courses_unfinished");
    CHECK(h.call_api(boris, "GET", "/exams")["exams"].empty());
    CHECK(h.call_api(anna, "GET", "/exams")["exams"].size() == 1);

    const auto first = h.begin_attempt(anna);
    CHECK(h.begin_attempt(anna) == first);
    CHECK(h.page_contains(anna, "Word 1"));
    CHECK_FALSE(h.page_contains(anna, "sesame"));
    CHECK(h.call_api(anna, "GET", first).dump().find("sesame") == std::string::npos);
    CHECK(h.send_answer(anna, first, 0, "newer", 7)["text"] == "newer");
    CHECK(h.send_answer(anna, first, 0, "older", 6)["text"] == "newer");
    CHECK(h.send_answer(anna, first, 0, "same version", 7)["text"] == "newer");
    CHECK(h.gateway.post(anna, first + "/answers", {{"ordinal", "0"}, {"version", "5"}, {"text", "older"}})
              .headers.get("Location")
              .value_or("") == h.page + "?overtaken=1");
    CHECK(h.send_answer(anna, first, 2, "x")["field"] == "ordinal");
    CHECK(h.call_api(anna, "PUT", first + "/answers/1",
              R"({"version": 1, "selected_options": [0]})")["field"] == "selected_options");
    CHECK(h.send_answer(boris, first, 1, "x")["status"] == 404);
    CHECK(h.call_api(boris, "POST", first + "/submit")["status"] == 404);
    h.send_answer(anna, first, 1, "Sesame");
    h.sql(R"(update rewards.questions set options = '[{"text": "barley", "is_correct": true}]')");
    CHECK(h.call_api(anna, "POST", first + "/submit")["correct_count"] == 1); // as the questions were drawn
    CHECK(h.call_api(anna, "POST", first + "/submit")["is_passed"] == false);
    CHECK(h.count_events("exam_finished") == 1);
    CHECK(h.send_answer(anna, first, 0, "sesame", 8)["error"] == "attempt_over");
    CHECK_FALSE(h.page_contains(anna, "Word"));
    CHECK(h.page_contains(anna, "Ask the author for another attempt"));
    CHECK(h.page_contains(anna, "/help/ask?course=5"));

    const auto move_stepik_id = [&](const site::visitor& from, const site::visitor& to) {
        h.sql("update accounts.users set stepik_user_id = null where id = " + h.sql_quoted(from.user_id) +
              ";update accounts.users set stepik_user_id = " + std::to_string(anna.stepik_user_id) +
              " where id = " + h.sql_quoted(to.user_id));
    };
    const auto second_account = h.add_student();
    move_stepik_id(anna, second_account);
    CHECK(h.call_api(second_account, "GET", h.page)["attempts_left"] == 0);
    move_stepik_id(second_account, anna);

    const auto refunded = h.add_paid_order(anna, h.exam_id);
    CHECK(h.start_blocker(anna) == "cooldown");
    h.refund_order(anna, refunded);
    CHECK(h.start_blocker(anna) == "no_attempts_left");
    h.sql("insert into rewards.extra_attempts select exam_id, user_id, 1 from rewards.exam_attempts");
    CHECK(h.start_blocker(anna) == "none"); // an attempt from the staff ends the pause
    h.sql("delete from rewards.extra_attempts");
    const auto order = h.add_paid_order(anna, h.exam_id);
    h.sql("update rewards.exam_attempts set submitted_at = submitted_at - interval '1 hour'");
    h.gateway.post(anna, h.page + "/start", {{"after", ""}}); // the form of the first attempt, sent again
    CHECK(h.start_blocker(anna) == "none");
    const auto second = h.begin_attempt(anna);
    CHECK(h.query_number(
              "select count(*) from rewards.exam_attempts where order_id = " + h.sql_quoted(order)) == 1);
    h.sql("update billing.test_goods set quantity = 4, returned = 1");
    CHECK(h.call_api(anna, "GET", h.page)["attempts_left"] == 2);
    h.send_answer(anna, second, 0, "barley");
    h.send_answer(anna, second, 1, "barley");
    CHECK(h.query_number("select count(*) from rewards.certificates where state = 'issued'") == 0);
    h.gateway.post(anna, second + "/submit", {});
    h.run_issuance_worker();
    CHECK(h.query_number("select count(*) from rewards.certificates where state = 'issued'") == 1);
    CHECK(h.start_blocker(anna) == "passed");

    h.sql("update rewards.certificate_templates set is_enabled = false");
    CHECK(h.start_blocker(boris) == "hidden");
    auto support = h.add_student();
    support.roles = {"support"};
    CHECK(h.start_blocker(support) == "hidden");
    for (int trial = 0; trial < 2; ++trial)
        CHECK(h.call_api(h.clara, "POST", h.begin_attempt(h.clara) + "/submit")["is_preview"] == true);
    CHECK(h.page_contains(h.clara, "Word 2"));
    CHECK(h.count_events("exam_finished") == 2);
    CHECK(h.query_number("select count(*) from rewards.exam_attempts where is_preview") == 1);

    const std::string own = "select count(*) from rewards.v_personal_data where data::text like ";
    CHECK(h.query_number(own + "'%newer%' and data::text not like '%sesame%'") == 1);
    h.transact([&](db::transaction& tx) { merge_attempts(tx, anna.user_id, boris.user_id); });
    CHECK(h.start_blocker(boris) == "passed");
    h.transact([&](db::transaction& tx) { delete_user_attempts(tx, boris.user_id); });
    CHECK(h.query_number("select count(*) from rewards.answers") == 0);
}

TEST_CASE("an outage extends an attempt once, and the timer submits it after the grace period")
{
    attempt_fixture h;
    const auto& anna = h.anna;
    auto as_gateway = h.settings_as("web-gateway");
    as_gateway.application_name = "web-gateway";
    std::optional<db::session> gateway(std::in_place, as_gateway);
    const auto attempt = h.begin_attempt(anna);
    const auto given_back = [&] {
        return h.query_number("select extract(epoch from extra_time)::int / 100 from rewards.exam_attempts");
    };

    h.simulate_outage("1000");
    CHECK(h.send_answer(anna, attempt, 0, "sesame")["status"] == 200); // before the first heartbeat
    for (int beat = 0; beat < 2; ++beat) {
        h.tick_clock();
        CHECK(given_back() == 10);
    }
    CHECK(h.call_api(anna, "GET", attempt)["remaining_ms"] > 590'000);
    CHECK(h.page_contains(anna, "data-note=\"back\">"));

    h.sql("select pg_terminate_backend(pid, 30000) from pg_stat_activity"
          " where datname = current_database() and application_name = 'web-gateway'");
    h.simulate_outage("2000");
    h.tick_clock();
    CHECK(given_back() == 10); // this outage still goes on
    gateway.emplace(as_gateway);
    h.tick_clock();
    CHECK(given_back() == 30);

    h.set_time_left("-1");
    h.tick_clock();
    CHECK(h.send_answer(anna, attempt, 1, "wrong")["status"] == 200);
    h.set_time_left("-6");
    CHECK(h.send_answer(anna, attempt, 1, "sesame", 2)["error"] == "attempt_over");
    h.tick_clock();
    CHECK(h.query_number("select coalesce(correct_count, -1) from rewards.exam_attempts") == 1);
    CHECK(h.page_contains(anna, "Time ran out"));
}

TEST_CASE("a failed attempt names the lessons to review, and an open one does not", "[review]")
{
    attempt_fixture h;
    const auto add_questions = [&](int lesson_id) {
        const nlohmann::json body{{"text", "Grain{=barley}\n\nCereal{=oats}"}, {"lesson_id", lesson_id}};
        return nlohmann::json::parse(
            h.gateway.call(h.clara, "POST", "/v1" + h.page + "/imports", body.dump()).text);
    };
    const auto review = [&] { return h.call_api(h.anna, "GET", h.page)["lessons_to_review"].dump(); };
    h.sql("update rewards.questions set lesson_id = 51");
    CHECK(add_questions(61)["field"] == "lesson_id"); // of another course
    const auto grain = add_questions(53)["questions"][0].value("question_id", "");
    const auto attempt = h.begin_attempt(h.anna);
    for (int ordinal = 0; ordinal < 4; ++ordinal)
        h.send_answer(h.anna, attempt, ordinal, "sesame");
    CHECK(review() == "[]");
    h.call_api(h.anna, "POST", attempt + "/submit");
    CHECK(review() == R"([{"lesson_id":53,"title":"Lesson 3"}])");
    CHECK(h.page_contains(h.anna, R"(href="/lessons/53?course=5">Lesson 3<)"));
    for (const auto* hidden : {"Lesson 1", "Grain", "barley"})
        CHECK_FALSE(h.page_contains(h.anna, hidden));

    const auto editor = "/admin/rewards" + h.page + "/questions/" + grain;
    CHECK_THAT(h.gateway.get(h.clara, editor).text, Catch::Contains(R"(value="53" selected>2.3 Lesson 3<)"));
    h.gateway.post(h.clara, editor,
        {{"once", grain}, {"kind", "text"}, {"text", "Grain"}, {"options", "barley"}, {"lesson_id", "52"}});
    CHECK(review() == R"([{"lesson_id":52,"title":"Lesson 2"},{"lesson_id":53,"title":"Lesson 3"}])");
    CHECK(h.query_number("select count(*) from rewards.questions where updated_at > created_at") == 0);

    // A deleted lesson is reviewed where its video plays now.
    h.sql("update learning.stepik_lessons set removed_at = now() where lesson_id = 53;"
          "insert into catalog.lesson_media (course_id, lesson_id, part, boom_media, former_lesson_ids)"
          " values (5, 51, 1, 'AAAAAAAA', '{53}')");
    CHECK_THAT(review(), Catch::Contains(R"("lesson_id":51)"));
}

TEST_CASE("the home page offers an exam only while it can be taken", "[library]")
{
    attempt_fixture h;
    const auto offers = [&] {
        return h.query_number("select count(*) from accounts.v_home_items"
                              " where user_id in (table rewards.v_home_item_users) and path = '" +
                              h.page + "'");
    };
    h.sql("insert into accounts.course_closures select id, 5 from accounts.users");
    CHECK(offers() == 0);
    CHECK(h.gateway.call(h.anna, "POST", "/v1/me" + h.page + "/attempts", "{}").status == 404);
    h.sql("delete from accounts.course_closures");
    CHECK(offers() == 1);
    const auto first = h.begin_attempt(h.anna);
    CHECK(offers() == 1);
    h.call_api(h.anna, "POST", first + "/submit");
    const auto order = h.add_paid_order(h.anna, h.exam_id);
    CHECK(offers() == 0);
    h.sql("update rewards.exams set retake_wait_minutes = 0");
    CHECK(offers() == 1);
    h.refund_order(h.anna, order);
    CHECK(offers() == 0);
    h.sql("insert into rewards.extra_attempts select exam_id, user_id, 1 from rewards.exam_attempts");
    CHECK(offers() == 1);
    h.sql("update rewards.exam_attempts set is_passed = true");
    CHECK(offers() == 0);
}

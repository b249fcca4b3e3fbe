#include "storage/account_merge_and_deletion.hpp"
#include "tests/fixture.hpp"

#include <catch2/catch.hpp>
#include <nlohmann/json.hpp>

#include <algorithm>

using namespace coursegate;
using namespace coursegate::rewards;
using nlohmann::json;

namespace {

struct exam_authoring_fixture : tests::school
{
    std::string id =
        call_api("POST", "/v1/exams", {{"course_id", 5}, {"title", "Final"}}).value("exam_id", "");
    std::string api = "/v1/exams/" + id;
    std::string page = "/admin/rewards/exams/" + id;

    json call_api(const std::string& method, const std::string& path, const json& body = {})
    {
        const auto response = gateway.call(clara, method, path, body.is_null() ? "" : body.dump());
        return response.text.empty() ? json::object() : json::parse(response.text);
    }
    json import_questions(const std::string& text, bool is_dry_run = false)
    {
        return call_api("POST", api + "/imports", {{"text", text}, {"dry_run", is_dry_run}});
    }
    // `picks` has the chosen option for each question, and '-' for none. The first option is the correct one.
    void insert_finished_attempt(
        const site::visitor& viewer, const std::string& picks, bool is_preview = false)
    {
        sql("with s as (insert into rewards.exam_attempts (attempt_id, exam_id, user_id, questions, pass_percent, ends_at,"
            " submitted_at, correct_count, is_passed, is_preview) select gen_random_uuid(), '" +
            id + "', " + sql_quoted(viewer.user_id) +
            ", jsonb_agg(to_jsonb(q) order by position), 70, now(), now(), " +
            std::to_string(std::ranges::count(picks, '0')) + ", false, " + (is_preview ? "true" : "false") +
            " from rewards.questions q returning attempt_id, questions)"
            " insert into rewards.answers (attempt_id, ordinal, question_id, given, is_correct)"
            " select attempt_id, n::int - 1, (questions -> n::int - 1 ->> 'question_id')::uuid, jsonb_build_array(p::int),"
            " p = '0' from s, string_to_table('" +
            picks + "', null) with ordinality as t (p, n) where p <> '-'");
    }
};

} // namespace

TEST_CASE("only a course's own staff write and read its questions, and no student is left with an empty exam")
{
    exam_authoring_fixture school;
    const std::string text = "Secret{=yes ~no}\n\nEssay{}";
    const auto dry = school.import_questions(text, true);
    CHECK(dry["questions"][0]["state"] == "valid");
    CHECK(dry["questions"][1]["line"] == 3);
    CHECK(school.call_api("GET", school.api)["question_count"] == 0);
    const json certificate_template{
        {"courses", json::array({5})}, {"exam_id", school.id}, {"is_enabled", true}};
    const auto template_api = "/v1/certificate-templates/" + base::to_string(base::new_uuid());
    CHECK(school.call_api("PUT", template_api, certificate_template)["field"] == "exam_id");

    const auto question =
        school.api + "/questions/" + school.import_questions(text)["questions"][0].value("question_id", "");
    CHECK(school.import_questions(text)["added"] == 0);
    CHECK(school.call_api("PATCH", school.api, {{"questions_per_attempt", 0}})["field"] ==
          "questions_per_attempt");
    CHECK(school.call_api("PATCH", school.api, {{"minutes", 5}})["attempt_count"] == 3);
    json desired{{"kind", "number"}, {"text", "Pi"}, {"options", json::array({{{"text", "x"}}})}};
    CHECK(school.call_api("POST", school.api + "/questions", desired)["field"] == "options");
    desired["options"][0]["text"] = "3,14";
    const auto other = school.api + "/questions/" +
                       school.call_api("POST", school.api + "/questions", desired).value("question_id", "");
    CHECK(school.call_api("PUT", question, desired)["error"] == "duplicate");
    CHECK(school.query_number("select count(*) from rewards.outbox o where o::text ~ 'Secret|3,14'") == 0);

    auto support = school.add_student();
    support.roles = {"support"};
    auto rival = school.clara;
    rival.authors_of = {6};
    const auto helper = testkit::team_member(school, 5, {"students"});
    for (const auto& path : {school.api, school.api + "/statistics", school.api + "/stepik-questions",
             school.page, school.page + "/stepik"})
    {
        CAPTURE(path);
        CHECK(school.gateway.get(school.clara, path).status == 200);
        CHECK(school.gateway.get(support, path).status == 403);
        CHECK(school.gateway.get(rival, path).status == 404);
        CHECK(school.gateway.get(helper, path).status == 404);
    }
    CHECK(school.gateway.call(rival, "DELETE", question).status == 404);
    CHECK(school.gateway.get(helper, school.page + "/participants").status == 200);
    CHECK(school.gateway.get(testkit::team_member(school, 5, {"course"}), school.page + "/participants")
              .status == 404);

    school.add_template("exam_id = '" + school.id + "'");
    CHECK(school.call_api("DELETE", other).empty());
    CHECK(school.call_api("DELETE", question)["error"] == "exam_in_use");
    CHECK(school.call_api("DELETE", school.api)["error"] == "exam_in_use");
    school.sql("update rewards.certificate_templates set exam_id = null");
    CHECK(school.call_api("DELETE", school.api).empty());
    for (int n = 0; n <= 20; ++n)
        CHECK(school.call_api("POST", "/v1/exams", {{"course_id", 5}, {"title", "x"}}).contains("error") ==
              (n == 20));
}

TEST_CASE("the author sees problem questions first, and grants a student an extra attempt")
{
    exam_authoring_fixture school;
    for (const std::string name : {"fine1", "fine2", "fine3", "easy", "skipped", "tricky", "miskeyed"})
        school.import_questions(name + "{=a ~b}");
    const auto verdicts = [&] {
        std::string out;
        const auto found = school.call_api("GET", school.api + "/statistics");
        for (const auto& q : found.at("questions"))
            out += q.value("text", "") + " " + q["correct_count"].dump() + "/" + q["asked_count"].dump() +
                   " " + q.value("verdict", "") + "; ";
        return out;
    };
    const auto anna = school.add_student("Anna", "Failing");
    school.insert_finished_attempt(anna, "1110-01");
    school.insert_finished_attempt(anna, "0000000");
    school.insert_finished_attempt(school.clara, "0000000", true);
    CHECK_THAT(verdicts(), Catch::StartsWith("fine1 0/1 too_few_answers; "));
    for (int n = 1; n < 12; ++n)
        school.insert_finished_attempt(school.add_student(), n < 6 ? "1110-01" : "0000-11");
    CHECK_THAT(verdicts(),
        Catch::StartsWith("miskeyed 0/12 wrong_answer_wins; tricky 6/12 top_scorers_fail; skipped 0/12"
                          " too_hard; easy 12/12 too_easy; fine1 6/12 ok; "));
    CHECK_THAT(school.gateway.get(school.clara, school.page).text,
        Catch::Contains("Students answer “b” more often"));
    auto fixed = school.call_api("GET", school.api)["questions"].back();
    const std::string question_id = fixed["question_id"];
    fixed["options"][1]["text"] = "c";
    school.call_api("PUT", school.api + "/questions/" + question_id,
        {{"kind", "single_choice"}, {"text", "revised"}, {"options", fixed["options"]}});
    CHECK_THAT(verdicts(), Catch::EndsWith("revised 0/0 too_few_answers; "));

    const auto participants = school.call_api("GET", school.api + "/participants?q=failing")["participants"];
    REQUIRE(participants.size() == 1);
    CHECK(participants[0]["best_percent"] == 100);
    CHECK(participants[0]["attempts_left"] == 1);
    const auto extra_attempts_path = "/participants/" + base::to_string(anna.user_id) + "/extra-attempts";
    const auto idempotency_key = base::to_string(base::new_uuid());
    for (int click = 0; click < 2; ++click)
        CHECK(
            school.gateway.post(school.clara, school.page + extra_attempts_path, {{"nonce", idempotency_key}})
                .status == 303);
    CHECK(school.call_api("POST", school.api + extra_attempts_path)["attempts_left"] == 3);
    CHECK(school.count_events("notification_requested") == 2);
    CHECK(school.call_api("POST", school.api + "/participants/" +
                                      base::to_string(school.add_student().user_id) +
                                      "/extra-attempts")["error"] == "not_found");
    const auto heir = school.add_student();
    school.transact([&](db::transaction& tx) { merge_accounts(tx, anna.user_id, heir.user_id); });
    CHECK(school.query_number(
              "select sum((data ->> 'extra_attempts')::int) from rewards.v_personal_data where user_id = " +
              school.sql_quoted(heir.user_id)) == 2);
    school.transact([&](db::transaction& tx) { delete_account_data(tx, heir.user_id); });
    CHECK(school.query_number("select count(*) from rewards.extra_attempts") == 0);
}

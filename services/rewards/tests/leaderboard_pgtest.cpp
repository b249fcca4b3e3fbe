#include "storage/leaderboard/leaderboard.hpp"
#include "storage/leaderboard/score_cache.hpp"
#include "tests/fixture.hpp"

#include "coursegate/testkit/avoid_midnight.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <array>
#include <random>
#include <string>
#include <vector>

using namespace coursegate;
using namespace coursegate::rewards;

namespace {

class leaderboard_fixture : public tests::school
{
public:
    leaderboard_fixture()
    {
        sql("insert into rewards.exams (exam_id, course_id, title, questions_per_attempt, minutes, pass_percent, attempt_count, retake_wait_minutes)"
            " values (gen_random_uuid(), 5, 'Final', 1, 1, 50, 1, 0)");
    }
    void insert_finished_attempt(
        const tests::student& student, bool is_passed, const std::string& at = "now()")
    {
        sql(fmt::format(
            "insert into rewards.exam_attempts (attempt_id, exam_id, user_id, questions, pass_percent, ends_at, submitted_at,"
            " is_passed) select gen_random_uuid(), exam_id, {}, '[]', 50, now(), {}, {} from rewards.exams",
            sql_quoted(student.user_id), at, is_passed));
    }
    void refresh_scores()
    {
        while (transact(refresh_stale_scores)) {
        }
    }
    nlohmann::json ranks_of(const site::visitor& viewer)
    {
        return nlohmann::json::parse(gateway.get(viewer, "/v1/me/leaderboards").text)["leaderboards"];
    }
};

// Simulates `count` random histories, ten at a time. Each pass is delivered twice, and the events come in any order,
// but never before their fact. The expected points are counted here, by the rule as students read it.
void simulate_random_histories(int count)
{
    leaderboard_fixture school;
    testkit::avoid_midnight();
    school.sql("insert into rewards.ranked_courses values (5)");
    std::mt19937 random(Catch::rngSeed());
    std::string expected;
    for (int simulated = 0; simulated < count; simulated += 10) {
        std::vector<tests::student> people;
        std::vector<std::array<int, 3>> steps; // person, lesson, when: 1 in an earlier month, 2 in this one
        for (int person = 0; person < 10; ++person) {
            people.push_back(school.add_student());
            std::array<int, 5> pass_times{}; // the exam, and the lessons 51 to 54; 0: not passed
            for (auto& w : pass_times)
                w = std::min(2, static_cast<int>(random() % 4));
            std::array<int, 3> sums{};
            const auto gain = [&](int points, std::initializer_list<int> needs) {
                sums.at(static_cast<std::size_t>(std::min(needs) == 0 ? 0 : std::max(needs))) += points;
            };
            gain(50, {pass_times[0]});
            for (const int w : {pass_times[1], pass_times[2], pass_times[3]})
                gain(10, {w});
            gain(50, {pass_times[1], pass_times[2]});
            gain(50, {pass_times[3]});
            gain(100, {pass_times[1], pass_times[2], pass_times[3]});
            expected +=
                fmt::format("({}, {}, {}),", people.back().stepik_user_id, sums[1] + sums[2], sums[2]);
            for (int i = 0; i < 5; ++i)
                if (const int w = pass_times.at(static_cast<std::size_t>(i)); w != 0)
                    steps.insert(steps.end(), 3, {person, i, w});
        }
        std::ranges::shuffle(steps, random);
        for (auto step = steps.begin(); step != steps.end(); ++step) {
            const auto& student = people.at(static_cast<std::size_t>((*step)[0]));
            const std::string at = (*step)[2] == 1 ? "now() - interval '40 days'" : "now()";
            if (std::find(steps.begin(), step, *step) != step) // the fact is there: this is its event
                school.transact(
                    [&](db::transaction& tx) { recalculate_scores(tx, 5, {student.stepik_user_id}); });
            else if ((*step)[1] == 0)
                school.insert_finished_attempt(student, true, at);
            else
                school.pass_lesson(student, 50 + (*step)[1], at);
        }
    }
    expected.pop_back();
    const auto mismatch_query =
        "select count(*) from (values " + expected +
        ") e (stepik_user_id, points, month_points) left join rewards.leaderboard_entries s using (stepik_user_id)"
        " where (e.points, e.month_points) <> (coalesce(s.points, 0), coalesce(s.month_points, 0))";
    CHECK(school.query_number(mismatch_query) == 0);
    school.sql("truncate rewards.leaderboard_entries");
    CHECK(school.query_number(mismatch_query) > count / 2);
    school.refresh_scores();
    CHECK(school.query_number(mismatch_query) == 0);
}

} // namespace

TEST_CASE("a student sees points, rank and anonymous neighbours, and can opt out", "[leaderboards]")
{
    leaderboard_fixture school;
    testkit::avoid_midnight();
    std::vector<tests::student> all;
    for (int i = 0; i < 14; ++i) {
        all.push_back(school.add_student());
        school.pass_lesson(all.back(), 51, fmt::format("date_trunc('month', now()) + interval '{} s'", i));
    }
    const auto viewer = all[6];
    school.finish_course(school.clara);
    school.finish_course(all[12]);
    school.sql(fmt::format("update learning.enrollments set is_teacher = true where stepik_user_id = {}",
        all[12].stepik_user_id));
    school.refresh_scores();
    CHECK(school.ranks_of(viewer).empty());
    CHECK(school.gateway.post(viewer, "/leaderboard/5", {{"hidden", "yes"}}).status == 404);
    CHECK(school.gateway.post(school.clara, "/admin/rewards/leaderboards/6", {{"on", "yes"}}).status == 404);
    CHECK(school.gateway.post(school.clara, "/admin/rewards/leaderboards/5", {{"on", "1"}}).status == 400);
    for (int again = 0; again < 2; ++again)
        CHECK(school.gateway.post(school.clara, "/admin/rewards/leaderboards/5", {{"on", "yes"}}).status ==
              303);
    CHECK(school.count_events("audit_entry_created") == 1);
    CHECK(school.ranks_of(viewer)[0]["points"] == 10); // also while the cache is empty
    school.refresh_scores();

    CHECK(school.ranks_of(school.clara).empty());
    CHECK(school.ranks_of(all[12]).empty());
    CHECK(school.query_number("select count(*) from accounts.v_library_items where kind = 'leaderboard'") ==
          13);
    CHECK_THAT(school.gateway.get(school.clara, "/admin/rewards/leaderboards").text,
        Catch::Contains("13 students ranked this month"));
    const auto around = school.ranks_of(viewer)[0]["nearby_ranks"];
    REQUIRE(around.size() == 11);
    CHECK(around[0] == nlohmann::json{{"rank", 2}, {"points", 10}, {"is_me", false}});
    CHECK(around[5] == nlohmann::json{{"rank", 7}, {"points", 10}, {"is_me", true}});

    // No event triggers a recount for an exam, and only a passed one counts, once.
    school.insert_finished_attempt(viewer, false);
    school.insert_finished_attempt(all[13], true);
    school.insert_finished_attempt(all[13], true);
    school.refresh_scores();
    CHECK(school.ranks_of(all[13])[0]["nearby_ranks"][0] ==
          nlohmann::json{{"rank", 1}, {"points", 60}, {"is_me", true}});
    CHECK(school.ranks_of(viewer)[0]["rank"] == 8);

    school.sql("insert into accounts.course_closures values (" + school.sql_quoted(all[13].user_id) + ", 5)");
    CHECK(school.ranks_of(viewer)[0]["rank"] == 7);
    CHECK(school.ranks_of(all[13]).empty());
    school.sql("delete from accounts.course_closures");

    CHECK(
        school.gateway.call(all[13], "PUT", "/v1/me/leaderboards/5", R"({"is_hidden": true})").status == 200);
    CHECK(school.ranks_of(viewer)[0]["rank"] == 7);
    for (const auto& student : all)
        CHECK(school.ranks_of(student)[0]["nearby_ranks"].dump().find(R"("points":60)") == std::string::npos);
    CHECK(school.ranks_of(all[13])[0]["nearby_ranks"].empty());
    school.transact([&](db::transaction& tx) {
        merge_leaderboard_data(tx, all[13].user_id, all[0].user_id);
        delete_leaderboard_data(tx, all[13].user_id);
    });
    CHECK(school.ranks_of(all[0])[0]["is_hidden"] == true);
    CHECK(school.query_number("select count(*) from rewards.leaderboard_personal_data where user_id = " +
                              school.sql_quoted(all[13].user_id)) == 0);

    // Passes that the course's first sync found belong to no month. A lesson that goes finishes its module.
    school.sql("update learning.lesson_progress set backfill = true;"
               "update learning.stepik_lessons set removed_at = now() where lesson_id = 52");
    school.transact([](db::transaction& tx) { invalidate_scores(tx, 5); });
    school.refresh_scores();
    const auto own_rank = school.ranks_of(viewer)[0];
    CHECK(own_rank["points"] == 60);
    CHECK(own_rank["rank"].is_null());
    CHECK(own_rank["medals"] == nlohmann::json{"Module 1"});

    CHECK(school.gateway.call(school.clara, "PUT", "/v1/leaderboards/5/settings", R"({"is_enabled": false})")
              .status == 200);
    CHECK(school.query_number("select count(*) from rewards.leaderboard_entries") == 0);
}

TEST_CASE("points that follow duplicate and shuffled events equal a recount", "[leaderboards]")
{
    simulate_random_histories(30);
}

TEST_CASE("points equal a recount in 10,000 random histories", "[.long]")
{
    simulate_random_histories(10'000);
}

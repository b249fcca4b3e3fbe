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
    void insert_finished_attempt(const tests::student& who, bool is_passed, const std::string& at = "now()")
    {
        sql(fmt::format(
            "insert into rewards.exam_attempts (attempt_id, exam_id, user_id, questions, pass_percent, ends_at, submitted_at,"
            " is_passed) select gen_random_uuid(), exam_id, {}, '[]', 50, now(), {}, {} from rewards.exams",
            sql_quoted(who.user_id), at, is_passed));
    }
    void refresh_scores()
    {
        while (transact(refresh_stale_scores)) {
        }
    }
    nlohmann::json ranks_of(const site::visitor& who)
    {
        return nlohmann::json::parse(gateway.get(who, "/v1/me/leaderboards").text)["leaderboards"];
    }
};

// Simulates `count` random histories, ten at a time. Each pass is delivered twice, and the events come in any order,
// but never before their fact. The expected points are counted here, by the rule as students read it.
void simulate_random_histories(int count)
{
    leaderboard_fixture s;
    testkit::avoid_midnight();
    s.sql("insert into rewards.ranked_courses values (5)");
    std::mt19937 random(Catch::rngSeed());
    std::string expected;
    for (int lived = 0; lived < count; lived += 10) {
        std::vector<tests::student> people;
        std::vector<std::array<int, 3>> steps; // person, lesson, when: 1 in an earlier month, 2 in this one
        for (int person = 0; person < 10; ++person) {
            people.push_back(s.add_student());
            std::array<int, 5> when{}; // the exam, and the lessons 51 to 54; 0: not passed
            for (auto& w : when)
                w = std::min(2, static_cast<int>(random() % 4));
            std::array<int, 3> sums{};
            const auto gain = [&](int points, std::initializer_list<int> needs) {
                sums.at(static_cast<std::size_t>(std::min(needs) == 0 ? 0 : std::max(needs))) += points;
            };
            gain(50, {when[0]});
            for (const int w : {when[1], when[2], when[3]})
                gain(10, {w});
            gain(50, {when[1], when[2]});
            gain(50, {when[3]});
            gain(100, {when[1], when[2], when[3]});
            expected +=
                fmt::format("({}, {}, {}),", people.back().stepik_user_id, sums[1] + sums[2], sums[2]);
            for (int i = 0; i < 5; ++i)
                if (const int w = when.at(static_cast<std::size_t>(i)); w != 0)
                    steps.insert(steps.end(), 3, {person, i, w});
        }
        std::ranges::shuffle(steps, random);
        for (auto step = steps.begin(); step != steps.end(); ++step) {
            const auto& who = people.at(static_cast<std::size_t>((*step)[0]));
            const std::string at = (*step)[2] == 1 ? "now() - interval '40 days'" : "now()";
            if (std::find(steps.begin(), step, *step) != step) // the fact is there: this is its event
                s.transact([&](db::transaction& tx) { recalculate_scores(tx, 5, {who.stepik_user_id}); });
            else if ((*step)[1] == 0)
                s.insert_finished_attempt(who, true, at);
            else
                s.pass_lesson(who, 50 + (*step)[1], at);
        }
    }
    expected.pop_back();
    const auto error =
        "select count(*) from (values " + expected +
        ") e (stepik_user_id, points, month_points) left join rewards.leaderboard_entries s using (stepik_user_id)"
        " where (e.points, e.month_points) <> (coalesce(s.points, 0), coalesce(s.month_points, 0))";
    CHECK(s.query_number(error) == 0);
    s.sql("truncate rewards.leaderboard_entries");
    CHECK(s.query_number(error) > count / 2);
    s.refresh_scores();
    CHECK(s.query_number(error) == 0);
}

} // namespace

TEST_CASE("a student sees points, rank and anonymous neighbours, and can opt out", "[leaderboards]")
{
    leaderboard_fixture s;
    testkit::avoid_midnight();
    std::vector<tests::student> all;
    for (int i = 0; i < 14; ++i) {
        all.push_back(s.add_student());
        s.pass_lesson(all.back(), 51, fmt::format("date_trunc('month', now()) + interval '{} s'", i));
    }
    const auto me = all[6];
    s.finish_course(s.clara);
    s.finish_course(all[12]);
    s.sql(fmt::format("update learning.enrollments set is_teacher = true where stepik_user_id = {}",
        all[12].stepik_user_id));
    s.refresh_scores();
    CHECK(s.ranks_of(me).empty());
    CHECK(s.gateway.post(me, "/leaderboard/5", {{"hidden", "yes"}}).status == 404);
    CHECK(s.gateway.post(s.clara, "/admin/rewards/leaderboards/6", {{"on", "yes"}}).status == 404);
    CHECK(s.gateway.post(s.clara, "/admin/rewards/leaderboards/5", {{"on", "1"}}).status == 400);
    for (int again = 0; again < 2; ++again)
        CHECK(s.gateway.post(s.clara, "/admin/rewards/leaderboards/5", {{"on", "yes"}}).status == 303);
    CHECK(s.count_events("audit_entry_created") == 1);
    CHECK(s.ranks_of(me)[0]["points"] == 10); // also while the cache is empty
    s.refresh_scores();

    CHECK(s.ranks_of(s.clara).empty());
    CHECK(s.ranks_of(all[12]).empty());
    CHECK(s.query_number("select count(*) from accounts.v_library_items where kind = 'leaderboard'") == 13);
    CHECK_THAT(s.gateway.get(s.clara, "/admin/rewards/leaderboards").text,
        Catch::Contains("13 students ranked this month"));
    const auto around = s.ranks_of(me)[0]["nearby_ranks"];
    REQUIRE(around.size() == 11);
    CHECK(around[0] == nlohmann::json{{"rank", 2}, {"points", 10}, {"is_me", false}});
    CHECK(around[5] == nlohmann::json{{"rank", 7}, {"points", 10}, {"is_me", true}});

    // No event triggers a recount for an exam, and only a passed one counts, once.
    s.insert_finished_attempt(me, false);
    s.insert_finished_attempt(all[13], true);
    s.insert_finished_attempt(all[13], true);
    s.refresh_scores();
    CHECK(s.ranks_of(all[13])[0]["nearby_ranks"][0] ==
          nlohmann::json{{"rank", 1}, {"points", 60}, {"is_me", true}});
    CHECK(s.ranks_of(me)[0]["rank"] == 8);

    s.sql("insert into accounts.course_closures values (" + s.sql_quoted(all[13].user_id) + ", 5)");
    CHECK(s.ranks_of(me)[0]["rank"] == 7);
    CHECK(s.ranks_of(all[13]).empty());
    s.sql("delete from accounts.course_closures");

    CHECK(s.gateway.call(all[13], "PUT", "/v1/me/leaderboards/5", R"({"is_hidden": true})").status == 200);
    CHECK(s.ranks_of(me)[0]["rank"] == 7);
    for (const auto& who : all)
        CHECK(s.ranks_of(who).dump().find(R"("points":60})") == std::string::npos);
    CHECK(s.ranks_of(all[13])[0]["nearby_ranks"].empty());
    s.transact([&](db::transaction& tx) {
        merge_leaderboard_data(tx, all[13].user_id, all[0].user_id);
        delete_leaderboard_data(tx, all[13].user_id);
    });
    CHECK(s.ranks_of(all[0])[0]["is_hidden"] == true);
    CHECK(s.query_number("select count(*) from rewards.leaderboard_personal_data where user_id = " +
                         s.sql_quoted(all[13].user_id)) == 0);

    // Passes that the course's first sync found belong to no month. A lesson that goes finishes its module.
    s.sql("update learning.lesson_progress set backfill = true;"
          "update learning.stepik_lessons set removed_at = now() where lesson_id = 52");
    s.transact([](db::transaction& tx) { invalidate_scores(tx, 5); });
    s.refresh_scores();
    const auto mine = s.ranks_of(me)[0];
    CHECK(mine["points"] == 60);
    CHECK(mine["rank"].is_null());
    CHECK(mine["medals"] == nlohmann::json{"Module 1"});

    CHECK(s.gateway.call(s.clara, "PUT", "/v1/leaderboards/5/settings", R"({"is_enabled": false})").status ==
          200);
    CHECK(s.query_number("select count(*) from rewards.leaderboard_entries") == 0);
}

TEST_CASE("points that follow duplicate and shuffled events equal a recount", "[leaderboards]")
{
    simulate_random_histories(30);
}

TEST_CASE("points equal a recount in 10,000 random histories", "[.long]")
{
    simulate_random_histories(10'000);
}

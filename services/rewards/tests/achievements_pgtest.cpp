// The achievements and certificates in a student's library.
#include "tests/fixture.hpp"

#include <catch2/catch.hpp>

namespace coursegate::rewards::tests {

TEST_CASE_METHOD(school, "achievements follow passed lessons, or watched ones without Stepik", "[library]")
{
    const auto achievements = [&](const student& learner) {
        return query_value(
            "select coalesce(string_agg(concat_ws(' ', kind, title, to_char(since, 'Mon')), ', '"
            " order by kind, title), '') from accounts.v_library_items where user_id = " +
            sql_quoted(learner.user_id));
    };
    const auto watch = [&](const student& learner, const std::string& videos) {
        sql("insert into accounts.playback_positions (user_id, course_id, lesson_id, part, ended_at) select " +
            sql_quoted(learner.user_id) +
            ", 5, lesson_id, part, '2026-06-15' from catalog.lesson_media where boom_media ~ '" + videos +
            "'");
    };
    sql("insert into catalog.lesson_media (course_id, lesson_id, part, boom_media) values"
        " (5, 51, 1, 'Video51a'), (5, 51, 2, 'Video51b'), (5, 53, 1, 'Video53a'), (5, 54, 1, 'Video54a')");

    const auto anna = add_student();
    watch(anna, "Video");
    pass_lesson(anna, 54); // has no tasks
    CHECK(achievements(anna) == "");
    pass_lesson(anna, 51, "'2026-01-15'");
    CHECK(achievements(anna) == "first_lesson Course 5 Jan");
    pass_lesson(anna, 52, "'2026-02-15'");
    sql("insert into accounts.course_closures values (" + sql_quoted(anna.user_id) +
        ", 5, null, '2026-02-01')");
    CHECK(achievements(anna) == "first_lesson Course 5 Jan");
    sql("delete from accounts.course_closures");
    CHECK(achievements(anna) == "first_lesson Course 5 Jan, module_completed Module 1 Feb");
    pass_lesson(anna, 53, "'2026-03-15'");
    sql("update learning.lesson_progress set backfill = true where lesson_id = 51");
    CHECK(achievements(anna) == "course_completed Course 5 Mar, first_lesson Course 5, "
                                "module_completed Module 1 Feb, module_completed Module 2 Mar");

    const auto buyer = add_student("Boris");
    sql("update accounts.users set stepik_user_id = null where first_name = 'Boris'");
    watch(buyer, "51a");
    CHECK(achievements(buyer) == "");
    watch(buyer, "51b|54a");
    CHECK(achievements(buyer) == "first_lesson Course 5 Jun, module_completed Module 1 Jun");
    sql("update learning.stepik_lessons set removed_at = now() where lesson_id = 53");
    CHECK(achievements(buyer) == "course_completed Course 5 Jun, first_lesson Course 5 Jun, "
                                 "module_completed Module 1 Jun, module_completed Module 2 Jun");
}

TEST_CASE_METHOD(school, "the library lists a certificate until it is revoked", "[library]")
{
    const auto kinds = [&] {
        return query_value(
            "select string_agg(distinct kind, ' ') from accounts.v_library_items where kind ~ '^cert'");
    };
    const auto template_id = add_template("is_sold = true");
    const auto anna = add_student();
    finish_course(anna);
    CHECK(kinds() == "certificate_pending certificates");
    const auto order = add_paid_order(anna, template_id);
    CHECK(kinds() == "certificate certificates");
    refund_order(anna, order);
    CHECK(kinds() == "certificates");
}

} // namespace coursegate::rewards::tests

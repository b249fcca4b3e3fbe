// Tests who is admitted to an event for the students of a course.
#include "tests/fixture.hpp"

#include <catch2/catch.hpp>

namespace coursegate::box_office::tests {

TEST_CASE("an event for students admits the enrolled, buyers and guests while they have access",
    "[shows][with-guest-list]")
{
    school_fixture school;
    const auto page =
        "/events/" + base::to_string(school.add_show("audience = 'course', is_live = true").show_id);
    const auto buyer = school.add_person("buyer");
    const auto lesson_buyer = school.add_person("lesson");
    for (const auto* name :
        {"early", "late", "left", "noted", "guest", "expired", "future", "other", "canary"})
        school.add_person(name);
    school.stub_billing_view("v_entitlements");
    school.stub_billing_view("v_reserved_courses");
    school.sql(R"(
    update accounts.users set stepik_user_id = array_position('{early,late,left,noted}', first_name),
      stepik_id_scope_course_ids = case when first_name = 'noted' then '{6}'::bigint[] end;
    insert into learning.enrollments (course_id, stepik_user_id, last_read_at, first_seen_at, in_first_sweep, discovery_source, left_at)
      select 5, n, now(), case n when 1 then '2020-01-01' else now() end, false, gen_random_uuid(), case n when 3 then now() end
      from generate_series(1, 4) n;
    insert into guests.guests (guest_id, course_id, email, user_id)
      select id, 5, email, id from accounts.users where first_name = 'guest';
    insert into billing.test_v_entitlements (user_id, course_id, lesson_id, since, until, source)
      select id, course, lesson, since, until, first_name from accounts.users join (values
        ('buyer', 5, null, now(), null), ('lesson', 5, 501, now(), null), ('expired', 5, null, now(), now()),
        ('future', 5, null, 'infinity', null), ('other', 6, null, now(), null), ('canary', 5, null, now(), null))
        e (first_name, course, lesson, since, until) using (first_name))");
    const auto names_in = [&](const std::string& view) {
        return school.query_value(
            "select coalesce(string_agg(first_name, ' ' order by first_name), '') from tickets." + view +
            " join accounts.users on id = user_id where why = 'course'");
    };
    CHECK(names_in("v_admitted") == "buyer early guest late");
    CHECK(names_in("v_stream_rights") == "buyer early guest late");
    CHECK(school.gateway.get(buyer, page).status == 200);
    CHECK_THAT(school.gateway.get(buyer, "/events").text, Catch::Contains("Open evening"));
    CHECK(school.gateway.get(lesson_buyer, page).status == 404);

    school.sql("insert into billing.test_v_reserved_courses (course_id, since) values (5, '2021-01-01')");
    CHECK(names_in("v_stream_rights") == "buyer early guest");
    school.sql("insert into accounts.student_expiries select id, 5, now() from accounts.users");
    CHECK(names_in("v_stream_rights") == "buyer guest");
    school.sql("update catalog.courses set access_until = now()");
    CHECK(names_in("v_stream_rights").empty());
}

} // namespace coursegate::box_office::tests

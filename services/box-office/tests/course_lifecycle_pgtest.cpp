// The events of a course that is archived or transferred.
#include "tests/fixture.hpp"

#include "storage/shows/show_editing.hpp"

#include <catch2/catch.hpp>

namespace coursegate::box_office::tests {

TEST_CASE("only an admin changes or refunds an event that the former author has sold", "[lifecycle]")
{
    school_fixture school;
    const auto id = school.add_show().show_id;
    const auto path = "/admin/events/" + base::to_string(id);
    school.stub_billing_view("v_goods_sales");
    school.sql(R"(update catalog.courses set transferred_at = now();
    insert into billing.test_v_goods_sales (item_id, total, created_at) select ticket_type_id, 100, '2020-01-01' from tickets.ticket_types)");
    CHECK(school.gateway.get(school.clara, path).status == 404);
    CHECK_THAT(school.gateway.get(school.clara, "/admin/events").text, !Catch::Contains("Open evening"));
    school.clara.roles.insert("support"); // sees every event
    const auto reason = Catch::Contains("former author");
    CHECK_THAT(school.gateway.post(school.clara, path + "/cancel", {{"refund", "yes"}}).text, reason);
    CHECK_THAT(
        school.gateway
            .post(school.clara, path + "/refund-requests/" + base::to_string(id), {{"answer", "grant"}})
            .text,
        reason);
    school.clara.route_needs = site::right::sales;
    const auto save = [&](db::transaction& tx) {
        save_show(tx, school.clara, {}, {find_show(tx, id).value()});
    };
    CHECK_THROWS_WITH(school.transact(save), reason);

    if (GENERATE(true, false))
        school.clara.roles = {"admin"};
    else
        school.sql("update billing.test_v_goods_sales set created_at = now()");
    CHECK(school.gateway.post(school.clara, path + "/cancel", {{"refund", "yes"}}).status == 303);
}

TEST_CASE("an upcoming event and a season pass for the whole shop prevent a transfer", "[lifecycle]")
{
    school_fixture school;
    const auto obstacles = [&] {
        return school.query_value(
            "select coalesce(string_agg(course_id || ' ' || reason, ', ' order by course_id), '') from catalog.v_transfer_obstacles");
    };
    school.add_show();
    CHECK(obstacles() == "5 upcoming_event");
    school.sql(R"(update tickets.shows set state = 'cancelled';
    insert into billing.sellers (seller_id, name) values (gen_random_uuid(), 'School');
    insert into billing.seller_courses (course_id, seller_id) select course_id, seller_id from catalog.courses, billing.sellers;
    insert into accounts.user_roles (user_id, role, course_id) select id, 'author', 6 from accounts.users;
    update tickets.ticket_types set show_id = null, season = 'year', season_scope = 'seller')");
    CHECK(obstacles() == "5 season_pass, 6 season_pass");
    school.stub_billing_view("v_bought_goods");
    school.sql(R"(update tickets.ticket_types set is_enabled = false;
    insert into billing.test_v_bought_goods (item_id, until) select ticket_type_id, 'infinity' from tickets.ticket_types)");
    CHECK(obstacles() == "5 season_pass, 6 season_pass");
    school.sql("update billing.test_v_bought_goods set until = now()");
    CHECK(obstacles().empty());
}

TEST_CASE("a season pass for the whole shop covers no event from before a transfer", "[lifecycle]")
{
    const std::string transferred = GENERATE("5", "6"); // the event's course, or the pass's
    school_fixture school;
    school.add_show();
    school.sql(R"(insert into billing.sellers (seller_id, name) values (gen_random_uuid(), 'School');
    insert into billing.seller_courses (course_id, seller_id) select course_id, seller_id from catalog.courses, billing.sellers;
    update tickets.ticket_types set show_id = null, course_id = 6, season = 'year', season_scope = 'seller';
    update tickets.shows set starts_at = now() - interval '48 hours', ends_at = now() - interval '47 hours')");
    const auto count_passes = [&](const std::string& ago) {
        school.sql("update catalog.courses set transferred_at = now() - interval '" + ago +
                   "' where course_id = " + transferred);
        return school.query_number("select count(*) from tickets.shows s, tickets.seasons_for(s)");
    };
    CHECK(count_passes("3 days") == 1);
    CHECK(count_passes("1 day") == 0);
}

TEST_CASE("the events of an archived course are not listed", "[lifecycle]")
{
    school_fixture school;
    school.add_show();
    CHECK_THAT(
        school.gateway.get(school.anonymous_visitor(), "/events").text, Catch::Contains("Open evening"));
    school.sql("update catalog.courses set state = 'paused', archived_at = now()");
    CHECK_THAT(
        school.gateway.get(school.anonymous_visitor(), "/events").text, !Catch::Contains("Open evening"));
}

} // namespace coursegate::box_office::tests

#include "handlers/wallet/wallet_routes.hpp"
#include "storage/reminders/reminders.hpp"
#include "storage/tickets/tickets.hpp"
#include "tests/fixture.hpp"

#include "coursegate/testkit/openapi.hpp"

#include <boost/asio/experimental/awaitable_operators.hpp>
#include <catch2/catch.hpp>
#include <nlohmann/json.hpp>

#include <string>

namespace coursegate::box_office::tests {
namespace {

struct reminder_fixture : school_fixture
{
    // Adds somebody who has held a ticket for a week. `changes` are SQL assignments to the ticket's columns. Each
    // transfer increments its `issue`, so "issue = 2" is a ticket that has been transferred once.
    site::visitor add_ticket_holder(const std::string& name, const std::string& changes = "")
    {
        const auto holder = add_person(name);
        sql("insert into tickets.tickets (ticket_id, show_id, ticket_type_id, order_id, ordinal, buyer_id, holder_id, held_since)"
            " select gen_random_uuid(), show_id, ticket_type_id, gen_random_uuid(), 1, " +
            quoted(clara.user_id) + ", " + quoted(holder.user_id) +
            ", now() - interval '7 days' from tickets.ticket_types");
        if (!changes.empty())
            sql("update tickets.tickets set " + changes + " where holder_id = " + quoted(holder.user_id));
        return holder;
    }
    // The show begins in `time`, as people have known for a week.
    void set_start_in(const std::string& time)
    {
        sql("update tickets.shows set starts_at = now() + interval '" + time +
            "';"
            "update tickets.shows set scheduled_at = now() - interval '7 days'");
    }
    // Two instances send what is due. Returns the reminders, such as "Anna hour urgent qr, Clara day unrequested": the
    // recipient, whether it comes a "day" or an "hour" before the show, and its flags. "qr": it has the ticket's QR
    // code. "unrequested": the recipient has not ordered a ticket or asked to attend.
    std::string send_due_reminders()
    {
        using namespace boost::asio::experimental::awaitable_operators;
        sql("delete from tickets.outbox");
        testkit::run(loop, [this]() -> async::task<void> {
            co_await (send_reminders(pool, keys) && send_reminders(pool, keys));
        });
        return query_value(R"(
            select coalesce(string_agg(concat_ws(' ', u.first_name, split_part(n->>'deduplication_key', '/', 4),
                case when (n->'urgent')::boolean then 'urgent' end, case when n ? 'qr_codes' then 'qr' end,
                case when n ->> 'is_requested' = 'false' then 'unrequested' end), ', ' order by u.first_name), '')
            from (select body::jsonb->'data' as n from tickets.outbox) o join accounts.users u on u.id = (n->>'user_id')::uuid)");
    }
};

} // namespace

TEST_CASE("attendees are reminded a day and an hour before, once for each start time", "[wallet]")
{
    reminder_fixture school;
    school.add_show("audience = 'course'");
    school.transact([&](db::transaction& tx) { ensure_signing_key(tx, school.keys); });
    school.add_ticket_holder("Anna");
    school.add_ticket_holder("Returned", "state = 'returned', returned_by = 'staff'");
    const auto late = school.add_ticket_holder("Late", "held_since = now() - interval '2 hours'");
    const auto asleep = school.add_ticket_holder("Asleep");
    school.add_ticket_holder(
        "Friend", "issue = 2, holder_id = " + school.quoted(school.add_person("Gifted").user_id));
    school.sql(
        "update accounts.users set time_zone = 'No/Where', quiet_from = (now() at time zone 'UTC') - interval '1 hour',"
        " quiet_to = (now() at time zone 'UTC') + interval '5 hours' where id = " +
        school.quoted(asleep.user_id) +
        ";"
        "update accounts.users set stepik_user_id = 7 where id = " +
        school.quoted(school.add_person("Student").user_id) +
        ";"
        "insert into learning.enrollments (course_id, stepik_user_id, last_read_at, first_seen_at, in_first_sweep, discovery_source)"
        " values (5, 7, now(), now(), false, gen_random_uuid())");

    school.set_start_in("25 hours");
    CHECK(school.send_due_reminders().empty());
    school.set_start_in("23 hours");
    // Simulates a crash: no new row satisfies `check (false)`, so the transaction that sends reminders rolls back.
    school.sql("alter table tickets.outbox add constraint rejects_new_rows check (false) not valid");
    CHECK_THROWS(testkit::run(school.loop, [&] { return send_reminders(school.pool, school.keys); }));
    school.sql("alter table tickets.outbox drop constraint rejects_new_rows");
    // Clara is the author, and telegram-bot applies no limit to staff.
    CHECK(school.send_due_reminders() == "Anna day, Clara day unrequested, Student day unrequested");
    CHECK(school.send_due_reminders().empty());
    school.sql("update accounts.users set quiet_from = null, quiet_to = null where id = " +
               school.quoted(asleep.user_id));
    CHECK(school.send_due_reminders() == "Asleep day");

    // Rescheduling suppresses reminders at first; the new time gets its own later.
    school.sql("update tickets.shows set starts_at = now() + interval '22 hours'");
    CHECK(school.send_due_reminders().empty());
    school.set_start_in("22 hours");
    CHECK(school.send_due_reminders() ==
          "Anna day, Asleep day, Clara day unrequested, Student day unrequested");
    school.set_start_in("5 hours");
    CHECK(school.send_due_reminders().empty());

    school.set_start_in("59 minutes");
    CHECK(
        school.send_due_reminders() ==
        "Anna hour urgent qr, Asleep hour urgent qr, Clara hour unrequested, Late hour urgent qr, Student hour unrequested");
    school.set_start_in("9 minutes");
    CHECK(school.send_due_reminders().empty());
    school.sql("update tickets.shows set state = 'cancelled'");
    school.set_start_in("58 minutes");
    CHECK(school.send_due_reminders().empty());

    school.transact([&](db::transaction& tx) { delete_user_reminders(tx, late.user_id); });
    CHECK(school.query_number(
              "select count(*) from tickets.reminders where user_id = " + school.quoted(late.user_id)) == 0);
}

TEST_CASE(
    "tickets are delivered once despite a crash, without those that were transferred meanwhile", "[wallet]")
{
    using namespace boost::asio::experimental::awaitable_operators;
    reminder_fixture school;
    school.add_show();
    school.transact([&](db::transaction& tx) { ensure_signing_key(tx, school.keys); });
    const auto anna = school.add_ticket_holder("Anna");
    school.add_ticket_holder("Friend", "issue = 2");
    school.sql(
        "update tickets.tickets set buyer_id = " + school.quoted(anna.user_id) +
        ";"
        "insert into tickets.deliveries select 'bought', 'made', array_agg(ticket_id) from tickets.tickets;"
        "alter table tickets.outbox add constraint rejects_new_rows check (false) not valid");
    // No new row satisfies `check (false)`, so the first delivery rolls back, as in a crash.
    const auto deliver = [&]() -> async::task<void> { co_await deliver_next_tickets(school.ctx); };
    CHECK_THROWS(testkit::run(school.loop, deliver));
    school.sql("update tickets.deliveries set created_at = now() - interval '2 minutes'");
    CHECK(school.query_value("select kind from tickets.tickets_problems") == "tickets_missing");
    school.sql("alter table tickets.outbox drop constraint rejects_new_rows");
    testkit::run(school.loop, [&]() -> async::task<void> { co_await (deliver() && deliver()); });
    CHECK(school.query_value(
              "select string_agg(name, ' ' order by name) from tickets.outbox,"
              " json_object_keys(body::json #> '{data,attachments}') name") == "event.ics ticket-1.pdf");
    CHECK(school.query_number("select count(*) from tickets.deliveries") == 0);
}

TEST_CASE("a paid ticket is pending until it is issued, and leaves its buyer's calendar when transferred",
    "[wallet]")
{
    school_fixture school;
    const auto anna = school.add_person();
    const auto show = school.add_show();
    school.stub_billing_view("v_bought_goods");
    // Anna has paid, but no new row satisfies `check (false)`, so her ticket cannot be issued.
    school.sql(
        "insert into billing.test_v_bought_goods (order_id, user_id, item_id, course_id, since, quantity, returned)"
        " values (gen_random_uuid(), " +
        school.quoted(anna.user_id) + ", " + school.quoted(show.ticket_type_id) +
        ", 5, now(), 1, 0);"
        "alter table tickets.tickets add constraint rejects_new_rows check (false)");
    CHECK(school.gateway.get(anna, "/tickets").text.contains("Payment received for “Open evening”."));
    school.sql("alter table tickets.tickets drop constraint rejects_new_rows");
    const auto page = school.gateway.get(anna, "/tickets").text;
    CHECK(!page.contains("Payment received for"));
    CHECK(page.contains("ticket-qr"));

    const testkit::openapi api_spec("services/box-office/openapi.yaml");
    const auto response_to = [&](const std::string& method, const std::string& path) {
        const auto out = nlohmann::json::parse(school.gateway.call(anna, method, path).text);
        CHECK(api_spec.validate_response(method, path, 200, out) == "");
        return out;
    };
    CHECK(response_to("GET", "/v1/me/tickets")["tickets"][0]["address"].get<std::string>().starts_with(
        "HTTPS://SCHOOL.EXAMPLE.ORG/T/"));
    const auto calendar = response_to("POST", "/v1/me/ticket-calendar")["address"].get<std::string>().substr(
        school.ctx.site_url.size());
    CHECK(school.gateway.get(school.anonymous_visitor(), calendar).text.contains("SUMMARY:Open evening"));

    // Anna transfers the ticket to Clara.
    school.sql("update tickets.tickets set issue = 2, holder_id = " + school.quoted(school.clara.user_id));
    CHECK(response_to("GET", "/v1/me/tickets")["tickets"][0]["address"].is_null());
    CHECK(school.gateway.get(school.anonymous_visitor(), calendar).text.find("VEVENT") == std::string::npos);
    CHECK(school.gateway.call(anna, "DELETE", "/v1/me/ticket-calendar").status == 204);
    CHECK(school.gateway.get(school.anonymous_visitor(), calendar).status == 404);
}

} // namespace coursegate::box_office::tests

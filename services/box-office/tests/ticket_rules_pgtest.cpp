// The SQL functions that reconcile tickets with orders, and that check tickets in.
#include "tests/fixture.hpp"

#include "coursegate/testkit/sql_cases.hpp"

#include <catch2/catch.hpp>

#include <string>

namespace coursegate::box_office::tests {

TEST_CASE("reconcile_order makes an order's tickets match what billing has sold", "[tickets]")
{
    school_fixture school;
    school.add_show();
    school.stub_billing_view("v_bought_goods");
    school.sql("insert into billing.test_v_bought_goods (order_id, item_id, user_id, quantity, returned)"
               " select md5('order')::uuid, ticket_type_id, " +
               school_fixture::quoted(school.add_person().user_id) + ", 2, 0 from tickets.ticket_types");

    const std::string reconcile = "select what from tickets.reconcile_order(md5('order')::uuid)";
    const std::string issued = reconcile + ";";
    const std::string one_refunded = issued + "update billing.test_v_bought_goods set returned = 1;";
    const auto change = [](int ordinal, const std::string& columns) {
        return "update tickets.tickets set " + columns + " where ordinal = " + std::to_string(ordinal) + ";";
    };
    const std::string second_checked_in =
        "insert into tickets.entrances (entrance_id, show_id, title, secret_hash, shows_attendee_names)"
        " select gen_random_uuid(), show_id, 'A', 'a', false from tickets.shows;"
        "insert into tickets.scans (scan_id, entrance_id, ticket_id, is_admitted, scanned_at)"
        " select gen_random_uuid(), entrance_id, ticket_id, true, now() from tickets.entrances, tickets.tickets where ordinal = 2;";
    const std::string both_valid = "(valid,) (valid,)";
    const std::string second_stays = "(returned,billing) (valid,)";

    testkit::check_sql_cases(school, "box-office",
        "select state, returned_by from tickets.tickets order by ordinal",
        {
            {"a new order", "", reconcile, "(made) (made)", both_valid},
            {"a repeated call", issued, reconcile, "", both_valid},
            {"a missing ticket", issued + "delete from tickets.tickets where ordinal = 1", reconcile,
                "(made)", both_valid},
            {"a season has no tickets",
                "update tickets.ticket_types set show_id = null, season = 'year', season_scope = 'course'",
                reconcile, "", ""},
            {"a partial refund takes the last ticket", one_refunded, reconcile, "(returned)",
                "(valid,) (returned,billing)"},
            {"a transferred ticket stays", one_refunded + change(2, "holder_id = gen_random_uuid()"),
                reconcile, "(returned)", second_stays},
            {"a check-in outranks a transfer",
                one_refunded + change(1, "holder_id = gen_random_uuid()") + second_checked_in, reconcile,
                "(returned)", second_stays},
            {"a ticket with a refund request goes first", one_refunded + change(1, "request = 'requested'"),
                reconcile, "(returned)", second_stays},
            {"an offered ticket stays",
                one_refunded + change(2, "transfer_token_hash = 'x', offered_at = now()"), reconcile,
                "(returned)", second_stays},
            {"a companion's ticket stays", one_refunded + change(2, "holder_name = 'Boris'"), reconcile,
                "(returned)", second_stays},
            {"the refund of a returned ticket takes no other",
                one_refunded + change(1, "state = 'returned', returned_by = 'holder'"), reconcile, "",
                "(returned,holder) (valid,)"},
            {"a full refund", issued + "delete from billing.test_v_bought_goods", reconcile,
                "(returned) (returned)", "(returned,order) (returned,order)"},
            {"a restored order restores only the tickets that it took",
                issued + change(1, "state = 'returned', returned_by = 'order'") +
                    change(2, "state = 'returned', returned_by = 'holder'"),
                reconcile, "(restored)", "(valid,) (returned,holder)"},
            {"a late payment for a refunded show",
                "insert into tickets.refunded_shows select show_id, 'Clara' from tickets.shows", reconcile,
                "(made) (made) (returned) (returned)", "(returned,staff) (returned,staff)"},
        });
    testkit::check_sql_cases(school, "box-office",
        "select distinct holder_id = user_id, buyer_id = user_id from tickets.tickets, billing.v_bought_goods",
        {
            {"the buyer holds the tickets", "", reconcile, "(made) (made)", "(t,t)"},
            {"a deleted account holds none",
                "update billing.test_v_bought_goods set user_id = gen_random_uuid()", reconcile,
                "(made) (made)", "(,)"},
        });
}

TEST_CASE("record_scan stores a scan once and reports any objection", "[entrance]")
{
    school_fixture school;
    school.add_show();
    school.sql(
        "insert into tickets.tickets (ticket_id, show_id, ticket_type_id, order_id, ordinal)"
        " select gen_random_uuid(), show_id, ticket_type_id, gen_random_uuid(), 1 from tickets.ticket_types;"
        "insert into tickets.entrances (entrance_id, show_id, title, secret_hash, shows_attendee_names)"
        " select md5(name)::uuid, show_id, name, name::bytea, false from tickets.shows, unnest('{A,B}'::text[]) name");
    const auto other_show = school_fixture::quoted(school.add_show().show_id);
    school.sql("update tickets.shows set starts_at = now(), ends_at = now() + interval '2 hours'");

    // Each entrance uses one scan id, so its second scan is a retry. `admitted` is the device's own decision.
    const auto scan = [](const std::string& entrance, const std::string& admitted = "null",
                          int hours_ago = 0) {
        const auto id = "md5('" + entrance + "')::uuid";
        return "select rejection_reason, first_entrance from tickets.record_scan(" + id + ", " + id +
               ", 1, 1, " + admitted + ", now() - interval '1 hour' * " + std::to_string(hours_ago) + ")";
    };
    const std::string returned = "update tickets.tickets set state = 'returned';";
    const std::string closed_an_hour_ago =
        "update tickets.shows set starts_at = now() - interval '9 hours', ends_at = now() - interval '7 hours'";

    testkit::check_sql_cases(school, "box-office",
        "select title, is_admitted, rejection_reason from tickets.scans join tickets.entrances using (entrance_id) order by 1",
        {
            {"a valid ticket", "", scan("A"), "(,)", "(A,t,)"},
            {"a retry", scan("A"), scan("A"), "(,)", "(A,t,)"},
            {"a second entry", scan("A"), scan("B"), "(duplicate,A)", "(A,t,) (B,f,duplicate)"},
            {"a second entry at an offline door", scan("A"), scan("B", "true"), "(duplicate,A)",
                "(A,t,) (B,t,duplicate)"},
            {"a refusal is no entry", scan("A", "false"), scan("B"), "(,)", "(A,f,) (B,t,)"},
            {"a returned ticket", returned, scan("A"), "(returned,)", "(A,f,returned)"},
            {"the code from before a transfer", "update tickets.tickets set issue = 2", scan("A"),
                "(replaced,)", "(A,f,replaced)"},
            {"a device follows an objection", returned + scan("A", "true"), scan("A", "false"), "(returned,)",
                "(A,f,returned)"},
            {"a valid entry cannot be undone", scan("A"), scan("A", "false"), "(,)", "(A,t,)"},
            {"a door of another show", "update tickets.entrances set show_id = " + other_show, scan("A"), "",
                ""},
            {"a scan after closing", closed_an_hour_ago, scan("A"), "", ""},
            {"an offline scan from before closing", closed_an_hour_ago, scan("A", "true", 2), "(,)",
                "(A,t,)"},
        });
    testkit::check_sql_cases(school, "box-office",
        "select scanned_at = opens_at, scanned_at = now() from tickets.scans join tickets.entrance_facts using (entrance_id)",
        {
            {"a device clock that is far behind", "", scan("A", "true", 100), "(,)", "(t,f)"},
            {"a device clock that is ahead", "", scan("A", "true", -100), "(,)", "(f,t)"},
        });
    const std::string many_scans =
        "select tickets.record_scan(md5('A')::uuid, gen_random_uuid(), 1, 1, n <= 12, now()) from generate_series(1, 24) n";
    testkit::check_sql_cases(school, "box-office",
        "select is_admitted, count(*) from tickets.scans group by 1 order by 1",
        {
            {"a door stores ten entries and ten refusals", many_scans, scan("A"), "(duplicate,A)",
                "(f,10) (t,10)"},
            {"another door has its own limit", many_scans, scan("B"), "(duplicate,A)", "(f,11) (t,10)"},
        });
}

TEST_CASE("a ticket admits once on each of the venue's days", "[entrance]")
{
    school_fixture school;
    school.add_show();
    school.sql(
        "insert into tickets.tickets (ticket_id, show_id, ticket_type_id, order_id, ordinal)"
        " select gen_random_uuid(), show_id, ticket_type_id, gen_random_uuid(), 1 from tickets.ticket_types;"
        "insert into tickets.entrances (entrance_id, show_id, title, secret_hash, shows_attendee_names)"
        " select md5('A')::uuid, show_id, 'A', 'a', false from tickets.shows");
    // In Sydney, midnight in UTC is late in the morning, and 6 April 2025 had 25 hours.
    const auto local = [](const std::string& time) { return "'2025-04-" + time + " Australia/Sydney'"; };
    const auto set_show_dates_sql = [&](const std::string& from, const std::string& until) {
        return "update tickets.shows set time_zone = 'Australia/Sydney', starts_at = " + local(from) +
               ", ends_at = " + local(until) + ";";
    };
    const auto scan = [&](const std::string& time) {
        return "select rejection_reason from tickets.record_scan(md5('A')::uuid, gen_random_uuid(), 1, 1, true, " +
               local(time) + ")";
    };
    const auto workshop = set_show_dates_sql("05 09:00", "07 18:00");
    testkit::check_sql_cases(school, "box-office", "select ordinal from tickets.entries order by scanned_at",
        {
            {"the next morning", workshop + scan("05 17:00"), scan("06 08:30"), "()", "(1) (1)"},
            {"across midnight in UTC", workshop + scan("05 09:00"), scan("05 14:00"), "(duplicate)",
                "(1) (2)"},
            {"both ends of a long day", workshop + scan("06 00:10"), scan("06 23:50"), "(duplicate)",
                "(1) (2)"},
            {"yesterday's offline scan", workshop + scan("06 09:00"), scan("05 09:00"), "()", "(1) (1)"},
            {"the night after the end", workshop + scan("07 09:00"), scan("08 00:00"), "(duplicate)",
                "(1) (2)"},
            {"a party", set_show_dates_sql("04 22:00", "05 06:00") + scan("04 23:00"), scan("05 01:00"),
                "(duplicate)", "(1) (2)"},
            {"an evening and a morning", set_show_dates_sql("04 18:00", "05 12:00") + scan("04 18:00"),
                scan("05 09:00"), "()", "(1) (1)"},
        });
    testkit::check_sql_cases(school, "box-office", "select count(*) from tickets.entries where ordinal = 1",
        {{"the bound on scans is per day",
            set_show_dates_sql("01 09:00", "14 18:00") +
                "select tickets.record_scan(md5('A')::uuid, gen_random_uuid(), 1, 1, true, " +
                local("01 09:00") + "::timestamptz + n * interval '1 day') from generate_series(0, 12) n",
            scan("14 09:00"), "()", "(14)"}});
}

TEST_CASE(
    "a ticket or season pass that was used to watch the stream cannot be returned", "[tickets][with-stage]")
{
    school_fixture school;
    school.add_show("is_live = true");
    school.stub_billing_view("v_bought_goods");
    school.sql(
        "insert into stage.streams (show_id) select show_id from tickets.shows;"
        "insert into tickets.tickets (ticket_id, show_id, ticket_type_id, order_id, ordinal, buyer_id, holder_id)"
        " select gen_random_uuid(), show_id, ticket_type_id, gen_random_uuid(), n, md5('anna')::uuid, md5('anna')::uuid"
        " from tickets.ticket_types, generate_series(1, 3) n");
    const auto watched = [](int tickets, const std::string& watched_at = "now() - interval '1 hour'") {
        return "insert into stage.viewed_minutes (show_id, user_id, minute, seconds, tickets) select show_id, md5('anna')::uuid, " +
               watched_at + ", 60, " + std::to_string(tickets) + " from tickets.shows;";
    };
    const auto moved = [](const std::string& by) {
        return "update tickets.shows set starts_at = starts_at + '" + by + "', ends_at = ends_at + '" + by +
               "';";
    };
    const std::string replayed_with_second =
        "insert into tickets.ticket_types (ticket_type_id, show_id, course_id, number, title, currency, amount, recording_days)"
        " select md5('live')::uuid, show_id, 5, 2, 'Live only', 'RUB', 100, 0 from tickets.shows;"
        "update tickets.tickets set ticket_type_id = md5('live')::uuid where ordinal = 1;"
        "insert into stage.replays (show_id, user_id) select show_id, md5('anna')::uuid from tickets.shows";
    const std::string season =
        "insert into tickets.ticket_types (ticket_type_id, course_id, number, title, currency, amount, season, season_scope)"
        " values (md5('season')::uuid, 5, 1, 'Year', 'RUB', 100, 'year', 'course');"
        "insert into billing.test_v_bought_goods (order_id, item_id, user_id, since, until)"
        " values (gen_random_uuid(), md5('season')::uuid, md5('anna')::uuid, now(), now() + interval '1 year');";
    const std::string no_tickets = "delete from tickets.tickets;";
    const std::string used_orders = "select count(*) from tickets.v_used_goods";
    testkit::check_sql_cases(school, "billing", "select count(*) from billing.v_bought_goods",
        {{"billing sees it", season + no_tickets + watched(1), "select count(*) from billing.v_used_goods",
            "(1)", "(1)"}});
    testkit::check_sql_cases(school, "box-office",
        "select ordinal from tickets.ticket_facts where can_return or can_transfer order by 1",
        {
            {"nothing", "", used_orders, "(0)", "(1) (2) (3)"},
            {"one device", watched(1), used_orders, "(1)", "(2) (3)"},
            {"two devices, then one", watched(2) + watched(1, "now()"), used_orders, "(2)", "(3)"},
            {"three devices", watched(3), used_orders, "(3)", ""},
            {"a recording", replayed_with_second, used_orders, "(1)", "(1) (3)"},
            {"a delay", watched(2) + moved("1 hour"), used_orders, "(2)", "(3)"},
            {"a postponement", watched(2) + moved("1 day"), used_orders, "(0)", "(1) (2) (3)"},
            {"watching after it", watched(2) + moved("1 day") + watched(1, "now()"), used_orders, "(1)",
                "(2) (3)"},
            {"an unused season pass", season + no_tickets, used_orders, "(0)", ""},
            {"a season pass", season + no_tickets + watched(1), used_orders, "(1)", ""},
            {"a ticket beside a season pass", season + watched(1), used_orders, "(1)", "(2) (3)"},
        });
}

TEST_CASE("staff who cannot edit a show do not get its join link", "[tickets]")
{
    school_fixture school;
    const auto id =
        base::to_string(school.add_show("is_online = true, join_url = 'https://example.org/room42'").show_id);
    for (const std::string role : {"admin", "support", "ops"}) {
        auto staff_member = school.add_person();
        staff_member.roles = {role};
        for (const auto& path :
            {std::string("/v1/shows"), "/v1/shows/" + id, "/admin/events/" + id + "/edit"})
        {
            INFO(role << " " << path);
            CHECK((school.gateway.get(staff_member, path).text.contains("room42")) == (role == "admin"));
        }
    }
}

} // namespace coursegate::box_office::tests

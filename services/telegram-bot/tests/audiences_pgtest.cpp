// Messages to audiences that modules define: who gets them, who may write them, and when they go out.
#include "staff_fixture.hpp"

#include "handlers/broadcasts/broadcast_actions.hpp"
#include "handlers/broadcasts/broadcaster.hpp"
#include "handlers/broadcasts/message_formatting.hpp"

#include "coursegate/site/request_error.hpp"

using namespace coursegate;
using namespace coursegate::telegram_bot;
using namespace coursegate::telegram_bot::tests;

namespace {

const std::string webinar = "00000000-0000-4000-8000-0000000000e1";
const std::string did_not_buy = "attended:" + webinar + ",-event_buyers:" + webinar;

// Course 5 and course 6 have different sellers. 2001 to 2005 are no students, have no bot, and have registered for the
// webinar of course 5. All but 2005 attended. 2001 then bought the course, and 2002 bought from the other seller. 2003
// agreed to offers at the registration, and 2002 in that other order.
struct webinar_fixture : staff_fixture
{
    webinar_fixture()
    {
        owner.user_id = add_staff(11, "author", 5);
        owner.roles = {"author"};
        owner.authors_of = {5};
        owner.route_needs = site::right::students;
        sql(R"(
    create function pg_temp.id(n text) returns uuid language sql
      return ('00000000-0000-4000-8000-' || lpad(n, 12, '0'))::uuid;
    insert into accounts.users (id, email, email_verified_at)
      select pg_temp.id(n::text), n || '@example.org', now() - interval '1 day' from generate_series(2001, 2005) n;
    insert into billing.sellers (seller_id, name) values (pg_temp.id('5'), 'Ours'), (pg_temp.id('6'), 'Theirs');
    insert into billing.seller_courses (course_id, seller_id) values (5, pg_temp.id('5')), (6, pg_temp.id('6'));
    insert into billing.products (product_id, seller_id, title, term, state) values
      (pg_temp.id('b0'), pg_temp.id('5'), 'Ticket', 'forever', 'on_sale'),
      (pg_temp.id('b5'), pg_temp.id('5'), 'Python', 'forever', 'on_sale'),
      (pg_temp.id('b6'), pg_temp.id('6'), 'Go', 'forever', 'on_sale');
    insert into billing.orders (order_id, number, seller_id, product_id, user_id, email, title, term, contents, currency,
        full_price, total, state, expires_at, paid_at, marketing_consent_text)
      select gen_random_uuid(), row_number() over (), pg_temp.id(course::text), pg_temp.id(product), pg_temp.id(who::text), '', '',
        'forever', jsonb_build_array(jsonb_build_object('course_id', course)), 'RUB', total, total, 'paid', now(), now(), consent
      from (select n, 5, 'b0', 0, case n when 2003 then 'yes' end from generate_series(2001, 2005) n
        union all values (2001, 5, 'b5', 100, null), (2002, 6, 'b6', 100, 'yes')) o (who, course, product, total, consent);
    insert into tickets.shows (show_id, course_id, title, starts_at, ends_at, time_zone, is_online, state)
      values (pg_temp.id('e1'), 5, 'Webinar', now(), now() + interval '1 hour', 'UTC', false, 'announced');
    insert into tickets.ticket_types (ticket_type_id, show_id, course_id, number, title, currency, amount)
      values (pg_temp.id('b0'), pg_temp.id('e1'), 5, 1, 'Free', 'RUB', 0);
    insert into tickets.tickets (ticket_id, show_id, ticket_type_id, order_id, ordinal, buyer_id, holder_id)
      select user_id, pg_temp.id('e1'), product_id, order_id, 1, user_id, user_id from billing.orders where total = 0;
    insert into tickets.entrances (entrance_id, show_id, title, secret_hash, shows_attendee_names)
      values (pg_temp.id('d1'), pg_temp.id('e1'), 'Door', 'x', true);
    insert into tickets.scans (scan_id, entrance_id, ticket_id, is_admitted, scanned_at)
      select ticket_id, pg_temp.id('d1'), ticket_id, ticket_id <> pg_temp.id('2005'), now() from tickets.tickets)");
    }

    site::visitor add_member(const std::set<site::right>& rights)
    {
        site::visitor out;
        ++last_member;
        out.user_id = add_person(last_member, "member" + std::to_string(last_member) + "@example.org");
        out.teams = {{5, rights}};
        out.route_needs = site::right::students;
        std::string names;
        for (const auto right : rights)
            names += (names.empty() ? "" : ",") + std::string(slices::to_string(right));
        sql("insert into accounts.team_members values (5, '" + base::to_string(out.user_id) + "', '{" +
            names + "}')");
        return out;
    }

    broadcast draft(db::transaction& tx, const site::visitor& viewer, const std::string& terms)
    {
        auto out = resolve_broadcast_target(tx, viewer, {validate_audience(terms, "audience")}).draft;
        out.id = base::new_uuid();
        out.text = "Hello";
        return out;
    }

    async::task<base::uuid> schedule(const site::visitor& viewer)
    {
        co_return co_await pool.transact([&](db::transaction& tx) {
            auto broadcast = draft(tx, viewer, did_not_buy);
            broadcast.send_at = base::now() + std::chrono::hours(1);
            site::actor by;
            by.principal = viewer.name();
            send_broadcast(tx, *ctx, by, broadcast);
            return broadcast.id;
        });
    }

    // Runs a broadcaster until `condition`, a query, finds a row.
    async::task<void> run_until(std::string condition)
    {
        broadcaster worker(loop.get_executor(), *ctx);
        co_await worker.start();
        auto holds = [&] { return query_number("select count(*) from (" + condition + ") found") > 0; };
        const bool has_happened = co_await testkit::eventually_async(30s, holds);
        CHECK(has_happened);
        co_await worker.stop();
    }

    site::visitor owner;
    int last_member = 20;
};

} // namespace

TEST_CASE("filters combine, and an offer is emailed only with this seller's consent", "[with-all]")
{
    webinar_fixture fixture;
    fixture.run_scenario([&]() -> async::task<void> {
        fixture.ctx->has_mail = true;
        // Returns how many are reached by email, and how many are unreachable.
        const auto count_recipients = [&](std::string terms,
                                          bool is_offer) -> async::task<std::pair<int, int>> {
            co_return co_await fixture.pool.snapshot([&](db::transaction& tx) {
                auto b = fixture.draft(tx, fixture.owner, terms);
                b.is_offer = is_offer;
                const auto n = preview_broadcast(tx, b, available_transports(*fixture.ctx)).reach;
                return std::pair(n.by_email, n.unreachable);
            });
        };
        const std::vector<std::pair<std::string, int>> sizes{{"registered:" + webinar, 5},
            {"attended:" + webinar, 4}, {"event_buyers:" + webinar, 1}, {did_not_buy, 3},
            {"-attended:" + webinar, 1}, {"contacts", 5}, {"students", 0},
            {"buyers:00000000-0000-4000-8000-000000000005", 1}};
        for (const auto& entry : sizes) {
            INFO(entry.first);
            const auto counts = co_await count_recipients(entry.first, /*is_offer=*/false);
            CHECK(counts == std::pair(entry.second, 0));
        }
        auto offer = co_await count_recipients(did_not_buy, /*is_offer=*/true);
        CHECK(offer == std::pair(1, 2));
        fixture.sql(
            "update accounts.users set marketing_consent_changed_at = now() where email = '2003@example.org'");
        offer = co_await count_recipients(did_not_buy, /*is_offer=*/true);
        CHECK(offer == std::pair(0, 3));
    });
    CHECK(fixture.query_number(R"(
    select count(*) filter (where is_stranger) from telegram.delivery_routes(array(select holder_id from tickets.tickets),
      '{5, 5, 5, 5, 5}', '{5}', null, false, '{}', true))") == 0);
}

TEST_CASE(
    "each filter needs its own right, also when it is negated, and a rival author has none", "[with-all]")
{
    using site::audience_use;
    using site::right;
    webinar_fixture fixture;
    auto rival = fixture.owner;
    rival.user_id = fixture.add_staff(12, "author", 6);
    rival.authors_of = {6};
    const auto curator = fixture.add_member({right::students});
    fixture.run_scenario([&]() -> async::task<void> {
        const auto sent = co_await fixture.schedule(fixture.owner);
        // Two marks for each of the three filters below: "m" may message that audience, "x" may export it, "-" may not.
        std::vector<std::pair<site::visitor, std::string>> expected{{fixture.owner, "mx mx mx"},
            {rival, "-- -- --"}, {curator, "m- -- --"}, {fixture.add_member({right::sales}), "-- -- --"},
            {fixture.add_member({right::students, right::sales}), "m- m- m-"},
            {fixture.add_member({right::students, right::exports}), "mx -- --"},
            {fixture.add_member({right::sales, right::exports}), "-- -- -x"},
            {fixture.add_member({right::homework, right::course, right::free_access}), "-- -- --"}};
        const auto allowed = co_await fixture.pool.snapshot([&](db::transaction& tx) {
            std::vector<std::string> out;
            for (const auto& entry : expected) {
                auto& marks = out.emplace_back();
                for (const auto& terms : {"attended:" + webinar, did_not_buy, "event_buyers:" + webinar}) {
                    const site::audience_filter filter{site::parse_audience_terms(terms, "audience")};
                    marks += marks.empty() ? "" : " ";
                    marks += site::find_audience(tx, entry.first, filter, audience_use::message) ? "m" : "-";
                    marks += site::find_audience(tx, entry.first, filter, audience_use::download) ? "x" : "-";
                }
            }
            return out;
        });
        for (std::size_t i = 0; i < expected.size(); ++i) {
            INFO(i);
            CHECK(allowed[i] == expected[i].second);
        }
        // The recipients of that message would show the curator who has bought.
        const bool is_private = co_await fixture.pool.snapshot([&](db::transaction& tx) {
            const auto count = [&](const site::visitor& viewer) {
                return list_recent_broadcasts(tx, rights_of(viewer).viewable_courses(), viewer.user_id, 10)
                    .size();
            };
            bool is_hidden = false;
            try {
                load_visible_broadcast(tx, curator, sent);
            }
            catch (const site::request_error&) {
                is_hidden = true;
            }
            const auto choices = site::list_audience_choices(tx, rival);
            return is_hidden && count(fixture.owner) == 1 && count(curator) == 0 && count(rival) == 0 &&
                   std::ranges::none_of(
                       choices, [](const auto& c) { return c.title == "Webinar" || c.title == "Ours"; });
        });
        CHECK(is_private);
    });
}

TEST_CASE("a scheduled message goes to those who match when it is due, unless it is cancelled or its writer "
          "has lost a right",
    "[with-all]")
{
    webinar_fixture fixture;
    const auto member = fixture.add_member({site::right::students, site::right::sales});
    fixture.run_scenario([&]() -> async::task<void> {
        fixture.ctx->has_mail = true;
        const auto sent = co_await fixture.schedule(fixture.owner);
        const auto cancelled = co_await fixture.schedule(fixture.owner);
        const auto forbidden = co_await fixture.schedule(member);
        co_await fixture.pool.transact([&](db::transaction& tx) {
            site::actor by;
            by.principal = fixture.owner.name();
            authorize_and_stop(tx, fixture.owner, by, cancelled);
        });
        auto list = [](db::transaction& tx) { return list_active_broadcasts(tx); };
        const auto early = co_await fixture.pool.transact(list);
        CHECK(early.empty());

        fixture.sql(R"(
    update accounts.team_members set permissions = '{students}';
    update tickets.scans set is_admitted = true;
    insert into accounts.blocked_senders select id, 'course/5' from accounts.users where email = '2004@example.org';
    update telegram.broadcasts set send_at = now())");
        co_await fixture.pool.transact(list); // and then this instance dies
        co_await fixture.run_until(
            "select from telegram.broadcasts having count(*) filter (where state = 'stopped') = 2"
            " and max(queued_count) = 4");
        CHECK(fixture.query_value(
                  "select string_agg(left(u.email, 4), ' ' order by u.email) from telegram.mail_queue q"
                  " join accounts.users u on u.id = q.user_id") == "2002 2003 2005");
        const auto summaries = co_await fixture.pool.snapshot([&](db::transaction& tx) {
            texts::user_locale english;
            english.language = "en";
            std::string out;
            for (const auto& id : {sent, cancelled, forbidden})
                out += format_delivery_summary({fixture.catalogue, english}, find_broadcast(tx, id).value()) +
                       "\n";
            return out;
        });
        CHECK(summaries == "Sending: 1 unreachable, 3 pending.\nCancelled before sending.\n"
                           "Not sent: its author no longer has permission to message these people.\n");
    });
}

TEST_CASE(
    "a message that waits for quiet hours to end is not sent to somebody who has unsubscribed meanwhile",
    "[with-all]")
{
    webinar_fixture fixture;
    fixture.add_students(1000, 1002);
    fixture.sql(R"(
    update accounts.users set time_zone = 'UTC', quiet_from = (now() at time zone 'UTC' - interval '2 hours')::time,
      quiet_to = (now() at time zone 'UTC' + interval '2 hours')::time)");
    fixture.run_scenario([&]() -> async::task<void> {
        co_await fixture.pool.transact([&](db::transaction& tx) {
            site::actor by;
            by.principal = fixture.owner.name();
            send_broadcast(tx, *fixture.ctx, by, fixture.draft(tx, fixture.owner, "students"));
        });
        co_await fixture.run_until("select from telegram.broadcasts where queued_count = 2");
        fixture.sql(
            "insert into accounts.blocked_senders select id, 'course/5' from accounts.users where telegram_id = 1001");
        co_await fixture.run_until("select from telegram.broadcasts where opted_out_count = 1");
    });
    CHECK(fixture.query_value(
              "select string_agg(chat_id || ' ' || state, ', ' order by chat_id) from telegram.messages") ==
          "1000 waiting, 1001 dropped");
}

TEST_CASE("an audience is read strictly, and keeps its older names", "[with-all]")
{
    for (const auto* name :
        {"everybody", "stuck", "quiet_7", "passed_501", "unpassed_501", "stuck,-passed:501"})
        CHECK(to_string(validate_audience(name, "audience")) == name);
    CHECK(to_string(validate_audience("quiet:7,quiet_7", "audience")) == "quiet_7");
    for (const auto* name :
        {"one", "stuck:1", "passed", "passed:", "passed:-1", "quiet:3651", "attended:x", "--stuck",
            "stuck,,away", "passed:99999999999999999999", "stuck,away,active,students,former,finishing"})
        CHECK_THROWS_AS(validate_audience(name, "audience"), site::request_error);
}

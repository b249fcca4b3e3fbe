// Who is a contact, and what each member of staff reads on a contact's page.
#include "classroom_fixture.hpp"

#include "coursegate/slices/row_kinds.hpp"

#include <regex>

using namespace coursegate;
using namespace coursegate::web_gateway;
using namespace coursegate::web_gateway::tests;

namespace {

// Anna studies with Clara (course 5), and has bought from both Clara and Felix (course 6). Nina has done nothing yet.
// Everything of course 6 has "Rival" in its title.
struct contact_fixture : classroom
{
    std::string clara_id =
        add_member("clara@example.net", "333333333", R"({"role": "author", "course_id": 5})");
    std::string felix_id =
        add_member("felix@example.net", "666666666", R"({"role": "author", "course_id": 6})");
    std::string nina = add_member("nina@example.org", "777777777", {}, R"(, "first_name": "Nina")");
    test_browser clara = signed_in_browser("clara@example.net", "333333333");
    test_browser felix = signed_in_browser("felix@example.net", "666666666");

    // One seller, product, event, package, channel, design, exam and broadcast of each course share one ID.
    contact_fixture()
    {
        gateway.add_course(6);
        gateway.sql(R"(
    update catalog.courses set title = 'Rival course' where course_id = 6;
    create table fixture.shops as select gen_random_uuid() as id, c::bigint as course, title
      from (values (5, 'Own thing'), (6, 'Rival thing')) s (c, title);
    insert into billing.sellers (seller_id, name) select id, title from fixture.shops;
    insert into billing.seller_courses (course_id, seller_id) select course, id from fixture.shops;
    insert into billing.products (product_id, seller_id, title, term) select id, id, title, 'forever' from fixture.shops;
    insert into billing.provider_accounts (account_id, seller_id, provider, settings, currencies, payment_window, webhook_token)
      select id, id, 'transfer', '{}', '{RUB}', '1 day', id from fixture.shops;
    insert into tickets.shows (show_id, course_id, title, starts_at, ends_at, time_zone, is_online, state)
      select id, course, title, now() - interval '3 h', now() - interval '1 h', 'UTC', false, 'announced' from fixture.shops;
    insert into tickets.ticket_types (ticket_type_id, show_id, course_id, number, title, currency, amount)
      select id, id, course, 1, 'Stalls', 'RUB', 0 from fixture.shops;
    insert into tickets.entrances (entrance_id, show_id, title, secret_hash, shows_attendee_names) select id, id, '', uuid_send(id), true from fixture.shops;
    insert into fulfilment.packages (package_id, course_id, title, submissions_per_day, lease_seconds, max_attempts, retry_seconds)
      select id, course, title, 1, 60, 1, 0 from fixture.shops;
    insert into telegram.channels (channel_id, bot, chat_id, kind, title, course_id) select id, 'main', -course, 'channel', title, course from fixture.shops;
    insert into rewards.certificate_templates (template_id, courses, language, title, text, signer, signer_role)
      select id, array[course], 'en', title, '', '', '' from fixture.shops;
    insert into rewards.exams (exam_id, course_id, title, questions_per_attempt, minutes, pass_percent, attempt_count, retake_wait_minutes)
      select id, course, title, 1, 1, 1, 1, 0 from fixture.shops;
    insert into rewards.gift_bots (bot, courses) select 'bot' || course, array[course] from fixture.shops;
    insert into telegram.broadcasts (broadcast_id, bot, course_id, audience, body, written_by, chat_id, state, started_at)
      select id, '', course, 'everybody', title, id, 0, 'done', now() from fixture.shops)");
    }

    // Runs `statement` with :person, and with :shop for the row of `course`.
    void add(const std::string& person, int course, std::string statement)
    {
        statement = std::regex_replace(statement, std::regex(":person"), "'" + person + "'::uuid");
        gateway.sql(std::regex_replace(statement, std::regex(":shop"),
            "(select * from fixture.shops where course = " + std::to_string(course) + ") s"));
    }
    // `values`: currency, total, state and granted_free_by.
    void add_order(const std::string& person, int course, const std::string& values)
    {
        add(person, course,
            R"(
    insert into billing.orders (order_id, seller_id, product_id, user_id, email, title, term, contents, currency, full_price, total,
        state, granted_free_by, expires_at, paid_at)
      select gen_random_uuid(), id, id, :person, '', title, 'forever', jsonb_build_array(jsonb_build_object('course_id', course)),
        currency, total, total, state, granted_free_by, now(), case when state <> 'open' then now() end
      from :shop, (values )" +
                values + ") o (currency, total, state, granted_free_by)");
    }
    void add_ticket(const std::string& holder, int course, const std::string& buyer)
    {
        add(holder, course,
            "insert into tickets.tickets (ticket_id, show_id, ticket_type_id, order_id, ordinal, buyer_id, holder_id)"
            " select gen_random_uuid(), id, id, gen_random_uuid(), 1, '" +
                buyer + "', :person from :shop");
    }
    void join_channel(const std::string& person, int course)
    {
        add(person, course,
            "insert into telegram.channel_members (channel_id, telegram_id, user_id, status) select id, 1, :person, 'inside' from :shop");
    }
    void add_everything(int course)
    {
        add_order(anna, course, "('RUB', 100000, 'paid', null)");
        add_ticket(anna, course, anna);
        join_channel(anna, course);
        add(anna, course, R"(
    insert into billing.waitlist_entries (product_id, user_id, quantity, currency) select id, :person, 1, 'RUB' from :shop;
    insert into fulfilment.tasks (task_id, package_id, order_id, user_id, day) select id, id, id, :person, current_date from :shop;
    insert into guests.guests (guest_id, course_id, email, user_id) select id, course, 'anna@example.org', :person from :shop;
    insert into rewards.certificates (certificate_id, template_id, user_id, code, state, earned_at) select id, id, :person, id, 'issued', now() from :shop;
    insert into rewards.exam_attempts (attempt_id, exam_id, user_id, questions, pass_percent, ends_at) select id, id, :person, '[]', 1, now() from :shop;
    insert into rewards.gift_purchases (purchase_id, bot, user_id, courses, triggered_at, gift_id, emoji, stars, state)
      select id, 'bot' || course, :person, array[course], now(), '1', title, 15, 'done' from :shop;
    insert into telegram.broadcast_recipients (broadcast_id, ordinal, chat_id, user_id, outcome) select id, 1, 0, :person, 'sent' from :shop;
    insert into accounts.questions (question_id, user_id, course_id, bot) select id, :person, course, '' from :shop;
    insert into accounts.question_messages (message_id, question_id, ordinal, is_answer, text) select id, id, 1, false, title from :shop;
    insert into accounts.contact_notes (note_id, user_id, course_id, text) select id, :person, course, title || ' noted' from :shop)");
    }

    static std::string page_of(const std::string& person) { return "/admin/students/" + person; }
    static fields note_form(test_browser& by, const std::string& course, const std::string& text)
    {
        return {{"csrf", by.csrf()}, {"nonce", base::to_string(base::new_uuid())}, {"course", course},
            {"text", text}};
    }
};

std::set<std::string> sections_of(const page_response& page)
{
    static const std::regex section(R"~(class="contact-section" id="activity-(\w+)")~");
    std::set<std::string> out;
    for (std::sregex_iterator i(page.text.begin(), page.text.end(), section), end; i != end; ++i)
        out.insert((*i)[1]);
    return out;
}

} // namespace

TEST_CASE("closing a course names the paid orders that it blocks", "[contacts][with-all]")
{
    contact_fixture school;
    school.add_order(school.anna, 5, "('RUB', 100000, 'paid', null)");
    school.add_order(school.anna, 5, "('RUB', 0, 'paid', null)");
    school.add_order(school.anna, 6, "('RUB', 100000, 'paid', null)");
    school.gateway.sql(
        "insert into fixture.v_entitlements (slice, user_id, course_id, since, source)"
        " select 'billing', user_id, course, now(), order_id from billing.orders join fixture.shops on id = seller_id");
    const auto order = school.gateway.query_value(
        "select order_id from billing.orders where title = 'Own thing' and total > 0");
    const auto page = school.clara.get(school.page_of(school.anna) + "/courses/5/closure");
    CHECK((page.contains(order + "#refund\">Refund ") && !page.contains("Rival")));
    CHECK(school.gateway.call("GET", "/v1/users/" + school.anna + "/courses/5/closure").at("/paid_orders") ==
          "[\"" + order + "\"]");
}

TEST_CASE("authors and members read only their own sections of a shared contact", "[contacts][with-all]")
{
    contact_fixture school;
    school.add_everything(5);
    school.add_everything(6);
    school.gateway.sql("update accounts.users set phone = '79161234567' where stepik_user_id = 900");
    std::set<std::string> all_kinds;
    for (const auto& kind : slices::row_kinds("accounts.v_contact_activity"))
        all_kinds.insert(kind.name);
    const auto path = school.page_of(school.anna);

    const auto own = school.clara.get(path);
    CHECK(sections_of(own) == all_kinds);
    CHECK((own.contains("Own thing noted") && own.contains("79161234567") && own.contains("progress-map")));
    CHECK(own.contains("<strong>1,000\u00a0₽</strong>"));
    CHECK_FALSE(own.contains("Rival"));

    const auto rival = school.felix.get(path);
    CHECK(sections_of(rival) == all_kinds);
    CHECK((rival.contains("Rival thing noted") && rival.contains("<strong>1,000\u00a0₽</strong>")));
    for (const auto* hidden :
        {"Own thing", "79161234567", "progress-map", "Stepik ID", "Restore access", "/merge", "/account"})
        CHECK_FALSE(rival.contains(hidden));

    const std::map<std::string, std::set<std::string>> by_right{
        {"students", {"certificate", "exam", "message", "question", "ticket"}}, {"homework", {"homework"}},
        {"sales", {"channel", "order", "waitlist"}}, {"free_access", {"guest"}}};
    const auto olga = school.add_member("olga@example.net", "444444444");
    auto member = school.signed_in_browser("olga@example.net", "444444444");
    for (const auto r : slices::grantable_rights) {
        const std::string held(slices::to_string(r));
        CAPTURE(held);
        school.gateway.sql(
            "delete from accounts.team_members; insert into accounts.team_members values (5, '" + olga +
            "', '{" + held + "}')");
        const auto page = member.get(path);
        CHECK(page.status == (by_right.contains(held) ? 200 : 404));
        CHECK(sections_of(page) == (by_right.contains(held) ? by_right.at(held) : std::set<std::string>()));
        CHECK(page.contains("Total paid") == (held == "sales"));
        for (const auto* of_students : {"Own thing noted", "79161234567", "progress-map", "/notes"})
            CHECK(page.contains(of_students) == (held == "students"));
        CHECK_FALSE(page.contains("Rival"));
        CHECK(member.get(school.page_of(school.nina)).status == 404);
    }

    // The Orders page needs `sales` in all courses of the seller.
    school.gateway.sql(
        "update accounts.team_members set permissions = '{sales}';"
        "insert into billing.seller_courses (course_id, seller_id) select 7, id from fixture.shops where course = 5");
    CHECK(sections_of(member.get(path)) == std::set<std::string>{"channel"});

    // Support staff may open no page of orders, homework, guests or gifts.
    school.add_member("dora@example.net", "555555555", R"({"role": "support"})");
    const auto read_only = school.signed_in_browser("dora@example.net", "555555555").get(path);
    CHECK(sections_of(read_only) ==
          std::set<std::string>{"certificate", "channel", "exam", "message", "question", "ticket"});
    CHECK_FALSE(read_only.contains("/notes"));
}

TEST_CASE("a person's own action makes a contact, and gives the author no power over the account",
    "[contacts][with-all]")
{
    contact_fixture school;
    const auto path = school.page_of(school.nina);
    school.add_order(school.nina, 5, "('RUB', 0, 'paid', 'user/x')");
    school.add_ticket(school.nina, 5, school.nina);
    school.add(school.nina, 5, R"(
    insert into tickets.scans (scan_id, entrance_id, ticket_id, is_admitted, scanned_at) select id, id, ticket_id, true, now() from :shop, tickets.tickets;
    insert into fixture.v_grants (grant_id, user_id, course_id, lesson_id, subscription_code, state, cause, priority, attempts, entitled_by)
      values (gen_random_uuid(), :person, 5, 501, 'SAAAAAAAA', 'confirmed', 'entitled', 'fresh', 1, 'billing'))");
    CHECK(school.clara.get(path).status == 404);
    const auto unlocks = school.clara.get("/admin/grants");
    CHECK((unlocks.contains("nina@example.org") && !unlocks.contains("Nina") && !unlocks.contains(path)));
    CHECK(unlocks.contains(school.page_of(school.anna) + "\">Anna<"));
    school.gateway.sql("update accounts.users set last_name = 'Secret' where id = '" + school.nina + "'");
    CHECK_FALSE(school.clara.get("/admin/grants?student=Secret").contains("nina@example.org"));
    school.gateway.sql("update accounts.users set last_name = '' where id = '" + school.nina + "'");

    SECTION("watching the gift")
    {
        school.add(school.nina, 5,
            "insert into accounts.lesson_views (course_id, lesson_id, user_id) values (5, 501, :person)");
    }
    SECTION("an unpaid order")
    {
        school.add_order(school.nina, 5, "('RUB', 100, 'open', null)");
    }
    SECTION("an accepted transfer")
    {
        school.add_ticket(school.nina, 5, school.anna);
    }
    SECTION("joining a channel")
    {
        school.join_channel(school.nina, 5);
    }

    const auto page = school.clara.get(path);
    CHECK(page.status == 200);
    CHECK(page.contains("attended in person"));
    CHECK(school.clara.get("/admin/grants").contains(path + "\">Nina<"));
    CHECK(school.felix.get(path).status == 404);
    const auto csrf = school.clara.csrf(), nonce = base::to_string(base::new_uuid());
    const auto before = school.gateway.database_snapshot();
    CHECK(school.clara.post(path + "/sign-in-link", {{"csrf", csrf}, {"nonce", nonce}}).status == 403);
    CHECK(school.clara.post(path + "/rotate-code", {{"csrf", csrf}, {"nonce", nonce}, {"reason", "x"}})
              .status == 403);
    CHECK(
        school.clara.post(path + "/account", {{"csrf", csrf}, {"email", "mine@example.net"}, {"reason", "x"}})
            .status == 403);
    CHECK(school.clara
              .post(school.page_of(school.anna) + "/merge",
                  {{"csrf", csrf}, {"nonce", nonce}, {"from", school.nina}, {"reason", "x"}})
              .status >= 400);
    CHECK(school.gateway.database_snapshot() == before);
}

TEST_CASE("the total paid is net of refunds, for each currency", "[contacts][with-all]")
{
    contact_fixture school;
    school.add_order(school.nina, 5,
        "('RUB', 500000, 'paid', null), ('RUB', 90000, 'refunded', null), ('RUB', 700, 'open', null), ('XTR', 250, 'paid', null),"
        " ('EUR', 0, 'paid', null), ('RUB', 0, 'paid', 'user/x')");
    school.gateway.sql(R"(
    insert into billing.payments (payment_id, order_id, account_id, currency, amount, state, provider_idempotency_key)
      select order_id, order_id, seller_id, currency, total, 'succeeded', order_id from billing.orders where total > 1000;
    insert into billing.refunds (refund_id, payment_id, amount, decided_by, reason, provider_idempotency_key)
      select payment_id, payment_id, least(amount, 100000), 'user/x', '', payment_id from billing.payments)");
    const auto page = school.clara.get(school.page_of(school.nina));
    CHECK(page.contains("<strong>4,000\u00a0₽ + 250\u00a0★</strong>"));
    CHECK((page.contains("partially refunded") && page.contains("Show older")));
    CHECK_FALSE((page.contains("Stepik ID") || page.contains("View as this student")));
}

TEST_CASE("notes are audited, exported, merged and erased", "[contacts][with-all]")
{
    contact_fixture school;
    school.join_channel(school.anna, 6);
    const auto path = school.page_of(school.anna);
    const auto form = school.note_form(school.clara, "5", "Prefers <b>calls");
    for (int i = 0; i < 2; ++i) // sent twice
        CHECK(school.clara.post(path + "/notes", form).status == 303);
    CHECK(
        school.gateway.count_rows(
            "accounts.audit_log where action = 'contact_note.add' and course_id = 5 and after::text !~ 'calls'") ==
        1);
    CHECK(school.clara.get(path).contains("Prefers &lt;b&gt;calls"));
    CHECK_FALSE(
        (school.felix.get(path).contains("Prefers") || school.felix.get(path).contains("Note added")));

    const auto removal = path + "/notes/" + form[1].second + "/delete";
    const auto before = school.gateway.database_snapshot();
    CHECK(school.felix.post(path + "/notes", school.note_form(school.felix, "5", "x")).status != 303);
    CHECK(school.felix.post(school.page_of(school.nina) + "/notes", school.note_form(school.felix, "6", "x"))
              .status == 404);
    school.felix.post(removal, {{"csrf", school.felix.csrf()}});
    CHECK(school.clara.post(path + "/notes", school.note_form(school.clara, "5", " ")).status == 422);
    const auto too_long =
        school.clara.post(path + "/notes", school.note_form(school.clara, "5", std::string(2001, 'x')));
    CHECK((too_long.status == 422 && too_long.contains(std::string(2001, 'x'))));
    CHECK(school.gateway.database_snapshot() == before);

    CHECK(school.clara.post(removal, {{"csrf", school.clara.csrf()}}).status == 303);
    CHECK(school.gateway.last_audit().at("/action") == "contact_note.delete");
    CHECK(school.gateway.count_rows("accounts.contact_notes") == 0);

    school.add(school.anna, 5,
        "insert into accounts.contact_notes (note_id, user_id, course_id, text) select gen_random_uuid(), :person, 5, 'Old' from generate_series(1, 100)");
    CHECK(school.clara.post(path + "/notes", school.note_form(school.clara, "5", "x"))
            .contains("up to 100 notes"));
    CHECK(school.felix.post(path + "/notes", school.note_form(school.felix, "6", "Pays late")).status == 303);

    school.sign_in();
    CHECK(school.browser.get("/profile/export").contains("Pays late"));
    school.gateway.sql("update accounts.sessions set delegated_by = 'user/" + school.clara_id +
                       "' where user_id = '" + school.anna + "'");
    const auto by_clara = school.browser.get("/profile/export");
    CHECK((by_clara.contains("staff_notes") && !by_clara.contains("Pays late")));

    REQUIRE(school.gateway
                .call("POST", "/v1/users/" + school.nina + "/merge",
                    R"({"from": "anna@example.org", "dry_run": false, "reason": "x"})")
                .status == 200);
    CHECK(school.gateway.count_rows("accounts.contact_notes where user_id = '" + school.nina + "'") == 101);
    test_browser nina(school.gateway);
    REQUIRE(nina.sign_in_by_link(school.nina).status == 303);
    REQUIRE(
        nina.post("/profile/delete", {{"csrf", nina.csrf()}, {"email", "nina@example.org"}}).status == 200);
    CHECK(school.gateway.count_rows("accounts.contact_notes") == 0);
}

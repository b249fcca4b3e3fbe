// Notifications requested by other daemons (notification_requested).
#include "notification_fixture.hpp"

#include "handlers/delivery/cleanup_and_backlog_metrics.hpp"
#include "handlers/notifications/expiry_reminders.hpp"
#include "storage/notification_requests.hpp"
#include "storage/send_queue.hpp"
#include "storage/unsolicited_notification_limits.hpp"

#include "coursegate/events/attachment.hpp"
#include "coursegate/events/notification_requested.hpp"

using namespace coursegate;
using namespace coursegate::telegram_bot;
using namespace coursegate::telegram_bot::tests;

namespace {

constexpr auto heading = "Your webhook was disabled";
constexpr auto text = "{address} returned 410 Gone, so it no longer accepts events. If this was a mistake, "
                      "open the webhook and click “Resume”. You can also resend failed deliveries there.";

struct request_fixture : notification_fixture
{
    events::notification_requested make_event(const std::string& deduplication_key = "webhook_off/1") const
    {
        events::notification_requested notification(events::sender::school(), anna, deduplication_key,
            heading, text, {{"address", "https://a.example.org/<x>"}});
        notification.set_link("/admin/webhooks/1", "View webhook");
        return notification;
    }

    // Delivers the event as the queue does. Returns the dead-letter reason; empty if it was accepted.
    std::string deliver_event(const events::notification_requested& notification)
    {
        events::subscriptions subs;
        subscribe_notifications(subs, ctx);
        const auto* entry = subs.find("telegram-bot.notifications", "notification_requested", 1);
        REQUIRE(entry);
        events::message_context context;
        context.envelope = events::wrap("web-gateway", notification);
        std::string reason;
        run_on_loop([&]() -> async::task<void> { reason = (co_await entry->handler(context)).reason(); });
        return reason;
    }
    void request_notification(const events::notification_requested& notification)
    {
        REQUIRE(deliver_event(notification).empty());
        notify_due_students();
    }

    void start_quiet_hours() // for two hours more
    {
        sql("update accounts.users set quiet_from = (now() at time zone 'UTC' - interval '2 hours')::time,"
            " quiet_to = (now() at time zone 'UTC' + interval '2 hours')::time, time_zone = 'UTC'");
    }
    void end_quiet_hours()
    {
        sql("update accounts.users set quiet_from = null, quiet_to = null");
        advance_time(2h + 1min);
        notify_due_students();
    }
    std::int64_t count_copies_of(const std::string& marker)
    {
        std::int64_t out = 0;
        for (const std::string name : {"notification_requests", "notifications", "messages", "mail_queue"})
            out += count_rows("telegram." + name + " t where t::text like '%" + marker + "%'");
        return out;
    }
    int count_messages() { return count_rows("telegram.messages"); }
};

// The email's text as a mail program shows it.
std::string decode_email_body(const std::string& email)
{
    std::string out;
    const auto from = email.find("\n\n", email.find("text/plain")) + 2;
    const auto body = email.substr(from, email.find("\n----", from) - from);
    for (std::size_t position = 0; position < body.size(); ++position)
        if (body[position] != '=')
            out += body[position];
        else if (body[position + 1] == '\n')
            ++position;
        else {
            out += static_cast<char>(std::stoi(body.substr(position + 1, 2), nullptr, 16));
            position += 2;
        }
    return out;
}

} // namespace

TEST_CASE("a notification requested twice is sent once", "[with-all]")
{
    request_fixture fixture;
    fixture.request_notification(fixture.make_event());
    fixture.request_notification(fixture.make_event());
    REQUIRE(
        fixture.count_rows("telegram.messages where bot = 'main' and chat_id = 900 and priority = 1") == 1);
    CHECK(
        fixture.last_message() ==
        "🔔 <b>Your webhook was disabled</b>\n\n" + escape_html("https://a.example.org/<x>") +
            " returned 410 Gone, so it no longer accepts events. If this was a mistake, open the webhook and click "
            "“Resume”. You can also resend failed deliveries there.");
    CHECK(fixture.query_value(
              "select body::jsonb #>> '{reply_markup,inline_keyboard,0,0,url}' from telegram.messages") ==
          "https://example.org/admin/webhooks/1");
    fixture.simulate_send_outcome("sent");
    fixture.request_notification(fixture.make_event());
    fixture.request_notification(fixture.make_event("webhook_off/2"));
    CHECK(fixture.count_messages() == 2);
    CHECK(fixture.count_rows("telegram.outbox") == 0); // notification_sent is about videos
    CHECK(
        fixture.query_value(
            "select string_agg(coalesce(left(payload, 1), '-'), '' order by deduplication_key) from telegram.notification_requests") ==
        "-{"); // the sent text is erased
}

TEST_CASE("erasure leaves nothing in a notification to another reader, at any stage", "[with-all]")
{
    request_fixture fixture;
    const auto boris = fixture.add_student(901);
    const auto mention = [&](const std::string& deduplication_key) {
        auto notification = fixture.make_event(deduplication_key);
        notification.values["address"] = "Marker";
        notification.about_user_id = boris;
        fixture.request_notification(notification);
    };
    mention("sent");
    fixture.simulate_send_outcome("sent");
    CHECK(fixture.count_copies_of("Marker") == 0);

    mention("queued message");
    fixture.request_notification(fixture.make_event("about nobody"));
    fixture.sql("update accounts.users set notify_by_telegram = false");
    mention("queued email");
    fixture.start_quiet_hours();
    mention("postponed");
    CHECK(fixture.count_copies_of("Marker") == 5); // three requests, a message and an email

    fixture.sql("update accounts.users set deleted_at = now() where telegram_id = 901");
    db::session(fixture.settings_as("telegram-bot")).transact([&](db::transaction& tx) {
        erase_notifications_about(tx, boris);
    });
    mention("late");
    CHECK(fixture.count_copies_of("Marker") == 0);
    CHECK(fixture.count_rows("telegram.messages where state = 'waiting'") == 1);
}

TEST_CASE("a QR code is never stored in a readable form", "[with-all]")
{
    request_fixture fixture;
    const base::keyring keys{base::secret(std::string(44, 'A'))};
    fixture.ctx.keys = &keys;
    auto notification = fixture.make_event();
    notification.qr_codes["Ticket"] = "/T/0123";
    CHECK_THAT(fixture.deliver_event(notification), Catch::StartsWith("qr_codes:"));
    notification.qr_codes["Ticket"] = events::encrypt_attachment(keys, "/T/0123");
    fixture.request_notification(notification);
    CHECK(fixture.count_rows("telegram.messages where secret_ciphertext is not null") == 1);
    CHECK(fixture.count_copies_of("/T/0123") == 0);
}

TEST_CASE("attachments are bounded, stay encrypted, and are deleted however the email ends", "[with-all]")
{
    request_fixture fixture;
    const base::keyring keys{base::secret(std::string(44, 'A'))};
    fixture.ctx.keys = &keys;
    fixture.sql("update accounts.users set telegram_id = null");
    const auto file = events::encrypt_attachment(keys, "admit one");
    auto notification = fixture.make_event();
    const std::map<std::string, std::string> invalid{{"plain.pdf", "admit one"}, {"a\r\nb.pdf", file},
        {"large.pdf", events::encrypt_attachment(keys, std::string(1'000'001, 'x'))}};
    for (const auto& entry : invalid) {
        notification.attachments = {entry};
        CHECK_THAT(fixture.deliver_event(notification), Catch::StartsWith("attachments:"));
    }
    notification.attachments = {{"ticket.pdf", file}};
    const mail_server server({{{"RCPT", "451 later"}}});
    const auto request = [&](const std::string& deduplication_key) {
        notification.deduplication_key = deduplication_key;
        fixture.request_notification(notification);
        CHECK(fixture.count_copies_of(file) == 1);
        CHECK(fixture.count_copies_of("admit one") + fixture.count_copies_of("YWRtaXQgb25l") == 0);
    };
    request("sent at the second attempt");
    fixture.send_next_email(server);
    fixture.advance_time(1h);
    fixture.send_next_email(server);
    CHECK_THAT(
        server.emails().at(0), Catch::Contains("filename=\"ticket.pdf\"") && Catch::Contains("YWRtaXQgb25l"));
    CHECK(fixture.count_copies_of(file) == 0);

    request("expired");
    fixture.sql("update telegram.mail_queue set until = now()");
    fixture.send_next_email(server);
    CHECK(fixture.count_copies_of(file) == 0);

    request("abandoned");
    const auto purge = [&]() -> async::task<void> {
        co_await fixture.pool.transact(erase_abandoned_requests);
    };
    fixture.run_on_loop(purge);
    CHECK(fixture.count_copies_of(file) == 1);
    fixture.sql("delete from telegram.mail_queue");
    fixture.run_on_loop(purge);
    CHECK(fixture.count_copies_of(file) == 0);
}

TEST_CASE("the confirmation email for a channel has the amount, and says how to join", "[with-all]")
{
    request_fixture fixture;
    const mail_server server;
    fixture.sql(
        "update accounts.users set telegram_id = null;"
        "insert into learning.enrollments (course_id, stepik_user_id, last_read_at, first_seen_at,"
        " in_first_sweep, discovery_source) values (5, 900, now(), now(), false, gen_random_uuid());"
        "insert into telegram.channels (bot, chat_id, kind, title, course_id, is_included_with_course)"
        " values ('main', -1, 'channel', 'Club', 5, true)");
    auto notification = fixture.make_event();
    notification.order_id = base::new_uuid();
    notification.details = "Order 7. Total: $5";
    fixture.request_notification(notification);
    fixture.send_next_email(server);
    CHECK_THAT(decode_email_body(server.emails().at(0)),
        Catch::Contains("\n\nOrder 7. Total: $5\n") &&
            Catch::Contains("Your Telegram channel: “Club”.\nTo join, ") &&
            Catch::Contains("\n\nJoin channel:\nhttps://example.org/channels\n\n-- \nCoursegate\n"));
}

TEST_CASE("a page that exists in the Mini App opens there", "[with-all]")
{
    request_fixture fixture;
    fixture.ctx.app_pages = {"/tickets/{id}"};
    auto n = fixture.make_event();
    n.link = "/tickets/7?from=notice";
    fixture.request_notification(n);
    CHECK(
        fixture.query_value(
            "select body::jsonb #>> '{reply_markup,inline_keyboard,0,0,web_app,url}' from telegram.messages") ==
        "https://example.org/app/tickets/7?from=notice");
}

TEST_CASE(
    "without Telegram a notification is emailed in the recipient's language and time zone", "[with-all]")
{
    request_fixture fixture;
    const mail_server server;
    const auto [language, text] = GENERATE(table<std::string,
        std::
            string>({{"en",
                         "Deliveries to https://a.example.org have been failing since 3 January 2025 at 14:03 (Kyiv, UTC+2), and new events are "
                         "no longer queued. Once your endpoint is back, open the webhook and click “Resume”. "
                         "You can also resend failed deliveries there.\n"
                         "\n"
                         "View webhook:\n"},
        {"ru",
            "События не доходят до https://a.example.org: впервые это случилось 3 января 2025 в 14:03 (Киев, UTC+2). Новые события "
            "для этого вебхука больше не сохраняются. Когда ваша программа снова будет отвечать, откройте вебхук и "
            "нажмите «Продолжить»; там же можно отправить ещё раз то, что не дошло.\n\nК вебхуку:\n"},
        {"uk",
            "Події не доходять до https://a.example.org: уперше це сталося 3 січня 2025 о 14:03 (Київ, UTC+2). Нові події для "
            "цього вебхука більше не зберігаються. Коли ваша програма знову відповідатиме, відкрийте вебхук і "
            "натисніть «Продовжити»; там само можна надіслати ще раз те, що не дійшло.\n\nДо вебхука:\n"}}));
    fixture.sql("update accounts.users set telegram_id = null, time_zone = 'Europe/Kyiv', locale = '" +
                language + "'");
    auto notification = fixture.make_event();
    notification.text =
        "Deliveries to {address} have been failing since {when}, and new events are no longer "
        "queued. Once your endpoint is back, open the webhook and click “Resume”. You can "
        "also resend failed deliveries there.";
    notification.values = {{"address", "https://a.example.org"}};
    notification.times = {{"when", *base::parse_iso8601("2025-01-03T12:03:00Z")}};
    fixture.request_notification(notification);
    fixture.request_notification(notification);
    fixture.send_next_email(server);
    fixture.send_next_email(server); // there is none
    REQUIRE(server.emails().size() == 1);
    CHECK_THAT(decode_email_body(server.emails()[0]),
        Catch::Contains("\n\n" + prevent_autolinks(text) + "https://example.org/admin/webhooks/1\n\n-- \n"));
}

TEST_CASE("a count selects the plural form", "[with-all]")
{
    request_fixture fixture;
    fixture.sql("update accounts.users set locale = 'ru'");
    auto notification = fixture.make_event();
    notification.heading = "{n} second ago";
    notification.values["n"] = "3";
    fixture.request_notification(notification);
    CHECK_THAT(fixture.last_message(), Catch::StartsWith("🔔 <b>3 секунды назад</b>"));
    notification.values["n"] = "many";
    CHECK(fixture.deliver_event(notification) == "values.n: must be an integer");
}

TEST_CASE("a notification rejected by Telegram is emailed once", "[with-all]")
{
    request_fixture fixture;
    fixture.request_notification(fixture.make_event());
    fixture.simulate_send_outcome("refused");
    fixture.notify_due_students();
    fixture.notify_due_students();
    CHECK(fixture.count_messages() == 1);
    CHECK(fixture.query_value("select subject from telegram.mail_queue") == heading);
}

TEST_CASE("a notification waits for the end of quiet hours unless it is urgent", "[with-all]")
{
    request_fixture fixture;
    fixture.start_quiet_hours();
    fixture.request_notification(fixture.make_event());
    auto short_lived = fixture.make_event("stream/1");
    short_lived.until = base::now() + 1h;
    fixture.request_notification(short_lived);
    CHECK(fixture.count_messages() == 0);
    auto urgent = fixture.make_event("webhook_off/2");
    urgent.urgent = true;
    fixture.request_notification(urgent);
    CHECK(fixture.count_rows("telegram.messages where quiet_until is null") == 1);
    fixture.sql(
        "update telegram.notification_requests set payload = replace(payload, '\"until\":\"20', '\"until\":\"19')");
    fixture.end_quiet_hours();
    CHECK(fixture.count_messages() == 2);
    CHECK(
        fixture.query_value(
            "select skip_reason from telegram.notification_requests where deduplication_key = 'stream/1'") ==
        "notification expired");
}

TEST_CASE("an expired notification is sent neither by Telegram nor by email", "[with-all]")
{
    request_fixture fixture;
    auto n = fixture.make_event();
    n.until = base::now() + 1h;
    fixture.request_notification(n);
    fixture.sql(
        "update telegram.messages set until = now() - interval '1 second';"
        "update telegram.notification_requests set payload = replace(payload, '\"until\":\"20', '\"until\":\"19')");
    fixture.run_on_loop([&]() -> async::task<void> {
        const int settled = co_await fixture.pool.transact([](db::transaction& tx) {
            apply_quiet_hours_and_expiry(tx);
            return collect_delivery_results(tx).count;
        });
        CHECK(settled == 1);
    });
    fixture.notify_due_students();
    CHECK(fixture.query_value("select state from telegram.messages") == "dropped");
    CHECK(fixture.count_rows("telegram.notifications") == 1);

    // An email that has waited for its server.
    fixture.sql("update accounts.users set telegram_id = null");
    auto email = fixture.make_event("webhook_off/2");
    email.until = base::now() + 1h;
    fixture.request_notification(email);
    fixture.sql("update telegram.mail_queue set until = now()");
    const mail_server server;
    fixture.send_next_email(server);
    CHECK(server.emails().empty());
    CHECK(fixture.count_rows("telegram.notifications where channel = 'email' and state = 'failed'") == 1);
}

TEST_CASE("a user who disabled notifications gets only urgent ones", "[with-all]")
{
    request_fixture fixture;
    fixture.sql("update accounts.users set notify_by_telegram = false, notify_by_email = false");
    fixture.request_notification(fixture.make_event());
    CHECK(fixture.count_rows("telegram.notifications") == 0);
    CHECK(fixture.query_value("select skip_reason from telegram.notification_requests") ==
          "recipient is unreachable");
    auto urgent = fixture.make_event("webhook_off/2");
    urgent.urgent = true;
    fixture.request_notification(urgent);
    CHECK(fixture.count_messages() == 1);
    fixture.simulate_send_outcome("refused");
    fixture.notify_due_students();
    const mail_server server;
    fixture.send_next_email(server);
    REQUIRE(server.emails().size() == 1);
    CHECK(!server.emails()[0].contains("/profile")); // nothing there switches it off
}

TEST_CASE("a topic that is off silences both channels, and nothing silences a receipt", "[with-all]")
{
    request_fixture fixture;
    if (GENERATE(false, true))
        fixture.sql("update accounts.users set telegram_id = null");
    const auto count_after = [&](const std::string& topic) {
        events::notification_requested notification(
            events::sender::reply(), fixture.anna, topic, heading, heading);
        notification.topic = topic;
        notification.urgent = topic == "events";
        fixture.request_notification(notification);
        return fixture.count_rows("telegram.notifications");
    };
    fixture.sql("update accounts.users set muted_topics = '{events}'");
    CHECK(count_after("events") == 0);
    CHECK(count_after("streams") == 1);
    fixture.sql("update accounts.users set notify_by_telegram = false, notify_by_email = false");
    CHECK(count_after("homework") == 1);
    CHECK(count_after("purchases") == 2);
}

TEST_CASE("a notification gives the venue's time, and a date even for today", "[with-all]")
{
    request_fixture fixture;
    fixture.sql("update accounts.users set time_zone = 'Asia/Novosibirsk'");
    auto notification = fixture.make_event();
    notification.text = "The live stream starts {when}.";
    notification.times = {{"when", base::now()}};
    notification.set_event_zone("Europe/Moscow", true);
    fixture.request_notification(notification);
    CHECK_THAT(fixture.last_message(), Catch::EndsWith("(Moscow, UTC+3).") && !Catch::Contains("today"));
}

TEST_CASE("an invalid notification becomes a dead letter that names the field", "[with-all]")
{
    request_fixture fixture;
    auto notification = fixture.make_event();
    notification.heading = "Nobody translated this";
    CHECK_THAT(fixture.deliver_event(notification), Catch::StartsWith("heading: "));
    notification = fixture.make_event();
    notification.values.clear();
    CHECK_THAT(fixture.deliver_event(notification), Catch::StartsWith("values.address: "));
    notification = fixture.make_event();
    notification.topic = "gossip";
    CHECK_THAT(fixture.deliver_event(notification), Catch::StartsWith("topic: "));
    notification = fixture.make_event();
    notification.button.reset();
    CHECK_THAT(fixture.deliver_event(notification), Catch::StartsWith("button: "));
    notification = fixture.make_event();
    notification.link = "https://elsewhere.example.org/";
    CHECK_THAT(fixture.deliver_event(notification), Catch::StartsWith("link: "));
    CHECK(fixture.count_rows("telegram.notification_requests") == 0);
}

TEST_CASE("a deleted account gets no notification, and its data is erased", "[with-all]")
{
    request_fixture fixture;
    fixture.start_quiet_hours();
    fixture.request_notification(fixture.make_event());
    fixture.sql("update accounts.users set deleted_at = now(), quiet_from = null, quiet_to = null");
    fixture.advance_time(3h);
    fixture.notify_due_students();
    CHECK(fixture.count_rows("telegram.notifications") == 0);
    fixture.run_on_loop([&]() -> async::task<void> { co_await purge_old_data(fixture.ctx); });
    CHECK(fixture.count_rows("telegram.notification_requests") == 0);
}

TEST_CASE("messages of a bot that is no longer configured are dropped after three days", "[with-all]")
{
    request_fixture fixture;
    fixture.sql(
        "insert into telegram.bots (name, bot_id, username, profile_digest, last_configured_at) values"
        " ('kept', 1, 'kept_bot', '', now() - interval '4 days'), ('gone', 2, 'gone_bot', '', now() - interval '4 days');"
        "insert into telegram.messages (bot, key, chat_id, priority, body, resend_if_unconfirmed) select name, 'x', 42, 0, '{}', true from telegram.bots");
    bot kept;
    kept.name = "kept";
    kept.id = 1;
    kept.username = "kept_bot";
    fixture.ctx.bots = {kept};
    fixture.run_on_loop([&] { return clean_up_removed_bots(fixture.ctx); });
    CHECK(fixture.query_value("select string_agg(name, ' ') from telegram.bots") == "kept");
    CHECK(fixture.query_value(
              "select string_agg(bot || ' ' || state, ', ' order by bot) from telegram.messages") ==
          "gone dropped, kept waiting");
}

TEST_CASE("notifications that an author causes for non-students have a daily limit and can be blocked",
    "[with-all]")
{
    request_fixture fixture;
    const std::string kind = GENERATE("offer", "opening", "closing");
    const std::string blocking_reason = GENERATE("none", "limit", "limit of yesterday", "refusal", "muted");
    INFO(kind + ", " + blocking_reason);
    const auto bob = base::to_string(fixture.add_student(901));
    fixture.sql(
        "insert into accounts.user_roles (user_id, role, course_id) values ('" + bob + "', 'author', 5)");
    if (blocking_reason.starts_with("limit")) // by another course of Bob's
        fixture.sql(
            "insert into telegram.unsolicited_notifications (user_id, deduplication_key, course_id, senders, is_offer, is_counted, admitted_at)"
            " select gen_random_uuid(), 'f', 6, '{course/6,user/" +
            bob + "}', true, true, now() - interval '" + (blocking_reason == "limit" ? "23" : "25") +
            " hours' from generate_series(1, " + std::to_string(daily_unsolicited_limit) + ")");
    if (blocking_reason == "refusal")
        fixture.sql("insert into accounts.blocked_senders values ('" + base::to_string(fixture.anna) +
                    "', 'user/" + bob + "')");

    const std::string topic = kind == "offer" ? "news" : kind == "opening" ? "lessons" : "expiry";
    fixture.sql(
        "update accounts.users set muted_topics = " +
        (blocking_reason == "muted" ? "'{" + topic + "}'"
                                    : "array_remove('{news,lessons,expiry}', '" + topic + "'::text)"));

    if (kind == "offer")
        for (const auto* deduplication_key : {"gift/1", "gift/2"}) {
            // A non-student is notified of a course once.
            auto n = fixture.make_event(deduplication_key);
            n.sender_course_id = 5;
            fixture.request_notification(n);
        }
    else if (kind == "opening") {
        fixture.unlock_lesson(501);
        fixture.advance_time(1min);
        fixture.notify_due_students();
    }
    else {
        fixture.add_grant(fixture.anna, 501);
        fixture.sql("update catalog.courses set access_until = now() + interval '3 days'");
        fixture.run_on_loop([&]() -> async::task<void> {
            co_await fixture.pool.transact(
                [&](db::transaction& tx) { send_expiry_reminders(tx, fixture.ctx, true, std::nullopt); });
        });
    }
    const int sent =
        blocking_reason == "limit" || blocking_reason == "refusal" || blocking_reason == "muted" ? 0 : 1;
    CHECK(fixture.count_messages() == sent);
    CHECK(
        fixture.count_rows(
            "telegram.messages m join telegram.unsolicited_notifications n on m.body like '%block-sender?token=' || n.token || '%'") ==
        sent);
    fixture.request_notification(fixture.make_event()); // no author has caused this notification
    CHECK(fixture.count_messages() == sent + 1);
}

TEST_CASE("a notification with a course obeys blocks, limits and quiet hours by default", "[with-all]")
{
    request_fixture fixture;
    const auto author = base::to_string(fixture.add_student(901));
    const auto anna = base::to_string(fixture.anna);
    fixture.sql(
        "insert into accounts.user_roles (user_id, role, course_id) values ('" + author + "', 'author', 5)");
    const auto arrives = [&](events::sender from) {
        events::notification_requested notification(
            from, fixture.anna, base::to_string(base::new_uuid()), heading, heading);
        notification.course_id = 5;
        notification.urgent = true;
        const int before = fixture.count_messages();
        fixture.request_notification(notification);
        return fixture.count_messages() > before;
    };
    CHECK(arrives(events::sender::school()));
    CHECK(arrives(events::sender::course_update(5, /*has_asked=*/false)));
    CHECK(fixture.count_rows("telegram.messages where body like '%block-sender?token=%'") == 2);

    SECTION("the author is blocked")
    {
        fixture.sql("insert into accounts.blocked_senders values ('" + anna + "', 'user/" + author + "')");
    }
    SECTION("the course is blocked")
    {
        fixture.sql("insert into accounts.blocked_senders values ('" + anna + "', 'course/5')");
    }
    SECTION("48 others were notified today")
    {
        fixture.sql(
            "insert into telegram.unsolicited_notifications (user_id, deduplication_key, course_id, senders, is_offer, is_counted)"
            " select gen_random_uuid(), 'f', 5, '{user/" +
            author + "}', true, true from generate_series(1, 48)");
    }
    SECTION("it is night")
    {
        fixture.start_quiet_hours();
    }
    CHECK_FALSE(arrives(events::sender::school()));
    CHECK_FALSE(arrives(events::sender::course(5)));
    CHECK_FALSE(arrives(events::sender::course_update(5, /*has_asked=*/false)));
    CHECK(arrives(events::sender::course_update(5, /*has_asked=*/true)));
    CHECK(arrives(events::sender::reply()));
    fixture.sql(
        "insert into accounts.user_roles (user_id, role, course_id) values ('" + anna + "', 'author', 5)");
    CHECK(arrives(events::sender::school()));
}

TEST_CASE("a guest gets a ticket to a second event, but no second invitation", "[with-all]")
{
    request_fixture fixture;
    const auto arrives = [&](const std::string& deduplication_key) {
        const int before = fixture.count_messages();
        fixture.request_notification(events::notification_requested(
            events::sender::course(5), fixture.anna, deduplication_key, heading, heading));
        return fixture.count_messages() > before;
    };
    CHECK(arrives("tickets/1/made/1"));
    CHECK(arrives("tickets/2/made/2"));
    CHECK_FALSE(arrives("invitation"));
}

TEST_CASE("a closed course sends tickets, but no invitation or gift", "[with-all]")
{
    request_fixture fixture;
    fixture.sql("insert into accounts.course_closures values ('" + base::to_string(fixture.anna) + "', 5)");
    for (const auto* key : {"invitation", "tickets/1/made/1"})
        fixture.request_notification(
            events::notification_requested(events::sender::course(5), fixture.anna, key, heading, heading));
    CHECK(fixture.count_messages() == 1);
}

TEST_CASE("a guest hears of a cancellation although the sender has reached the daily limit", "[with-all]")
{
    request_fixture fixture;
    const auto author = base::to_string(fixture.add_student(901));
    fixture.sql(
        "insert into accounts.user_roles (user_id, role, course_id) values ('" + author + "', 'author', 5)");
    const auto count_delivered = [&](events::sender from, const std::string& suffix) {
        const int before = fixture.count_messages();
        for (int i = 0; i < 5; ++i)
            fixture.request_notification(events::notification_requested(
                from, fixture.anna, std::to_string(i) + suffix, heading, heading));
        return fixture.count_messages() - before;
    };
    int updates = 0;
    int cancellations = 1;
    SECTION("the guest was notified of the gift")
    {
        CHECK(count_delivered(events::sender::course(5), "/gift") == 1);
        updates = 4;
    }
    SECTION("the guest has only signed in") {}
    SECTION("the guest has blocked the sender")
    {
        fixture.sql("insert into accounts.blocked_senders values ('" + base::to_string(fixture.anna) +
                    "', 'course/5')");
        cancellations = 0;
    }
    fixture.sql(
        "insert into telegram.unsolicited_notifications (user_id, deduplication_key, course_id, senders, is_offer, is_counted)"
        " select gen_random_uuid(), 'f', 5, '{user/" +
        author + "}', true, true from generate_series(1, 50)");
    CHECK(count_delivered(events::sender::course_update(5, /*has_asked=*/false), "/moved") == updates);
    CHECK(count_delivered(events::sender::course_update(5, /*has_asked=*/false), "/cancelled") ==
          cancellations);
}

TEST_CASE("the email of an invitation has the link that blocks its sender", "[with-all]")
{
    request_fixture fixture;
    fixture.sql("update accounts.users set telegram_id = null");
    auto n = fixture.make_event("guest/course/5");
    n.sender_course_id = 5;
    fixture.request_notification(n);
    CHECK(
        fixture.count_rows(
            "telegram.mail_queue m join telegram.unsolicited_notifications n on m.body like '%/block-sender?token=' || n.token || '%'") ==
        1);
    const mail_server server;
    fixture.send_next_email(server);
    CHECK_THAT(
        server.emails().at(0), Catch::Contains("List-Unsubscribe: <https://example.org/block-sender?token="));
}

TEST_CASE(
    "a queued invitation is dropped when another address of its mailbox blocks the sender", "[with-all]")
{
    request_fixture fixture;
    fixture.sql("update accounts.users set telegram_id = null");
    auto n = fixture.make_event("guest/course/5");
    n.sender_course_id = 5;
    fixture.request_notification(n);
    fixture.sql(
        "with alias as (insert into accounts.users (id, email) select gen_random_uuid(), replace(email, '@', '+1@')"
        " from accounts.users returning id) insert into accounts.blocked_senders select id, 'course/5' from alias");
    const mail_server server;
    fixture.send_next_email(server);
    CHECK(fixture.query_value("select problem from telegram.mail_queue") == "the email is no longer needed");
}

TEST_CASE("an author's students are notified of gifts beyond the daily limit", "[with-all]")
{
    request_fixture fixture;
    const auto bob = base::to_string(fixture.add_student(901));
    fixture.sql(
        "insert into accounts.user_roles (user_id, role, course_id) values ('" + bob + "', 'author', 5)");
    fixture.sql(
        "insert into telegram.unsolicited_notifications (user_id, deduplication_key, course_id, senders, is_offer, is_counted)"
        " select gen_random_uuid(), 'f', 5, '{user/" +
        bob + "}', true, true from generate_series(1, " + std::to_string(daily_unsolicited_limit) + ")");
    const auto offer = [&](const char* deduplication_key) {
        auto n = fixture.make_event(deduplication_key);
        n.sender_course_id = 5;
        fixture.request_notification(n);
        return fixture.count_messages();
    };
    CHECK(offer("gift/1") == 0);
    fixture.sql(
        "insert into learning.enrollments (course_id, stepik_user_id, last_read_at, first_seen_at, in_first_sweep, discovery_source)"
        " select 5, stepik_user_id, now(), now(), true, gen_random_uuid() from accounts.v_students where user_id = '" +
        base::to_string(fixture.anna) + "'");
    CHECK(offer("gift/2") == 1);
    CHECK(offer("gift/3") == 2);

    auto live = fixture.make_event("stream/1");
    live.course_id = 5;
    live.topic = "streams";
    fixture.request_notification(live);
    CHECK_THAT(fixture.last_message(), Catch::EndsWith("Notification settings: /notify"));
    CHECK(fixture.count_rows("telegram.messages where body like '%block-sender%'") == 2); // only the gifts
}

TEST_CASE("a support reply goes to the chat of the question regardless of settings, and silently at night",
    "[help][with-all]")
{
    request_fixture fixture;
    fixture.sql(R"(
    update accounts.users set notify_by_telegram = false, notify_by_email = true;
    insert into accounts.questions (question_id, user_id, bot) select id, id, 'main' from accounts.users;
    insert into accounts.question_messages (message_id, question_id, ordinal, is_answer, text)
    select gen_random_uuid(), question_id, n, n = 2, (array['Why a.test?', '<See> https://a.test'])[n]
    from accounts.questions, generate_series(1, 2) n)");
    fixture.start_quiet_hours();
    events::notification_requested notification(events::sender::school(), fixture.anna,
        "question/" +
            fixture.query_value("select message_id from accounts.question_messages where is_answer"),
        "Your question has been answered", "If anything is still unclear, reply in the same conversation.");
    notification.urgent = true;
    fixture.request_notification(notification);
    CHECK_THAT(fixture.last_message(), Catch::Contains("</b>\n\n<i>" + escape_html("Why a.test?") +
                                                       "</i>\n\n&lt;See&gt; https://a.test\n\nIf"));
    CHECK_THAT(fixture.query_value("select body from telegram.messages"),
        Catch::Contains("ask_more_") && Catch::Contains("disable_notification"));
}

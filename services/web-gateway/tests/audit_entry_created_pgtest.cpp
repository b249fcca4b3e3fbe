// Changes made in other daemons are recorded in the audit log exactly once.
#include "handlers/operations/on_audit_entry_created.hpp"

#include "coursegate/db/transaction.hpp"
#include "coursegate/site/audit.hpp"
#include "coursegate/slices/slices.hpp"
#include "coursegate/testkit/database.hpp"
#include "coursegate/testkit/run.hpp"

#include <catch2/catch.hpp>
#include <nlohmann/json.hpp>

using namespace coursegate;
using namespace coursegate::web_gateway;

namespace {

// The audit event that another daemon would publish for a change.
events::envelope make_audit_event(testkit::database& database, const site::actor& by)
{
    db::session elsewhere(database.settings_as("telegram-bot"));
    elsewhere.transact([&](db::transaction& tx) {
        site::write_audit(
            tx, "telegram-bot", by, "broadcast.send", "course/5/broadcast/7", {{"price", 3}}, nullptr);
    });
    return events::parse_envelope(database.query_value("select body from telegram.outbox")).value();
}

} // namespace

TEST_CASE("a change in another daemon is audited once, with its original time")
{
    testkit::database database;
    site::actor by;
    by.principal = "user/00000000-0000-0000-0000-00000000000a";
    by.reason = "it rains";
    by.request_id = "r-1";
    by.traceparent = "00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01";
    by.address = "203.0.113.7";
    by.via_daemon = "telegram-bot";
    events::message_context message;
    message.envelope = make_audit_event(database, by);
    message.sender = "coursegate_telegram_bot";
    CHECK(message.envelope.traceparent == by.traceparent);
    CHECK(message.envelope.correlation_id == "r-1");

    boost::asio::io_context loop;
    db::pool pool(loop.get_executor(), database.settings_as("web-gateway"));
    events::subscriptions subscriptions;
    subscriptions.on<events::audit_entry_created>(
        "web-gateway.audit", "web_gateway.on_audit_entry_created", on_audit_entry_created{pool});
    const auto* const subscription = subscriptions.find("web-gateway.audit", "audit_entry_created", 1);
    REQUIRE(subscription != nullptr);
    auto twice = [&]() -> async::task<void> {
        co_await pool.start();
        // The gateway was killed between its commit and the ack: the message comes again.
        for (int i = 0; i < 2; ++i) {
            const auto reported = co_await subscription->handler(message);
            CHECK(reported.what() == events::verdict::kind::ack);
        }
        co_await pool.stop();
    };
    testkit::run(loop, twice);

    const auto row = nlohmann::json::parse(database.query_value(
        "select jsonb_agg(to_jsonb(a) - 'id' - 'at' - 'received_at') from accounts.audit_log a"));
    CHECK(row == nlohmann::json::parse(
                     R"([{"actor": "user/00000000-0000-0000-0000-00000000000a", "on_behalf_of": null,
        "action": "broadcast.send", "target": "course/5/broadcast/7", "course_id": 5, "before": {"price": 3}, "after": null,
        "reason": "it rains", "request_id": "r-1", "address": "203.0.113.7", "api_key_id": null,
        "via_daemon": "telegram-bot", "daemon": "telegram-bot"}])"));
    CHECK(database.query_value("select a.at = (o.body::json->'data'->>'done_at')::timestamptz"
                               " from accounts.audit_log a, telegram.outbox o") == "t");
}

TEST_CASE("a daemon can audit only its own subjects, and the row names it by its broker login", "[with-all]")
{
    testkit::database database;
    boost::asio::io_context loop;
    db::pool pool(loop.get_executor(), database.settings_as("web-gateway"));
    testkit::run(loop, [&] { return pool.start(); });
    const on_audit_entry_created handler{pool};
    events::audit_entry_created event;
    event.actor = "user/00000000-0000-0000-0000-00000000000a";
    event.target = "course/5";
    event.done_at = base::now() + std::chrono::hours(24);
    // The daemon that the row names, or "refused".
    const auto deliver = [&](const std::optional<std::string>& login, const std::string& source,
                             const std::string& action) {
        event.action = action;
        events::message_context message;
        message.envelope = events::wrap(source, event);
        message.sender = login;
        const auto reported = testkit::run(loop, [&] { return handler(event, message); });
        return reported.what() == events::verdict::kind::dead_letter
                   ? std::string("refused")
                   : std::string(database.query_value(
                         "select daemon from accounts.audit_log order by id desc limit 1"));
    };
    for (const auto& sender : slices::all()) {
        INFO(sender.service);
        // No daemon may record these actions: web-gateway bases sign-in decisions on some of them.
        for (const auto* action : {"role.assign", "session.start", "identity.link", "password.set",
                 "user.merge", "sign_in_link.create", "telegram_link.create", "grant.grant", "course.change"})
            CHECK(deliver(sender.role(), sender.service, action) == "refused");
        for (const auto& owner : slices::all())
            for (const auto& subject : owner.audits)
                CHECK(deliver(sender.role(), owner.service,
                          subject.find('.') == subject.npos ? subject + ".x" : subject) ==
                      (&sender == &owner ? owner.service : "refused"));
    }
    CHECK(deliver("shared", "guest-list", "guest.invite") == "login/shared");
    CHECK(deliver("shared", "guest-list", "role.assign") == "refused");
    CHECK(deliver(std::nullopt, "guest-list", "guest.invite") == "broker");
    CHECK(deliver(std::nullopt, "nobody", "guest.invite") == "refused");
    event.via_daemon = "billing";
    CHECK(deliver("coursegate_guest_list", "guest-list", "guest.invite") == "refused");
    CHECK(database.query_value("select count(*) from accounts.audit_log where at > received_at") == "0");
    testkit::run(loop, [&] { return pool.stop(); });
}

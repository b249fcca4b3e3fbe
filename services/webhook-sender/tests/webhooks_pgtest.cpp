// Webhook delivery, with a real HTTP server on loopback as the endpoint.
#include "webhook_fixture.hpp"

#include "purge.hpp"
#include "storage/deliveries.hpp"

#include "coursegate/runtime/account_hooks.hpp"

#include <map>
#include <set>

using namespace coursegate;
using namespace coursegate::webhook_sender;
using namespace coursegate::webhook_sender::tests;

namespace {

std::vector<std::string> ids_of(const std::vector<test_endpoint::request>& requests)
{
    std::vector<std::string> out;
    for (const auto& r : requests)
        out.push_back(r.id);
    return out;
}

std::vector<std::string> signatures_of(const test_endpoint::request& request)
{
    const auto all = request.headers.get("webhook-signature").value_or("");
    std::vector<std::string> out;
    for (std::size_t at = 0; at < all.size(); at += out.back().size() + 1)
        out.push_back(all.substr(at, all.find(' ', at) - at));
    return out;
}

std::string expected_signature(const std::string& secret, const test_endpoint::request& request)
{
    const auto at = std::stoll(request.headers.get("webhook-timestamp").value_or("0"));
    return webhook_signature(base::secret(secret), request.id, at, request.body);
}

bool page_contains(const testkit::fake_gateway::test_response& page, const std::string& text)
{
    return page.text.find(text) != page.text.npos;
}

} // namespace

TEST_CASE("an event arrives signed, and a student's next one waits until it has arrived")
{
    webhook_fixture fixture;
    const auto hook = fixture.create_by_api(fixture.endpoint);
    const auto before = fixture.log_event(900, 6, "grant_issued"); // of another type
    const auto first = fixture.log_event(900);
    const auto second = fixture.log_event(900);
    const auto other = fixture.log_event(901);
    int refusals = 2;
    fixture.endpoint.respond = [&](const test_endpoint::request& request) {
        return request.id == first && refusals-- > 0 ? 503 : 200;
    };
    running_sender instance(fixture);
    instance.run_until([&] {
        return fixture.endpoint.requests.size() == 2 &&
               fixture.count_deliveries("attempt_count = 1 and claimed_until is null") == 2;
    });
    auto ids = ids_of(fixture.endpoint.requests); // of two students: in any order
    // Not the second one of the first student.
    CHECK(std::set(ids.begin(), ids.end()) == std::set{first, other});

    const auto path = "/v1/webhooks/" + hook["webhook_id"].get<std::string>();
    const auto rows = fixture.call_api("GET", path + "/deliveries?state=pending").body["deliveries"];
    REQUIRE(rows.size() == 2);
    CHECK(rows[0]["event_id"] == second);
    CHECK(rows[0]["next_attempt_at"].is_null());
    CHECK(rows[1]["event_id"] == first);
    CHECK(rows[1]["next_attempt_at"].is_string());
    CHECK(rows[1]["response_status"] == 503);
    CHECK(rows[1]["response_body"] == "said 503");

    fixture.make_retries_due();
    instance.run_until([&] { return fixture.endpoint.requests.size() == 3; });
    instance.run_until(
        [&] { return fixture.count_deliveries("attempt_count = 2 and claimed_until is null") == 1; });
    fixture.make_retries_due();
    instance.run_until([&] { return fixture.count_deliveries("state = 'delivered'") == 3; });
    ids = ids_of(fixture.endpoint.requests);
    CHECK(std::vector(ids.begin() + 2, ids.end()) == std::vector{first, first, second});

    const auto& request = fixture.endpoint.requests.back();
    CHECK(signatures_of(request) == std::vector{expected_signature(hook["secret"], request)});
    CHECK(request.headers.get("Content-Type") == "application/json");
    CHECK(request.body ==
          R"({"course_id":5,"event_id":")" + second +
              R"(","stepik_user_id":900,"time":"2026-01-02T03:04:05.678901Z","type":"lesson_passed"})");
    CHECK(fixture.count_deliveries("event_id = '" + before + "'") == 0);
    CHECK(fixture.query_value("select failing_since from webhooks.webhooks") == "(none)");
}

TEST_CASE("two instances at once send each event once, in order, and four at a time at most")
{
    webhook_fixture fixture;
    fixture.create_by_api(fixture.endpoint);
    std::map<int, std::vector<std::string>> reported;
    for (int i = 0; i < 60; ++i)
        reported[900 + i % 12].push_back(fixture.log_event(900 + i % 12));
    {
        running_sender first_sender(fixture);
        running_sender second_sender(fixture);
        first_sender.run_until([&] { return fixture.count_deliveries("state = 'delivered'") == 60; });
    }
    CHECK(fixture.endpoint.requests.size() == 60);
    CHECK(fixture.endpoint.max_concurrent <= max_in_flight);
    for (const auto& [student, events] : reported) {
        std::vector<std::string> received;
        for (const auto& r : fixture.endpoint.requests)
            if (r.stepik_user_id() == student)
                received.push_back(r.id);
        CHECK(received == events);
    }
}

TEST_CASE("no event is skipped or reordered when transaction ids gain a digit")
{
    webhook_fixture fixture;
    fixture.create_by_api(fixture.endpoint);
    const auto first = fixture.log_event(900);
    const auto second = fixture.log_event(900);
    fixture.sql("update accounts.event_log set xid = (case event_id when '" + first +
                "' then '9' else '10' end)::xid8");
    fixture.sql("update webhooks.event_log_cursor set xid = '0', seq = 0");
    fixture.sql("insert into accounts.event_log (xid, event_id, type, event)" // more than one page
                " select '10', gen_random_uuid(), 'other', '{}' from generate_series(1, 500)");
    running_sender instance(fixture);
    instance.run_until([&] { return fixture.count_deliveries("state = 'delivered'") == 2; });
    CHECK(ids_of(fixture.endpoint.requests) == std::vector{first, second});
}

TEST_CASE("an event whose sender died before the response was recorded is sent again, under the same id")
{
    webhook_fixture fixture;
    fixture.create_by_api(fixture.endpoint);
    const auto event = fixture.log_event(900);
    const auto next = fixture.log_event(900);
    {
        running_sender instance(fixture);
        fixture.endpoint.respond = [](const test_endpoint::request&) { return 500; };
        instance.run_until(
            [&] { return fixture.count_deliveries("attempt_count = 1 and claimed_until is null") == 1; });
    }
    fixture.make_retries_due();
    // Leases the delivery and dies.
    testkit::run(fixture.loop, [&]() -> async::task<void> {
        auto body = [&](db::transaction& tx) { return lease_due_deliveries(tx, fixture.keys); };
        const auto taken = co_await fixture.pool.transact(body);
        REQUIRE(taken);
        REQUIRE(taken->deliveries.size() == 1);
        CHECK(taken->deliveries[0].attempt_count == 2);
        const auto nothing = co_await fixture.pool.transact(body);
        CHECK_FALSE(nothing);
    });
    fixture.endpoint.respond = [](const test_endpoint::request&) { return 200; };
    running_sender instance(fixture);
    // half a minute later
    fixture.sql(
        "update webhooks.deliveries set due_at = now(), claimed_until = now() where claimed_until is not null");
    instance.run_until([&] { return fixture.count_deliveries("state = 'delivered'") == 2; });
    CHECK(ids_of(fixture.endpoint.requests) == std::vector{event, event, next});
}

TEST_CASE("an unresponsive endpoint does not delay others")
{
    webhook_fixture fixture;
    test_endpoint silent(fixture.loop);
    silent.is_stalled = true;
    fixture.create_by_api(silent);
    fixture.create_by_api(fixture.endpoint);
    for (int i = 0; i < 30; ++i)
        fixture.log_event(900 + i);
    running_sender instance(fixture);
    instance.run_until([&] { return fixture.endpoint.requests.size() == 30 && silent.requests.size() == 4; });
    CHECK(silent.requests.size() == static_cast<std::size_t>(max_in_flight));
    silent.is_stalled = false;
    instance.run_until([&] { return fixture.count_deliveries("state = 'delivered'") == 60; });
}

TEST_CASE("410 disables a webhook at once, and missed events are resent after resuming")
{
    webhook_fixture fixture;
    const auto path = fixture.create_on_page();
    fixture.endpoint.respond = [](const test_endpoint::request&) { return 410; };
    const auto gone = fixture.log_event(900);
    const auto waiting_event = fixture.log_event(900);
    {
        running_sender instance(fixture);
        instance.run_until([&] { return fixture.count_rows("webhooks.webhooks where state = 'off'") == 1; });
        fixture.log_event(901); // nobody listens any more
        instance.run_until([&] {
            return fixture.count_rows(
                       "accounts.event_log f, webhooks.event_log_cursor p where (f.xid, f.seq) > (p.xid, p.seq)") ==
                   0;
        });
    }
    CHECK(ids_of(fixture.endpoint.requests) == std::vector{gone});
    const auto audit = fixture.last_event("audit_entry_created");
    CHECK(audit["action"] == "webhook.disable");
    CHECK(audit["target"].get<std::string>().starts_with("course/5/webhook/"));
    const auto notification = fixture.last_event("notification_requested"); // telegram-bot tells her
    CHECK(notification["user_id"] == base::to_string(fixture.clara.user_id));
    CHECK(notification["link"] == path);
    CHECK(notification["values"]["address"] == webhook_host(fixture.endpoint.url()));
    CHECK(fixture.count_rows("webhooks.outbox where type = 'notification_requested'") == 1);
    const auto page = fixture.gateway.get(fixture.clara, path);
    CHECK(page_contains(page, "410 Gone"));
    CHECK(page_contains(page, "There is no endpoint at this URL."));
    CHECK(page_contains(page, "waiting for the webhook to be resumed"));
    CHECK_FALSE(page_contains(page, "value=\"test\""));

    fixture.endpoint.respond = [](const test_endpoint::request&) { return 200; };
    CHECK(fixture.gateway.post(fixture.clara, path + "/orders", {{"command", "resume"}}).status == 303);
    CHECK(fixture.gateway.post(fixture.clara, path + "/resend", {{"since", "2020-01-01"}}).status == 303);
    running_sender instance(fixture);
    instance.run_until([&] { return fixture.count_deliveries("state = 'delivered'") == 2; });
    CHECK(ids_of(fixture.endpoint.requests) == std::vector{gone, gone, waiting_event});
}

TEST_CASE("after three days without success an event is given up, and the webhook is off")
{
    webhook_fixture fixture;
    const auto path = "/v1/" + fixture.create_on_page().substr(std::string("/admin/").size());
    fixture.endpoint.respond = [](const test_endpoint::request&) { return 500; };
    const auto event = fixture.log_event(900);
    running_sender instance(fixture);
    instance.run_until(
        [&] { return fixture.count_deliveries("attempt_count = 1 and claimed_until is null") == 1; });
    CHECK(fixture.call_api("GET", path).body["failing_since"].is_string());
    fixture.sql(R"(
    update webhooks.webhooks set failing_since = failing_since - interval '3 days';
    update webhooks.deliveries set first_attempt_at = first_attempt_at - interval '3 days', due_at = now())");
    instance.run_until([&] { return fixture.count_deliveries("state = 'abandoned'") == 1; });
    const auto off = fixture.call_api("GET", path).body;
    CHECK(off["state"] == "disabled");
    CHECK(off["disabled_reason"] == "failing");
    const auto notification = fixture.last_event("notification_requested");
    CHECK(notification["user_id"] == base::to_string(fixture.clara.user_id));
    CHECK(notification["times"]["when"] == off["failing_since"]);

    // A manual resend gives it three more days.
    fixture.endpoint.respond = [](const test_endpoint::request&) { return 200; };
    CHECK(fixture.call_api("PATCH", path, {{"state", "active"}}).body["failing_since"].is_null());
    CHECK(fixture.call_api("POST", path + "/resend", {{"event_id", event}}).body["events"] == 1);
    instance.run_until([&] { return fixture.count_deliveries("state = 'delivered'") == 1; });
    CHECK(ids_of(fixture.endpoint.requests) == std::vector{event, event, event});
}

TEST_CASE(
    "an author makes, pauses, tests and deletes a webhook; its secret is shown once and can be replaced")
{
    webhook_fixture fixture;
    auto params = testkit::fake_gateway::fields{{"nonce", webhook_fixture::new_idempotency_key()},
        {"url", "gopher://x"}, {"course", "5"}, {"type-lesson_passed", "on"}};
    const auto wrong = fixture.gateway.post(fixture.clara, "/admin/webhooks", params);
    CHECK(wrong.status == 422);
    CHECK(page_contains(wrong, "value=\"gopher://x\""));
    CHECK(fixture.count_rows("webhooks.webhooks") == 0);
    params[1].second = fixture.endpoint.url();
    const auto response = fixture.gateway.post(fixture.clara, "/admin/webhooks", params);
    const auto secret = response.text.substr(response.text.find("whsec_"), 50);
    // A double click.
    CHECK(page_contains(fixture.gateway.post(fixture.clara, "/admin/webhooks", params), secret));
    CHECK(fixture.count_rows("webhooks.webhooks") == 1);
    CHECK(fixture.count_rows("webhooks.outbox where body like '%whsec_%' or body like '%/hook%'") == 0);
    const auto path = "/admin/webhooks/" + fixture.query_value("select webhook_id from webhooks.webhooks");
    CHECK(page_contains(fixture.gateway.get(fixture.clara, "/admin/webhooks"), "href=\"" + path + "\""));
    CHECK_FALSE(page_contains(fixture.gateway.get(fixture.clara, path), "whsec_"));

    running_sender instance(fixture);
    const auto command = [&](const std::string& action) {
        CHECK(fixture.gateway.post(fixture.clara, path + "/orders", {{"command", action}}).status == 303);
    };
    const auto replaced = fixture.gateway.post(
        fixture.clara, path + "/secret", {{"nonce", webhook_fixture::new_idempotency_key()}});
    const auto newer = replaced.text.substr(replaced.text.find("whsec_"), 50);
    CHECK(newer != secret);
    command("test");
    instance.run_until([&] { return fixture.count_deliveries("state = 'delivered'") == 1; });
    const auto test = fixture.endpoint.requests.back();
    CHECK(nlohmann::json::parse(test.body)["type"] == "webhook_test");
    CHECK(signatures_of(test) ==
          std::vector{expected_signature(newer, test), expected_signature(secret, test)});
    fixture.sql("update webhooks.webhooks set old_secret_expires_at = now()");
    command("test");
    instance.run_until([&] { return fixture.count_deliveries("state = 'delivered'") == 2; });
    CHECK(signatures_of(fixture.endpoint.requests.back()).size() == 1);

    command("pause");
    const auto event = fixture.log_event(900);
    instance.run_until([&] { return fixture.count_deliveries("event_id = '" + event + "'") == 1; });
    CHECK(fixture.endpoint.requests.size() == 2);
    command("resume");
    instance.run_until([&] { return fixture.count_deliveries("state = 'delivered'") == 3; });
    CHECK(page_contains(fixture.gateway.get(fixture.clara, path + "?state=delivered"), event));
    CHECK_FALSE(page_contains(fixture.gateway.get(fixture.clara, path + "?state=failed"), event));
    CHECK(fixture.gateway.post(fixture.clara, path + "/resend", {{"event", event}}).status == 303);
    instance.run_until([&] { return fixture.endpoint.requests.size() == 4; });
    CHECK(fixture.endpoint.requests.back().id == event);

    command("delete");
    CHECK(fixture.gateway.get(fixture.clara, path).status == 404);
    CHECK(fixture.count_deliveries("true") == 0);
}

TEST_CASE("a webhook covers only courses that its owner may edit, and is private to the owner")
{
    webhook_fixture fixture;
    const auto path = fixture.create_on_page();
    const auto emil = fixture.add_member("emil@example.net", 6);
    CHECK(fixture.gateway.get(fixture.add_member("dora@example.net"), "/admin/webhooks").status == 403);
    CHECK(fixture.gateway.get(emil, path).status == 404);
    CHECK_FALSE(page_contains(fixture.gateway.get(emil, "/admin/webhooks"), path));
    CHECK(fixture.gateway.post(emil, path + "/orders", {{"command", "delete"}}).status == 404);
    CHECK(fixture.gateway
              .post(emil, "/admin/webhooks",
                  {{"nonce", webhook_fixture::new_idempotency_key()}, {"url", fixture.endpoint.url()},
                      {"course", "5"}, {"type-lesson_passed", "on"}})
              .status == 404);
    CHECK(fixture.count_rows("webhooks.webhooks") == 1);

    // Events from her time as author are not sent once she has lost the role.
    fixture.sql("update webhooks.webhooks set state = 'paused'");
    const auto early = fixture.log_event(900);
    fixture.log_event(900, 6);
    {
        running_sender instance(fixture);
        instance.run_until([&] { return fixture.count_deliveries("true") == 1; });
    }
    fixture.sql("delete from accounts.user_roles where user_id = '" + base::to_string(fixture.clara.user_id) +
                "'; update webhooks.webhooks set state = 'active'");
    fixture.log_event(901);
    running_sender instance(fixture);
    instance.run_until(
        [&] { return fixture.count_deliveries("state = 'abandoned' and event_id = '" + early + "'") == 1; });
    CHECK(fixture.count_deliveries("true") == 1);
    CHECK(fixture.endpoint.requests.empty());
}

TEST_CASE("webhooks per user are limited, and deliveries are purged after 30 days")
{
    webhook_fixture fixture;
    nlohmann::json params{{"url", fixture.endpoint.url()}, {"types", {"lesson_passed"}}, {"course_id", 5}};
    for (int i = 0; i < max_webhooks_per_course; ++i)
        REQUIRE(fixture.call_api("POST", "/v1/webhooks", params).status == 201);
    params["course_id"] = 6;
    CHECK(fixture.call_api("POST", "/v1/webhooks", params).error_summary() == "409 too_many_webhooks url");
    CHECK(
        page_contains(fixture.gateway.post(fixture.clara, "/admin/webhooks",
                          {{"nonce", webhook_fixture::new_idempotency_key()}, {"url", fixture.endpoint.url()},
                              {"course", "5"}, {"type-lesson_passed", "on"}}),
            "You have reached the webhook limit"));
    const auto page = fixture.call_api("GET", "/v1/webhooks?limit=15").body;
    CHECK(page["webhooks"].size() == 15);
    CHECK(fixture.call_api("GET", "/v1/webhooks?cursor=" + page["next_cursor"].get<std::string>())
              .body["webhooks"]
              .size() == 5);
    const auto path = "/v1/webhooks/" + page["webhooks"][0]["webhook_id"].get<std::string>();
    REQUIRE(fixture.call_api("DELETE", path).status == 204);
    CHECK(fixture.call_api("DELETE", path).error_summary() == "404 webhook_not_found webhook_id");

    // A delivery waiting behind an old one becomes due when that is purged.
    fixture.sql("delete from webhooks.webhooks where webhook_id <> '" +
                page["webhooks"][1]["webhook_id"].get<std::string>() +
                "'; update webhooks.webhooks set state = 'paused'");
    fixture.log_event(900);
    const auto young = fixture.log_event(900);
    {
        running_sender instance(fixture);
        instance.run_until([&] { return fixture.count_deliveries("true") == 2; });
    }
    fixture.sql("update webhooks.deliveries set created_at = now() - interval '31 days' where event_id <> '" +
                young + "'");
    testkit::run(fixture.loop, [&] { return purge_old_deliveries(fixture.pool); });
    CHECK(fixture.count_deliveries("true") == 1);
    CHECK(fixture.count_deliveries("event_id = '" + young + "' and due_at is not null") == 1);
}

TEST_CASE("deleting an account deletes its webhooks")
{
    webhook_fixture fixture;
    fixture.create_on_page();
    fixture.create_by_api(fixture.endpoint); // the admin token's
    fixture.sql("update accounts.users set deleted_at = now() where id = '" +
                base::to_string(fixture.clara.user_id) + "'");
    auto body = [&](db::transaction& tx) {
        runtime::apply_hooks(tx, {.erase = erase_user_data}, fixture.clara.user_id);
    };
    testkit::run(fixture.loop, [&]() -> async::task<void> { co_await fixture.pool.transact(body); });
    CHECK(fixture.count_rows("webhooks.webhooks") == 1);
    CHECK(fixture.count_rows("webhooks.webhooks where user_id is null") == 1);
}

TEST_CASE("a member's webhook has a preset and contacts of students only, and goes when the member leaves",
    "[team]")
{
    webhook_fixture fixture;
    const auto member = testkit::team_member(fixture, 5, {"exports", "students"});
    const auto make = [&](const std::string& preset) {
        return fixture.gateway.post(member, "/admin/webhooks",
            {{"nonce", webhook_fixture::new_idempotency_key()}, {"url", fixture.endpoint.url()},
                {"course", "5"}, {preset, "on"}, {"includes_contact_details", "on"}});
    };
    CHECK_FALSE(page_contains(fixture.gateway.get(member, "/admin/webhooks"), "order_paid"));
    CHECK(make("sales").status == 422);
    REQUIRE(make("learning").status == 200);
    CHECK(fixture.query_value("select types from webhooks.webhooks") ==
          "{grant_issued,lesson_passed,student_enrolled,student_left}");
    const auto page = fixture.gateway.get(
        member, "/admin/webhooks/" + fixture.query_value("select webhook_id from webhooks.webhooks"));
    CHECK(page_contains(page, "name=\"learning\" checked"));
    CHECK(page_contains(page, "name=\"includes_contact_details\" checked"));
    CHECK_FALSE(page_contains(page, "name=\"type-lesson_passed\" checked"));

    // 900 is a student. 901 is only a guest, 902 has an unverified ID from another author, and 903 has left the site.
    fixture.sql(R"(
    insert into accounts.users (id, email, first_name, stepik_user_id, stepik_id_scope_course_ids, deleted_at)
    select gen_random_uuid(), n || '@example.net', 'Anna', n, case n when 902 then '{6}'::bigint[] end,
      case n when 903 then now() end from generate_series(900, 903) n;
    insert into learning.enrollments (course_id, stepik_user_id, last_read_at, first_seen_at, in_first_sweep, discovery_source)
    select 5, n, now(), now(), false, gen_random_uuid() from unnest('{900,902,903}'::int[]) n)");
    for (int student = 900; student <= 903; ++student)
        fixture.log_event(student, 5, "grant_issued");
    fixture.endpoint.respond = [](const test_endpoint::request&) { return 200; };
    running_sender instance(fixture);
    instance.run_until([&] { return fixture.count_deliveries("state = 'delivered'") == 4; });
    for (const auto& request : fixture.endpoint.requests) {
        const auto event = nlohmann::json::parse(request.body);
        CHECK(event.value("email", "") + event.value("first_name", "") ==
              (request.stepik_user_id() == 900 ? "900@example.netAnna" : ""));
    }
    CHECK(fixture.count_deliveries("body like '%example.net%'") == 0);
    CHECK(fixture.count_deliveries("response_body = ''") == 1);

    fixture.create_on_page(); // Clara's, without contacts
    fixture.sql("delete from accounts.team_members");
    fixture.log_event(900);
    instance.run_until([&] {
        return fixture.count_rows("webhooks.webhooks") == 1 &&
               fixture.count_deliveries("state = 'delivered'") == 1;
    });
    CHECK(fixture.endpoint.requests.size() == 5);
    CHECK(!fixture.endpoint.requests.back().body.contains("email"));
    CHECK(fixture.last_event("audit_entry_created")["action"] == "webhook.delete");
}

TEST_CASE("one owner's webhooks lease at most 16 deliveries at once, which leaves room for others")
{
    webhook_fixture fixture;
    for (int i = 0; i < 6; ++i)
        fixture.create_on_page();
    fixture.create_by_api(fixture.endpoint);
    fixture.sql("update webhooks.webhooks set user_id = null where course_id is null;"
                "insert into webhooks.deliveries (webhook_id, event_id, type, ordering_key, body, due_at)"
                " select webhook_id, gen_random_uuid(), 'lesson_passed', n, '{}', now()"
                " from webhooks.webhooks, generate_series(1, 4) n");
    for (int i = 0; i < 7; ++i)
        fixture.owner().transact([&](db::transaction& tx) { lease_due_deliveries(tx, fixture.keys); });
    CHECK(fixture.count_deliveries("claimed_until is not null") == 16 + 4);
}

// The buyer and author pages, as web-gateway forwards requests to them.
#include "handlers/context.hpp"
#include "homework_fixture.hpp"
#include "storage/worker_monitoring.hpp"

#include "coursegate/slices/slices.hpp"
#include "coursegate/testkit/avoid_midnight.hpp"
#include "coursegate/testkit/fake_gateway.hpp"

#include <boost/asio/io_context.hpp>
#include <catch2/catch.hpp>

using namespace coursegate;
using namespace coursegate::fulfilment;
using Catch::Contains;
using coursegate::fulfilment::tests::homework_fixture;

namespace {

// Clara is the author of course 5, Anna has bought its reviews.
class pages_fixture : public homework_fixture
{
public:
    pages_fixture()
    {
        reviews.link_types = {link_type::github};
        transact([&](db::transaction& tx) {
            save_package(tx, tests::test_actor(), tests::test_admin(), reviews);
        });
        const auto bought_by = add_buyer();
        sell_package(bought_by);
        anna.user_id = bought_by.user_id;
        clara.user_id = add_buyer().user_id;
        clara.first_name = "Clara";
        clara.roles = {"author"};
        clara.authors_of = {5};
        anna.language = clara.language = "en";
        anna.time_zone = clara.time_zone = "UTC";
        testkit::run(loop, [this]() -> async::task<void> {
            co_await pool.start();
            co_await work.start();
            co_await server.start();
        });
        gateway.forward_to(server);
    }
    ~pages_fixture()
    {
        testkit::run(loop, [this]() -> async::task<void> {
            co_await server.stop();
            co_await work.stop();
            co_await pool.stop();
        });
    }

    auto submit_link(const std::string& address, const std::string& comment = "Is the loop right?")
    {
        return gateway.post(anna, "/homework/" + uuid_text(reviews.package_id),
            {{"nonce", uuid_text(base::new_uuid())}, {"address", address}, {"comment", comment}});
    }
    std::string get_page(const site::visitor& viewer, const std::string& path)
    {
        return gateway.get(viewer, path).text;
    }
    static std::string redirect_target(const testkit::fake_gateway::test_response& response)
    {
        CHECK(response.status == 303);
        return response.headers.get("Location").value_or("");
    }

    boost::asio::io_context loop;
    db::pool pool{loop.get_executor(), settings_as("fulfilment")};
    base::keyring keys{base::secret(base::to_base64(std::string(32, 'k')))};
    site::pages pages;
    task_queue work{loop.get_executor(), pool};
    const context all{pool, keys, pages, work};
    testkit::fake_gateway gateway{loop};
    site::inner_server server{
        loop.get_executor(), slices::find("fulfilment"), gateway.settings(), pages, routes(all)};
    site::visitor anna, clara;
};

} // namespace

TEST_CASE("a buyer submits a link, staff review it on the site, and the buyer reads the feedback", "[pages]")
{
    pages_fixture fixture;
    testkit::avoid_midnight();
    CHECK_THAT(fixture.get_page(fixture.anna, "/homework"),
        Contains("Submissions left today: 2") && Contains("name=\"address\""));

    const auto wrong = fixture.submit_link("t.me/school");
    CHECK(wrong.status == 422);
    CHECK_THAT(wrong.text, Contains("id=\"address-wrong\">Enter a link such as github.com") &&
                               Contains("value=\"t.me/school\"") && Contains("Is the loop right?"));

    const auto sent = fixture.redirect_target(fixture.submit_link("github.com/anna/loops"));
    CHECK_THAT(fixture.get_page(fixture.anna, sent), Contains(">Sent</h1>"));

    CHECK_THAT(fixture.get_page(fixture.clara, "/admin/homework"), Contains("github.com/anna/loops"));
    const auto task =
        fixture.redirect_target(fixture.gateway.post(fixture.clara, "/admin/homework/next", {}));
    const auto token = fixture.query_value("select token from fulfilment.tasks");
    CHECK_THAT(fixture.get_page(fixture.clara, task),
        Contains("value=\"" + token + "\"") && Contains("Is the loop right?"));
    CHECK_THAT(fixture.get_page(fixture.anna, sent), Contains(">In review</h1>"));
    CHECK(fixture.gateway
              .post(fixture.clara, task + "/result",
                  {{"token", token}, {"decision", "done"}, {"result", " \n"}})
              .status == 422);
    fixture.redirect_target(fixture.gateway.post(fixture.clara, task + "/result",
        {{"token", token}, {"decision", "done"}, {"result", "It is.\r\nhttps://example.org/why"}}));

    CHECK_THAT(fixture.get_page(fixture.anna, sent),
        Contains(">Done</h1>") && Contains(">It is.<") && Contains("href=\"https://example.org/why\""));
    CHECK_THAT(fixture.get_page(fixture.anna, "/homework"),
        Contains("Submissions left today: 1") && Contains("It is."));
    CHECK_THAT(fixture.get_page(fixture.clara, task), Contains("Edit feedback"));
    for (int click = 0; click < 2; ++click)
        fixture.redirect_target(fixture.gateway.post(fixture.clara, task + "/result",
            {{"token", token}, {"decision", "correct"}, {"result", "It is **not**."}}));
    CHECK_THAT(fixture.get_page(fixture.anna, sent), Contains("It is <strong>not</strong>."));
    CHECK(
        fixture.query_value(
            "select count(*) from fulfilment.outbox where body like '%feedback updated%It is not.%'") == "1");
    fixture.redirect_target(fixture.submit_link("github.com/anna/tables"));
    CHECK_THAT(fixture.get_page(fixture.anna, "/homework"),
        Contains("You have reached your daily limit.") && !Contains("name=\"address\""));
    CHECK(fixture.submit_link("github.com/anna/trees").status == 422);
    CHECK(fixture.query_value("select count(*) from fulfilment.tasks") == "2");
}

TEST_CASE("homework belongs to a lesson, and its buyer can reply to the feedback", "[pages]")
{
    pages_fixture fixture;
    fixture.sql("create table learning.test_structure as select * from learning.v_structure;"
                "insert into learning.test_structure values (5, 50, 1, 'Basics', 501, 1, 'Loops', 2, false),"
                " (6, 60, 1, 'Other', 601, 1, 'Of another course', 2, false);"
                "create or replace view learning.v_structure as select * from learning.test_structure");
    const auto package = fixture.uuid_text(fixture.reviews.package_id);
    const auto send = [&](const site::visitor& viewer, testkit::fake_gateway::fields entered) {
        entered.emplace_back("nonce", fixture.uuid_text(base::new_uuid()));
        return fixture.gateway.post(viewer, "/homework/" + package, entered);
    };
    CHECK_THAT(fixture.get_page(fixture.anna, "/homework?package=" + package + "&lesson=501"),
        Contains("value=\"501\" selected>Loops") && !Contains("Of another course"));
    CHECK_THAT(send(fixture.anna, {{"address", "github.com/anna/loops"}, {"lesson", "601"}}).text,
        Contains("id=\"lesson-wrong\">This lesson was not found in the course."));
    const auto sent = fixture.redirect_target(
        send(fixture.anna, {{"address", "github.com/anna/loops"}, {"lesson", "501"}}));
    const auto first = fixture.query_value("select task_id from fulfilment.tasks");
    // There is no feedback yet.
    CHECK(send(fixture.anna, {{"reply_to", first}, {"comment", "Well?"}}).status == 400);

    const auto taken = fixture.lease_tasks_as(fixture.wanda).at(0);
    CHECK(taken.lesson_id == 501);
    const auto* on_home = "select coalesce(min(title || ' ' || path), '') from fulfilment.v_home_items"
                          " where user_id in (table fulfilment.v_home_item_users)";
    CHECK(fixture.query_value(on_home).empty());
    fixture.send_report(fixture.wanda, taken, report_kind::done, "Use for.");
    CHECK(fixture.query_value(on_home) == "Loops /homework?task=" + first);
    CHECK(fixture.query_value("select string_agg(distinct kind, ' ') from fulfilment.v_library_items") ==
          "homework_package submissions");
    const auto form =
        fixture.query_value("select reply_path from fulfilment.v_lesson_tasks where answer = 'Use for.'");
    CHECK_THAT(fixture.get_page(fixture.anna, sent),
        Contains("reply_to=" + first) && Contains("/lessons/501?course=5"));
    CHECK_THAT(fixture.get_page(fixture.anna, sent),
        Contains("/help/ask?course=5&amp;lesson=501&amp;homework=" +
                 fixture.query_value("select number from fulfilment.tasks") + "\""));
    CHECK_THAT(
        fixture.get_page(fixture.anna, form), Contains("name=\"reply_to\"") && !Contains("name=\"lesson\""));
    CHECK_THAT(send(fixture.anna, {{"reply_to", first}}).text, Contains("id=\"comment-wrong\""));
    fixture.sell_package({fixture.clara.user_id, "UTC"});
    const auto strangers = send(fixture.clara, {{"reply_to", first}, {"comment", "Whose is it?"}});
    CHECK(strangers.status == 400);
    CHECK_THAT(strangers.text, !Contains("Use for."));
    CHECK(fixture.query_value("select count(*) from fulfilment.tasks") == "1");

    fixture.redirect_target(send(fixture.anna, {{"reply_to", first}, {"comment", "Why not while?"}}));
    const auto reply = fixture.lease_tasks_as(fixture.wanda).at(0);
    CHECK(reply.reply_to == taken.task_id);
    CHECK(fixture.query_value(on_home).empty());
    CHECK(reply.address == taken.address);
    CHECK(
        fixture.query_value(
            "select string_agg(sent, ', ' order by number) from fulfilment.v_lesson_tasks where lesson_id = 501") ==
        taken.address + ", Why not while?");
    CHECK_THAT(fixture.get_page(fixture.clara, "/admin/homework/tasks/" + fixture.uuid_text(reply.task_id)),
        Contains("Use for.") && Contains("Loops"));
}

TEST_CASE(
    "a reviewer whose lease expires while writing loses no text, unless the task was reassigned", "[pages]")
{
    pages_fixture fixture;
    fixture.redirect_target(fixture.submit_link("github.com/anna/loops"));
    const auto task =
        fixture.redirect_target(fixture.gateway.post(fixture.clara, "/admin/homework/next", {}));
    const auto token = fixture.query_value("select token from fulfilment.tasks");
    fixture.advance_time("2 hours");
    CHECK(fixture.expire_leases() == 1);
    const auto post_feedback = [&] {
        return fixture.gateway.post(fixture.clara, task + "/result",
            {{"token", token}, {"decision", "done"}, {"result", "All is well."}});
    };
    SECTION("the task is unassigned")
    {
        CHECK(post_feedback().status == 303);
        CHECK(fixture.query_value("select state from fulfilment.tasks") == "done");
    }
    SECTION("the task is assigned to Willi")
    {
        CHECK(fixture.lease_tasks_as(fixture.willi).size() == 1);
        const auto late = post_feedback();
        CHECK(late.status == 422);
        CHECK_THAT(late.text, Contains("All is well."));
        CHECK(fixture.query_value("select state from fulfilment.tasks") == "leased");
    }
}

TEST_CASE("an author creates a package, and sees which number is invalid", "[pages]")
{
    pages_fixture fixture;
    const auto path = "/admin/homework/packages/" + fixture.uuid_text(base::new_uuid());
    testkit::fake_gateway::fields entered{{"course", "5"}, {"title", "Consultation"},
        {"submissions_per_day", "0"}, {"lease_minutes", "60"}, {"max_attempts", "3"},
        {"needed_fields", "Group\r\nTopic"}, {"size_limits", "5 to 20 pages"}, {"kind-any", "on"}};
    const auto wrong = fixture.gateway.post(fixture.clara, path, entered);
    CHECK(wrong.status == 422);
    CHECK_THAT(wrong.text, Contains("“0”: enter a number from 1 to 1000.") && Contains("Topic</textarea>"));
    entered[2].second = "1";
    CHECK(fixture.redirect_target(fixture.gateway.post(fixture.clara, path, entered)) == path);
    CHECK_THAT(fixture.get_page(fixture.clara, path), Contains(">Topic</label>")); // as buyers see it
    CHECK_THAT(fixture.get_page(fixture.clara, path), Contains("5 to 20 pages</textarea>"));
    entered[0].second = "6";
    CHECK(fixture.gateway.post(fixture.clara, path, entered).status >= 403); // somebody else's
}

TEST_CASE("a member with the homework permission is notified of a submission, and reviews it", "[team]")
{
    pages_fixture fixture;
    const auto curator = testkit::team_member(fixture, 5, {"homework"});
    const auto seller = testkit::team_member(fixture, 5, {"sales"});
    const auto notified = [&](const std::string& later) {
        fixture.advance_time(later);
        fixture.sql("update fulfilment.backlog_notifications set notified_at = notified_at - interval '" +
                    later + "'");
        fixture.transact(notify_pending_reviews);
        return fixture.query_value(
            "select count(*) from fulfilment.outbox where body like '%Homework is awaiting review%'");
    };
    fixture.submit_link("github.com/ann/loops");
    CHECK(notified("9 minutes") == "0");
    CHECK(notified("2 minutes") == "1");
    CHECK_THAT(fixture.query_value("select body from fulfilment.outbox order by id desc limit 1"),
        Contains(fixture.uuid_text(curator.user_id)));
    CHECK(notified("1 hour") == "1");
    CHECK(notified("1 day") == "2");

    CHECK(fixture.gateway.post(seller, "/admin/homework/next", {}).status == 403);
    const auto task = fixture.redirect_target(fixture.gateway.post(curator, "/admin/homework/next", {}));
    CHECK_THAT(fixture.get_page(curator, task), Contains("/result"));
    CHECK(fixture.gateway.get(seller, task).status == 404);
    CHECK_THAT(fixture.get_page(curator, "/admin/homework"),
        !Contains("package") && Contains("/admin/homework/workers"));
    CHECK_THAT(fixture.get_page(seller, "/admin/homework/packages"),
        Contains("Reviews") && !Contains("/admin/homework/workers"));
    CHECK(fixture.gateway
              .get(curator, "/admin/homework/packages/" + fixture.uuid_text(fixture.reviews.package_id))
              .status == 404);

    fixture.submit_link("github.com/ann/lists"); // the queue fills again
    CHECK(notified("11 minutes") == "3");
    CHECK(fixture.gateway.call(seller, "POST", "/v1/tasks/lease", "{}").status == 403);
    CHECK_THAT(fixture.gateway.call(curator, "POST", "/v1/tasks/lease", "{}").text, Contains("ann/lists"));
}

TEST_CASE("the gateway's check before an upload succeeds only for a buyer of the package", "[pages]")
{
    pages_fixture fixture;
    const auto path = "/homework/" + fixture.query_value("select package_id from fulfilment.packages");
    CHECK(fixture.gateway.call(fixture.anna, "OPTIONS", path).status == 204);
    CHECK(fixture.gateway.call(fixture.clara, "OPTIONS", path).status == 404);
}

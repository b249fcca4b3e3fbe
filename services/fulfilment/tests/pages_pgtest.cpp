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
            {{"once", uuid_text(base::new_uuid())}, {"address", address}, {"comment", comment}});
    }
    std::string get_page(const site::visitor& who, const std::string& path)
    {
        return gateway.get(who, path).text;
    }
    static std::string redirect_target(const testkit::fake_gateway::test_response& a)
    {
        CHECK(a.status == 303);
        return a.headers.get("Location").value_or("");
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
    pages_fixture o;
    testkit::avoid_midnight();
    CHECK_THAT(o.get_page(o.anna, "/homework"),
        Contains("Submissions left today: 2") && Contains("name=\"address\""));

    const auto wrong = o.submit_link("t.me/school");
    CHECK(wrong.status == 422);
    CHECK_THAT(wrong.text, Contains("id=\"address-wrong\">Enter a link such as github.com") &&
                               Contains("value=\"t.me/school\"") && Contains("Is the loop right?"));

    const auto sent = o.redirect_target(o.submit_link("github.com/anna/loops"));
    CHECK_THAT(o.get_page(o.anna, sent), Contains(">Sent</h1>"));

    CHECK_THAT(o.get_page(o.clara, "/admin/homework"), Contains("github.com/anna/loops"));
    const auto task = o.redirect_target(o.gateway.post(o.clara, "/admin/homework/next", {}));
    const auto token = o.query_value("select token from fulfilment.tasks");
    CHECK_THAT(
        o.get_page(o.clara, task), Contains("value=\"" + token + "\"") && Contains("Is the loop right?"));
    CHECK_THAT(o.get_page(o.anna, sent), Contains(">In review</h1>"));
    CHECK(o.gateway.post(o.clara, task + "/result", {{"token", token}, {"word", "done"}, {"result", " \n"}})
              .status == 422);
    o.redirect_target(o.gateway.post(o.clara, task + "/result",
        {{"token", token}, {"word", "done"}, {"result", "It is.\r\nhttps://example.org/why"}}));

    CHECK_THAT(o.get_page(o.anna, sent),
        Contains(">Done</h1>") && Contains(">It is.<") && Contains("href=\"https://example.org/why\""));
    CHECK_THAT(o.get_page(o.anna, "/homework"), Contains("Submissions left today: 1") && Contains("It is."));
    CHECK_THAT(o.get_page(o.clara, task), Contains("Edit feedback"));
    for (int click = 0; click < 2; ++click)
        o.redirect_target(o.gateway.post(o.clara, task + "/result",
            {{"token", token}, {"word", "correct"}, {"result", "It is **not**."}}));
    CHECK_THAT(o.get_page(o.anna, sent), Contains("It is <strong>not</strong>."));
    CHECK(
        o.query_value(
            "select count(*) from fulfilment.outbox where body like '%feedback updated%It is not.%'") == "1");
    o.redirect_target(o.submit_link("github.com/anna/tables"));
    CHECK_THAT(o.get_page(o.anna, "/homework"),
        Contains("You have reached your daily limit.") && !Contains("name=\"address\""));
    CHECK(o.submit_link("github.com/anna/trees").status == 422);
    CHECK(o.query_value("select count(*) from fulfilment.tasks") == "2");
}

TEST_CASE("homework belongs to a lesson, and its buyer can reply to the feedback", "[pages]")
{
    pages_fixture o;
    o.sql("create table learning.test_structure as select * from learning.v_structure;"
          "insert into learning.test_structure values (5, 50, 1, 'Basics', 501, 1, 'Loops', 2, false),"
          " (6, 60, 1, 'Other', 601, 1, 'Of another course', 2, false);"
          "create or replace view learning.v_structure as select * from learning.test_structure");
    const auto package = o.uuid_text(o.reviews.package_id);
    const auto send = [&](const site::visitor& who, testkit::fake_gateway::fields entered) {
        entered.emplace_back("once", o.uuid_text(base::new_uuid()));
        return o.gateway.post(who, "/homework/" + package, entered);
    };
    CHECK_THAT(o.get_page(o.anna, "/homework?package=" + package + "&lesson=501"),
        Contains("value=\"501\" selected>Loops") && !Contains("Of another course"));
    CHECK_THAT(send(o.anna, {{"address", "github.com/anna/loops"}, {"lesson", "601"}}).text,
        Contains("id=\"lesson-wrong\">This lesson was not found in the course."));
    const auto sent =
        o.redirect_target(send(o.anna, {{"address", "github.com/anna/loops"}, {"lesson", "501"}}));
    const auto first = o.query_value("select task_id from fulfilment.tasks");
    CHECK(
        send(o.anna, {{"reply_to", first}, {"comment", "Well?"}}).status == 400); // there is no feedback yet

    const auto taken = o.lease_tasks_as(o.wanda).at(0);
    CHECK(taken.lesson_id == 501);
    const auto* on_home = "select coalesce(min(title || ' ' || path), '') from fulfilment.v_home_items"
                          " where user_id in (table fulfilment.v_home_item_users)";
    CHECK(o.query_value(on_home).empty());
    o.send_report(o.wanda, taken, report_kind::done, "Use for.");
    CHECK(o.query_value(on_home) == "Loops /homework?task=" + first);
    CHECK(o.query_value("select string_agg(distinct kind, ' ') from fulfilment.v_library_items") ==
          "homework_package submissions");
    const auto form =
        o.query_value("select reply_path from fulfilment.v_lesson_tasks where answer = 'Use for.'");
    CHECK_THAT(o.get_page(o.anna, sent), Contains("reply_to=" + first) && Contains("/lessons/501?course=5"));
    CHECK_THAT(
        o.get_page(o.anna, sent), Contains("/help/ask?course=5&amp;lesson=501&amp;homework=" +
                                           o.query_value("select number from fulfilment.tasks") + "\""));
    CHECK_THAT(o.get_page(o.anna, form), Contains("name=\"reply_to\"") && !Contains("name=\"lesson\""));
    CHECK_THAT(send(o.anna, {{"reply_to", first}}).text, Contains("id=\"comment-wrong\""));
    o.sell_package({o.clara.user_id, "UTC"});
    const auto strangers = send(o.clara, {{"reply_to", first}, {"comment", "Whose is it?"}});
    CHECK(strangers.status == 400);
    CHECK_THAT(strangers.text, !Contains("Use for."));
    CHECK(o.query_value("select count(*) from fulfilment.tasks") == "1");

    o.redirect_target(send(o.anna, {{"reply_to", first}, {"comment", "Why not while?"}}));
    const auto reply = o.lease_tasks_as(o.wanda).at(0);
    CHECK(reply.reply_to == taken.task_id);
    CHECK(o.query_value(on_home).empty());
    CHECK(reply.address == taken.address);
    CHECK(
        o.query_value(
            "select string_agg(sent, ', ' order by number) from fulfilment.v_lesson_tasks where lesson_id = 501") ==
        taken.address + ", Why not while?");
    CHECK_THAT(o.get_page(o.clara, "/admin/homework/tasks/" + o.uuid_text(reply.task_id)),
        Contains("Use for.") && Contains("Loops"));
}

TEST_CASE(
    "a reviewer whose lease expires while writing loses no text, unless the task was reassigned", "[pages]")
{
    pages_fixture o;
    o.redirect_target(o.submit_link("github.com/anna/loops"));
    const auto task = o.redirect_target(o.gateway.post(o.clara, "/admin/homework/next", {}));
    const auto token = o.query_value("select token from fulfilment.tasks");
    o.advance_time("2 hours");
    CHECK(o.expire_leases() == 1);
    const auto give = [&] {
        return o.gateway.post(
            o.clara, task + "/result", {{"token", token}, {"word", "done"}, {"result", "All is well."}});
    };
    SECTION("the task is unassigned")
    {
        CHECK(give().status == 303);
        CHECK(o.query_value("select state from fulfilment.tasks") == "done");
    }
    SECTION("the task is assigned to Willi")
    {
        CHECK(o.lease_tasks_as(o.willi).size() == 1);
        const auto late = give();
        CHECK(late.status == 422);
        CHECK_THAT(late.text, Contains("All is well."));
        CHECK(o.query_value("select state from fulfilment.tasks") == "leased");
    }
}

TEST_CASE("an author creates a package, and sees which number is invalid", "[pages]")
{
    pages_fixture o;
    const auto path = "/admin/homework/packages/" + o.uuid_text(base::new_uuid());
    testkit::fake_gateway::fields entered{{"course", "5"}, {"title", "Consultation"},
        {"submissions_per_day", "0"}, {"lease_minutes", "60"}, {"max_attempts", "3"},
        {"needed_fields", "Group\r\nTopic"}, {"kind-any", "on"}};
    const auto wrong = o.gateway.post(o.clara, path, entered);
    CHECK(wrong.status == 422);
    CHECK_THAT(wrong.text, Contains("“0”: enter a number from 1 to 1000.") && Contains("Topic</textarea>"));
    entered[2].second = "1";
    CHECK(o.redirect_target(o.gateway.post(o.clara, path, entered)) == path);
    CHECK_THAT(o.get_page(o.clara, path), Contains(">Topic</label>")); // as buyers see it
    entered[0].second = "6";
    CHECK(o.gateway.post(o.clara, path, entered).status >= 403); // somebody else's
}

TEST_CASE("a member with the homework permission is notified of a submission, and reviews it", "[team]")
{
    pages_fixture o;
    const auto curator = testkit::team_member(o, 5, {"homework"});
    const auto seller = testkit::team_member(o, 5, {"sales"});
    const auto notified = [&](const std::string& later) {
        o.advance_time(later);
        o.sql("update fulfilment.backlog_notifications set notified_at = notified_at - interval '" + later +
              "'");
        o.transact(notify_pending_reviews);
        return o.query_value(
            "select count(*) from fulfilment.outbox where body like '%Homework is awaiting review%'");
    };
    o.submit_link("github.com/ann/loops");
    CHECK(notified("9 minutes") == "0");
    CHECK(notified("2 minutes") == "1");
    CHECK_THAT(o.query_value("select body from fulfilment.outbox order by id desc limit 1"),
        Contains(o.uuid_text(curator.user_id)));
    CHECK(notified("1 hour") == "1");
    CHECK(notified("1 day") == "2");

    CHECK(o.gateway.post(seller, "/admin/homework/next", {}).status == 403);
    const auto task = o.redirect_target(o.gateway.post(curator, "/admin/homework/next", {}));
    CHECK_THAT(o.get_page(curator, task), Contains("/result"));
    CHECK(o.gateway.get(seller, task).status == 404);
    CHECK_THAT(
        o.get_page(curator, "/admin/homework"), !Contains("package") && Contains("/admin/homework/workers"));
    CHECK_THAT(o.get_page(seller, "/admin/homework/packages"),
        Contains("Reviews") && !Contains("/admin/homework/workers"));
    CHECK(o.gateway.get(curator, "/admin/homework/packages/" + o.uuid_text(o.reviews.package_id)).status ==
          404);

    o.submit_link("github.com/ann/lists"); // the queue fills again
    CHECK(notified("11 minutes") == "3");
    CHECK(o.gateway.call(seller, "POST", "/v1/tasks/lease", "{}").status == 403);
    CHECK_THAT(o.gateway.call(curator, "POST", "/v1/tasks/lease", "{}").text, Contains("ann/lists"));
}

TEST_CASE("the gateway is told to read only a buyer's file", "[pages]")
{
    pages_fixture o;
    const auto path = "/homework/" + o.query_value("select package_id from fulfilment.packages");
    CHECK(o.gateway.call(o.anna, "OPTIONS", path).status == 204);
    CHECK(o.gateway.call(o.clara, "OPTIONS", path).status == 404);
}

#include "homework_fixture.hpp"

#include "coursegate/async/task_group.hpp"
#include "coursegate/site/request_error.hpp"
#include "coursegate/testkit/avoid_midnight.hpp"
#include "coursegate/testkit/run.hpp"

#include <catch2/catch.hpp>

using namespace coursegate;
using namespace coursegate::fulfilment;
using namespace coursegate::fulfilment::tests;

namespace {

struct upload_fixture : homework_fixture
{
    upload_fixture() { sql("update fulfilment.packages set accepts_file = true"); }

    buyer add_buyer_with_package()
    {
        const auto who = add_buyer();
        sell_package(who);
        return who;
    }
    submission_input make_upload() const
    {
        auto out = make_submission();
        out.content.file_name = "work.bin";
        out.content.file.assign(400'000, 'x');
        return out;
    }
    // The rejection's message; empty if the unit was taken.
    std::string submission_error(
        const buyer& who, const submission_input& w, const storage_limits& limits = {})
    {
        try {
            // Outside REQUIRE, which would count the rejection as a failure.
            const auto used = transact(
                [&](db::transaction& tx) { return create_submission(tx, test_actor(), who, w, limits); });
            REQUIRE(used.created);
            return "";
        }
        catch (const site::request_error& no) {
            return no.message();
        }
    }
    std::string file_count() { return query_value("select count(*) from fulfilment.files"); }
};

} // namespace

TEST_CASE("a cancelled file is deleted, and a day has three attempts for each unit")
{
    upload_fixture w;
    testkit::avoid_midnight();
    const auto anna = w.add_buyer_with_package();
    submission_input last;
    for (int i = 0; i < 6; ++i) {
        last = w.make_upload();
        REQUIRE(w.submission_error(anna, last) == "");
        w.transact(
            [&](db::transaction& tx) { cancel_own_task(tx, test_actor(), anna.user_id, last.task_id); });
    }
    CHECK(w.submission_error(anna, last) == ""); // resending the form is not another attempt
    CHECK_THAT(w.submission_error(anna, w.make_upload()), Catch::Contains("daily limit of 6 submissions"));
    CHECK(w.file_count() == "0");
    const auto held = w.transact([&](db::transaction& tx) { return list_owned_packages(tx, anna); });
    CHECK(held.at(0).left.left == 0);
    CHECK(held.at(0).left.is_out_of_attempts);
    w.sql("update fulfilment.tasks set day = day - 1");
    CHECK(w.submission_error(anna, w.make_upload()) == "");
}

TEST_CASE("stored bytes are counted by buyer, package and author")
{
    upload_fixture w;
    w.sql("update fulfilment.packages set submissions_per_day = 9");
    const auto anna = w.add_buyer_with_package();
    const auto boris = w.add_buyer_with_package();
    for (int i = 0; i < 2; ++i)
        REQUIRE(w.submission_error(anna, w.make_upload(), {1, 1, 1, 1}) == "");
    CHECK_THAT(w.submission_error(anna, w.make_upload(), {1, 9, 9, 9}), Catch::Contains("your file storage"));
    CHECK_THAT(w.submission_error(boris, w.make_upload(), {1, 1, 9, 9}), Catch::Contains("This package"));
    CHECK_THAT(w.submission_error(boris, w.make_upload(), {1, 9, 9, 1}), Catch::Contains("The site"));
    const auto alias = w.add_buyer_with_package();
    w.sql("update accounts.users set email = 'anna+' || id || '@example.org' where id in ('" +
          w.uuid_text(anna.user_id) + "', '" + w.uuid_text(alias.user_id) + "')");
    CHECK_THAT(
        w.submission_error(alias, w.make_upload(), {1, 9, 9, 9}), Catch::Contains("your file storage"));

    // The same author's package in another course.
    w.sql("insert into accounts.user_roles (user_id, role, course_id) select '" + w.uuid_text(anna.user_id) +
          "', 'author', unnest('{5,6}'::int[])");
    w.reviews.package_id = base::new_uuid();
    w.reviews.course_id = 6;
    w.transact([&](db::transaction& tx) { save_package(tx, test_actor(), test_admin(), w.reviews); });
    w.sell_package(boris);
    const auto text_only = w.make_submission();
    REQUIRE(w.submission_error(boris, text_only, {1, 1, 1, 1}) == "");
    w.sql("update fulfilment.packages set accepts_file = true");
    CHECK_THAT(
        w.submission_error(boris, w.make_upload(), {1, 1, 1, 9}), Catch::Contains("Packages by this author"));
    CHECK(w.file_count() == "2");
    const auto shown =
        w.transact([&](db::transaction& tx) { return load_storage_usage(tx, w.reviews.package_id); });
    CHECK(shown.of_package == 0);
    CHECK(shown.of_author == 800'000);

    // Results count too.
    w.sql(
        "update fulfilment.packages set accepts_file = false;"
        "insert into fulfilment.lease_results (token, task_id, leased_at, ended_at, outcome, result) values (1, '" +
        w.uuid_text(text_only.task_id) + "', now(), now(), 'failed', repeat('x', 1000000))");
    w.transact([](db::transaction& tx) { measure_storage_usage(tx, {}); });
    CHECK_THAT(w.submission_error(boris, w.make_submission(), {1, 1, 9, 9}), Catch::Contains("This package"));
}

TEST_CASE("concurrent uploads do not exceed a quota together")
{
    upload_fixture w;
    std::vector<buyer> buyers;
    for (int i = 0; i < 12; ++i)
        buyers.push_back(w.add_buyer_with_package());
    boost::asio::io_context loop;
    auto settings = w.settings_as("fulfilment");
    settings.connections = 12;
    db::pool pool(loop.get_executor(), settings);
    const storage_limits limits{9, 1, 9, 9};
    std::size_t next = 0;
    int refusals = 0;
    testkit::run(loop, [&]() -> async::task<void> {
        co_await pool.start();
        async::task_group uploads(loop.get_executor());
        for (std::size_t i = 0; i < buyers.size(); ++i)
            uploads.spawn("upload", [&]() -> async::task<void> {
                const auto who = buyers.at(next++);
                const auto params = w.make_upload();
                auto body = [&](db::transaction& tx) {
                    return create_submission(tx, test_actor(), who, params, limits);
                };
                try {
                    co_await pool.transact(body);
                }
                catch (const site::request_error&) {
                    ++refusals;
                }
            });
        co_await uploads.close(false);
        co_await pool.stop();
    });
    CHECK(refusals == 10);
    CHECK(w.file_count() == "2");
}

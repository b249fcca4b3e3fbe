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
        const auto buyer = add_buyer();
        sell_package(buyer);
        return buyer;
    }
    // A file of 0.4 MB, so a limit of 1 MB has room for two.
    submission_input make_upload() const
    {
        auto out = make_submission();
        out.content.file_name = "work.bin";
        out.content.file.assign(400'000, 'x');
        return out;
    }
    // The rejection's message; empty if the unit was taken.
    std::string submission_error(
        const buyer& buyer, const submission_input& input, const storage_limits& limits = {})
    {
        try {
            // Outside REQUIRE, which would count the rejection as a failure.
            const auto used = transact([&](db::transaction& tx) {
                return create_submission(tx, test_actor(), buyer, input, limits);
            });
            REQUIRE(used.created);
            return "";
        }
        catch (const site::request_error& error) {
            return error.message();
        }
    }
    std::string file_count() { return query_value("select count(*) from fulfilment.files"); }
};

} // namespace

TEST_CASE("a cancelled file is deleted, and a day has three attempts for each unit")
{
    upload_fixture fixture;
    testkit::avoid_midnight();
    const auto anna = fixture.add_buyer_with_package();
    submission_input last;
    for (int i = 0; i < 6; ++i) {
        last = fixture.make_upload();
        REQUIRE(fixture.submission_error(anna, last) == "");
        fixture.transact(
            [&](db::transaction& tx) { cancel_own_task(tx, test_actor(), anna.user_id, last.task_id); });
    }
    CHECK(fixture.submission_error(anna, last) == ""); // resending the form is not another attempt
    CHECK_THAT(fixture.submission_error(anna, fixture.make_upload()),
        Catch::Contains("daily limit of 6 submissions"));
    CHECK(fixture.file_count() == "0");
    const auto held = fixture.transact([&](db::transaction& tx) { return list_owned_packages(tx, anna); });
    CHECK(held.at(0).quota.left == 0);
    CHECK(held.at(0).quota.is_out_of_attempts);
    fixture.sql("update fulfilment.tasks set day = day - 1");
    CHECK(fixture.submission_error(anna, fixture.make_upload()) == "");
}

TEST_CASE("stored bytes are counted by buyer, package and author")
{
    upload_fixture fixture;
    fixture.sql("update fulfilment.packages set submissions_per_day = 9");
    const auto anna = fixture.add_buyer_with_package();
    const auto boris = fixture.add_buyer_with_package();
    for (int i = 0; i < 2; ++i)
        REQUIRE(fixture.submission_error(
                    anna, fixture.make_upload(), {.buyer = 1, .package = 1, .author = 1, .all = 1}) == "");
    CHECK_THAT(fixture.submission_error(
                   anna, fixture.make_upload(), {.buyer = 1, .package = 9, .author = 9, .all = 9}),
        Catch::Contains("your file storage"));
    CHECK_THAT(fixture.submission_error(
                   boris, fixture.make_upload(), {.buyer = 1, .package = 1, .author = 9, .all = 9}),
        Catch::Contains("This package"));
    CHECK_THAT(fixture.submission_error(
                   boris, fixture.make_upload(), {.buyer = 1, .package = 9, .author = 9, .all = 1}),
        Catch::Contains("The site"));
    const auto alias = fixture.add_buyer_with_package();
    fixture.sql("update accounts.users set email = 'anna+' || id || '@example.org' where id in ('" +
                fixture.uuid_text(anna.user_id) + "', '" + fixture.uuid_text(alias.user_id) + "')");
    CHECK_THAT(fixture.submission_error(
                   alias, fixture.make_upload(), {.buyer = 1, .package = 9, .author = 9, .all = 9}),
        Catch::Contains("your file storage"));

    // The same author's package in another course.
    fixture.sql("insert into accounts.user_roles (user_id, role, course_id) select '" +
                fixture.uuid_text(anna.user_id) + "', 'author', unnest('{5,6}'::int[])");
    fixture.reviews.package_id = base::new_uuid();
    fixture.reviews.course_id = 6;
    fixture.transact(
        [&](db::transaction& tx) { save_package(tx, test_actor(), test_admin(), fixture.reviews); });
    fixture.sell_package(boris);
    const auto text_only = fixture.make_submission();
    REQUIRE(
        fixture.submission_error(boris, text_only, {.buyer = 1, .package = 1, .author = 1, .all = 1}) == "");
    fixture.sql("update fulfilment.packages set accepts_file = true");
    CHECK_THAT(fixture.submission_error(
                   boris, fixture.make_upload(), {.buyer = 1, .package = 1, .author = 1, .all = 9}),
        Catch::Contains("Packages by this author"));
    CHECK(fixture.file_count() == "2");
    const auto usage = fixture.transact(
        [&](db::transaction& tx) { return load_storage_usage(tx, fixture.reviews.package_id); });
    CHECK(usage.package_bytes == 0);
    CHECK(usage.author_bytes == 800'000);

    // Results count too.
    fixture.sql(
        "update fulfilment.packages set accepts_file = false;"
        "insert into fulfilment.lease_results (token, task_id, leased_at, ended_at, outcome, result) values (1, '" +
        fixture.uuid_text(text_only.task_id) + "', now(), now(), 'failed', repeat('x', 1000000))");
    fixture.transact([](db::transaction& tx) { measure_storage_usage(tx, {}); });
    CHECK_THAT(fixture.submission_error(
                   boris, fixture.make_submission(), {.buyer = 1, .package = 1, .author = 9, .all = 9}),
        Catch::Contains("This package"));
}

TEST_CASE("concurrent uploads do not exceed a quota together")
{
    upload_fixture fixture;
    std::vector<buyer> buyers;
    for (int i = 0; i < 12; ++i)
        buyers.push_back(fixture.add_buyer_with_package());
    boost::asio::io_context loop;
    auto settings = fixture.settings_as("fulfilment");
    settings.connections = 12;
    db::pool pool(loop.get_executor(), settings);
    const storage_limits limits{.buyer = 9, .package = 1, .author = 9, .all = 9};
    std::size_t next = 0;
    int refusals = 0;
    testkit::run(loop, [&]() -> async::task<void> {
        co_await pool.start();
        async::task_group uploads(loop.get_executor());
        for (std::size_t i = 0; i < buyers.size(); ++i)
            uploads.spawn("upload", [&]() -> async::task<void> {
                const auto buyer = buyers.at(next++);
                const auto params = fixture.make_upload();
                auto body = [&](db::transaction& tx) {
                    return create_submission(tx, test_actor(), buyer, params, limits);
                };
                try {
                    co_await pool.transact(body);
                }
                catch (const site::request_error&) {
                    ++refusals;
                }
            });
        co_await uploads.close(/*cancel=*/false);
        co_await pool.stop();
    });
    CHECK(refusals == 10);
    CHECK(fixture.file_count() == "2");
}

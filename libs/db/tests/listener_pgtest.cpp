#include "coursegate/db/listener.hpp"

#include "coursegate/db/transaction.hpp"
#include "coursegate/testkit/database.hpp"
#include "coursegate/testkit/run.hpp"
#include "coursegate/testkit/tcp_proxy.hpp"

#include <catch2/catch.hpp>

using namespace coursegate;
using namespace std::chrono_literals;

TEST_CASE("a NOTIFY from another session wakes the listener, and a reconnect wakes it once more")
{
    testkit::database empty(/*migrated=*/false);
    testkit::tcp_proxy proxy(empty.url());
    db::settings options;
    options.url = base::secret(proxy.url(empty.url()));
    boost::asio::io_context loop;
    db::listener notifications(loop.get_executor(), options);
    int feed = 0, other = 0;
    notifications.on_notification("feed", [&] { ++feed; });
    notifications.on_notification("Odd \"name\"", [&] { ++other; });
    const auto until = [&](const std::function<bool()>& done) {
        return testkit::run(loop, [&] { return testkit::eventually_async(20s, done); });
    };
    const auto notify = [&](std::string_view channel) {
        empty.owner().transact([&](db::transaction& tx) { tx.notify(channel); });
    };

    CHECK_FALSE(notifications.check().ok);
    testkit::run(loop, [&] { return notifications.start(); });
    CHECK(until([&] { return feed == 1 && other == 1; })); // each callback runs once on connecting
    CHECK(notifications.check().ok);

    notify("feed");
    CHECK(until([&] { return feed == 2; }));
    notify("Odd \"name\"");
    CHECK(until([&] { return other == 2; }));
    notify("unknown");

    proxy.set_refusing(true);
    proxy.reset_connections();
    CHECK(until([&] { return !notifications.check().ok; }));
    notify("feed"); // nobody hears this one
    proxy.set_refusing(false);
    CHECK(until([&] { return feed == 3; }));
    CHECK(notifications.check().ok);

    testkit::run(loop, [&] { return notifications.stop(); });
    testkit::run(loop, [&] { return notifications.stop(); });
    CHECK_FALSE(notifications.check().ok);
}

TEST_CASE("the listener drops an unresponsive connection and reconnects when the server recovers")
{
    testkit::database empty(/*migrated=*/false);
    testkit::tcp_proxy proxy(empty.url());
    db::settings options;
    options.url = base::secret(proxy.url(empty.url()));
    boost::asio::io_context loop;
    db::listener notifications(loop.get_executor(), options, 100ms);
    int feed = 0;
    notifications.on_notification("feed", [&] { ++feed; });
    const auto until = [&](std::chrono::milliseconds limit, const std::function<bool()>& done) {
        return testkit::run(loop, [&] { return testkit::eventually_async(limit, done); });
    };
    testkit::run(loop, [&] { return notifications.start(); });
    REQUIRE(until(20s, [&] { return feed == 1; }));

    proxy.pause();
    CHECK(until(25s, [&] { return !notifications.check().ok; }));
    CHECK_THAT(notifications.check().detail, Catch::Contains("no response within 5 s"));
    proxy.resume();
    CHECK(until(15s, [&] { return feed == 2; }));
    CHECK(notifications.check().ok);

    // Stopping does not wait for a response either.
    proxy.pause();
    const auto began = std::chrono::steady_clock::now();
    testkit::run(loop, [&] { return notifications.stop(); });
    CHECK(std::chrono::steady_clock::now() - began < 3s);
}

TEST_CASE("a listener may be destroyed without having been started")
{
    testkit::database empty(/*migrated=*/false);
    db::settings options;
    options.url = base::secret(empty.url());
    boost::asio::io_context loop;
    db::listener notifications(loop.get_executor(), options);
    CHECK_FALSE(notifications.check().ok);
}

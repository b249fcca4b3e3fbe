// Against the private broker's TLS listener: TEST_AMQPS_URL and TEST_AMQP_CA_FILE, set by tests/run like
// TEST_AMQP_URL.
#include "fixture.hpp"

#include <cstdlib>
#include <filesystem>
#include <fstream>

using namespace coursegate;
using namespace coursegate::amqp;

namespace {

std::string env_or_empty(const char* name)
{
    const char* const value = std::getenv(name);
    return value == nullptr ? "" : value;
}

// Makes the fixture's publisher and consumer use TLS. Returns false if the broker has no TLS listener.
bool use_tls(fixture& fixture)
{
    const auto url = env_or_empty("TEST_AMQPS_URL");
    fixture.settings.ca_file = env_or_empty("TEST_AMQP_CA_FILE");
    if (url.empty() || fixture.settings.ca_file.empty()) {
        WARN("left out: TEST_AMQPS_URL and TEST_AMQP_CA_FILE are not set");
        return false;
    }
    fixture.settings.addresses = parse_addresses(base::secret(url));
    return true;
}

std::string rejection_of(const settings& options)
{
    try {
        declare_topology(options, topology{});
    }
    catch (const base::dependency_down& e) {
        return e.what();
    }
    return "connected";
}

} // namespace

TEST_CASE("over TLS everything works as without: many messages, large ones, both directions")
{
    fixture fixture;
    if (!use_tls(fixture))
        return;
    std::size_t handled = 0;
    std::size_t bytes = 0;
    fixture.set_handler(
        [&](const events::lesson_passed&, events::message_context& context) -> async::task<events::verdict> {
            ++handled;
            bytes += context.envelope.data.size();
            co_return events::verdict::ack();
        });
    fixture.run([&]() -> async::task<void> {
        co_await fixture.publish(make_messages(1, 1'500));
        auto big = make_messages(1, 1);
        big[0].body.insert(big[0].body.rfind('}') - 1, ",\"note\":\"" + std::string(500'000, 'x') + "\"");
        co_await fixture.publish(big);
        const bool all = co_await testkit::eventually_async(30s, [&] { return handled == 1'501; });
        CHECK(all);
    });
    CHECK(bytes > 500'000);
    CHECK(testkit::eventually(30s, [&] { return fixture.count_waiting() == 0; }));
}

TEST_CASE("a certificate from an unknown CA is rejected with an explanation")
{
    fixture fixture;
    if (!use_tls(fixture))
        return;
    fixture.settings.ca_file.clear(); // the system's authorities don't know the test authority
    CHECK_THAT(rejection_of(fixture.settings), Catch::Contains("not trusted"));
}

TEST_CASE("a certificate for another name is rejected")
{
    fixture fixture;
    if (!use_tls(fixture))
        return;
    fixture.settings.addresses[0].host = "127.0.0.2"; // the same broker, but not in its certificate
    const auto rejection = rejection_of(fixture.settings);
    CHECK_THAT(rejection, Catch::Contains("not trusted") || Catch::Contains("is unreachable"));
    CHECK(rejection != "connected");
}

TEST_CASE("a file that holds no certificates is named")
{
    fixture fixture;
    if (!use_tls(fixture))
        return;
    const auto file =
        std::filesystem::temp_directory_path() / ("not-a-ca-" + fixture.broker.prefix() + ".pem");
    std::ofstream(file) << "hello";
    fixture.settings.ca_file = file;
    CHECK_THAT(rejection_of(fixture.settings), Catch::Contains(file.filename().string()));
    std::filesystem::remove(file);
}

TEST_CASE("TLS to the plain port fails with an error instead of hanging")
{
    fixture fixture;
    if (!use_tls(fixture))
        return;
    fixture.settings.addresses[0].port = fixture.broker.settings().addresses[0].port;
    CHECK(rejection_of(fixture.settings) != "connected");
}

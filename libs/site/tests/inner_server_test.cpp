#include "coursegate/site/inner_server.hpp"

#include "coursegate/http/client.hpp"
#include "coursegate/site/body_announcement.hpp"
#include "coursegate/site/etag.hpp"
#include "coursegate/site/request_error.hpp"
#include "coursegate/site/signed_caller.hpp"
#include "coursegate/site/validation.hpp"
#include "coursegate/testkit/run.hpp"

#include <catch2/catch.hpp>
#include <nlohmann/json.hpp>

using namespace coursegate;
using namespace coursegate::site;

namespace {

const base::secret token{"the-gateway-knows-it-too"};

slices::slice test_slice()
{
    slices::slice out;
    out.service = "guest-list";
    const auto add = [&](const char* method, const char* path, slices::audience open_to) {
        slices::route route;
        route.method = method;
        route.path = path;
        route.open_to = open_to;
        out.routes.push_back(route);
    };
    add("GET", "/guests", slices::audience::students);
    add("POST", "/guests", slices::audience::students);
    add("GET", "/v1/guests", slices::audience::tools);
    add("POST", "/hooks/door/{name}", slices::audience::providers);
    add("GET", "/guests/stream", slices::audience::students);
    return out;
}

const pages& test_pages()
{
    static const pages all(files{{"guests.html", "{{! title: My courses }}\n<p>{{name}}: {{guest}}</p>"}});
    return all;
}

async::task<http::response> show_guests(http::request&, const visitor& viewer)
{
    const nlohmann::json data{{"guest", "<Boris>"}, {"wide", true}};
    co_return to_response(test_pages().render_content("guests", data, reader_of(viewer)));
}

async::task<http::response> add_guest(http::request& request, const visitor&)
{
    if (request.body == "away")
        throw base::dependency_down("the database");
    validate_line(request.body, "email", 3, 1);
    co_return http::response::redirect("/guests");
}

async::task<http::response> list_guests(http::request& request, const visitor& viewer)
{
    if (request.query.get("wrong"))
        throw invalid("wrong", "This is wrong.");
    const auto by = viewer.as_actor(request);
    co_return http::response::json(
        200, {{"who", by.principal}, {"address", by.address}, {"request", by.request_id}});
}

async::task<http::response> handle_provider_call(http::request& request, const visitor& viewer)
{
    co_return http::response::text(200, request.body + (viewer.is_authenticated() ? " known" : " stranger"));
}

async::task<http::response> stream_handler(http::request&, const visitor&)
{
    http::response out;
    out.headers.set("Content-Type", "text/event-stream");
    out.stream = [](http::stream_writer& writer) -> async::task<void> {
        co_await writer.write("data: Boris\n\n");
    };
    co_return out;
}

async::task<bool> has_test_secret(http::request& request)
{
    co_return request.path_parameters.at("name") == "north";
}

std::vector<inner_route> test_routes()
{
    return {{"GET", "/guests", show_guests}, {"POST", "/guests", add_guest},
        {"GET", "/v1/guests", list_guests},
        {"POST", "/hooks/door/{name}", handle_provider_call, has_test_secret},
        {"GET", "/guests/stream", stream_handler}};
}

caller sample_caller(const std::string& language = "en")
{
    caller out;
    out.viewer.user_id = base::parse_uuid("018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e8f").value();
    out.viewer.first_name = "Anna";
    out.viewer.language = language;
    out.viewer.time_zone = "UTC";
    out.address = "203.0.113.7";
    out.request_id = "r-1";
    return out;
}

struct guest_list
{
    boost::asio::io_context loop;
    inner_server server{
        loop.get_executor(), test_slice(), {"127.0.0.1", 0, token}, test_pages(), test_routes()};
    http::client web{loop.get_executor()};

    guest_list()
    {
        testkit::run(loop, [&] { return server.start(); });
    }
    ~guest_list()
    {
        testkit::run(loop, [&] { return server.stop(); });
    }

    http::client_response send_signed(const std::string& method, const std::string& target,
        const std::string& body = {}, const std::optional<caller>& by = sample_caller())
    {
        http::client_request request;
        request.method = method;
        request.url = "http://127.0.0.1:" + std::to_string(server.port()) + target;
        request.body = body;
        if (by)
            announce_body(token, target, request);
        if (by)
            request.headers.set(std::string(caller_header), sign_caller(token, {method, target, body}, *by));
        return testkit::run(loop, [&] { return web.send(request); }).value();
    }
};

} // namespace

TEST_CASE("a daemon's page is a part in the reader's language, which web-gateway frames")
{
    guest_list d;
    const auto reply = d.send_signed("GET", "/guests", {}, sample_caller("ru"));
    CHECK(reply.headers.get("Content-Type") == part_type);
    const auto page = parse_page_part(reply.body);
    REQUIRE(page);
    CHECK(page->title == "Мои курсы");
    CHECK(page->body == "\n<p>Anna: &lt;Boris&gt;</p>\n");
    CHECK(page->is_wide);
}

TEST_CASE("a request error is a page for people and JSON for programs")
{
    guest_list daemon;
    const auto page = daemon.send_signed("POST", "/guests", "Boris", sample_caller("uk"));
    CHECK(page.status == 400);
    const auto error_page = parse_page_part(page.body);
    REQUIRE(error_page);
    CHECK(error_page->title == "Перевірте, що ви ввели");
    CHECK(error_page->body.contains("Електронна пошта: "));

    const auto json = daemon.send_signed("GET", "/v1/guests?wrong=1");
    CHECK(json.status == 400);
    CHECK(nlohmann::json::parse(json.body) ==
          nlohmann::json{{"error", "invalid_value"}, {"field", "wrong"}, {"message", "This is wrong."}});

    const auto unavailable = daemon.send_signed("POST", "/guests", "away");
    CHECK(unavailable.status == 503);
    CHECK(unavailable.headers.get("Retry-After") == "5");
    CHECK(parse_page_part(unavailable.body));
}

TEST_CASE("a handler gets the actor and address, as the audit log names them")
{
    guest_list daemon;
    const auto reply = daemon.send_signed("GET", "/v1/guests");
    CHECK(nlohmann::json::parse(reply.body) ==
          nlohmann::json{{"who", "user/018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e8f"}, {"address", "203.0.113.7"},
              {"request", "r-1"}});
    CHECK(reply.headers.has("ETag"));
    CHECK(daemon.send_signed("POST", "/guests", "Bo").headers.get("Location") == "/guests");
    CHECK(daemon.send_signed("GET", "/guests/stream").body == "data: Boris\n\n");
    CHECK(daemon.send_signed("POST", "/hooks/door/north", "\x01raw", caller{}).body == "\x01raw stranger");
}

TEST_CASE("only web-gateway is served")
{
    guest_list daemon;
    CHECK(daemon.send_signed("GET", "/v1/guests", {}, std::nullopt).status == 401);
    http::client_request other;
    other.url = "http://127.0.0.1:" + std::to_string(daemon.server.port()) + "/v1/guests";
    other.headers.set(
        std::string(caller_header), sign_caller(token, {"GET", "/guests", ""}, sample_caller()));
    CHECK(testkit::run(daemon.loop, [&] { return daemon.web.send(other); }).value().status == 401);
}

TEST_CASE("a daemon reads more than 4 KB only where web-gateway has announced them")
{
    guest_list daemon;
    for (const auto& route : test_slice().routes) {
        INFO(route.path);
        const auto target =
            route.path.substr(0, route.path.find('{')) + (route.path.ends_with('}') ? "north" : "");
        CHECK(daemon.send_signed(route.method, target, std::string(5000, 'a'), std::nullopt).status == 413);
    }
    const std::string secret_path = "/hooks/door/north";
    const std::string long_body(300'000, 'a');
    CHECK(daemon.send_signed("POST", secret_path, long_body, caller{}).body.size() == long_body.size() + 9);

    const auto status_when_announced = [&](const base::secret& key, const std::string& target,
                                           std::size_t bytes, int age) {
        http::client_request request;
        request.method = "POST";
        request.url = "http://127.0.0.1:" + std::to_string(daemon.server.port()) + secret_path;
        request.body = std::string(bytes, 'b');
        announce_body(key, target, request, base::now() - std::chrono::seconds(age));
        request.body = std::string(long_body.size(), 'b');
        request.headers.set(std::string(caller_header),
            sign_caller(token, {"POST", secret_path, long_body}, sample_caller()));
        return testkit::run(daemon.loop, [&] { return daemon.web.send(request); }).value().status;
    };
    // Read, and not the body that was signed.
    CHECK(status_when_announced(token, secret_path, long_body.size(), 0) == 401);
    CHECK(status_when_announced(token, secret_path, long_body.size(), 120) == 413);
    CHECK(status_when_announced(token, secret_path, 5000, 0) == 413);
    CHECK(status_when_announced(token, "/guests", long_body.size(), 0) == 413);
    CHECK(status_when_announced(
              base::secret("the-token-of-another-daemon"), secret_path, long_body.size(), 0) == 413);
}

TEST_CASE("a daemon tells web-gateway, and nobody else, whether a provider's URL is valid")
{
    guest_list daemon;
    CHECK(daemon.send_signed("OPTIONS", "/hooks/door/north", {}, caller{}).status == 204);
    CHECK(daemon.send_signed("OPTIONS", "/hooks/door/south", {}, caller{}).status == 404);
    CHECK(daemon.send_signed("OPTIONS", "/hooks/door/north", {}, std::nullopt).status == 401);
}

TEST_CASE("an eavesdropper can neither modify a header of a signed request nor replay it")
{
    guest_list daemon;
    const auto status_of = [&](const http::client_request& r) {
        return testkit::run(daemon.loop, [&] { return daemon.web.send(r); }).value().status;
    };
    http::client_request received;
    received.url = "http://127.0.0.1:" + std::to_string(daemon.server.port()) + "/v1/guests";
    received.headers.set("Content-Type", "application/json");
    received.headers.set("Idempotency-Key", "seven");
    received.headers.set("If-Match", "\"1\"");
    received.headers.set(std::string(caller_header),
        sign_caller(token, {"GET", "/v1/guests", "", signed_headers(received.headers)}, sample_caller()));
    for (const auto* name : {"Content-Type", "Idempotency-Key", "If-Match"}) {
        INFO(name);
        auto changed = received;
        changed.headers.set(name, "another");
        CHECK(status_of(changed) == 401);
        changed.headers.remove(name);
        CHECK(status_of(changed) == 401);
    }
    CHECK(status_of(received) == 200);
    CHECK(status_of(received) == 401);
}

TEST_CASE("a daemon serves what its slice.json says, no more and no less")
{
    CHECK(route_mismatches(test_slice(), test_routes()).empty());
    auto other = test_routes();
    other[0].path = "/guest";
    CHECK(route_mismatches(test_slice(), other) ==
          "GET /guests is declared but not served\nGET /guest is served but not declared\n");
    boost::asio::io_context loop;
    CHECK_THROWS_AS(
        inner_server(loop.get_executor(), test_slice(), {}, test_pages(), other), std::logic_error);
}

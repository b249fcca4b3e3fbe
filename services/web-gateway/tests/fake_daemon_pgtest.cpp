#include "fake_daemon.hpp"

#include "coursegate/site/page_part.hpp"

#include <fmt/format.h>

#include <sstream>

namespace wire = coursegate::testkit::wire;

namespace coursegate::web_gateway::tests {
namespace {

const base::secret shared_secret("token-of-the-guest-list-0123");

slices::route make_route(
    const char* method, const char* path, slices::audience audience, const char* scope = "")
{
    slices::route out;
    out.method = method;
    out.path = path;
    out.open_to = audience;
    out.scope = scope;
    out.app = audience == slices::audience::students && std::string_view(path) != "/guests/moves";
    return out;
}

} // namespace

int received_request::header_count(const std::string& name) const
{
    int out = 0;
    for (auto at = head.find("\r\n" + name + ": "); at != head.npos;
        at = head.find("\r\n" + name + ": ", at + 1))
        ++out;
    return out;
}

std::string received_request::header(const std::string& name) const
{
    const auto line = "\r\n" + name + ": ";
    const auto at = head.find(line);
    if (at == head.npos)
        return {};
    const auto from = at + line.size();
    return head.substr(from, head.find("\r\n", from) - from);
}

std::optional<site::caller> received_request::verified_caller() const
{
    http::headers sent;
    std::istringstream lines(head.substr(head.find('\n') + 1));
    for (std::string line; std::getline(lines, line, '\r') && lines.ignore();)
        if (const auto colon = line.find(": "); colon != line.npos)
            sent.add(line.substr(0, colon), line.substr(colon + 2));
    return site::read_caller(shared_secret, {method, target, body, site::signed_headers(sent)},
        header(std::string(site::caller_header)));
}

std::string plain_response(int status, const std::string& body, const std::string& headers)
{
    return fmt::format(
        "HTTP/1.1 {} Word\r\n{}Content-Length: {}\r\n\r\n{}", status, headers, body.size(), body);
}

std::string fragment_response(const std::string& title, const std::string& html, bool is_wide)
{
    const auto response = site::to_response(site::page_part{title, html, is_wide});
    return plain_response(200, response.body, "Content-Type: " + std::string(site::part_type) + "\r\n");
}

fake_daemon::fake_daemon(async::executor ex)
    : next([](wire::peer& peer, const received_request&) -> async::task<void> {
          co_await peer.send(plain_response(200, "at home"));
      }),
      server_(ex, [this](wire::peer& peer, int) { return serve(peer); })
{}

async::task<void> fake_daemon::serve(wire::peer& peer)
{
    for (;;) {
        received_request request;
        request.head = co_await peer.read_until("\r\n\r\n");
        if (request.head.empty())
            co_return;
        request.method = request.head.substr(0, request.head.find(' '));
        const auto at = request.method.size() + 1;
        request.target = request.head.substr(at, request.head.find(' ', at) - at);
        if (const auto length = request.header("Content-Length"); !length.empty())
            request.body = co_await peer.read_bytes(std::stoul(length));
        received.push_back(request);
        co_await next(peer, request);
    }
}

upstream_daemon fake_daemon::daemon_config() const
{
    using enum slices::audience;
    upstream_daemon out;
    out.name = "guest-list";
    out.url = "http://127.0.0.1:" + std::to_string(port());
    out.token = shared_secret;
    out.routes = {make_route("GET", "/open/{id}", anybody), make_route("POST", "/open/{id}", anybody),
        make_route("GET", "/guests/{id}", students), make_route("POST", "/guests/{id}", students),
        make_route("GET", "/guests/moves", students), make_route("GET", "/admin/guests", staff),
        make_route("GET", "/admin/guests/own", authors), make_route("GET", "/admin/guests/all", admins),
        make_route("GET", "/v1/guests", tools, "courses"), make_route("POST", "/v1/guests", tools, "courses"),
        make_route("GET", "/v1/guests/own", tools, "me"), make_route("GET", "/v1/guests/daemons", tools),
        make_route("POST", "/hooks/door/{name}", providers)};
    out.navigation = {
        {"/admin/guests", "Analytics", staff, {}}, {"/admin/guests/all", "Problems", admins, {}}};
    return out;
}

} // namespace coursegate::web_gateway::tests

// A fake daemon behind web-gateway: it records raw requests and sends scripted responses.
#pragma once

#include "handlers/proxy/upstream_client.hpp"

#include "coursegate/site/signed_caller.hpp"
#include "coursegate/testkit/raw_socket.hpp"

#include <functional>
#include <optional>
#include <string>
#include <vector>

namespace coursegate::web_gateway::tests {

// One request, as it came.
struct received_request
{
    std::string method;
    std::string target;
    std::string head;
    std::string body;

    int header_count(const std::string& header) const; // header names are matched as sent
    std::string header(const std::string& name) const;
    // The caller that the gateway asserts; nothing if the signature is invalid.
    std::optional<site::caller> verified_caller() const;
};

class fake_daemon
{
public:
    using responder = std::function<async::task<void>(testkit::wire::peer&, const received_request&)>;

    explicit fake_daemon(async::executor ex);

    std::vector<received_request> received;
    responder next; // answers each request; the default answers 200 with "at home"

    // The daemon has a route for each audience that a slice.json can name.
    upstream_daemon daemon_config() const;

    int port() const { return server_.port(); }

private:
    async::task<void> serve(testkit::wire::peer& peer);

    testkit::wire::scripted_server server_;
};

std::string plain_response(int status, const std::string& body, const std::string& headers = {});
std::string fragment_response(const std::string& title, const std::string& html, bool is_wide = false);

} // namespace coursegate::web_gateway::tests

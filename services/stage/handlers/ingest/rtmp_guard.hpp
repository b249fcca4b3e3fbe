// The RTMP guard stands between encoders and nginx, whose RTMP parser is unsafe for untrusted input. It answers an
// encoder itself until stage has accepted the stream key. Then it replays the conversation to nginx, and relays bytes.
//
// It stores nothing. If it or nginx crashes, the connections close, their slots are free, and the encoders reconnect.
#pragma once

#include "clients/rtmp_socket.hpp"
#include "domain/ingest/fair_slots.hpp"
#include "domain/ingest/rtmp_preamble.hpp"

#include "coursegate/async/signal.hpp"
#include "coursegate/http/client.hpp"

#include <map>
#include <memory>
#include <string>

namespace coursegate::stage {

class rtmp_guard
{
public:
    // The ports are nginx's, on the loopback interface.
    rtmp_guard(const async::executor& ex, unsigned short rtmp_port, unsigned short http_port);

    // Ends with the connection, and throws if the connection is refused. `tls` is null for plain RTMP.
    async::task<void> serve(boost::asio::ip::tcp::socket socket, boost::asio::ssl::context* tls);

    // Whether nginx completes an RTMP handshake within two seconds.
    async::task<bool> is_origin_ready() const;

private:
    std::shared_ptr<async::semaphore> key_checks_of(const std::string& network, const async::executor& ex);
    async::task<void> require_valid_key(const offered_key& key, const std::string& network);

    unsigned short rtmp_port_;
    std::string key_check_url_;
    http::client http_;
    async::semaphore key_checks_;
    std::map<std::string, std::weak_ptr<async::semaphore>> key_checks_by_network_;
    fair_slots anonymous_{1000}; // connections whose key is not checked yet, by client network
    fair_slots admitted_{500};   // connections with a valid key, by show
};

} // namespace coursegate::stage

// A small TCP proxy inside the test program, for faults of the network between a daemon and PostgreSQL, RabbitMQ or an
// HTTP server (netem is not in these kernels).
//
//   testkit::tcp_proxy between{"127.0.0.1", 5432};
//   settings.url = base::secret(between.url(database.url()));   // the same URL through the proxy
//   between.reset_connections();                                              // every connection is reset
//
// Runs on a thread of its own; every function may be called from any thread and has taken effect when it returns.
#pragma once

#include <chrono>
#include <cstdint>
#include <memory>
#include <string>

namespace coursegate::testkit {

class tcp_proxy
{
public:
    tcp_proxy(std::string host, int port);      // where to connect to; throws when it can't listen
    explicit tcp_proxy(const std::string& url); // host and port of that URL
    ~tcp_proxy();
    tcp_proxy(const tcp_proxy&) = delete;

    int port() const; // on 127.0.0.1
    // `original` with host and port replaced by the proxy's.
    std::string url(const std::string& original) const;

    void reset_connections();            // resets every open connection, both ways; new ones are accepted
    void set_refusing(bool is_refusing); // new connections are reset at once, as by a server that is down
    void pause();                        // stops forwarding: no bytes are lost, and connections stay open
    void resume();
    void set_delay(std::chrono::milliseconds each_way); // per chunk and direction; 0: none
    void half_close(); // ends the direction server → client of every open connection; the other one continues
    void cut_after_sent(std::uint64_t bytes);     // cuts when that many more bytes have gone client → server
    void cut_after_received(std::uint64_t bytes); // or server → client, the last byte included

    std::size_t open_connections() const;     // connections open now
    std::size_t accepted_connections() const; // connections accepted in total
    std::uint64_t bytes_sent() const;         // bytes client → server, ever
    std::uint64_t bytes_received() const;     // bytes server → client, ever

private:
    struct impl;
    std::unique_ptr<impl> impl_;
};

} // namespace coursegate::testkit

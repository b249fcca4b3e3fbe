// One connection of the server: requests one after another until either side ends it.
#pragma once

#include "notifier.hpp"
#include "server_core.hpp"
#include "watchdog.hpp"

#include <boost/asio/cancellation_signal.hpp>
#include <boost/beast/core/flat_buffer.hpp>

namespace coursegate::http {

class connection : public std::enable_shared_from_this<connection>
{
public:
    connection(std::shared_ptr<server_core> core, boost::asio::ip::tcp::socket socket);

    // Counts the connection against the peer's limit; false if the limit is reached. A proxy's connection is
    // not counted until the proxy names a client.
    bool count_against_peer();

    void begin(); // before serve()/reject_overloaded()
    async::task<void> serve();
    async::task<void> reject_overloaded(); // 503: too many connections
    void end();                            // after serve()/reject_overloaded(), however they ended

    void begin_shutdown(); // the server stops: close when idle, else make the current request the last one;
                           // streams close
    void abort();          // the grace period of begin_shutdown() is over

private:
    struct exchange;
    class stream;

    enum class phase
    {
        idle, // between requests
        reading,
        handling, // also a stream that is idle at the moment
        writing,
        lingering, // the last response is sent; discarding what the peer still sends
    };

    // False: nothing to send, close. A refusal is current.refusal.
    async::task<bool> read_request(exchange& current);
    // Returns true, for read_request().
    static bool reject_request(exchange& current, int status, std::string slug, std::string message);
    static bool reject_large_header(exchange& current);
    void begin_waiting();                  // for the next request
    void on_first_byte(exchange& current); // starts the request's deadline at its first byte
    bool validate_head(exchange& current, bool is_complete); // false: refused
    async::task<void> prepare_body(exchange& current);       // sets current.max_body, or current.refusal
    static bool reject_large_body(exchange& current);        // returns true, for read_request()
    void keep_body_on_pace(const exchange& current);
    bool split_target(exchange& current);
    std::string caller_address(const http::headers& headers) const;
    bool count_against_address(const std::string& address);
    bool arrived_over_tls(const http::headers& headers) const;
    async::task<void> handle_request(std::shared_ptr<exchange> current);
    // Runs a route's code; 0 is the server's deadline. False: it overran or threw, and current->refusal says so.
    async::task<bool> run_route_with_deadline(std::shared_ptr<exchange> current,
        std::chrono::milliseconds deadline, std::function<async::task<void>()> body);
    async::task<bool> send_response(exchange& current, response& reply);
    async::task<void> send_stream(std::shared_ptr<exchange> current);
    async::task<void> drain_before_close(bool is_request_whole, std::chrono::milliseconds timeout);
    std::string format_head(const exchange& current, const response& reply, bool is_stream) const;
    void log_request(const exchange& current, int status, std::size_t bytes);
    template <class Body>
    void start(std::shared_ptr<exchange> current, Body body);
    void watch_peer();
    void on_timeout(); // the deadline of the current phase has passed

    std::shared_ptr<server_core> core_;
    boost::asio::ip::tcp::socket socket_;
    std::string peer_;
    std::string counted_as_; // the address whose limit this connection counts against
    boost::beast::flat_buffer buffer_;
    std::shared_ptr<watchdog> watchdog_;
    phase phase_ = phase::idle;
    bool timed_out_ = false;
    bool first_ = true;
    bool last_ = false;                 // close after the current response
    std::shared_ptr<exchange> current_; // while its handler or stream runs
    std::shared_ptr<stream> stream_;
    std::array<char, 512> discarded_{};
    std::size_t discarded_total_ = 0;
};

} // namespace coursegate::http

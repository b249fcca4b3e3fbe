// One connection to the broker, with librabbitmq underneath. Owned and used by one thread; the only class
// that talks to amqp.h.
//
// librabbitmq has no thread of its own: it reads, and sends heartbeats, only inside read_pending_frames() and the requests.
// The owner waits with poll() on fd() and its own wake-up, and calls read_pending_frames() at least every heartbeat / 2.
#pragma once

#include "coursegate/amqp/settings.hpp"
#include "coursegate/base/error.hpp"

#include <chrono>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <stdexcept>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

struct amqp_connection_state_t_;
struct amqp_frame_t_;

namespace coursegate::amqp {

// The connection was lost or could not be opened (socket, heartbeat, timeout, login, connection.close).
class connection_lost : public base::dependency_down
{
public:
    using base::dependency_down::dependency_down;
};

// The broker refused a request and closed the channel: a queue that exists with other arguments (406), no
// permission (403), no such exchange (404). The connection is unusable until reopen_channel().
class refused_by_broker : public std::runtime_error
{
public:
    refused_by_broker(int code, const std::string& message) : std::runtime_error(message), code_(code) {}
    int code() const { return code_; }

private:
    int code_;
};

struct properties
{
    std::string content_type{}, message_id{}, type{}, correlation_id{}, user_id{};
    std::int64_t timestamp = 0;                   // seconds since 1970; 0: none
    std::map<std::string, std::string> headers{}; // received non-string values become JSON text
};

struct message
{
    std::string consumer_tag{}, exchange{}, routing_key{};
    std::uint64_t tag = 0;
    bool redelivered = false;
    properties props{};
    std::string body{};
};

// Callbacks for what the broker sends unasked. read_pending_frames() calls them on the owner's thread.
class broker_listener
{
public:
    virtual ~broker_listener() = default;
    virtual void on_delivery(message) {}
    virtual void on_return(message) {} // unroutable mandatory message; its confirm follows
    virtual void on_confirm(std::uint64_t /*tag*/, bool /*multiple*/, bool /*accepted*/) {}
    virtual void on_cancel(const std::string& /*consumer_tag*/) {} // the queue was deleted under the consumer
    virtual void on_blocked(bool /*blocked*/, const std::string& /*reason*/) {}
};

struct queue_counts
{
    std::uint64_t ready = 0;     // messages not delivered to any consumer
    std::uint32_t consumers = 0; // consumers, including disconnected ones whose messages are not yet requeued
};

using arguments = std::vector<std::pair<std::string, std::variant<std::string, std::int64_t>>>;

class connection
{
public:
    // Connects, logs in and opens the channel. Throws connection_lost.
    connection(const broker_address& address, const settings& options, const std::string& role);
    ~connection(); // drops the socket: the broker requeues unacked messages
    connection(const connection&) = delete;
    connection& operator=(const connection&) = delete;

    void close() noexcept; // graceful close; waits at most 1 s for the broker's reply

    int fd() const;
    const std::string& user() const { return user_; }
    std::chrono::milliseconds heartbeat() const { return heartbeat_; } // as agreed with the broker

    // Reads all frames that have arrived, then returns. Sends a heartbeat when one is due. Throws
    // connection_lost, refused_by_broker.
    void read_pending_frames(broker_listener& listener);

    // False if the next publish would block in the library until the broker resumes reading.
    bool writable() const;

    // Between cork(true) and cork(false) the kernel fills whole packets: librabbitmq writes each message in
    // three pieces, and a batch costs half the CPU this way.
    void cork(bool enabled);

    // Publishes a mandatory, persistent message. Does not wait for the confirm: see on_confirm. Throws
    // connection_lost.
    void publish(const std::string& exchange, const std::string& routing_key, const properties& metadata,
        std::string_view body);
    void ack(std::uint64_t tag, bool multiple);
    void requeue(std::uint64_t tag, bool multiple);

    // Each request waits for its reply, at most for the connect timeout. Frames that arrive meanwhile are
    // kept for read_pending_frames(). All requests throw connection_lost and refused_by_broker.
    void reopen_channel(); // after refused_by_broker; consumers, prefetch and confirm mode are gone
    void confirm_select();
    void set_prefetch(int count); // applies to consumers started after this call
    void consume(const std::string& queue, const std::string& consumer_tag);
    void cancel(const std::string& consumer_tag);
    void declare_queue(const std::string& name, const arguments& extra_arguments);
    void declare_exclusive_queue(const std::string& name); // ends with this connection; others get 405
    void declare_exchange(const std::string& name, const std::string& type, const arguments& extra_arguments);
    void bind(const std::string& queue, const std::string& exchange, const std::string& routing_key,
        const arguments& headers = {});
    void unbind(const std::string& queue, const std::string& exchange, const std::string& routing_key,
        const arguments& headers = {});
    void bind_exchange(
        const std::string& destination, const std::string& from, const std::string& routing_key);
    void unbind_exchange(
        const std::string& destination, const std::string& from, const std::string& routing_key);
    void delete_queue(const std::string& name);
    void delete_exchange(const std::string& name);

    // A queue's message and consumer counts; nullopt if the queue does not exist. Needs no permission up to
    // RabbitMQ 4.2.5. Uses a separate channel, because the broker closes the channel when the name is unknown.
    std::optional<queue_counts> inspect_queue(const std::string& queue);
    std::optional<std::uint64_t> ready_message_count(const std::string& queue); // only the message count
    bool has_exchange(const std::string& name);

private:
    void open_socket(const broker_address& address, const settings& options);
    void log_in(const broker_address& address, const settings& options, const std::string& role);
    void handle_frame(const amqp_frame_t_& frame, broker_listener& listener);
    void dispatch_complete_message(broker_listener& listener);
    void check_status(int status, const char* operation) const;
    template <class Reply>
    void check_reply(const Reply& reply, const char* operation);
    [[noreturn]] void throw_broker_close(const void* method, unsigned id, const char* operation);
    void open_inspection_channel();
    void require_not_found(const char* operation); // after a failed request: throws unless the cause is 404

    // A message arrives as method, header and body frames; nothing else comes between them on a channel.
    enum class content
    {
        none,
        delivery,
        returned,
    };

    amqp_connection_state_t_* state_ = nullptr;
    std::string user_, where_;
    std::chrono::milliseconds heartbeat_{0};
    bool second_channel_ = false;
    content partial_ = content::none;
    message partial_message_;
    std::uint64_t partial_missing_ = 0; // bytes of the body still to come
};

// For tools that connect once: connects to the first address in the list that responds. Throws base::dependency_down
// with the last address's error.
std::unique_ptr<connection> connect_to_any(const settings& options, const std::string& role);

} // namespace coursegate::amqp

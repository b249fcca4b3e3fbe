// Scans a queue from its front, as fast as the broker delivers, without buffering messages. Reading and
// publishing use separate connections, because under an alarm the broker stops reading from a connection that
// publishes.
#pragma once

#include "confirm_window.hpp"
#include "connection.hpp"
#include "wake_up.hpp"

#include "coursegate/amqp/publisher.hpp"

#include <functional>
#include <memory>
#include <optional>
#include <stdexcept>
#include <string>

namespace coursegate::amqp {

// Where a copy of a message goes. With neither exchange nor routing key, the message is only removed.
struct routed_copy
{
    std::string exchange{}, routing_key{};
    copy content{};
};

// A copy was unroutable, or the broker refused it.
class copy_rejected : public std::runtime_error
{
public:
    using std::runtime_error::runtime_error;
};

// Sends copies, with hundreds in flight at once. All calls throw copy_rejected, and connection_lost when no
// confirm comes.
class sender final : private broker_listener
{
public:
    explicit sender(settings options); // throws base::dependency_down
    ~sender() override;

    // `arrived` runs later, when the copy is in a queue
    void send(const routed_copy& routed, std::function<void()> arrived);
    void wait_for_all_confirms(); // waits for all confirms

private:
    struct pending_copy
    {
        std::string to{};
        std::function<void()> arrived{};
    };

    void on_return(message) override { returned_ = true; }
    void on_confirm(std::uint64_t tag, bool multiple, bool accepted) override;
    void wait_for_confirms();

    settings settings_;
    std::unique_ptr<connection> link_;
    wake_up unused_wake_up_; // never notified; only lets us wait on the socket with a timeout
    confirm_window<pending_copy> in_flight_;
    bool returned_ = false;
    std::optional<std::string> lost_{}; // the destination of a copy that was not taken
};

// Calls `route_of` for the first `limit` messages of a queue, in order; `route_of` may move from the message.
// A message for which it returns nullopt stays. Every other message is sent to the returned destination and
// removed after it has arrived there. Returns the number of removed messages. Waits until no other caller
// scans this queue.
//
// When this function returns or throws, or the process dies, the remaining messages are back at the front of
// the queue, in order: the broker requeues them when a consumer disconnects. A crash between a copy's arrival
// and the ack of its original leaves duplicates, a few hundred at most; the consumer's inbox drops them.
std::size_t move_messages(const settings& options, const std::string& queue, std::size_t limit,
    const std::function<std::optional<routed_copy>(message&)>& route_of);

} // namespace coursegate::amqp

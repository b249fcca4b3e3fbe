// Going through a queue by hand, from its front, as fast as the broker has its messages: none is kept here. Reading and writing have a
// connection each, because under an alarm the broker takes nothing from one that publishes.
#pragma once

#include "connection.hpp"
#include "wake_up.hpp"
#include "window.hpp"

#include "coursegate/amqp/publisher.hpp"

#include <functional>
#include <memory>
#include <optional>
#include <stdexcept>
#include <string>

namespace coursegate::amqp {

// Where a copy of a message goes. No exchange: nowhere, the message is only taken away.
struct parcel
{
    std::string exchange{}, routing_key{};
    copy content{};
};

// A copy found no queue, or was refused.
class not_taken : public std::runtime_error
{
public:
    using std::runtime_error::runtime_error;
};

// Sends copies, hundreds of them on their way at once. All calls throw not_taken, and connection_lost when no confirm comes.
class sender final : private incoming
{
public:
    explicit sender(settings s); // throws base::dependency_down
    ~sender() override;

    void send(
        const parcel& p, std::function<void()> arrived); // `arrived`: later, when the copy is in a queue
    void finish();                                       // waits for all of them

private:
    struct one
    {
        std::string to{};
        std::function<void()> arrived{};
    };

    void on_return(message) override { returned_ = true; }
    void on_confirm(std::uint64_t tag, bool multiple, bool accepted) override;
    void wait_for_confirms();

    settings settings_;
    std::unique_ptr<connection> link_;
    wake_up nobody_; // only to wait on the socket with a limit
    window<one> on_their_way_;
    bool returned_ = false;
    std::optional<std::string> lost_{}; // where it should have gone
};

// Shows `where_to` the first `limit` messages of a queue, in their order; it may take out of them what it likes. Those that it has no
// answer for stay. The others go where it says, and are taken away when they have arrived there; returns how many. Waits until nobody else
// goes through this queue.
//
// Those that stay are back at the front of the queue, in their order, when this returns, throws, or dies: that is what the broker does for
// a reader that is gone. A crash between a copy's arrival and its original's end leaves both, of a few hundred messages at most: the reader's
// inbox absorbs the second.
std::size_t sort_out(const settings& s, const std::string& queue, std::size_t limit,
    const std::function<std::optional<parcel>(message&)>& where_to);

} // namespace coursegate::amqp

// Restores missing exchanges, queues and bindings (coursegate-ctl keep-queues), because the daemons' logins
// may not declare anything. Synchronous, on its own connection. Every call throws base::dependency_down when
// the connection is lost, and runtime_error when the broker refuses.
//
// A crash is safe at any point: declarations are idempotent, and an event leaves the `unrouted` queue
// (unroutable events) only after the broker has confirmed its copy.
#pragma once

#include "coursegate/amqp/settings.hpp"
#include "coursegate/amqp/topology.hpp"

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <vector>

namespace coursegate::amqp {

class topology_guard
{
public:
    // How often to call find_missing() and find_unbound(). Publishers keep sent events for longer than this interval.
    static constexpr std::chrono::seconds check_interval{15};

    topology_guard(settings options, topology topology);
    ~topology_guard();

    enum class scope
    {
        everything,
        event_path, // skips retry and dead queues (six in seven): copies for them wait and are resent
    };
    // The full names of the exchanges and queues that do not exist.
    std::vector<std::string> find_missing(scope checked_scope = scope::everything);

    // The full names of the queues that have lost a binding. A queue that has lost both bindings would miss events
    // permanently, so this function then holds events back. AMQP can't list bindings, so a probe is sent through each
    // binding. A queue with waiting messages and no consumer is probed once and then skipped, because probes would
    // pile up in it.
    std::vector<std::string> find_unbound();

    // Rebinds the queues that find_unbound() skips, because no probe would detect a lost binding there.
    void rebind_unconsumed();

    // Diverts new events to the `unrouted` queue, because a missing queue would lose them permanently. Also tells
    // publishers to resend the events of the last seconds.
    void divert_events();
    void restore(); // declares and binds everything, and lets events pass again
    void rebind();  // bindings only; existing bindings stay unchanged

    // Republishes unrouted events that a queue subscribes to; returns the count.
    std::size_t republish_unrouted();

    // The full names of the queues of `other` that exist, with their retry and dead queues.
    std::vector<std::string> existing_queues(const topology& other);
    // Deletes the queues of `other` with their messages, and the exchanges that only they need.
    void delete_queues(const topology& other);

    // A marker at the broker by which all topology guards know that a service's queues were removed on purpose.
    void mark_disabled(const std::string& service, bool is_disabled);
    bool is_marked_disabled(const std::string& service);

private:
    struct impl;
    std::unique_ptr<impl> impl_;
};

} // namespace coursegate::amqp

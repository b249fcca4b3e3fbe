// Keeps exchanges, queues and bindings whole (coursegate-ctl keep-queues): the daemons' logins may declare nothing.
// Synchronous, on a connection of its own; every call throws base::dependency_down when that is lost,
// std::runtime_error when the broker refuses.
//
// Crash anywhere: declaring again changes nothing, and an event is taken from the queue of the unheard only after
// its copy was confirmed.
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

class caretaker
{
public:
    // How often missing() and unbound() are to be asked. Publishers keep what they sent for longer than this.
    static constexpr std::chrono::seconds look_interval{15};

    caretaker(settings s, topology t);
    ~caretaker();

    enum class scope
    {
        everything,
        way_of_events, // without retry and dead queues, which are six in seven: a copy for them waits and is sent again
    };
    // Exchanges and queues that are not there, by full name.
    std::vector<std::string> missing(scope of = scope::everything);

    // Queues that have lost a binding, by full name; those that have lost both would miss events for ever, which are
    // held back then. Nobody can ask the broker for bindings: what is sent through each shows it. A queue in which
    // something waits and that nobody reads is probed once and then left out: the probes would pile up there.
    std::vector<std::string> unbound();

    // Binds the queues again that unbound() leaves out, since nobody would notice a binding that they lose.
    void rebind_unread();

    // From now on events wait in the queue of the unheard: a queue that is not there would miss them for ever. Publishers are told to
    // send those of the last seconds once more.
    void hold_back();
    void restore(); // declares and binds everything, and lets events pass again
    void rebind();  // bindings only: those that are there stay as they are

    // Events that found no binding although a queue is to get them are published again; returns how many.
    std::size_t bring_back_unheard();

private:
    struct impl;
    std::unique_ptr<impl> impl_;
};

} // namespace coursegate::amqp

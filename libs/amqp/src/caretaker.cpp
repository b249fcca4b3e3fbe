#include "coursegate/amqp/caretaker.hpp"

#include "coursegate/amqp/inspect.hpp"
#include "coursegate/base/uuid.hpp"
#include "declare.hpp"
#include "names.hpp"
#include "retry_copies.hpp"

#include <algorithm>
#include <set>
#include <utility>

namespace coursegate::amqp {

struct caretaker::impl
{
    impl(settings s, topology t)
        : configuration(std::move(s)), wanted(std::move(t)), link(connect_to_any(configuration, "caretaker")),
          messages(configuration)
    {}

    bool lets_through(const std::string& probe)
    {
        copy c;
        c.message_id = base::to_string(base::new_uuid());
        c.type = probe_type;
        return messages.publish(probe, c);
    }

    settings configuration;
    topology wanted;
    std::unique_ptr<connection> link;
    inspector messages;
    std::set<std::string> unread; // queues that had messages and no consumer at the last check
    std::uint64_t left = 0;       // events left in the `unheard` queue because no queue subscribes to them
};

caretaker::caretaker(settings s, topology t) : impl_(std::make_unique<impl>(std::move(s), std::move(t))) {}

caretaker::~caretaker() = default;

std::vector<std::string> caretaker::missing(scope of)
{
    auto& link = *impl_->link;
    const auto& prefix = impl_->configuration.prefix;
    std::vector<std::string> out;
    auto exchanges = exchanges_of(impl_->configuration, impl_->wanted);
    exchanges.push_back(unheard_exchange(prefix));
    for (auto& name : exchanges)
        if (!link.has_exchange(name))
            out.push_back(std::move(name));
    std::vector<std::string> queues{unheard_exchange(prefix), missed_queue(prefix)};
    for (const auto& q : impl_->wanted.queues) {
        const auto full = full_name(prefix, q.name);
        for (auto& name : queues_of(full))
            if (of == scope::everything || name == full)
                queues.push_back(std::move(name));
    }
    for (auto& name : queues)
        if (!link.ready(name))
            out.push_back(std::move(name));
    return out;
}

std::vector<std::string> caretaker::unbound()
{
    std::vector<std::string> out;
    bool events_pass_by = false;
    for (const auto& q : impl_->wanted.queues) {
        const auto full = full_name(impl_->configuration.prefix, q.name);
        const auto state = impl_->link->look_at(full);
        if (!state)
            continue;
        if (state->ready == 0 || state->readers > 0)
            impl_->unread.erase(q.name);
        else if (!impl_->unread.insert(q.name).second)
            continue;
        const auto lost = std::count_if(bindings_of_a_queue.begin(), bindings_of_a_queue.end(),
            [&](const char* binding) { return !impl_->lets_through(probe_key(q.name, binding)); });
        if (lost == 0)
            continue;
        events_pass_by = events_pass_by || lost == std::ssize(bindings_of_a_queue);
        out.push_back(full);
    }
    if (events_pass_by)
        hold_back();
    return out;
}

void caretaker::rebind_unread()
{
    // missing() handles a deleted queue, because events must be held back before the queue is restored.
    for (const auto& q : impl_->wanted.queues)
        if (impl_->unread.contains(q.name) &&
            impl_->link->ready(full_name(impl_->configuration.prefix, q.name)))
            bind_to_events(*impl_->link, impl_->configuration, q);
}

void caretaker::hold_back()
{
    const auto& prefix = impl_->configuration.prefix;
    auto& link = *impl_->link;
    if (link.has_exchange(events_exchange(prefix)) && link.has_exchange(listeners_exchange(prefix)))
        link.unbind_exchange(listeners_exchange(prefix), events_exchange(prefix), "#");
    if (link.ready(missed_queue(prefix)))
        link.publish("", missed_queue(prefix), {}, "");
}

void caretaker::restore()
{
    declare_all(*impl_->link, impl_->configuration, impl_->wanted);
}

void caretaker::rebind()
{
    bind_all(*impl_->link, impl_->configuration, impl_->wanted);
}

std::size_t caretaker::bring_back_unheard()
{
    const auto there = impl_->link->ready(unheard_exchange(impl_->configuration.prefix)).value_or(0);
    if (there == 0 || there == impl_->left) {
        impl_->left = there;
        return 0;
    }
    std::set<std::string> keys;
    for (const auto& q : impl_->wanted.queues)
        keys.insert(q.bindings.begin(), q.bindings.end());
    const auto sent = impl_->messages.publish_unheard(keys, static_cast<std::size_t>(there));
    impl_->left = there - sent;
    return sent;
}

std::vector<std::string> caretaker::existing(const topology& other)
{
    auto& link = *impl_->link;
    std::vector<std::string> out;
    for (const auto& q : other.queues) {
        const auto full = full_name(impl_->configuration.prefix, q.name);
        // The broker logs each miss. The dead queue is declared first and deleted last, so it stands for the
        // retry queues.
        if (!link.ready(full) && !link.ready(dead_queue(full)))
            continue;
        for (auto& name : queues_of(full))
            if (link.ready(name))
                out.push_back(std::move(name));
    }
    return out;
}

void caretaker::remove(const topology& other)
{
    for (const auto& name : existing(other))
        impl_->link->delete_queue(name);
    const auto needed = exchanges_of(impl_->configuration, impl_->wanted);
    for (const auto& name : exchanges_of(impl_->configuration, other))
        if (std::ranges::find(needed, name) == needed.end())
            impl_->link->delete_exchange(name);
}

void caretaker::mark_disabled(const std::string& service, bool is_disabled)
{
    const auto marker = disabled_marker(impl_->configuration.prefix, service);
    if (is_disabled)
        impl_->link->declare_exchange(marker, "direct", {});
    else
        impl_->link->delete_exchange(marker);
}

bool caretaker::is_marked_disabled(const std::string& service)
{
    return impl_->link->has_exchange(disabled_marker(impl_->configuration.prefix, service));
}

} // namespace coursegate::amqp

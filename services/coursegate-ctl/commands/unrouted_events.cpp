#include "commands/unrouted_events.hpp"

#include <nlohmann/json.hpp>

#include <set>

namespace coursegate::ctl {
namespace {

// "lesson_passed.v1" from the body's dataschema (urn:coursegate:event:lesson_passed:v1): the broker does not
// report the routing key of an inspected message. Empty if the message is not one of our events.
std::string routing_key_of(const amqp::dead_letter& message)
{
    constexpr std::string_view schema = "urn:coursegate:event:";
    const auto body = nlohmann::json::parse(message.body, nullptr, false);
    const auto found = body.is_object() ? body.find("dataschema") : body.end();
    if (found == body.end() || !found->is_string())
        return {};
    auto name = found->get<std::string>();
    if (!name.starts_with(schema))
        return {};
    name.erase(0, schema.size());
    if (const auto colon = name.rfind(':'); colon != std::string::npos)
        name[colon] = '.';
    return name;
}

} // namespace

std::map<std::string, int> count_undelivered_events(
    const std::vector<amqp::dead_letter>& unrouted, const amqp::topology& topology)
{
    std::set<std::string> bound_keys;
    for (const auto& q : topology.queues)
        bound_keys.insert(q.bindings.begin(), q.bindings.end());
    std::map<std::string, int> out;
    for (const auto& m : unrouted)
        if (const auto key = routing_key_of(m); bound_keys.contains(key))
            ++out[key];
    return out;
}

} // namespace coursegate::ctl

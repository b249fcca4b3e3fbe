// Type-erased access to every event struct of libs/events, so that the contract tests cover all of them.
#pragma once

#include "coursegate/events/event.hpp"

#include <nlohmann/json.hpp>

#include <filesystem>
#include <functional>
#include <string>
#include <vector>

namespace coursegate::contract {

struct known_event
{
    std::string type;
    std::string routing_key;
    std::filesystem::path folder; // of its schema and example
    // Reads `data` into the struct and writes it again (and wraps it again). The error's detail when it is rejected.
    std::function<base::result<nlohmann::json>(const nlohmann::json& data)> round_trip;
    std::function<base::result<events::envelope>(const nlohmann::json& data)> rewrap;
};

template <events::event E>
known_event describe_event(std::filesystem::path folder)
{
    const auto read = [](const nlohmann::json& data) -> base::result<E> {
        events::envelope around;
        around.data = data.dump();
        return events::unwrap<E>(around);
    };
    known_event out;
    out.type = std::string(E::type);
    out.folder = std::move(folder);
    out.routing_key = out.type + ".v" + std::to_string(E::version);
    out.round_trip = [read](const nlohmann::json& data) -> base::result<nlohmann::json> {
        const auto event = read(data);
        if (!event.has_value())
            return event.error();
        return nlohmann::json::parse(events::wrap("contract", *event).data);
    };
    out.rewrap = [read](const nlohmann::json& data) -> base::result<events::envelope> {
        const auto event = read(data);
        if (!event.has_value())
            return event.error();
        return events::wrap("contract", *event);
    };
    return out;
}

// One for each schema: CMakeLists.txt writes the list.
const std::vector<known_event>& known_events();

} // namespace coursegate::contract

#include "coursegate/events/event.hpp"

#include <nlohmann/json.hpp>

#include <stdexcept>

namespace coursegate::events::detail {

std::string serialize_fields(const std::function<void(field_codec&)>& visit)
{
    auto j = nlohmann::json::object();
    field_codec to(j);
    visit(to);
    // Text from people and providers may hold broken UTF-8; an event that can't be written would block an
    // outbox.
    return j.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
}

base::result<void> parse_fields(std::string_view data, const std::function<void(field_codec&)>& visit)
try {
    const auto j = nlohmann::json::parse(data);
    field_codec from(j);
    visit(from);
    return {};
}
catch (const nlohmann::json::exception& e) {
    return base::fail(errc::bad_data, std::string("data: ") + e.what());
}
catch (const std::invalid_argument& e) {
    return base::fail(errc::bad_data, e.what());
}

} // namespace coursegate::events::detail

// The title and the tabs that a stream's staff pages share with those of box-office.
#pragma once

#include "domain/streams/stream.hpp"
#include "handlers/context.hpp"

#include <nlohmann/json_fwd.hpp>

namespace coursegate::stage {

// The value of `header` for box-office's event_header.part.html, which names the tabs.
nlohmann::json event_header_data(
    const context& ctx, const visitor& viewer, const stream& stream, const char* tab);

} // namespace coursegate::stage

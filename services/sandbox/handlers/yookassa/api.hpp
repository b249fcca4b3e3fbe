// YooKassa's API v3, below /yookassa/v3: payments, refunds, receipts, /me.
#pragma once

#include "coursegate/http/server.hpp"
#include "domain/simulation/world.hpp"
#include "handlers/middleware/fault_injector.hpp"

namespace coursegate::sandbox {

http::response handle_yookassa_request(world& state, const http::request& request, response_info& info);

} // namespace coursegate::sandbox

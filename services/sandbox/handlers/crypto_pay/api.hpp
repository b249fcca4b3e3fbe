// Crypto Pay's API, below /crypto-pay/api: arguments in the query, as JSON or as form, of GET and POST alike.
#pragma once

#include "coursegate/http/server.hpp"
#include "domain/simulation/world.hpp"
#include "handlers/middleware/fault_injector.hpp"

namespace coursegate::sandbox {

http::response handle_crypto_pay_request(world& state, const http::request& request, response_info& info);

} // namespace coursegate::sandbox

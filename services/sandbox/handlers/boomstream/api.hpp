// boomstream.com: /api/ppv/… and /api/media/…
//
// Parameters come from the query (GET, XML unless format=json) or from a JSON body (POST, always JSON); the key from
// `apikey` or, when there is none, from a Bearer header. Every rejection is HTTP 200 with Status Failed.
#pragma once

#include "coursegate/http/server.hpp"
#include "domain/simulation/world.hpp"
#include "handlers/middleware/fault_injector.hpp"

#include <memory>
#include <string_view>

namespace coursegate::sandbox {

// Not thread safe; `state` must outlive it.
class boomstream_api
{
public:
    explicit boomstream_api(world& state);
    ~boomstream_api();

    // Does /api/{object}/… belong to Boomstream rather than to Stepik?
    static bool serves_api_object(std::string_view object);

    // GET or POST /api/{object}/{method}
    http::response handle_request(const http::request& request, response_info& info);

private:
    struct impl;
    std::unique_ptr<impl> impl_;
};

} // namespace coursegate::sandbox

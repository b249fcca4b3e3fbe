// Every call to a simulated service passes through this middleware, which adds latency, injects faults and counts
// calls. The handlers behind it only respond.
#pragma once

#include "coursegate/async/component.hpp"
#include "coursegate/http/server.hpp"
#include "domain/simulation/world.hpp"
#include "handlers/middleware/wait_registry.hpp"

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace coursegate::sandbox {

// What a handler says about its response.
struct response_info
{
    std::string detail;          // for "recent calls"; never a key or a code
    bool failed = false;         // Boomstream: Status Failed
    gradebook* grades = nullptr; // the gradebook that `served` refers to
    std::vector<std::size_t> served;
    // Set by the fault injector: the handler defers the effect until then.
    std::optional<base::time_point> done_at;
};

// Lives on one executor. stop() ends all waiting calls, which then close their connection without a response.
class fault_injector final : public async::component
{
public:
    explicit fault_injector(world& state);
    ~fault_injector() override;

    std::string_view name() const override { return "fault_injector"; }
    async::task<void> start() override;
    async::task<void> stop() override;
    async::health check() const override { return {}; }

    using handler = std::function<http::response(response_info&)>;
    using async_handler = std::function<async::task<http::response>(response_info&)>;

    // `respond` applies the call's effect atomically, so a fault comes wholly before or wholly after it.
    async::task<http::response> handle(target service, http::request& request, handler respond);
    // The same for a handler that may wait, such as a long poll. It must wait through waiting(), which stop()
    // ends.
    async::task<http::response> handle_async(target service, http::request& request, async_handler respond);

    wait_registry& waiting() const;

private:
    struct impl;
    std::shared_ptr<impl> impl_;
};

// Compresses with zlib level 1 where the caller takes gzip and the setting is on.
void gzip_if_accepted(http::response& response, const http::request& request, bool enabled);

} // namespace coursegate::sandbox

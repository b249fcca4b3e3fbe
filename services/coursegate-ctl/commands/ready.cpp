// ready: asks the daemon on this host whether it is ready (a container's health check).
//
// Starting a health check costs a Docker engine 150 ms of processor time, and a request on an open connection
// costs nearly none. So with --watch one check keeps running and polls, while the engine keeps the last
// verdict. The check ends at once when the verdict changes. The file of --mark exists while the last verdict
// was "ready".
#include "commands/command.hpp"

#include "clients/json_api_client.hpp"

#include <fmt/format.h>

#include <filesystem>
#include <fstream>
#include <thread>

namespace coursegate::ctl {
namespace {

// With the image's HEALTHCHECK (5 s apart, two failures) a daemon that hangs is unhealthy within 25 s.
constexpr std::chrono::seconds poll_interval{10};
constexpr std::chrono::seconds response_timeout{5};

} // namespace

// If this is killed while it watches, the mark is gone, and the next check gives its verdict at once.
int run_ready(runtime::environment& env, const std::vector<std::string>& argv)
{
    const arguments args{argv, {"--watch", "--mark"}, {}};
    if (args.has("--watch") != args.has("--mark"))
        throw usage_error("--watch and --mark must be used together");
    const std::chrono::seconds watch{args.number("--watch", 0, 1)};
    const auto port = env.integer("ADMIN_PORT", "admin port of the daemon", 1, 65535);
    env.throw_if_errors();

    const std::string mark = args.value("--mark");
    std::error_code remove_error;
    const bool was_ready = std::filesystem::remove(mark, remove_error);
    const auto end = std::chrono::steady_clock::now() + watch;
    json_api daemon{fmt::format("http://127.0.0.1:{}", port), {}, {}, response_timeout};
    try {
        daemon.get_text("/ready");
        while (was_ready && std::chrono::steady_clock::now() < end) {
            std::this_thread::sleep_for(std::min(poll_interval, watch));
            daemon.get_text("/ready");
        }
    }
    catch (const call_failed& error) {
        fmt::print("{}\n", error.what());
        return 1;
    }
    if (!mark.empty() && !std::ofstream(mark))
        fmt::print("could not write {}; each check will poll only once\n", mark);
    return 0;
}

} // namespace coursegate::ctl

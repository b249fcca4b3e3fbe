// What all daemons share: event loop, signals, ordered start and stop, timers, the admin port.
//
//   GET /live      200 while the event loop runs (the loop itself responds)
//   GET /ready     200 when work is possible and happening: every component ok, every timer's last good
//                  tick younger than its limit; else 503 with one line per reason
//   GET /metrics   Prometheus text
//   PUT /log-level body: trace|debug|info|warning|error
//
// One thread runs the loop. SIGTERM or SIGINT: components stop in reverse order of start, each with 30 s at most, then
// run() returns 0. A second signal ends the process at once.
#pragma once

#include "coursegate/async/component.hpp"
#include "coursegate/async/task_group.hpp"
#include "coursegate/http/server.hpp"
#include "coursegate/runtime/settings.hpp"

#include <chrono>
#include <exception>
#include <functional>
#include <memory>
#include <string>
#include <vector>

namespace coursegate::runtime {

class daemon
{
public:
    explicit daemon(settings options);
    ~daemon();

    async::executor executor();
    const settings& configuration() const;

    // Runs `tick` every `interval` (jittered by a tenth), the first one right after start; never two at once.
    // An exception is logged and the next tick comes as usual. Ready means a good tick is younger than 3 ×
    // interval + 30 s. Returns a function that starts the next tick early; any thread may call it while the
    // daemon exists.
    std::function<void()> run_periodically(
        std::chrono::milliseconds interval, std::string name, std::function<async::task<void>()> tick);

    // Adds a readiness check that belongs to no component. (A course with a wrong Stepik key does not belong
    // here.)
    void add_health_check(std::string name, std::function<async::health()> check);

    // In the order given; timers start last. Call once, before run().
    using components = std::vector<std::reference_wrapper<async::component>>;
    void start_in_order(const components& all);

    // Until SIGTERM/SIGINT. Returns the exit code. Logs `ready` with the milliseconds since the process
    // started.
    int run();

    // For tests that run a daemon in-process: ends run() as SIGTERM does. Any thread.
    void request_stop();

    // Background work of the daemon itself; closed first when stopping.
    async::task_group& background();

    int admin_port() const; // after start

private:
    struct impl;
    std::unique_ptr<impl> impl_;
};

// main's last catch: prints one message (bad_configuration: one line per error) to standard error and returns 1.
int report_fatal(const std::exception& error);

// Call first in main: `read` reads the process's environment. Throws one base::bad_configuration that names every
// error. --help prints `description` and the settings that `read` asks for, and exits with 0. --version also exits with 0,
// and so does --check if it finds no error. Other arguments are refused with exit code 2.
void configure(int argc, char** argv, const std::string& service, const std::string& description,
    const std::function<void(environment&)>& read);

} // namespace coursegate::runtime

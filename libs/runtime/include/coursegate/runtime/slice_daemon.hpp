// A daemon that owns a slice: what every main() begins with, and the order in which it starts and stops.
//
//   int main(int argc, char** argv)
//   try {
//       runtime::slice_daemon daemon{argc, argv, "guest-list", "Keeps who may bring a guest."};
//       guest_list::subscribe(daemon.subscriptions(), daemon.database());
//       return daemon.run();
//   }
//   catch (const std::exception& e) {
//       return runtime::report_fatal(e);
//   }
#pragma once

#include "coursegate/base/keyring.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/events/subscriptions.hpp"
#include "coursegate/runtime/daemon.hpp"

#include <functional>
#include <memory>
#include <string>

namespace coursegate::runtime {

class slice_daemon : public daemon
{
public:
    // `service` is the folder's name. `read` reads the daemon's own settings, after the common settings have been
    // read. Arguments and errors as in configure().
    slice_daemon(
        int argc, char** argv, const std::string& service, const std::string& description,
        const std::function<void(environment&)>& read = [](environment&) {});
    explicit slice_daemon(slice_settings options); // for tests
    ~slice_daemon();

    const slice_settings& configuration() const;
    const base::keyring& keys() const;
    db::pool& database();
    events::subscriptions& subscriptions(); // must be complete before run()
    bool is_broker_healthy() const;         // whether events can be published and received

    // Like run_periodically(): at the condition's interval while it is true, and else at db::fallback_interval.
    void run_when(
        const db::due_condition& condition, std::string name, std::function<async::task<void>()> tick);

    // Starts the database, the publisher, the outbox, `work`, the consumer (if there are subscriptions),
    // `listeners`, and the timers; stops them in reverse. Returns as daemon::run(), throws as start_in_order().
    int run(const components& work = {}, const components& listeners = {});

private:
    struct parts;
    std::unique_ptr<parts> parts_;
};

} // namespace coursegate::runtime

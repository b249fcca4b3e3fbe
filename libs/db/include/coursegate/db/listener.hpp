// LISTEN: a wake-up hint from other processes' NOTIFY. Has its own connection and thread. Reconnects forever, and
// calls back once after each reconnect, because notifications may have been missed. Pings a server that has been
// silent for a while, and reconnects if no response comes within 5 s. Callers must still poll slowly, because a
// notification is only a hint.
#pragma once

#include "coursegate/async/component.hpp"
#include "coursegate/db/pool.hpp"

#include <chrono>
#include <functional>
#include <map>
#include <memory>
#include <string>

namespace coursegate::db {

class listener final : public async::component
{
public:
    listener(async::executor ex, settings options,
        std::chrono::milliseconds ping_after_idle = std::chrono::seconds(30));
    ~listener() override;

    // Before start(). `wake` is posted to the executor; calls for one channel may be merged.
    void on_notification(std::string channel, std::function<void()> wake);

    std::string_view name() const override { return "postgresql-listen"; }
    async::task<void> start() override;
    async::task<void> stop() override;
    async::health check() const override;

private:
    struct impl;
    std::shared_ptr<impl> impl_;
};

} // namespace coursegate::db

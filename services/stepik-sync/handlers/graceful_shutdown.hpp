// A component that is stopped before the message consumer. Handlers that wait for the call budget get three seconds to
// make their call; then they give up, and their messages return to the queue. Also releases the schedule's lease, so
// that the next leader need not wait.
#pragma once

#include "coursegate/async/component.hpp"
#include "coursegate/budget/call_budget.hpp"
#include "storage/sweep_store.hpp"

namespace coursegate::stepik_sync {

class graceful_shutdown final : public async::component
{
public:
    graceful_shutdown(budget::call_budget& budget, sweep_store& sweeps) : budget_(budget), sweeps_(sweeps) {}

    std::string_view name() const override { return "stepik-work"; }
    async::task<void> start() override;
    async::task<void> stop() override;
    async::health check() const override { return {}; }

private:
    budget::call_budget& budget_;
    sweep_store& sweeps_;
    bool is_started_ = false;
};

} // namespace coursegate::stepik_sync

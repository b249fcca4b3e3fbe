// Sends payment webhooks to shops as YooKassa, Stripe and Crypto Pay do: retries until the response is 200, and
// injects the requested faults.
//
// A crash loses unsent webhooks, like all state here. A shop recovers from that with the providers' lists.
#pragma once

#include "coursegate/async/component.hpp"
#include "domain/simulation/world.hpp"
#include "handlers/middleware/wait_registry.hpp"

#include <chrono>
#include <functional>
#include <memory>

namespace coursegate::sandbox {

// Lives on one executor; `state` and `waiting` must outlive it. Sets the payment callbacks of `state`.
class payment_webhooks final : public async::component
{
public:
    payment_webhooks(async::executor ex, world& state, wait_registry& waiting);
    ~payment_webhooks() override;

    std::string_view name() const override { return "payment-webhooks"; }
    async::task<void> start() override;
    async::task<void> stop() override;
    async::health check() const override { return {}; }

    // Sends a forged webhook that the payment is paid, whatever its real state.
    void send_forged_payment(const yookassa::payment& payment);
    void send_forged_payment(const crypto_pay::invoice& invoice);
    void send_forged_payment(const stripe::session& session);

    // Runs `callback` after `wait`, to simulate a slow bank. It is dropped if the sandbox stops first.
    void run_later(std::chrono::milliseconds wait, std::function<void()> callback);

private:
    struct impl;
    std::shared_ptr<impl> impl_;
};

} // namespace coursegate::sandbox

#include "handlers/payments/payment_webhooks.hpp"

#include "domain/payments/provider_formats.hpp"
#include "handlers/crypto_pay/object_json.hpp"
#include "handlers/stripe/object_json.hpp"
#include "handlers/yookassa/object_json.hpp"

#include "coursegate/async/task_group.hpp"
#include "coursegate/base/encoding.hpp"
#include "coursegate/http/client.hpp"

#include <algorithm>
#include <limits>

namespace coursegate::sandbox {

using json = nlohmann::ordered_json;

namespace {

constexpr std::chrono::hours yookassa_retry_window{24};
constexpr std::chrono::hours stripe_retry_window{72};
constexpr std::chrono::milliseconds max_retry_delay{60'000};
// How long a reordered webhook waits for the next webhook.
constexpr std::chrono::milliseconds reorder_timeout{1'000};

http::client_settings webhook_client_settings()
{
    http::client_settings out;
    out.connections_per_host = 100;
    out.circuit_after = std::numeric_limits<int>::max(); // the webhooks have their own retries
    return out;
}

struct webhook_request
{
    std::string url, body, signature;
    std::string stripe_secret{}; // Stripe signs each try again, with the time
};

std::string delivery_wait_key(target by)
{
    return "webhook from " + std::string(base::name_of(by));
}

webhook_request make_webhook(const yookassa::shop& shop, std::string_view event, const json& object)
{
    return {
        shop.webhook_url, json{{"type", "notification"}, {"event", event}, {"object", object}}.dump(), ""};
}

webhook_request make_webhook(
    const crypto_pay::app& app, const std::string& key, const json& invoice, base::time_point now)
{
    const auto body = json{{"update_id", invoice["invoice_id"]}, {"update_type", "invoice_paid"},
        {"request_date", to_iso8601_millis(now)},
        {"payload",
            invoice}}.dump();
    return {app.webhook_url, body, base::to_hex(base::hmac_sha256(base::sha256(key), body))};
}

webhook_request make_forged_webhook(const world& state, yookassa::payment payment)
{
    const auto& shop = state.yookassa.shops.at(payment.shop);
    payment.state = yookassa::state::succeeded;
    payment.paid_at = payment.captured_at = state.now();
    payment.amount *= 10;
    return make_webhook(shop, "payment.succeeded", json_of(payment, shop));
}

webhook_request make_forged_webhook(const world& state, crypto_pay::invoice invoice)
{
    invoice.status = crypto_pay::invoice_status::paid;
    invoice.paid_at = state.now();
    invoice.paid_asset = invoice.params.is_fiat ? invoice.params.accepted.front() : invoice.params.currency;
    invoice.params.amount *= 10;
    invoice.paid_amount = invoice.params.amount;
    const auto& app = state.crypto_pay.apps.at(invoice.app);
    return make_webhook(app, "another token", json_of(invoice), state.now());
}

webhook_request make_webhook(
    const stripe::account& account, std::string_view event, const json& object, base::time_point now)
{
    // With Stripe's indentation, which breaks a shop that verifies JSON that it has re-serialised.
    return {account.webhook_url,
        stripe_event(event, object, now, stripe::is_live_key(account.secret_key))
            .dump(2, ' ', false, json::error_handler_t::replace),
        "", account.signing_secret};
}

webhook_request make_forged_webhook(const world& state, stripe::session session)
{
    auto account = state.stripe.accounts.at(session.account);
    account.signing_secret = "whsec_another";
    session.status = stripe::session_status::complete;
    session.paid_at = state.now();
    session.amount *= 10;
    return make_webhook(account, "checkout.session.completed", json_of(session), state.now());
}

} // namespace

struct payment_webhooks::impl : std::enable_shared_from_this<payment_webhooks::impl>
{
    impl(async::executor ex, world& simulated, wait_registry& waits)
        : state(simulated), waiting(waits), client(ex, webhook_client_settings()), running(ex)
    {}

    std::shared_ptr<webhook_delivery> log_delivery(target by, std::string_view event, std::string_view object)
    {
        const auto out = std::make_shared<webhook_delivery>();
        out->at = state.now();
        out->provider = by;
        out->event = event;
        out->object = object;
        state.webhook_log.push_back(out);
        return out;
    }

    // `forged` makes the additional webhook for the fault webhook_forged.
    void dispatch_with_faults(const std::shared_ptr<webhook_delivery>& delivery,
        const webhook_request& webhook, const std::function<webhook_request()>& forged)
    {
        const auto fault = state.faults.pick_webhook_fault(delivery->provider, delivery->event);
        const auto kind = fault ? std::optional(fault->kind) : std::nullopt;
        delivery->fault = fault ? base::name_of(fault->kind) : "";
        if (kind == fault_kind::webhook_lost)
            return;
        if (kind == fault_kind::webhook_forged)
            send_forged(delivery->provider, delivery->object, forged());
        if (kind == fault_kind::webhook_doubled)
            spawn_sending(
                log_delivery(delivery->provider, delivery->event, delivery->object), webhook, std::nullopt);
        spawn_sending(delivery, webhook, fault);
    }

    void send_forged(target by, const std::string& object, const webhook_request& webhook)
    {
        const auto delivery = log_delivery(by, "forged", object);
        delivery->fault = base::name_of(fault_kind::webhook_forged);
        running.spawn("forged webhook",
            [self = shared_from_this(), delivery, webhook] { return self->send_once(delivery, webhook); });
    }

    void spawn_sending(const std::shared_ptr<webhook_delivery>& delivery, const webhook_request& webhook,
        const std::optional<fault_rule>& fault)
    {
        running.spawn("payment webhook", [self = shared_from_this(), delivery, webhook, fault] {
            return self->send_with_retries(delivery, webhook, fault);
        });
    }

    async::task<void> send_with_retries(
        std::shared_ptr<webhook_delivery> delivery, webhook_request webhook, std::optional<fault_rule> fault)
    {
        const auto kind = fault ? fault->kind : fault_kind::latency;
        auto outcome = wait_registry::outcome::timed_out;
        if (kind == fault_kind::webhook_delayed)
            outcome = co_await waiting.wait(std::chrono::milliseconds(fault->millis.value_or(1000)));
        if (kind == fault_kind::webhook_reordered)
            outcome = co_await waiting.wait(reorder_timeout, delivery_wait_key(delivery->provider));
        if (outcome == wait_registry::outcome::stopped)
            co_return;
        if (kind == fault_kind::webhook_truncated) {
            auto half = webhook;
            half.body.resize(half.body.size() / 2);
            co_await send_once(delivery, half);
        }

        std::chrono::milliseconds pause(state.settings.webhook_retry_ms);
        while (delivery->status != 200 && !are_retries_exhausted(*delivery)) {
            if (delivery->tries > 0) {
                outcome = co_await waiting.wait(pause);
                if (outcome == wait_registry::outcome::stopped)
                    co_return;
                pause = std::min(pause * 2, max_retry_delay);
            }
            co_await send_once(delivery, webhook);
        }
        waiting.notify(delivery_wait_key(delivery->provider));
    }

    bool are_retries_exhausted(const webhook_delivery& delivery)
    {
        if (state.webhook_log.empty()) // the sandbox was reset
            return true;
        return delivery.provider == target::crypto_pay
                   ? delivery.tries >= state.settings.crypto_pay_webhook_attempts
                   : state.now() >= delivery.at + (delivery.provider == target::stripe
                                                          ? stripe_retry_window
                                                          : yookassa_retry_window);
    }

    async::task<void> send_once(std::shared_ptr<webhook_delivery> delivery, webhook_request webhook)
    {
        http::client_request request;
        request.method = "POST";
        request.url = webhook.url;
        request.headers.set("Content-Type", "application/json");
        if (!webhook.signature.empty())
            request.headers.set("crypto-pay-api-signature", webhook.signature);
        if (!webhook.stripe_secret.empty()) {
            const auto time = std::to_string(unix_seconds(state.now()));
            request.headers.set("Stripe-Signature",
                "t=" + time + ",v1=" +
                    base::to_hex(base::hmac_sha256(webhook.stripe_secret, time + "." + webhook.body)));
        }
        request.body = webhook.body;
        request.deadline = std::chrono::seconds(30);
        ++delivery->tries;
        const auto response = co_await client.send(std::move(request));
        delivery->status = response ? response->status : 0;
    }

    async::task<void> run_after(std::chrono::milliseconds wait, std::function<void()> callback)
    {
        const auto outcome = co_await waiting.wait(wait);
        if (outcome == wait_registry::outcome::timed_out)
            callback();
    }

    void on_provider_event(std::string_view event, std::string_view object)
    {
        const bool is_refund = event.starts_with("refund.");
        const auto* const refund = is_refund ? state.yookassa.find_refund(object) : nullptr;
        const auto& payment =
            *state.yookassa.find_payment(is_refund ? std::string_view(refund->payment) : object);
        const auto& shop = state.yookassa.shops.at(payment.shop);
        if (shop.webhook_url.empty())
            return;
        dispatch_with_faults(log_delivery(target::yookassa, event, object),
            make_webhook(shop, event, is_refund ? json_of(*refund) : json_of(payment, shop)),
            [&] { return make_forged_webhook(state, payment); });
    }

    void on_provider_event(const crypto_pay::invoice& invoice)
    {
        const auto& app = state.crypto_pay.apps.at(invoice.app);
        if (!app.webhook_url.empty())
            dispatch_with_faults(log_delivery(target::crypto_pay, "invoice_paid", std::to_string(invoice.id)),
                make_webhook(app, app.token, json_of(invoice), state.now()),
                [&] { return make_forged_webhook(state, invoice); });
    }

    void on_provider_event(
        std::string_view event, const stripe::session& session, const stripe::reversal* reversal)
    {
        const auto& account = state.stripe.accounts.at(session.account);
        if (!account.webhook_url.empty())
            dispatch_with_faults(
                log_delivery(target::stripe, event, reversal != nullptr ? reversal->id : session.id),
                make_webhook(account, event,
                    reversal != nullptr ? json_of(*reversal, session) : json_of(session), state.now()),
                [&] { return make_forged_webhook(state, session); });
    }

    world& state;
    wait_registry& waiting;
    http::client client;
    async::task_group running;
};

payment_webhooks::payment_webhooks(async::executor ex, world& state, wait_registry& waiting)
    : impl_(std::make_shared<impl>(std::move(ex), state, waiting))
{
    state.yookassa.on_event = [me = impl_.get()](std::string_view event, std::string_view object) {
        me->on_provider_event(event, object);
    };
    state.crypto_pay.on_paid = [me = impl_.get()](
                                   const crypto_pay::invoice& invoice) { me->on_provider_event(invoice); };
    state.stripe.on_event = [me = impl_.get()](std::string_view event, const stripe::session& session,
                                const stripe::reversal* reversal) {
        me->on_provider_event(event, session, reversal);
    };
}

payment_webhooks::~payment_webhooks()
{
    impl_->state.yookassa.on_event = nullptr;
    impl_->state.crypto_pay.on_paid = nullptr;
    impl_->state.stripe.on_event = nullptr;
}

async::task<void> payment_webhooks::start()
{
    co_return;
}

async::task<void> payment_webhooks::stop()
{
    co_await impl_->running.close();
}

void payment_webhooks::send_forged_payment(const yookassa::payment& payment)
{
    impl_->send_forged(target::yookassa, payment.id, make_forged_webhook(impl_->state, payment));
}

void payment_webhooks::send_forged_payment(const crypto_pay::invoice& invoice)
{
    impl_->send_forged(
        target::crypto_pay, std::to_string(invoice.id), make_forged_webhook(impl_->state, invoice));
}

void payment_webhooks::send_forged_payment(const stripe::session& session)
{
    impl_->send_forged(target::stripe, session.id, make_forged_webhook(impl_->state, session));
}

void payment_webhooks::run_later(std::chrono::milliseconds wait, std::function<void()> callback)
{
    impl_->running.spawn("delayed payment",
        [self = impl_, wait, callback = std::move(callback)] { return self->run_after(wait, callback); });
}

} // namespace coursegate::sandbox

#include "handlers/sender.hpp"

#include "storage/deliveries.hpp"
#include "storage/event_log.hpp"
#include "storage/webhooks.hpp"

#include "coursegate/log/log.hpp"
#include "coursegate/metrics/metrics.hpp"

#include <limits>

namespace coursegate::webhook_sender {
namespace {

constexpr int page_rows = 500;
constexpr std::size_t max_concurrent_requests = 64; // per process
constexpr std::chrono::seconds delivery_timeout{10};
constexpr std::chrono::seconds orphan_check_interval{2};
constexpr std::chrono::milliseconds older_transaction_poll{100};
constexpr std::chrono::seconds metrics_interval{15};

http::client_settings safe_client_settings(bool allow_private)
{
    http::client_settings out;
    out.user_agent = "Coursegate-Webhooks/1";
    out.public_addresses_only = !allow_private;
    out.metrics_host = "webhooks";
    out.connections_per_host = max_concurrent_requests;
    // No circuit breaker: webhooks share hosts, and one owner's broken endpoint must not block the others.
    out.circuit_after = std::numeric_limits<int>::max();
    return out;
}

std::vector<new_delivery> deliveries_for(
    const std::vector<subscribed_webhook>& webhooks, const std::vector<logged_event>& events)
{
    std::vector<new_delivery> out;
    for (const auto& event : events)
        for (const auto& w : webhooks)
            if (should_receive(w.settings, w.owner, event.type, event.course_id))
                out.push_back({w.webhook_id, event.event_id, event.type, event.course_id, event.ordering_key,
                    event.body});
    return out;
}

http::client_request build_request(const due_webhook& webhook, const due_delivery& delivery)
{
    http::client_request out;
    out.method = "POST";
    out.url = webhook.url;
    out.body = delivery.body;
    out.deadline = delivery_timeout;
    out.max_response_bytes = max_stored_response_bytes;
    out.truncate_response = true;
    out.accept_gzip = false;
    const auto id = base::to_string(delivery.event_id);
    const auto timestamp =
        std::chrono::duration_cast<std::chrono::seconds>(base::now().time_since_epoch()).count();
    std::string signatures;
    for (const auto& secret : webhook.secrets)
        signatures +=
            (signatures.empty() ? "" : " ") + webhook_signature(secret, id, timestamp, delivery.body);
    out.headers.set("Content-Type", "application/json");
    out.headers.set("webhook-id", id);
    out.headers.set("webhook-timestamp", std::to_string(timestamp));
    out.headers.set("webhook-signature", signatures);
    return out;
}

delivery_attempt outcome_of(const due_delivery& delivery, base::result<http::client_response> response)
{
    delivery_attempt out;
    std::chrono::milliseconds retry_after{0};
    if (response.has_value()) {
        out.response_status = response->status;
        if (!delivery.has_contacts) // a response might echo the contact details, which are never stored
            out.response_body = truncate_response(std::move(response->body));
        out.is_delivered = response->status / 100 == 2;
        out.is_gone = response->status == 410;
        retry_after = response->retry_after().value_or(retry_after);
    }
    else
        out.problem = response.error().detail;
    if (!out.is_delivered && !out.is_gone)
        out.next_attempt_at =
            next_attempt_time(delivery.attempt_count, delivery.first_attempt_at, base::now(), retry_after);
    return out;
}

void record_attempt_metric(const delivery_attempt& attempt)
{
    const auto* outcome = attempt.is_delivered      ? "delivered"
                          : attempt.is_gone         ? "gone"
                          : attempt.next_attempt_at ? "failed"
                                                    : "abandoned";
    metrics::get_counter(
        "coursegate_webhook_attempts_total", "Webhook delivery attempts, by outcome", {{"outcome", outcome}})
        .increment();
}

} // namespace

sender::sender(async::executor ex, db::pool& db, const base::keyring& keys, bool allow_private)
    : db_(db), keys_(keys), web_(ex, safe_client_settings(allow_private)), attempts_(ex),
      loop_(ex, "webhooks", [this] { return run_once(); })
{
    for (const auto& condition : {log_has_new_events, delivery_is_due, member_has_left})
        db.wake_when(condition, loop_.waker());
}

sender::~sender() = default;

async::task<void> sender::stop()
{
    co_await loop_.stop();
    co_await attempts_.close(/*cancel=*/false);
}

async::task<std::chrono::microseconds> sender::run_once()
{
    co_await delete_orphaned_webhooks();
    const bool awaits_older_transaction = co_await enqueue_new_events();
    co_await send_due_deliveries();
    co_await update_metrics();
    if (awaits_older_transaction)
        co_return older_transaction_poll;
    co_return has_backlog_ ? metrics_interval : db::fallback_interval;
}

async::task<void> sender::delete_orphaned_webhooks()
{
    const auto now = std::chrono::steady_clock::now();
    if (now - orphans_deleted_at_ < orphan_check_interval)
        co_return;
    orphans_deleted_at_ = now;
    co_await db_.transact(delete_webhooks_of_former_members);
}

async::task<bool> sender::enqueue_new_events()
{
    bool awaits_older_transaction = false;
    bool has_more = true;
    while (has_more && !loop_.is_stopping()) {
        has_more = co_await db_.transact([&](db::transaction& tx) {
            const auto from = load_log_cursor(tx);
            const auto page = read_log(tx, from, page_rows);
            awaits_older_transaction = page.more_unsettled;
            if (!page.end || !advance_log_cursor(tx, from, *page.end))
                return false;
            add_deliveries(tx, deliveries_for(list_subscribed_webhooks(tx), page.events));
            return page.is_full;
        });
    }
    co_return awaits_older_transaction;
}

async::task<void> sender::send_due_deliveries()
{
    while (!loop_.is_stopping() && attempts_.running() < max_concurrent_requests) {
        auto leased_webhook =
            co_await db_.transact([&](db::transaction& tx) { return lease_due_deliveries(tx, keys_); });
        if (!leased_webhook || leased_webhook->deliveries.empty())
            co_return;
        const auto w = std::make_shared<const due_webhook>(std::move(*leased_webhook));
        for (const auto& d : w->deliveries)
            attempts_.spawn("webhooks.deliver", [this, w, &d] { return deliver(w, d); });
    }
}

async::task<void> sender::deliver(std::shared_ptr<const due_webhook> webhook, const due_delivery& delivery)
{
    const auto started_at = std::chrono::steady_clock::now();
    delivery_attempt attempt;
    if (webhook->secrets.empty()) {
        attempt = outcome_of(delivery,
            base::fail(base::errc::unknown_key, "The signing secret cannot be decrypted. Rotate it."));
    }
    // The permission is checked again, because the owner may have lost it since the event happened.
    else if (webhook->owner.has_permission(permission_for_event_type(delivery.type), delivery.course_id)) {
        auto request = build_request(*webhook, delivery);
        auto response = co_await web_.send(std::move(request));
        attempt = outcome_of(delivery, std::move(response));
    }
    else
        attempt.problem = "The webhook owner no longer has permission to receive this event.";
    attempt.duration =
        std::chrono::duration_cast<std::chrono::milliseconds>(std::chrono::steady_clock::now() - started_at);
    record_attempt_metric(attempt);
    try {
        co_await db_.transact([&](db::transaction& tx) { record_attempt(tx, *webhook, delivery, attempt); });
    }
    catch (const base::dependency_down& error) {
        log::warning("could not save a webhook response; the event will be sent again",
            {{"webhook", base::to_string(webhook->webhook_id)}, {"detail", error.what()}});
    }
    loop_.wake();
}

async::task<void> sender::update_metrics()
{
    static auto& backlog = metrics::get_gauge(
        "coursegate_webhook_backlog_seconds", "Wait time of the oldest due delivery to a healthy webhook");
    const auto now = std::chrono::steady_clock::now();
    if (now - measured_at_ < metrics_interval)
        co_return;
    measured_at_ = now;
    const auto waited = co_await db_.transact([](db::transaction& tx) { return oldest_due_age(tx); });
    has_backlog_ = waited.count() > 0;
    backlog.set(static_cast<double>(waited.count()));
}

} // namespace coursegate::webhook_sender
